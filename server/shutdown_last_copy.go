package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/pause"
)

// A primary with a volume can save the writes that its replicas lack, and come back with them. A primary whose data ends with
// its pod cannot, and neither may one whose node shuts down. So at SIGTERM such a primary stops its writers, and feeds its replicas
// for as long as it can.

// lastCopy is what such a primary does with new writes.
type lastCopy uint8

const (
	notLastCopy lastCopy = iota
	lastCopyBlocks
	lastCopyRefuses // writers have waited for as long as they would for a successor
)

// exitMargin is how long before the kubelet's SIGKILL the primary gives up, so that the operator still hears of that.
const exitMargin = 3 * time.Second

// guardLastCopy stops the writers of a stopping primary that may not come back with its data, and reports whether this server is one.
func (s *Server) guardLastCopy() bool {
	st, m := s.stopping, &s.managed
	var lasts time.Duration // from the signal on
	switch repliesAwaitReplicas := s.core.Quorum() && !s.repl.Sync().Alone; {
	case st.signal != "SIGTERM" || !m.machine.ActingPrimary():
	case m.lastCopyFor > 0:
		lasts = max(m.lastCopyFor-exitMargin, time.Nanosecond)
	case st.hurries && !repliesAwaitReplicas:
		lasts = 2 * s.shutdownTimeout() // as long as both waits of any other primary; hurriedWait may end first
	}
	next := notLastCopy
	if lasts > 0 {
		next = lastCopyBlocks
		if s.clock.Elapsed()-st.began >= instance.MaxPatienceMillis*time.Millisecond {
			next = lastCopyRefuses
		}
	}
	if next == st.lastCopy && lasts == st.lastCopyLasts {
		return lasts > 0
	}
	st.lastCopy, st.lastCopyLasts = next, lasts
	if lasts == 0 {
		st.deadline = st.began + s.shutdownTimeout()
		s.pause.End(pause.ForShutdown)
		return false
	}
	st.deadline = st.began + lasts
	s.pause.Begin(lasts+exitMargin, false, pause.ForShutdown)
	s.log.Noticef("This instance may not come back with its data, so writes are stopped until a replica has taken over.")
	s.resumeRequests() // those that have waited may be refused now
	s.statusChanged()
	return true
}

func (s *Server) refusesForLastCopy() bool {
	return s.stopping != nil && s.stopping.lastCopy == lastCopyRefuses
}
