package managed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

func (m *member) lastRunFile() string { return filepath.Join(m.Dir, "lockstep-last-run") }

// noted waits until the note for the next process has some words, or lacks them.
func (m *member) noted(words string, want bool) {
	m.t.Helper()
	servertest.Until(m.t, "the note changes about: "+words, func() error {
		how, err := os.ReadFile(m.lastRunFile())
		if err == nil && strings.Contains(string(how), words) != want {
			err = errors.New(string(how))
		}
		return err
	})
}

// TestTheLogKeepsToItsNoteUntilThatIsReplaced: CONFIG SET took effect first, so after a crash the old note
// vouched for writes that no disk had.
func TestTheLogKeepsToItsNoteUntilThatIsReplaced(t *testing.T) {
	t.Parallel()
	for _, directive := range []string{"appendonly", "appendfsync"} {
		t.Run(directive, func(t *testing.T) {
			m := newCluster(t, longLease).start("demo-1", "--appendonly", "yes", "--appendfsync", "always")
			m.promote(1, 1)
			m.noted("synced", true)
			if err := errors.Join(os.Remove(m.lastRunFile()), os.Mkdir(m.lastRunFile(), 0o700)); err != nil { // in the way
				t.Fatal(err)
			}
			c, before := m.Client(t), *m.newStatus().Offset
			c.Must("OK", "CONFIG", "SET", directive, "no")
			c.Must("OK", "SET", "key", "value")
			if log := m.newStatus().Log; log == nil || log.SyncedOffset <= before {
				t.Fatalf("a write behind offset %d is answered, and the log is %+v", before, log)
			}
			if err := os.Remove(m.lastRunFile()); err != nil {
				t.Fatal(err)
			}
			m.noted("synced", false)
		})
	}
}

func TestTheNoteSaysSyncedOnlyAfterTheSync(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "yes", "--appendfsync", "no")
	m.promote(1, 1)
	m.noted("lost", false)
	m.Client(t).Must("OK", "SET", "key", "value")
	release := disk.Hang("sync")
	defer release()
	m.Client(t).Must("OK", "CONFIG", "SET", "appendfsync", "always")
	for range 5 {
		m.newStatus()
	}
	if how, err := os.ReadFile(m.lastRunFile()); err != nil || strings.Contains(string(how), "synced") {
		t.Errorf("before the sync the note is %q, %v", how, err)
	}
	release()
	m.noted("synced", true)
}

// TestALogThatHangsAtExitHoldsUpNobody: clients and the operator learn of the end before the log is closed.
func TestALogThatHangsAtExitHoldsUpNobody(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "yes")
	m.promote(1, 1)
	c := m.Client(t)
	c.Must("OK", "SET", "key", "value")
	defer disk.Hang("sync")()
	m.Client(t).Send("SHUTDOWN")
	c.AwaitClose()
	if st, err := m.api.Status(m.ctx()); err == nil {
		t.Errorf("the instance still answers: %s", spell(st))
	}
}

// TestAProcessWithoutALogWithdrawsTheNote: the next process with a log took the old one for intact, although
// it lacked all writes of the process between.
func TestAProcessWithoutALogWithdrawsTheNote(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "lockstep-last-run"), []byte("ended in order\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	m := newCluster(t, longLease).start("demo-1", "--appendonly", "no", "--dir", dir)
	if how, err := os.ReadFile(m.lastRunFile()); err != nil || !strings.Contains(string(how), "lost") {
		t.Errorf("the note is %q, %v", how, err)
	}
}

// TestAFailedSyncWithdrawsTheNote: the kernel may drop what was answered, and the next process called the log intact.
func TestAFailedSyncWithdrawsTheNote(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "yes")
	m.promote(1, 1)
	m.noted("lost", false)
	disk.Fail(syscall.EIO, "sync")
	c := m.Client(t)
	c.Send("SET", "key", "value") // if the sync fails before the reply has left, that waits for a new base
	m.noted("lost", true)
	disk.Mend()
	m.noted("lost", false)
	c.Receive()
}

// TestAStartThatEndsEarlyKeepsTheOrderlyEnd: the start after it could not vote, although nothing had been written.
func TestAStartThatEndsEarlyKeepsTheOrderlyEnd(t *testing.T) {
	t.Parallel()
	c, dir := newCluster(t, longLease), t.TempDir()
	options := []string{"--dir", dir, "--appendonly", "yes"}
	m := c.startProcess("demo-1", options...)
	m.promote(1, 1)
	doAll(t, m.Client(t), "SELECT 9; SET key value; BGREWRITEAOF")
	m.Client(t).AwaitInfo("persistence", "aof_rewrites", "1")
	m.noted("lost", false)
	m.Stop(t)
	tooFew := slices.Concat(c.directives("demo-1"), options, []string{"--databases", "1", "--lockstep-api-port", fmt.Sprint(servertest.FreePort(t)), "--lockstep-http-port", "0"})
	if said, err := servertest.Command(t, servertest.FreePort(t), tooFew...).CombinedOutput(); err == nil || !strings.Contains(string(said), "databases") {
		t.Fatalf("the start with one database ends with %v:\n%s", err, said)
	}
	m = c.startProcess("demo-1", options...)
	if st := m.until("the log is loaded", func(st *instance.Status) bool { return st.Loading == nil && st.Log != nil }); !st.CaughtUp {
		t.Errorf("it is not caught up: %s", spell(st))
	}
	m.noted("in order", false)
}

// The note of a process that synced each write must not vouch for a successor that does not.
func TestAStartWithFewerSyncsWeakensTheNote(t *testing.T) {
	t.Parallel()
	c, dir := newCluster(t, longLease), t.TempDir()
	m := c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--appendfsync", "always")
	m.promote(1, 1)
	m.Client(t).Must("OK", "SET", "key", "value")
	m.noted("each write is synced", true)
	m.Kill()
	m = c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--appendfsync", "everysec")
	m.until("the log is loaded", func(st *instance.Status) bool { return st.Loading == nil && st.Log != nil })
	if how, err := os.ReadFile(m.lastRunFile()); err != nil || strings.Contains(string(how), "synced") {
		t.Errorf("the note is %q, %v", how, err)
	}
}

// A replica that lacks nothing after a kill has to say so, or an election without the primary waits for a person.
func TestAKilledReplicaProvesThatItHasAllThatItAcknowledged(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	memory, remove, err := scratch.Memory()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(remove)
	dir, primary := t.TempDir(), c.start("demo-1")
	start := func() *member {
		return c.startProcess("demo-2", "--dir", dir, "--appendonly", "yes", "--lockstep-shared-memory", memory)
	}
	replica := start()
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	replica.connected()
	primary.Client(t).Must("OK", "SET", "key", "value")
	replica.noted("lost", false)
	restarted := func() *instance.Status {
		replica.Kill()
		replica = start()
		return replica.until("the log is loaded", func(st *instance.Status) bool { return st.Offset != nil && *st.Offset > 0 })
	}
	for range 2 {
		if st := restarted(); !st.CaughtUp {
			t.Fatalf("in its pod, the replica is in doubt: %s", spell(st))
		}
	}
	receipts, _ := filepath.Glob(filepath.Join(memory, "*receipt"))
	if len(receipts) != 1 || os.Remove(receipts[0]) != nil {
		t.Fatalf("the receipts are %q", receipts)
	}
	if st := restarted(); st.CaughtUp {
		t.Errorf("without its receipt, the replica is sure: %s", spell(st))
	}
}
