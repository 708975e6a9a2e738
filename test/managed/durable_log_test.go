package managed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// withLog is what the operator gives instances with a volume.
var withLog = []string{"--appendonly", "yes", "--save", ""}

func (c *cluster) startDurable(name, dir string, more ...string) *member {
	c.t.Helper()
	return c.startProcess(name, append(append([]string{"--dir", dir}, withLog...), more...)...)
}

// write adds n keys, and returns the status behind them.
func (m *member) write(what string, n int) *instance.Status {
	m.t.Helper()
	c := m.Client(m.t)
	for i := range n {
		c.Must("OK", "SET", what+strconv.Itoa(i), what)
	}
	return m.upToDate()
}

// upToDate is a status of now: others may be a tenth of a second old.
func (m *member) upToDate() *instance.Status {
	m.t.Helper()
	offset := m.Client(m.t).Info("replication")["master_repl_offset"]
	return m.until("the status has offset "+offset, func(st *instance.Status) bool {
		return st.Offset != nil && strconv.FormatInt(*st.Offset, 10) == offset
	})
}

func (m *member) digest() string {
	m.t.Helper()
	return m.Client(m.t).Text("DEBUG", "DIGEST")
}

// stands compares where an instance is with where it was.
func stands(t *testing.T, got, want *instance.Status) {
	t.Helper()
	if got.Offset == nil || *got.Offset != *want.Offset || got.History != want.History || got.OwnFrom != want.OwnFrom {
		t.Errorf("it came back at %s, own from %d;\nit was at %s, own from %d", spell(got), got.OwnFrom, spell(want), want.OwnFrom)
	}
}

// TestAKilledInstanceComesBackWhereItWas: after kill -9 an instance went back to its last snapshot,
// and often needed a full copy (G8).
func TestAKilledInstanceComesBackWhereItWas(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dirs := []string{t.TempDir(), t.TempDir()}
	one, two := c.startDurable("demo-1", dirs[0]), c.startDurable("demo-2", dirs[1])
	one.lead(two)
	one.write("a", 200)
	two.caughtUp(one)

	two.Kill()
	one.write("b", 200)
	two = c.startDurable("demo-2", dirs[1])
	two.follow(1, one)
	if st := two.connected(); st.Upstream.LastSync != instance.SyncPartial {
		t.Errorf("the killed replica took a %s copy\n%s", st.Upstream.LastSync, two.Log())
	}
	two.caughtUp(one)

	before := one.upToDate()
	one.Kill()
	one = c.startDurable("demo-1", dirs[0])
	stands(t, one.status(), before)
	two.fence(2)
	two.promote(2, 2)
	two.write("c", 200)
	one.follow(2, two)
	if st := one.connected(); st.Upstream.LastSync != instance.SyncPartial {
		t.Errorf("the killed primary took a %s copy\n%s", st.Upstream.LastSync, one.Log())
	}
	one.caughtUp(two)
	if a, b := one.digest(), two.digest(); a != b {
		t.Errorf("the data differs: %s and %s", a, b)
	}
	if names, _ := filepath.Glob(filepath.Join(dirs[0], "dump.rdb")); len(names) > 0 {
		t.Error("a snapshot lies beside the log")
	}
}

// TestAllInstancesAreKilledAtOnce: each tells truly what it has, so that the one with the most can
// lead, and the others go on from what they have.
func TestAllInstancesAreKilledAtOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dirs := []string{t.TempDir(), t.TempDir()}
	one, two := c.startDurable("demo-1", dirs[0]), c.startDurable("demo-2", dirs[1])
	one.lead(two)
	one.write("a", 100)
	two.caughtUp(one)
	last := two.upToDate()
	two.Kill()
	most := one.write("b", 100)
	one.Kill()

	one, two = c.startDurable("demo-1", dirs[0]), c.startDurable("demo-2", dirs[1])
	stands(t, one.status(), most)
	stands(t, two.status(), last)
	one.promote(2, 2)
	two.follow(2, one)
	if st := two.connected(); st.Upstream.LastSync != instance.SyncPartial {
		t.Errorf("it took a %s copy\n%s", st.Upstream.LastSync, two.Log())
	}
	two.caughtUp(one)
	two.Client(t).Must("b", "GET", "b99")
}

// TestAReturningPrimarySavesWhatItsSuccessorLacks: also when it was killed meanwhile, and has the
// bytes only from its disk.
func TestAReturningPrimarySavesWhatItsSuccessorLacks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dirs := []string{t.TempDir(), t.TempDir()}
	one, two := c.startDurable("demo-1", dirs[0]), c.startDurable("demo-2", dirs[1])
	one.lead(two)
	one.write("a", 10)
	two.caughtUp(one)
	two.fence(2)
	had := *two.upToDate().Offset
	end := one.write("lost", 10)
	one.Kill()
	two.promote(2, 2)
	two.write("c", 10)

	one = c.startDurable("demo-1", dirs[0])
	stands(t, one.status(), end)
	one.follow(2, two)
	st := one.until("it has its successor's data", func(st *instance.Status) bool {
		return st.Upstream != nil && st.Upstream.State == instance.LinkConnected
	})
	if st.SavedTail == nil || st.SavedTail.Bytes != *end.Offset-had {
		t.Fatalf("saved %+v of %d bytes\n%s", st.SavedTail, *end.Offset-had, one.Log())
	}
	if text, err := os.ReadFile(filepath.Join(dirs[0], st.SavedTail.File)); err != nil || int64(len(text)-len(selects(0))) != st.SavedTail.Bytes {
		t.Errorf("the file has %d bytes: %v", len(text), err)
	}

	// The copy is the base of its log: nothing else is written for that.
	one.caughtUp(two)
	servertest.Until(t, "the copy is on its disk", func() error {
		if st := one.status(); st.Log == nil || st.Log.WrittenOffset < *two.newStatus().Offset {
			return fmt.Errorf("%+v", st.Log)
		}
		return nil
	})
	before := one.upToDate()
	one.Kill()
	stands(t, c.startDurable("demo-1", dirs[0]).status(), before)
}

// TestTheLogBeginsWithTheSnapshotOfBefore: an upgrade of the operator turns the log on, and the
// instance goes on with its data and its place.
func TestTheLogBeginsWithTheSnapshotOfBefore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	dir := t.TempDir()
	m := c.startProcess("demo-1", "--dir", dir)
	m.promote(1, 1)
	m.write("a", 10)
	m.Stop(t)
	for range 2 {
		m = c.startDurable("demo-1", dir)
		m.promote(m.status().Epoch+1, 1)
		m.Client(t).Must("a", "GET", "a9")
		if _, err := os.Stat(filepath.Join(dir, "dump.rdb")); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the old snapshot takes room beside the log: %v", err)
		}
		m.Kill()
	}
}

// TestAPrimaryWhoseLogFailsHandsOver: what it had accepted is with the next primary, and none of its
// clients is told that a write is safe when it is not.
func TestAPrimaryWhoseLogFailsHandsOver(t *testing.T) {
	for name, spoil := range map[string]func(*servertest.Disk) (mend func()){
		"the disk is full":     func(d *servertest.Disk) func() { d.Fail(syscall.ENOSPC, "write"); return d.Mend },
		"the disk fails":       func(d *servertest.Disk) func() { d.Fail(syscall.EIO, "sync"); return d.Mend },
		"the disk is too slow": func(d *servertest.Disk) func() { return d.Hang("write", "sync") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, longLease)
			c.t = t
			disk := &servertest.Disk{}
			one := c.startOn("demo-1", disk, append(withLog, "--appendfsync", "always")...)
			two := c.start("demo-2", withLog...)
			one.lead(two)
			one.write("a", 10)
			mend := spoil(disk)
			defer mend()

			client := one.Client(t)
			client.Send("SET", "in doubt", "1")
			st := one.until("it says why it refuses writes", func(st *instance.Status) bool { return st.Refusal != nil })
			if st.Refusal.Reason != instance.RefusesDisk || st.DiskError == "" {
				t.Errorf("it refuses writes for %+v, disk error %q", st.Refusal, st.DiskError)
			}
			if reply := one.Client(t).Do("SET", "key", "value"); !refused(reply, "MISCONF") {
				t.Errorf("a write: %v", reply)
			}
			one.Client(t).Must("a", "GET", "a1")
			if _, err := one.handover(1, two.status().InstanceID, 500); err != nil {
				t.Fatalf("hand over: %v\n%s", err, one.Log())
			}
			two.promote(2, 2)
			two.Client(t).Must("1", "GET", "in doubt")
			two.Client(t).Must("OK", "SET", "key", "value")
			one.follow(2, two)
			if reply, err := client.Read(); err == nil && !refused(reply, "READONLY") {
				t.Errorf("the write that is on no disk here was answered with %v", reply)
			}
			mend()
			one.caughtUp(two)
			one.until("its log is whole again", func(st *instance.Status) bool {
				return st.DiskError == "" && st.Log != nil && st.Log.WrittenOffset >= *st.Offset
			})
		})
	}
}

// The base has a key whose first TTL has run out by the restart. A later command of the AOF has removed that TTL in time.
func TestAKeyThatWasPersistedAfterTheBaseSurvivesARestart(t *testing.T) {
	t.Parallel()
	c, dir := newCluster(t, longLease), t.TempDir()
	m := c.startDurable("demo-1", dir)
	m.promote(1, 1)
	client := m.Client(t)
	var expiry time.Time
	// A machine that stalls may let the key expire before PERSIST. The next attempt gives the key longer.
	for ttl, rewrites := 250*time.Millisecond, 1; ; ttl, rewrites = 2*ttl, rewrites+1 {
		expiry = time.Now().Add(ttl)
		client.Must("OK", "SET", "key", "value", "PXAT", strconv.FormatInt(expiry.UnixMilli(), 10))
		client.Do("BGREWRITEAOF")
		client.AwaitInfo("persistence", "aof_rewrites", strconv.Itoa(rewrites))
		client.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
		if client.Text("PERSIST", "key") == "1" {
			break
		}
	}
	m.Stop(t)
	time.Sleep(time.Until(expiry.Add(time.Millisecond)))
	m = c.startDurable("demo-1", dir)
	m.promote(2, 1)
	m.Client(t).Must("value", "GET", "key")
}
