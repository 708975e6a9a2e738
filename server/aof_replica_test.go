package server_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestAPromotedReplicaStartsWithTheDataThatItHad: its log went on behind what the stream had brought. A start
// then had other data, or refused a write that did not fit that.
func TestAPromotedReplicaStartsWithTheDataThatItHad(t *testing.T) {
	for name, differ := range map[string]func(p *wirePrimary, l *wireLink, c *servertest.Client){
		"a client has written to it": func(_ *wirePrimary, _ *wireLink, c *servertest.Client) {
			c.Must("OK", "CONFIG", "SET", "replica-read-only", "no")
			c.Must("OK", "RENAME", "k", "own")
			c.Must("OK", "CONFIG", "SET", "replica-read-only", "yes")
		},
		"it has evicted keys": func(_ *wirePrimary, _ *wireLink, c *servertest.Client) {
			c.Must("OK", "CONFIG", "SET", "replica-ignore-maxmemory", "no", "maxmemory-policy", "allkeys-random", "maxmemory", "1")
			c.AwaitInfo("stats", "evicted_keys", "1")
			c.Must("OK", "CONFIG", "SET", "maxmemory", "0")
		},
		"it has applied half of a transaction": func(p *wirePrimary, l *wireLink, _ *servertest.Client) {
			l.stream("SELECT 0", "MULTI", "RENAME k other", "LPUSH other x", "EXEC")
			p.accept()
		},
		"a copy could not be loaded": func(p *wirePrimary, l *wireLink, _ *servertest.Client) {
			_ = l.c.Close()
			l, _ = p.accept()
			l.feed(historyB, 0, snapshotWith("twice=1", "twice=2"))
			p.accept()
		},
	} {
		t.Run(name, func(t *testing.T) {
			options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", "", "--enable-debug-command", "yes"}
			p := listenPrimary(t)
			i := startReplica(t, p, options...)
			l, c := p.follows(i), i.Client(t)
			awaitRewrite(t, c)
			differ(p, l, c)
			c.Must("OK", "REPLICAOF", "NO", "ONE")
			c.Must("1", "LPUSH", "k", "element")
			want := c.Text("DEBUG", "DIGEST")
			i.Stop(t)
			servertest.Start(t, options...).Client(t).Must(want, "DEBUG", "DIGEST")
		})
	}
}

// TestNoBaseHasHalfOfATransaction: it stood at the offset before the transaction, so the replica applied
// that half again after a restart.
func TestNoBaseHasHalfOfATransaction(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
	p := listenPrimary(t)
	i := startReplica(t, p, options...)
	l, c := p.follows(i), i.Client(t)
	awaitRewrite(t, c)
	l.stream("SELECT 0", "MULTI", "INCR n", "LPUSH k x", "EXEC")
	p.accept()
	c.Must("Background append only file rewriting scheduled", "BGREWRITEAOF")
	i.Stop(t)
	servertest.Start(t, options...).Client(t).Must("0", "EXISTS", "n")
}

// TestBGREWRITEAOFDuringACopyLeavesTheLogOff: the copy became its base, and it grew from then on.
func TestBGREWRITEAOFDuringACopyLeavesTheLogOff(t *testing.T) {
	p := listenPrimary(t)
	i := startReplica(t, p)
	l, _ := p.accept()
	c, data := i.Client(t), snapshotWith("k=v")
	l.send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", historyA, len(data), data[:5]))
	c.AwaitInfo("replication", "master_sync_in_progress", "1")
	c.Do("BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_pending_rewrite", "1") // the log is open
	l.send(string(data[5:]))
	l.ack(0)
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	if _, err := os.Stat(filepath.Join(i.Dir, "dump.rdb")); err != nil {
		t.Errorf("the copy is not the data file: %v", err)
	}
}

// TestAPromotedReplicaRefusesWritesWhenItGetsNoBase: it answered them for as long as the base failed, without a log.
func TestAPromotedReplicaRefusesWritesWhenItGetsNoBase(t *testing.T) {
	p, disk := listenPrimary(t), &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--replicaof", p.directive(), "--replica-read-only", "no", "--appendonly", "yes", "--save", "")
	p.follows(i)
	c := i.Client(t)
	awaitRewrite(t, c)
	c.Must("OK", "SET", "own", "value")
	disk.Fail(syscall.ENOSPC, "create")
	defer disk.Mend()
	c.Must("OK", "REPLICAOF", "NO", "ONE")
	servertest.Until(t, "writes are refused", func() error {
		if reply := fmt.Sprint(c.Do("SET", "own", "value")); !strings.HasPrefix(reply, "MISCONF") {
			return errors.New(reply)
		}
		return nil
	})
}
