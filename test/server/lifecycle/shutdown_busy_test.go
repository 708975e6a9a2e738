package lifecycle_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestNoSaveEndsAScriptWhileAReplicaLags: the shutdown waited for a timer, and timers wait for the script.
func TestNoSaveEndsAScriptWhileAReplicaLags(t *testing.T) {
	i := servertest.StartProcess(t, "--repl-diskless-sync-delay", "0", "--busy-reply-threshold", "1")
	defer i.Kill()
	rig.DialReplica(t, i).Online()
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
		i, c := rig.LaggingPair(t, "--save", "", "--rdb-del-sync-files", "yes")
		i.Client(t).Send("SHUTDOWN", row.first)
		c.AwaitBlocked(1)
		c.Send("SHUTDOWN", row.last, "NOW")
		c.AwaitClose()
		if err := rig.CountFiles(i.Dir, "dump.rdb", row.files); err != nil {
			t.Errorf("%s, then %s: %v", row.first, row.last, err)
		}
	}
}

// TestAReplicaStopsWhileItChecksASnapshot: the check waits for bytes that never come.
func TestAReplicaStopsWhileItChecksASnapshot(t *testing.T) {
	p := rig.ListenPrimary(t)
	i := rig.StartReplica(t, p, "--save", "")
	l, _ := p.Accept()
	whole := rig.SnapshotWith("a=1", "b=2")
	l.Send(fmt.Sprintf("+FULLRESYNC %s 0\r\n$%d\r\n%s", rig.HistoryA, len(whole), whole[:len(whole)-10]))
	servertest.Until(t, "the snapshot arrives", func() error { return rig.CountFiles(i.Dir, "*temp-*", 1) })
	i.Stop(t)
	if err := rig.CountFiles(i.Dir, "*temp-*", 0); err != nil {
		t.Error(err)
	}
}
