package aof

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/internal/diskio"
)

// The kernel takes writes much faster than a slow disk does. Each sync would then find more to do than the one before,
// and a power loss would cost ever more. So the log learns how much the disk syncs in longestSync, and its
// owner has writers wait when that much has come during one sync.

const (
	// longestSync is what appendfsync everysec promises at most.
	longestSync = 2 * syncPeriod
	// firstAllowance holds until a sync has shown the disk's speed.
	firstAllowance = 16 << 20
	// leastAllowance is also the least that a sync must write to show that speed, and not only the disk's latency.
	leastAllowance = 1 << 20
)

// pace is what the writer, its syncs and the owner share. Sizes are those of the present file.
type pace struct {
	size      atomic.Int64
	syncedTo  atomic.Int64 // the size at which the last sync began
	allowance atomic.Int64 // bytes that may come during a sync
	syncing   atomic.Bool
}

// AheadOfDisk reports whether writers should wait for the sync under way. Any goroutine may ask.
func (l *Log) AheadOfDisk() bool {
	p := &l.writer.pace
	return p.syncing.Load() && p.size.Load()-p.syncedTo.Load() > p.allowance.Load()
}

// beginSync returns the function that syncs the present file, on any goroutine.
func (w *writer) beginSync() (sync func() error) {
	p, file, meter := &w.pace, w.file, w.log.o.Meter
	from, to := w.syncedSize, w.size
	w.syncedSize = to
	p.size.Store(to)
	p.syncedTo.Store(to)
	p.syncing.Store(true)
	return func() error {
		defer p.syncing.Store(false)
		began := time.Now()
		if err := p.writeOut(file, from, meter); err != nil {
			return err
		}
		if err := file.Sync(); err != nil {
			return err
		}
		meter.Progressed()
		if to-from >= leastAllowance {
			perSecond := float64(to-from) / max(time.Since(began), time.Microsecond).Seconds()
			p.allowance.Store(max(int64(perSecond*longestSync.Seconds()), leastAllowance))
		}
		return nil
	}
}

// writeOut gives the disk the file in pieces until the rest is small enough for one sync. That is needed after a large
// value, and on a replica, whose writer cannot be made to wait.
func (p *pace) writeOut(file File, from int64, meter *diskio.Meter) error {
	onDisk, is := file.(diskFile)
	most := p.allowance.Load() * 3 / 2
	if !is || p.size.Load()-from <= most {
		return nil
	}
	out := diskio.NewWriteOut(onDisk.Fd(), from, meter)
	for out.Behind(p.size.Load()) > most/4 {
		if err := out.Step(p.size.Load()); err != nil {
			return err
		}
	}
	return nil
}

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
	if len(l.unsynced) == 0 {
		return 0
	}
	return since(l.unsynced[0].began)
}
