package managed

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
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
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "lockstep-last-run"), []byte("ended in order\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	m := newCluster(t, longLease).start("demo-1", "--appendonly", "no", "--dir", dir)
	if how, err := os.ReadFile(m.lastRunFile()); err != nil || !strings.Contains(string(how), "lost") {
		t.Errorf("the note is %q, %v", how, err)
	}
}
