package persist

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// snapshotQueue has clients wait with their writes while too much of a snapshot waits for the disk.
// The first write to an entry that the snapshot has not reached hands over the entry's old value, and
// never waits for the disk. So small writes to large strings could fill the memory within a second,
// and the kernel would end the server.
//
// A primary's stream must not wait: the primary's lease, and its replies to clients, may depend on this
// replica. So there the snapshot ends instead, and another one begins later.
type snapshotQueue struct {
	limit   int64 // bytes that may wait
	holds   bool
	waiting int64         // bytes that waited for the disk at the last look
	movedAt time.Duration // when it had last taken some
}

const (
	// snapshotLook is the time between two looks while writes wait.
	snapshotLook = 5 * time.Millisecond
	// snapshotBuffers is what the operator reckons with for a snapshot's buffers, in bytes.
	snapshotBuffers = 16 << 20
	// snapshotPart is the part of the memory, one in so many, that may wait outside a cluster. Users
	// know from Redis that a save can need as much memory again as the data has.
	snapshotPart = 8
)

// ErrSnapshotHangs ends a snapshot for which writes have waited in vain.
var ErrSnapshotHangs = fmt.Errorf("the disk has taken nothing of the snapshot for %v, and more than the memory has room for was waiting",
	commit.DiskHangs)

// look takes in how many bytes wait for the disk. Above the limit writes wait, until half of it is
// left. It reports whether they wait in vain, because the disk takes nothing.
func (q *snapshotQueue) look(waiting int64, now time.Duration) (hangs bool) {
	if !q.holds || waiting < q.waiting {
		q.movedAt = now
	}
	q.waiting = waiting
	q.holds = waiting > q.limit || q.holds && waiting > q.limit/2
	return q.holds && now-q.movedAt >= commit.DiskHangs
}

// HoldsWrites reports whether writes have to wait for the disk to take more of a snapshot.
func (s *Saver) HoldsWrites() bool {
	q := &s.backlog
	if !q.holds && s.snapshot != nil && s.AwaitingDisk() > q.limit {
		s.lookAtSnapshot()
	}
	return q.holds
}

// YieldToStream ends a snapshot of which too much waits for the disk. It is called before each command
// of a primary.
func (s *Saver) YieldToStream() {
	if sn := s.snapshot; sn != nil && s.AwaitingDisk()-sn.Burst() > s.backlog.limit {
		sn.Abort(live.ErrOutrun)
	}
}

// lookAtSnapshot looks again until writes can go on. A snapshot that nobody can wait for ends.
func (s *Saver) lookAtSnapshot() {
	q := &s.backlog
	held := q.holds
	if q.look(s.AwaitingDisk(), s.clock.Elapsed()) {
		s.snapshot.Abort(ErrSnapshotHangs)
		q.look(0, s.clock.Elapsed())
	}
	if q.holds {
		s.host.After(snapshotLook, s.lookAtSnapshot)
	} else if held {
		s.host.ResumeWrites()
	}
}

// MayAwaitDisk is how many bytes of a snapshot may wait for the disk: its buffers, and as much
// more as of the log. The operator reckons with that.
func (s *Saver) MayAwaitDisk() int64 {
	n := snapshotBuffers + s.core.MayAwaitDisk()
	if s.host.Config().Managed {
		return n
	}
	memory := process.SystemMemory()
	if c := s.heap.Container; c > 0 {
		memory = min(memory, c)
	}
	return max(n, memory/snapshotPart)
}

// AwaitingDisk is how many bytes of the snapshot under way wait for the disk.
func (s *Saver) AwaitingDisk() int64 {
	if sn := s.snapshot; sn != nil && sn.file != nil {
		return sn.file.Queued() + sn.Buffered() + s.snapshotOverhang()
	}
	return 0
}

// snapshotOverhang is for how many bytes of the deleted data that a snapshot still needs there is no room
// below maxmemory. They count as the snapshot's buffers, whose limits then keep the process within its memory.
// A snapshot must be under way.
func (s *Saver) snapshotOverhang() int64 {
	withheld := int64(s.keyspace.Withheld())
	if withheld == 0 || s.host.Config().Maxmemory == 0 {
		return 0
	}
	return min(withheld, max(0, s.host.MemoryExcess()+withheld-s.snapshot.excess))
}
