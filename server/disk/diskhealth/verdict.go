// Package diskhealth judges the disk of the data directory by its progress: working, slow, hung or failed.
//
// Its promise: a disk that completes the server's work never counts as hung, however long a single call takes. It has
// neither a clock nor files, so the simulation runs it too. Package diskio measures what it judges.
package diskhealth

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

const (
	// SlowAfter is how long a write or a sync may wait on a working disk. Beyond it, appendfsync everysec can lose more
	// than it promises.
	SlowAfter = 2 * time.Second
	// slowLasts keeps the verdict from changing with every sync. Each change is a write to the cluster's status.
	slowLasts = time.Minute
)

// Observation is what a verdict rests on.
type Observation struct {
	// Writing is how long the oldest write or sync has waited, and Changing the oldest other operation; 0: there is none.
	Writing, Changing time.Duration
	// SinceProgress is how long ago the disk has last completed something; 0: that is not known.
	SinceProgress time.Duration
	// SinceOwnProgress is the same for the server's own writes and syncs.
	SinceOwnProgress time.Duration
	// Behind says that work was given up, or writers were held, because the disk did not keep up.
	Behind bool
	// Failed says that the last attempt to write has ended with an error.
	Failed bool
}

// Judge gives the verdicts on one disk. The zero value is ready.
type Judge struct {
	slowUntil time.Duration
}

// Verdict judges the disk at the time now, on any monotonic clock. A hang outweighs an error, because a disk that is
// full can still store an epoch, and one that hangs cannot.
func (j *Judge) Verdict(o Observation, now time.Duration) instance.DiskVerdict {
	if o.Behind || o.Writing >= SlowAfter {
		j.slowUntil = now + slowLasts
	}
	switch {
	case commit.DiskStall(o.Writing, o.SinceProgress) >= commit.DiskHangs,
		commit.DiskStall(max(o.Writing, o.Changing), o.SinceOwnProgress) >= commit.DiskBusy:
		return instance.DiskHung
	case o.Failed:
		return instance.DiskFailed
	case now < j.slowUntil:
		return instance.DiskSlow
	}
	return instance.DiskWorking
}
