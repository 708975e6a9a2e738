package managed

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestABacklogLargerThanItsVolumeStopsNoWrite: the files that were kept for replicas filled the volume.
func TestABacklogLargerThanItsVolumeStopsNoWrite(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
		t.Skipf("a small volume needs root: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	m := newCluster(t, longLease).start("demo-1", "--dir", dir, "--appendonly", "yes", "--appendfsync", "always",
		"--lockstep-disk-backlog-size", "1gb", "--rdbcompression", "no")
	m.promote(1, 1)
	c := m.Client(t)
	for range 12 {
		c.Must("OK", "SET", "key", strings.Repeat("v", 1<<20))
		before := c.Info("persistence")["aof_rewrites"]
		servertest.Until(t, "the log has a new base", func() error {
			if c.Info("persistence")["aof_rewrites"] != before {
				return nil
			}
			c.Do("BGREWRITEAOF") // again if the snapshot was faster than the removal
			return errors.New(m.Log())
		})
		c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
	}
}
