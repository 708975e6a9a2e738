// Package diskhealth judges the disk of the data directory by its progress: working, slow, hung or failed.
//
// Its promise: a disk that completes work never counts as hung, however long a single call takes, and a cause is named
// only if the file system has shown it. A Meter is safe for concurrent use, and a Judge belongs to the event loop. The
// package knows neither the AOF nor roles, and decides nothing about clients.
//
//	verdict.go    Judge: from waits and errors to the verdict, purely
//	meter.go      Meter: what waits for the disk, and when the disk has last completed something
//	device.go     the kernel's counters, which show progress within one long call
//	writeout.go   WriteOut: hands a large file to the disk without filling the device's queue
//	examine.go    why a file system refuses writes
package diskhealth

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

const (
	// SlowAfter is how long a write or a sync may wait on a working disk. Beyond it, appendfsync everysec can lose more
	// than it promises.
	SlowAfter = 2 * time.Second
	// HungAfter is how long the disk may complete nothing while a write or a sync waits.
	HungAfter = 5 * time.Second
	// BusyAfter replaces HungAfter for changes of files. The removal of a large file can take long without any I/O.
	BusyAfter = 30 * time.Second
	// slowLasts keeps the verdict from changing with every sync. Each change is a write to the cluster's status.
	slowLasts = time.Minute
)

// ErrHung is why a disk counts as hung.
var ErrHung = fmt.Errorf("it has not answered for more than %v", HungAfter)

// Observation is what a verdict rests on.
type Observation struct {
	// Writing is how long the oldest write or sync has waited, and Changing the oldest other operation; 0: there is none.
	Writing, Changing time.Duration
	// SinceProgress is how long ago the disk has last completed something; 0: that is not known.
	SinceProgress time.Duration
	// Behind says that work was given up, or writers were held, because the disk did not keep up.
	Behind bool
	// Failed says that the last attempt to write has ended with an error.
	Failed bool
}

// Stall is for how much of a wait the disk has completed nothing. sinceProgress is as in Observation.
func Stall(wait, sinceProgress time.Duration) time.Duration {
	if sinceProgress == 0 {
		return wait
	}
	return min(wait, sinceProgress)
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
	case Stall(o.Writing, o.SinceProgress) >= HungAfter, Stall(o.Changing, o.SinceProgress) >= BusyAfter:
		return instance.DiskHung
	case o.Failed:
		return instance.DiskFailed
	case now < j.slowUntil:
		return instance.DiskSlow
	}
	return instance.DiskWorking
}
