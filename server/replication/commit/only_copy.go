package commit

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// fileIsOnlyCopy reports whether a write outlives this server's container only in the AOF's file, so that its reply has
// to wait for the file, however slow the disk is. The replicas of a standalone primary do not count: nobody promotes
// them, and the restarted primary would take the write from them again. A user who names a buffer has accepted the loss.
func (c *Core) fileIsOnlyCopy() bool {
	cfg := c.host.Config()
	namesBuffer := cfg.SharedMemory != config.SharedMemoryAuto && cfg.SharedMemory != ""
	if namesBuffer || c.node.Follows() {
		return false
	}
	return !cfg.Managed || !slices.ContainsFunc(c.node.Replicas(), isOnline)
}

func isOnline(f *link.Feed) bool { return f.Progress().Phase == replication.Online }

// followCopies calls applyBuffering when the role has changed, the first replica has come, or the last one has gone.
func (c *Core) followCopies() {
	if c.fileIsOnlyCopy() != c.log.onlyCopy {
		c.applyBuffering()
	}
}
