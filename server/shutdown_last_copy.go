package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/pause"
)

// A primary with a volume can save the writes that its replicas lack, and come back with them. A primary whose data ends with
// its pod cannot. So at SIGTERM it stops its writers, and feeds its replicas for the whole grace period.

// lastCopy is what such a primary does with new writes.
type lastCopy uint8

const (
	notLastCopy lastCopy = iota
	lastCopyBlocks
	lastCopyRefuses // writers have waited for as long as they would for a successor
)

// exitMargin is how long before the kubelet's SIGKILL the primary gives up, so that the operator still hears of that.
const exitMargin = 3 * time.Second

// guardLastCopy stops the writers of a stopping primary whose data ends with its pod, and reports whether this server is one.
func (s *Server) guardLastCopy() bool {
	st, m := s.stopping, &s.managed
	next := notLastCopy
	if m.lastCopyFor > 0 && st.signal == "SIGTERM" && m.machine.ActingPrimary() {
		next = lastCopyBlocks
		if s.clock.Elapsed()-st.began >= instance.MaxPatienceMillis*time.Millisecond {
			next = lastCopyRefuses
		}
	}
	was := st.lastCopy
	st.lastCopy = next
	switch {
	case next == was:
	case next == notLastCopy:
		s.pause.End(pause.ForShutdown)
	default:
		st.deadline = st.began + m.lastCopyFor - exitMargin
		s.pause.Begin(m.lastCopyFor, false, pause.ForShutdown)
		s.log.Noticef("No volume keeps this data, so writes are stopped until a replica has taken over, for up to %v.",
			(st.deadline - s.clock.Elapsed()).Round(time.Second))
		s.resumeRequests() // those that have waited may be refused now
		s.statusChanged()
	}
	return next != notLastCopy
}

func (s *Server) refusesForLastCopy() bool {
	return s.stopping != nil && s.stopping.lastCopy == lastCopyRefuses
}
