package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestNoSaveEndsAScriptWhileAReplicaLags: the shutdown waited for a timer, and timers wait for the script.
func TestNoSaveEndsAScriptWhileAReplicaLags(t *testing.T) {
	i := servertest.StartProcess(t, "--repl-diskless-sync-delay", "0", "--busy-reply-threshold", "1")
	defer i.Kill()
	dialReplica(t, i).online()
	c := i.Client(t)
	c.Must("OK", "SET", "k", "v")
	i.Client(t).Send("EVAL", "redis.call('DEL', 'k') while true do end", "0")
	servertest.Until(t, "the script is slow", func() error {
		if reply := fmt.Sprint(c.Do("PING")); !strings.HasPrefix(reply, "BUSY") {
			return servertest.ReplyError(reply)
		}
		return nil
	})
	c.Send("SHUTDOWN", "NOSAVE")
	c.AwaitClose()
}

func TestTheLastShutdownSaysWhetherToSave(t *testing.T) {
	for _, row := range []struct {
		first, last string
		files       int
	}{{"SAVE", "NOSAVE", 0}, {"NOSAVE", "SAVE", 1}} {
		i, c := laggingPair(t, "--save", "", "--rdb-del-sync-files", "yes")
		i.Client(t).Send("SHUTDOWN", row.first)
		c.AwaitBlocked(1)
		c.Send("SHUTDOWN", row.last, "NOW")
		c.AwaitClose()
		if err := countFiles(i.Dir, "dump.rdb", row.files); err != nil {
			t.Errorf("%s, then %s: %v", row.first, row.last, err)
		}
	}
}

// TestAReplicaStopsWhileItChecksASnapshot: the check waits for bytes that never come.
func TestAReplicaStopsWhileItChecksASnapshot(t *testing.T) {
	p := listenPrimary(t)
	i := startReplica(t, p, "--save", "")
	l, _ := p.accept()
	whole := snapshotWith("a=1", "b=2")
	l.send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", historyA, len(whole), whole[:len(whole)-10]))
	servertest.Until(t, "the snapshot arrives", func() error { return countFiles(i.Dir, "*temp-*", 1) })
	i.Stop(t)
	if err := countFiles(i.Dir, "*temp-*", 0); err != nil {
		t.Error(err)
	}
}
