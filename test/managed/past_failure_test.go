package managed

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// The operator takes a disk error for the present state of the volume. It calls the cluster stalled, and passes the
// instance over in a switchover. So no error may stay in the status of a server whose disk works again.

func TestAFailedRewriteIsRepeatedUntilTheDiskWorks(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	m := newCluster(t, longLease).startOn("demo-1", disk, withLog...)
	m.promote(1, 1)
	m.write("a", 10) // far too little for an automatic rewrite
	client := m.Client(t)
	client.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")

	disk.Fail(syscall.ENOSPC, "create")
	client.Must("Background append only file rewriting started", "BGREWRITEAOF")
	m.until("the status has the error", func(st *instance.Status) bool { return st.DiskError != "" })
	disk.Mend()
	m.until("the error is gone", func(st *instance.Status) bool { return st.DiskError == "" })
	client.AwaitInfo("persistence", "aof_last_bgrewrite_status", "ok")
}

func TestAFailedFileThatOnlyAClientAskedForIsNoDiskError(t *testing.T) {
	t.Parallel()
	t.Run("BGSAVE without save rules", func(t *testing.T) {
		dir := t.TempDir()
		m := newCluster(t, longLease).start("demo-1", "--dir", dir, "--appendonly", "yes", "--save", "")
		m.promote(1, 1)
		// A directory in the place of the file fails the save for root, too.
		if err := os.MkdirAll(filepath.Join(dir, "dump.rdb", "x"), 0o700); err != nil {
			t.Fatal(err)
		}
		m.failsWithoutDiskError("BGSAVE", "rdb_last_bgsave_status")
	})
	t.Run("BGREWRITEAOF without an AOF", func(t *testing.T) {
		disk := &servertest.Disk{}
		m := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "no")
		m.promote(1, 1)
		disk.Fail(syscall.ENOSPC, "create")
		m.failsWithoutDiskError("BGREWRITEAOF", "aof_last_bgrewrite_status")
	})
}

// failsWithoutDiskError checks that the failure of a command shows in a field of INFO, and not in the status.
func (m *member) failsWithoutDiskError(command, field string) {
	m.t.Helper()
	client := m.Client(m.t)
	client.Do(command)
	client.AwaitInfo("persistence", field, "err")
	if st := m.newStatus(); st.DiskError != "" {
		m.t.Errorf("the status has the disk error %q", st.DiskError)
	}
}
