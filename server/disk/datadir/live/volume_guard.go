package live

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// The log shrinks only by a new base, so the server keeps the room for one. volume.go says how much there is.

// errNoRoom is why the server does not begin the log's next base: it would fill the volume, and
// then the log could not continue either.
var errNoRoom = errors.New("the volume has too little room for the next snapshot of the data beside the present one")

// baseRoom is how many free bytes are surely enough for the next base, and for some writes meanwhile.
func (l *Log) baseRoom() int64 {
	next := l.nextSnapshot()
	return next + next/4 + 1<<20
}

// offerBase lets a new base take the place of a write that finds no room. A script or a transaction can be larger than
// the volume and leave little data, and the log would try it for ever. The offer lasts only as long as the failure,
// because an earlier size of the data would lack that write.
func (l *Log) offerBase(failure error) {
	room := int64(0)
	if aof.NoRoom(failure) && !l.core.OffStream() {
		room = l.baseRoom()
	}
	l.files.OfferBase(room)
}

// fitBacklog gives up as much of the backlog on disk as the next snapshot needs, and a quarter more for the
// writes meanwhile.
func (l *Log) fitBacklog() {
	if left, known := l.roomLeft(); known && l.files != nil {
		l.files.TrimBacklog(left - l.nextSnapshot()/4)
	}
}

// SnapshotFailed gives up the backlog on disk if a snapshot has failed for want of room.
func (l *Log) SnapshotFailed(err error) {
	if aof.NoRoom(err) && l.files != nil {
		l.files.TrimBacklog(0)
	}
}

// leastLookStep is how many bytes of the stream come between two looks at the room at least.
const leastLookStep = 64 << 10

// spareRoom is the bytes that stay free for the writes of a turn, and for what the log allocates ahead.
func (l *Log) spareRoom() int64 { return min(l.volume.size/16, 8<<20) }

// errBaseGoesFirst is a cancellation, because the snapshot may be a save as well, whose failure would refuse writes.
var errBaseGoesFirst = fmt.Errorf("%w: the log on disk needs a new base now, or it would fill the volume; a larger volume leaves copies more time", snapshot.ErrCancelled)

// lastMoment reports whether a new base fits only if it begins now.
func (l *Log) lastMoment() bool {
	left, known := l.roomLeft()
	likely := l.likelySnapshot()
	return known && left+l.nextSnapshot()-likely <= 2*l.spareRoom()+likely/16
}

// guardRoom keeps the log out of the room that its next base needs: the backlog goes, and while the base is under
// way, writes wait. If the base failed instead, the log would fill the volume, and no other base would ever fit.
func (l *Log) guardRoom() {
	w := &l.rewrite
	left, known := l.roomLeft()
	if !known || l.files == nil {
		return
	}
	if w.needs == 0 {
		l.guardReserve(left + l.nextSnapshot())
	}
	left -= l.spareRoom()
	// An eighth, because the lines of the frames can make small writes three times as large.
	w.untilLook = max((left-l.backlogBytes())/8, leastLookStep)
	if l.files.Progress().Removing == 0 { // otherwise there is more room in a moment
		l.files.TrimBacklog(left)
	}
	if w.needs == 0 {
		return
	}
	left -= max(0, l.nextSnapshot()-max(w.replaces, w.needs)) // the data grows, and the base after this one must fit as well
	if w.tightAt == 0 && left <= 0 {
		w.tightAt = l.host.Now()
	}
	// A primary's stream cannot wait: all replicas would stop at about the same time, so the primary would lose its
	// lease, and a failover the writes meanwhile. And no client waits for good for a snapshot whose disk hangs.
	l.holdForRoom(left <= 0 && l.core.Failure() == nil && !l.node.Follows() && l.host.Now()-w.tightAt < commit.DiskBusy)
}

// holdForRoom has writes wait for the base under way, or go on.
func (l *Log) holdForRoom(hold bool) {
	w := &l.rewrite
	held := w.holds
	if w.holds = hold; held && !hold {
		l.host.ResumeWrites()
	}
}

// HoldsWrites reports whether changes have to wait for the base under way, which needs the rest of the volume.
func (l *Log) HoldsWrites() bool { return l.rewrite.holds }

// releaseRoom is called when the base under way has ended, or no longer counts.
func (l *Log) releaseRoom() {
	l.rewrite.needs, l.rewrite.tightAt, l.full.reserveOnly = 0, 0, false
	l.holdForRoom(false)
}

// spendRoom is told of bytes that the log gets. Clients can fill a small volume between two ticks, so it
// has the server look sooner.
func (l *Log) spendRoom(bytes int64) {
	w := &l.rewrite
	if w.untilLook <= 0 {
		return
	}
	if w.untilLook -= bytes; w.untilLook <= 0 {
		l.guardRoom() // at once: the timer comes behind the writes of the next turn
		l.host.After(0, l.host.TickLog)
	}
}
