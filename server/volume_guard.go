package server

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// The log shrinks only by a new base, so the server keeps the room for one. volume.go says how much there is.

// errNoRoom is why the server does not begin the log's next base: it would fill the volume, and
// then the log could not continue either.
var errNoRoom = errors.New("the volume has too little room for the next snapshot of the data beside the present one")

// roomAdvice says what a person can do about err, if that is a lack of room; otherwise it is empty. The server
// can free nothing by itself: until there is a new base, its files may have the only copy of answered writes.
func (s *Server) roomAdvice(err error) string {
	if !aof.NoRoom(err) && !errors.Is(err, errNoRoom) {
		return ""
	}
	return fmt.Sprintf(". The log shrinks only by a new snapshot, which needs %d MiB free: grow the volume or remove other files, but none in %s. The server then goes on by itself",
		s.baseRoom()>>20, s.config.AppendDirName)
}

// baseRoom is how many free bytes are surely enough for the next base, and for some writes meanwhile.
func (s *Server) baseRoom() int64 {
	next := s.nextSnapshot()
	return next + next/4 + 1<<20
}

// offerBase lets a new base take the place of a write that finds no room. A script or a transaction can be larger than
// the volume and leave little data, and the log would try it for ever. The offer lasts only as long as the failure,
// because an earlier size of the data would lack that write.
func (s *Server) offerBase(failure error) {
	room := int64(0)
	if aof.NoRoom(failure) && !s.offStream() {
		room = s.baseRoom()
	}
	s.aof.log.OfferBase(room)
}

// fitBacklog gives up as much of the backlog on disk as the next snapshot needs, and a quarter more for the
// writes meanwhile.
func (s *Server) fitBacklog() {
	if left, known := s.roomLeft(); known && s.aof.log != nil {
		s.aof.log.TrimBacklog(left - s.nextSnapshot()/4)
	}
}

// dropBacklogAfter gives up the backlog on disk if a snapshot has failed for want of room.
func (s *Server) dropBacklogAfter(err error) {
	if aof.NoRoom(err) && s.aof.log != nil {
		s.aof.log.TrimBacklog(0)
	}
}

// leastLookStep is how many bytes of the stream come between two looks at the room at least.
const leastLookStep = 64 << 10

// spareRoom is the bytes that stay free for the writes of a turn, and for what the log allocates ahead.
func (s *Server) spareRoom() int64 { return min(s.volume.size/16, 8<<20) }

// errBaseGoesFirst is a cancellation, because the snapshot may be a save as well, whose failure would refuse writes.
var errBaseGoesFirst = fmt.Errorf("%w: the log on disk needs a new base now, or it would fill the volume; a larger volume leaves copies more time", snapshot.ErrCancelled)

// copyGivesWay reports whether the snapshot under way is for replicas, and this is the last moment for a new base.
// Only one snapshot is made at a time. Replicas ask again, but a volume that is full of log needs a person.
func (s *Server) copyGivesWay() bool {
	left, known := s.roomLeft()
	likely := s.likelySnapshot()
	return known && s.repl.snapshot.forRepl && left+s.nextSnapshot()-likely <= 2*s.spareRoom()+likely/16
}

// guardRoom keeps the log out of the room that its next base needs: the backlog goes, and while the base is under
// way, writes wait. If the base failed instead, the log would fill the volume, and no other base would ever fit.
func (s *Server) guardRoom() {
	a, w := &s.aof, &s.aof.rewrite
	left, known := s.roomLeft()
	if !known || a.log == nil {
		return
	}
	left -= s.spareRoom()
	// An eighth, because the lines of the frames can make small writes three times as large.
	w.untilLook = max((left-s.backlogBytes())/8, leastLookStep)
	if a.log.Progress().Removing == 0 { // otherwise there is more room in a moment
		a.log.TrimBacklog(left)
	}
	if w.needs == 0 {
		return
	}
	left -= max(0, s.nextSnapshot()-max(w.replaces, w.needs)) // the data grows, and the base after this one must fit as well
	if w.tightAt == 0 && left <= 0 {
		w.tightAt = s.clock.Mono
	}
	// A primary's stream cannot wait: all replicas would stop at about the same time, so the primary would lose its
	// lease, and a failover the writes meanwhile. And no client waits for good for a snapshot whose disk hangs.
	s.holdForRoom(left <= 0 && !a.failed && !s.isReplica() && s.clock.Mono-w.tightAt < diskBusy)
}

// holdForRoom has writes wait for the base under way, or go on.
func (s *Server) holdForRoom(hold bool) {
	w := &s.aof.rewrite
	held := w.holds
	if w.holds = hold; held && !hold {
		s.resumeWrites()
	}
}

// spendRoom is told of bytes that the log gets. Clients can fill a small volume between two ticks, so it
// has the server look sooner.
func (s *Server) spendRoom(bytes int64) {
	w := &s.aof.rewrite
	if w.untilLook <= 0 {
		return
	}
	if w.untilLook -= bytes; w.untilLook <= 0 {
		s.guardRoom() // at once: the timer comes behind the writes of the next turn
		s.reactor.After(0, s.lookBetweenTicks)
	}
}

// lookBetweenTicks is aofCron, if a tick would run that now.
func (s *Server) lookBetweenTicks() {
	if !s.loading && !s.cronPaused && !s.stopped {
		s.aofCron()
	}
}
