package server

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/role"
)

// handover is a planned change of the primary: writes wait, the target catches up, and this
// server gives up its role. Writes never wait longer than the timeout.
type handover struct {
	target   string        // instance ID
	deadline time.Duration // on the server's clock
	timer    *reactor.Timer
	answer   func(*instance.Status, error)
	lease    time.Duration // before the handover
}

// handoverSlack makes CLIENT PAUSE's own timer end later than the handover's.
const handoverSlack = time.Second

// handoverPoll is how often to look whether the target has everything.
const handoverPoll = time.Millisecond

// beginHandover answers later, by answer, exactly once.
func (s *Server) beginHandover(r instance.HandoverRequest, answer func(*instance.Status, error)) {
	m := &s.managed
	if _, online, _ := s.replicaProgress(r.TargetInstanceID); !online && m.machine.ActingPrimary() && m.machine.RoleEpoch() == r.Epoch {
		answer(nil, &instance.Error{Code: instance.CodeUnknownTarget, Message: fmt.Sprintf("instance %s is not an online replica of this one", r.TargetInstanceID)})
		return
	}
	if result := m.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, s.clock.Elapsed()); !result.Accepted() {
		answer(nil, refusal(result))
		return
	}
	timeout := time.Duration(r.TimeoutMillis) * time.Millisecond
	m.handover = &handover{target: r.TargetInstanceID, deadline: s.clock.Elapsed() + timeout, answer: answer, lease: s.repl.Lease()}
	s.repl.HandingOver = true // a busy target would be one heartbeat behind for ever
	if m.machine.FollowsOrigin() {
		s.pauseOrigin()
	} else {
		// These are the last bytes before the pause: a replica that acknowledges them has
		// everything. Replicas answer them at once.
		s.appendToLog(replication.GetAck)
	}
	s.pauseClients(timeout+handoverSlack, false, pauseForFailover)
	s.log.Noticef("Handing over to instance %s: writes wait at offset %d", r.TargetInstanceID, s.repl.Offset())
	s.statusChanged()
	s.pollHandover()
}

// pollHandover checks whether the target has everything or is gone, or whether the time
// is over.
func (s *Server) pollHandover() {
	m := &s.managed
	h := m.handover
	acked, online, complete := s.replicaProgress(h.target)
	switch {
	case complete && (!s.repliesAreComing() || s.clock.Elapsed() >= h.deadline):
		s.vouchForReplies()
		s.yieldRole("this instance has handed over")
		// A process that was frozen comes here late. Its clients have given up, so their writes must not be passed on.
		m.yieldedAt = min(m.yieldedAt, h.deadline)
		s.log.Noticef("Handed over to instance %s at offset %d; this instance takes no more writes in epoch %d", h.target, acked, m.machine.RoleEpoch())
		s.endHandover()
		s.unpauseClients(pauseByClient) // the clients have to move to the successor
		h.answer(s.publish(), nil)
	case !online || s.clock.Elapsed() >= h.deadline:
		m.machine.Resume()
		s.resumeOrigin(h.lease)
		s.endHandover()
		code, message := instance.CodeHandoverTimeout, fmt.Sprintf("instance %s had acknowledged %d of %d bytes in time; writes go on here", h.target, acked, s.repl.Offset())
		if !online {
			code, message = instance.CodeUnknownTarget, fmt.Sprintf("instance %s went away; writes go on here", h.target)
		}
		s.log.Warningf("Handover: %s", message)
		s.publish() // an operator that reads the refusal must not see the pause in the next status
		h.answer(nil, &instance.Error{Code: code, Message: message})
	default:
		h.timer = s.reactor.After(handoverPoll, s.pollHandover)
	}
}

// repliesAreComing reports whether replies wait for other replicas, or for a disk that works. A handover
// gives them time, because their clients could not be passed on. Whenever the server looks at the disk,
// those that wait for it are among the pending writes until the turn ends.
func (s *Server) repliesAreComing() bool {
	return len(s.quorum.waiting) > 0 || !s.aof.failed && len(s.aof.waiting)+len(s.pendingWrites) > 0
}

// breakOffHandover ends a handover because a newer epoch has begun: the role that this instance
// would give up has already ended, or was given to it anew.
func (s *Server) breakOffHandover() {
	m := &s.managed
	h := m.handover
	if h == nil {
		return
	}
	m.machine.Resume()
	s.endHandover()
	message := fmt.Sprintf("epoch %d began while instance %s was catching up", m.ledger.Seen(), h.target)
	s.log.Warningf("Handover: %s", message)
	h.answer(nil, &instance.Error{Code: instance.CodeStaleEpoch, Message: message})
}

func (s *Server) endHandover() {
	s.managed.handover.timer.Stop()
	s.managed.handover, s.repl.HandingOver = nil, false
	s.unpauseClients(pauseForFailover)
	s.statusChanged()
}
