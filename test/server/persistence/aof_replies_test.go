package persistence_test

import (
	"fmt"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// unanswered has admin disconnect all other clients, and checks that c has got no reply until then.
func unanswered(t *testing.T, admin, c *servertest.Client) {
	t.Helper()
	admin.Do("CLIENT", "KILL", "TYPE", "normal")
	if reply := c.AwaitClose(); reply != "" {
		t.Errorf("a write that no disk has is answered with %q", reply)
	}
}

// TestASlowScriptLetsNoReplyPassTheDisk: while it ran, the server answered the writes before it in the same
// turn, which the log had not got yet. Whoever ended the script with kill -9 lost them.
func TestASlowScriptLetsNoReplyPassTheDisk(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always", "--busy-reply-threshold", "1")
	admin, writer, script := i.Client(t), i.Client(t), i.Client(t)
	admin.Must("OK", "CLIENT", "PAUSE", "100000", "WRITE") // so that both run in one turn
	defer disk.Hang("write")()
	writer.Send("SET", "k", "v")
	admin.AwaitBlocked(1)
	script.Send("EVAL", "while true do end", "0")
	admin.AwaitBlocked(2)
	admin.Must("OK", "CLIENT", "UNPAUSE")
	servertest.Until(t, "the script is killed", func() error {
		err, _ := admin.Do("SCRIPT", "KILL").(error)
		return err
	})
	script.Receive()
	admin.Must("v", "GET", "k")
	unanswered(t, admin, writer)
}

// TestAWriteWaitsForTheLogOfAFullCopy: a server that was promoted before the copy had become the base of its
// log answered writes at once, while its disk still had the data of before the copy.
func TestAWriteWaitsForTheLogOfAFullCopy(t *testing.T) {
	disk := &servertest.Disk{}
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always")
	admin, writer := i.Client(t), i.Client(t)
	i.Client(t).Must("OK", "SET", "old", string(make([]byte, 1000))) // the old log is safe up to a larger offset
	release := disk.Hang("link")
	defer release()
	admin.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	admin.AwaitInfo("replication", "master_link_status", "up")
	admin.Must("OK", "REPLICAOF", "NO", "ONE")
	writer.Send("XADD", "k", "*", "f", "v")
	admin.Do("XREAD", "BLOCK", "0", "STREAMS", "k", "0")
	unanswered(t, admin, writer)

	admin.Send("SET", "later", "v")
	release()
	if reply := admin.Receive(); reply != "OK" {
		t.Errorf("a write that the disk has: %v", reply)
	}
}

// TestAWriteThatTheLogLeavesBehindIsNotAnswered: when the log went on with another stream, all replies that waited
// for the disk left as if it had their writes.
func TestAWriteThatTheLogLeavesBehindIsNotAnswered(t *testing.T) {
	for name, leave := range map[string]func(*testing.T, *servertest.Client){
		"a full copy": func(t *testing.T, admin *servertest.Client) {
			admin.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(servertest.Start(t, "--repl-diskless-sync-delay", "0").Port))
			admin.AwaitInfo("replication", "master_link_status", "up")
		},
		"the promotion of a replica with changes of its own": func(t *testing.T, admin *servertest.Client) {
			admin.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(servertest.FreePort(t)))
			admin.Must("OK", "SET", "own", "v")
			admin.Must("OK", "REPLICAOF", "NO", "ONE")
		},
	} {
		t.Run(name, func(t *testing.T) {
			disk := &servertest.Disk{}
			i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always", "--replica-read-only", "no")
			admin, writer := i.Client(t), i.Client(t)
			defer disk.Hang("write")()
			writer.Send("XADD", "k", "*", "f", "v")
			admin.Do("XREAD", "BLOCK", "0", "STREAMS", "k", "0")
			leave(t, admin)
			unanswered(t, admin, writer)
		})
	}
}

// TestAFullCopyEndsWhatAClientsOffsetMeant: WAIT confirmed a write that the copy had replaced. And the client's
// reads hung when the new stream passed that offset while the disk failed.
func TestAFullCopyEndsWhatAClientsOffsetMeant(t *testing.T) {
	disk := &servertest.Disk{}
	other := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0")
	admin, writer, o := i.Client(t), i.Client(t), other.Client(t)
	writer.Must("OK", "SET", "k", string(make([]byte, 500)))
	admin.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(other.Port))
	admin.AwaitInfo("replication", "master_link_status", "up")
	admin.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")

	release := disk.Hang("write")
	defer release()
	o.Must("OK", "SET", "beyond", string(make([]byte, 2000)))
	o.Must("1", "WAIT", "1", "0")
	writer.Must("2000", "STRLEN", "beyond")
	release()

	admin.Must("OK", "REPLICAOF", "NO", "ONE")
	o.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(i.Port))
	admin.Must("OK", "SET", "new", "v")
	admin.Must("[1 0]", "WAITAOF", "1", "0", "0")
	admin.Must("1", "WAIT", "1", "0")
	writer.Must("0", "WAIT", "1", "0")
	writer.Must("[0 0]", "WAITAOF", "1", "0", "0")
	writer.Must("OK", "SET", "k", "again")
	writer.Must("1", "WAIT", "1", "0")
}

// TestWhoWasAnsweredCanReadWhileTheDiskFails: the server had answered a write without waiting for a slow disk.
// When the disk then failed, all further replies to that client waited for the same write.
func TestWhoWasAnsweredCanReadWhileTheDiskFails(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--lockstep-shared-memory", filepath.Join(t.TempDir(), "absent"))
	c := i.Client(t)
	release := disk.Hang("write")
	defer release()
	c.Must("OK", "SET", "k", "v")
	i.Client(t).AwaitInfo("persistence", "aof_last_write_status", "err")
	c.Must("v", "GET", "k")
}

// TestAWriteInAnEarlierHistoryHoldsBackNoReply: when the new primary's pings had led past its offset, the
// client waited for a sync that nobody makes for pings.
func TestAWriteInAnEarlierHistoryHoldsBackNoReply(t *testing.T) {
	primary := servertest.Start(t, "--repl-ping-replica-period", "1", "--repl-diskless-sync-delay", "0")
	i := servertest.Start(t, "--appendonly", "yes", "--appendfsync", "always")
	writer, admin := i.Client(t), i.Client(t)
	writer.Must("OK", "SET", "k", "v")
	wrote, _ := strconv.Atoi(admin.Info("replication")["master_repl_offset"])
	admin.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(primary.Port))
	admin.AwaitInfo("replication", "master_link_status", "up")
	servertest.Until(t, "pings have led past the write's offset", func() error {
		if now, _ := strconv.Atoi(admin.Info("replication")["master_repl_offset"]); now < wrote {
			return fmt.Errorf("the stream is at %d of %d", now, wrote)
		}
		return nil
	})
	writer.Must("PONG", "PING")
}

// TestAMessageDoesNotWaitForADiskThatHasFailed: PUBLISH was never answered, nor was anything behind it.
func TestAMessageDoesNotWaitForADiskThatHasFailed(t *testing.T) {
	disk := &servertest.Disk{}
	i := servertest.StartOn(t, disk, "--appendonly", "yes", "--appendfsync", "always")
	c, listener := i.Client(t), i.Client(t)
	listener.Do("SUBSCRIBE", "news")
	disk.Fail(syscall.ENOSPC, "write")
	defer disk.Mend()
	i.Client(t).Send("SET", "k", "v")
	c.AwaitInfo("persistence", "aof_last_write_status", "err")
	c.Must("1", "PUBLISH", "news", "hello")
	if got := fmt.Sprint(listener.Receive()); got != "[message news hello]" {
		t.Errorf("the subscriber gets %s", got)
	}
}
