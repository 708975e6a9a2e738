package live

import (
	"fmt"
	"syscall"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// The AOF shrinks only by a new base beside the old one. When none fits, there are two ways out that need no
// larger volume. A primary keeps the last part of the volume for deletions, and for the base that fits after
// them. And files whose data is safe without them are discarded: those of a replica, and those of an empty data set.

// fullVolume is the state of these.
type fullVolume struct {
	reserveOnly bool // see Full
	discarding  bool // the old files are being removed
	forCopy     bool // they went for a full resync, from which a base would take the space
}

const (
	// mostReserve keeps a large volume that others use as well from refusing writes gigabytes early.
	mostReserve = 256 << 20
	// leastGain is how many bytes a discard must free beyond the next base, for the new files and some writes.
	leastGain = 1 << 20
)

var errReserveOnly = fmt.Errorf("%w, so only deletions are accepted; grow the volume, or delete keys that you do not need", syscall.ENOSPC)

// Full returns an error while only commands that delete data may run.
func (l *Log) Full() error {
	if l.full.reserveOnly {
		return errReserveOnly
	}
	return nil
}

// guardReserve decides about that, given the free bytes.
func (l *Log) guardReserve(free int64) {
	only := free < min(l.volume.size/16, mostReserve) && free <= l.likelySnapshot() && l.core.AppendOnly() && !l.node.Follows() &&
		l.volume.log+l.tailBytes() > leastGain // otherwise other files fill the volume, and no deletion helps
	if only && !l.full.reserveOnly {
		l.logger.Warningf("Writes are refused: %v%s", errReserveOnly, l.Advice(errReserveOnly))
	}
	l.full.reserveOnly = only
}

// FlushMakesRoom reports whether the AOF has filled the volume, and would go on if the data set were empty.
func (l *Log) FlushMakesRoom() bool {
	return aof.NoRoom(l.core.Failure()) && l.volume.files > leastGain
}

// leaveFullVolume discards files that fill the volume, if their data is safe without them and a new base fits then.
func (l *Log) leaveFullVolume() {
	n, w := l.node, &l.rewrite
	l.full.forCopy = l.full.forCopy && n.Stale()
	if !l.FlushMakesRoom() || !l.core.MaySnapshot(commit.ForBase) {
		return
	}
	memory := l.host.DataMemory()
	next := min(memory, w.baseBytes+max(0, memory-w.baseMemory))
	switch {
	case l.host.DataIsEmpty():
		l.discard(l.core.Failure(), "the data set is empty")
	case n.Follows() && !n.Stale() && l.host.Config().ReplicaReadOnly && l.volume.free <= next && l.volume.free+l.volume.files > next+leastGain:
		l.discard(l.core.Failure(), "the primary has their data")
	}
}

// CopyFailed is told why the snapshot of a full resync could not be stored. In a cluster the AOF gives way to the
// next attempt, unless it has writes that no primary has confirmed.
func (l *Log) CopyFailed(err error) {
	if aof.NoRoom(err) && l.On() && l.backlogBytes() == 0 && l.volume.files > leastGain &&
		l.host.Config().Managed && l.node.OwnFrom() == 0 && !l.core.BaseRunning() {
		l.discard(err, "a full resync is to replace their data")
		l.full.forCopy = true
	}
	l.SnapshotFailed(err)
}

// discard removes the files. The AOF counts as failed until it has a new base.
func (l *Log) discard(failure error, why string) {
	l.logger.Warningf("The volume is full, so the files of the log are removed and written anew: %s", why)
	l.core.Commit()
	l.core.SetBaseFailure(failure)
	old := l.files
	l.files, l.full.discarding = l.newFiles(nil), true
	l.files.SetBuffered(l.buffered)
	l.volume.files, l.rewrite.baseBytes, l.rewrite.failures = 0, 0, 0
	l.o.Background.Go(func() {
		if err := old.Discard(); err != nil {
			l.logger.Warningf("The files of the log could not be removed: %v", err)
		}
		l.host.Post(func() {
			l.full.discarding, l.volume = false, volume{asking: l.volume.asking}
			l.host.TickLog()
		})
	})
}
