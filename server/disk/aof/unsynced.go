package aof

import (
	"slices"
	"time"
)

// unsyncedWrites are the committed writes that a power loss would cost, in groups, oldest first.
type unsyncedWrites []writeGroup

type writeGroup struct {
	through int64 // the offset behind its last write
	began   int64 // the stamp of its first
}

const (
	// groupSpan is by how much UnsyncedFor may be too high.
	groupSpan = 100 * time.Millisecond
	// mostGroups bounds the memory while nothing is synced. The last group then takes all further writes.
	mostGroups = 1024
)

func (u *unsyncedWrites) add(through, now int64) {
	if n := len(*u); n == mostGroups || (n > 0 && time.Duration(now-(*u)[n-1].began) < groupSpan) {
		(*u)[n-1].through = through
		return
	}
	*u = append(*u, writeGroup{through, now})
}

func (u *unsyncedWrites) drop(synced int64) {
	n := 0
	for n < len(*u) && (*u)[n].through <= synced {
		n++
	}
	*u = slices.Delete(*u, 0, n)
}

// UnsyncedFor is the age of the oldest committed write that is not synced; 0 when there is none. Heartbeats do not count.
func (l *Log) UnsyncedFor() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.unsynced.age()
}

func (u *unsyncedWrites) age() time.Duration {
	if len(*u) == 0 {
		return 0
	}
	return since((*u)[0].began)
}

// syncLag is Progress.SyncLag. The caller holds mu.
func (l *Log) syncLag() time.Duration {
	busy := l.writer.busySince.Load()
	if busy == 0 || !l.progress.Complete || Policy(l.policy.Load()) != EverySecond {
		return 0
	}
	// A write is also old after a change of the policy, or when the process was stopped. The disk is not late then.
	return min(l.unsynced.age(), since(busy)+syncPeriod)
}

// lateSync is a third of the 30 s after which unsynced writes stop the writers, and more than pacing allows on a steady disk.
const lateSync = 10 * time.Second

// SyncIsLate reports whether the log needs its disk to itself, to keep the bound of the policy EverySecond. A log that
// waits after an error does not: a new base may be what it waits for. Any goroutine may ask.
func (l *Log) SyncIsLate() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.progress.Err == nil && l.syncLag() >= lateSync
}
