package persistence_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestAPromotedReplicaStartsWithTheDataThatItHad: its log went on behind what the stream had brought. A start
// then had other data, or refused a write that did not fit that.
func TestAPromotedReplicaStartsWithTheDataThatItHad(t *testing.T) {
	for name, differ := range map[string]func(p *rig.WirePrimary, l *rig.WireLink, c *servertest.Client){
		"a client has written to it": func(_ *rig.WirePrimary, _ *rig.WireLink, c *servertest.Client) {
			c.Must("OK", "CONFIG", "SET", "replica-read-only", "no")
			c.Must("OK", "RENAME", "k", "own")
			c.Must("OK", "CONFIG", "SET", "replica-read-only", "yes")
		},
		"it has evicted keys": func(_ *rig.WirePrimary, _ *rig.WireLink, c *servertest.Client) {
			c.Must("OK", "CONFIG", "SET", "replica-ignore-maxmemory", "no", "maxmemory-policy", "allkeys-random", "maxmemory", "1")
			c.AwaitInfo("stats", "evicted_keys", "1")
			c.Must("OK", "CONFIG", "SET", "maxmemory", "0")
		},
		"it has applied half of a transaction": func(p *rig.WirePrimary, l *rig.WireLink, _ *servertest.Client) {
			l.Stream("SELECT 0", "MULTI", "RENAME k other", "LPUSH other x", "EXEC")
			p.Accept()
		},
		"a copy could not be loaded": func(p *rig.WirePrimary, l *rig.WireLink, _ *servertest.Client) {
			_ = l.C.Close()
			l, _ = p.Accept()
			l.Feed(rig.HistoryB, 0, rig.SnapshotThatFailsToLoad())
			p.Accept()
		},
	} {
		t.Run(name, func(t *testing.T) {
			options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", "", "--enable-debug-command", "yes"}
			p := rig.ListenPrimary(t)
			i := rig.StartReplica(t, p, options...)
			l, c := p.Follows(i), i.Client(t)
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

// TestAReplicaWithOwnDataStartsFromItsLog: it had let a command of its primary pass that failed on that
// data, and then refused the log for the same command, at the latest as a primary.
func TestAReplicaWithOwnDataStartsFromItsLog(t *testing.T) {
	for name, allowed := range map[string][]string{
		"it takes writes": {"--replica-read-only", "no"},
		"it evicts keys":  {"--replica-ignore-maxmemory", "no", "--maxmemory", "1gb", "--maxmemory-policy", "allkeys-random"},
	} {
		t.Run(name, func(t *testing.T) {
			plain := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
			options := slices.Concat(plain, allowed)
			p := servertest.Start(t, "--repl-diskless-sync-delay", "0")
			primary := p.Client(t)
			primary.Must("OK", "SET", "k", "v")
			i := rig.StartReplicaOf(t, p, options...)
			c := i.Client(t)
			awaitRewrite(t, c)
			c.Do("DEL", "k")
			c.Must("OK", "CONFIG", "SET", "maxmemory", "1")
			c.Must("0", "EXISTS", "k")
			c.Must("OK", "CONFIG", "SET", "maxmemory", "1gb")
			c.Do("BGREWRITEAOF")
			awaitRewrite(t, c)
			primary.Must("OK", "RENAME", "k", "other")
			primary.Must("1", "WAIT", "1", "0")
			i.Stop(t)

			said, err := servertest.Command(t, servertest.FreePort(t), plain...).CombinedOutput()
			if err == nil || !strings.Contains(string(said), "start with replica-read-only no") {
				t.Errorf("a start without these settings ends with %v, and says:\n%s", err, said)
			}
			i = servertest.Start(t, options...)
			if i.Stop(t); !strings.Contains(i.Log(), "RENAME, fails: ERR no such key") {
				t.Errorf("the command is passed over in silence:\n%s", i.Log())
			}
			i = rig.StartReplicaOf(t, p, options...)
			c = i.Client(t)
			c.Must("OK", "REPLICAOF", "NO", "ONE")
			c.Must("OK", "SET", "new", "v")
			i.Stop(t)
			servertest.Start(t, plain...).Client(t).Must("v", "GET", "new")
		})
	}
}

// TestNoBaseHasHalfOfATransaction: it stood at the offset before the transaction, so the replica applied
// that half again after a restart.
func TestNoBaseHasHalfOfATransaction(t *testing.T) {
	options := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--save", ""}
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, options...)
	l, c := p.Follows(i), i.Client(t)
	awaitRewrite(t, c)
	l.Stream("SELECT 0", "MULTI", "INCR n", "LPUSH k x", "EXEC")
	p.Accept()
	c.Must("Background append only file rewriting scheduled", "BGREWRITEAOF")
	i.Stop(t)
	servertest.Start(t, options...).Client(t).Must("0", "EXISTS", "n")
}

// TestBGREWRITEAOFDuringACopyLeavesTheLogOff: the copy became its base, and it grew from then on.
func TestBGREWRITEAOFDuringACopyLeavesTheLogOff(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p)
	l, _ := p.Accept()
	c, data := i.Client(t), rig.SnapshotWith("k=v")
	l.Send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", rig.HistoryA, len(data), data[:5]))
	c.AwaitInfo("replication", "master_sync_in_progress", "1")
	c.Do("BGREWRITEAOF")
	c.AwaitInfo("persistence", "aof_pending_rewrite", "1") // the log is open
	l.Send(string(data[5:]))
	l.Ack(0)
	c.AwaitInfo("persistence", "aof_rewrites", "1")
	if _, err := os.Stat(filepath.Join(i.Dir, "dump.rdb")); err != nil {
		t.Errorf("the copy is not the data file: %v", err)
	}
}

// TestAPromotedReplicaRefusesWritesWhenItGetsNoBase: it answered them for as long as the base failed, without a log.
func TestAPromotedReplicaRefusesWritesWhenItGetsNoBase(t *testing.T) {
	p, disk := rig.ListenPrimary(t), &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--replicaof", p.Directive(), "--replica-read-only", "no", "--appendonly", "yes", "--save", "")
	p.Follows(i)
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

// TestACopyOfAPrimaryWithALogHasItsPlaceInTheStream: one that had started empty left that out, so a replica
// that started from its copy needed another.
func TestACopyOfAPrimaryWithALogHasItsPlaceInTheStream(t *testing.T) {
	p := servertest.Start(t, "--appendonly", "yes", "--repl-diskless-sync-delay", "0")
	primary := p.Client(t)
	primary.Must("OK", "SET", "k", "v")
	options := []string{"--dir", t.TempDir(), "--save", "3600 1000", "--shutdown-on-sigterm", "nosave", "--replicaof", fmt.Sprint("127.0.0.1 ", p.Port)}
	for range 2 {
		i := servertest.StartProcess(t, options...)
		i.Client(t).AwaitInfo("replication", "master_link_status", "up")
		i.Stop(t)
	}
	if copies := primary.Info("stats")["sync_full"]; copies != "1" {
		t.Errorf("%s full copies", copies)
	}
}

// TestFailoverLeavesNothingOfTheStreamBehind: the target was promoted while the last bytes waited for the
// disk, and the former primary needed a full copy.
func TestFailoverLeavesNothingOfTheStreamBehind(t *testing.T) {
	disk := &servertest.Disk{}
	p := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1000")
	old, next := p.Client(t), rig.StartReplicaOf(t, p, "--repl-diskless-sync-delay", "0").Client(t)
	old.Must("OK", "SET", "k", "v")
	end := old.Info("replication")["master_repl_offset"]
	servertest.Until(t, "the target has acknowledged everything", func() error {
		if feed := old.Info("replication")["slave0"]; !strings.Contains(feed, "offset="+end+",") {
			return errors.New(feed)
		}
		return nil
	})
	release := disk.Hang("write", "sync")
	defer release()
	p.Client(t).Send("FAILOVER") // its reply waits for the disk
	next.AwaitInfo("replication", "role", "master")
	release()
	old.AwaitInfo("replication", "master_link_status", "up")
	if copies := next.Info("stats")["sync_full"]; copies != "0" {
		t.Errorf("%s full copies", copies)
	}
}

// TestAReplicaSaysThatItFollowsInMemoryOnly: it said that writes were refused, while it applied all of them.
func TestAReplicaSaysThatItFollowsInMemoryOnly(t *testing.T) {
	primary, disk := servertest.Start(t, "--repl-diskless-sync-delay", "0"), &servertest.Disk{}
	replica := servertest.StartOn(t, disk, "--appendonly", "yes", "--replicaof", fmt.Sprint("127.0.0.1 ", primary.Port))
	c := replica.Client(t)
	c.AwaitInfo("replication", "master_link_status", "up")
	c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0") // the copy has become the base
	disk.Fail(syscall.ENOSPC, "write")
	defer disk.Mend()
	primary.Client(t).Must("OK", "SET", "key", "v")
	servertest.Until(t, "the replica has warned", func() error {
		if log := replica.Log(); !strings.Contains(log, "follows its primary in memory only") {
			return errors.New(log)
		}
		return nil
	})
}

// TestAReplicaOutwaitsAStallOfItsDisk: in a small pod a sixth of a second was enough for all replicas to give up
// their logs, although their memory for slow replicas was unused.
func TestAReplicaOutwaitsAStallOfItsDisk(t *testing.T) {
	for _, limit := range []string{"16mb", "9223372036854775807"} { // the latter and its quarter overflowed
		t.Run(limit, func(t *testing.T) { outwaitStall(t, limit) })
	}
}

func outwaitStall(t *testing.T, limit string) {
	primary, disk := servertest.Start(t, "--repl-diskless-sync-delay", "0"), &servertest.Disk{}
	replica := servertest.StartOn(t, disk, "--appendonly", "yes", "--client-output-buffer-limit", "replica "+limit+" 0 0",
		"--hz", "500", "--replicaof", fmt.Sprint("127.0.0.1 ", primary.Port))
	writer, c := primary.Client(t), replica.Client(t)
	c.AwaitInfo("replication", "master_link_status", "up")
	writer.Must("OK", "SET", "key", "v")
	writer.Do("WAITAOF", "0", "1", "0") // the log has its base
	release := disk.Hang("write")
	defer release()
	for range 12 {
		writer.Must("OK", "SET", "key", strings.Repeat("v", 1<<20))
		writer.Must("1", "WAIT", "1", "0")
	}
	rewrites := c.Info("persistence")["aof_rewrites"]
	release()
	writer.Do("WAITAOF", "0", "1", "0")
	if now := c.Info("persistence")["aof_rewrites"]; now != rewrites || strings.Contains(replica.Log(), "too far behind") {
		t.Errorf("%s rewrites, after %s:\n%s", now, rewrites, replica.Log())
	}
}
