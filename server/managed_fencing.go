package server

import (
	"github.com/lockstep-db/lockstep/api/instance"
)

// A newer epoch ends the role of this instance. The role machine forbids everything that a fenced
// instance must not do from the moment at which the ledger has seen that epoch. This file does
// the rest: it ends links and waiting clients that belong to the old role.

// noticeFencing looks for a newer epoch, and carries out what it means, once.
//
// A replica first applies what its old primary has sent, because clients may have been told of
// these writes, and the primary may be gone. It acknowledges none of that. Only then does its
// status say that it obeys the epoch, and how much data it has.
func (s *Server) noticeFencing() {
	m := &s.managed
	if m.machine == nil || m.obeyed >= m.ledger.Seen() || m.draining {
		return
	}
	if m.machine.Role() != instance.RoleReplica {
		s.obeyFencing()
		return
	}
	m.draining = true
	s.repl.Drain(func() {
		m.draining = false
		s.obeyFencing()
		for _, answer := range m.fences {
			answer(s.publish(), nil)
		}
		m.fences = nil
	})
}

// electionIsOver has a replica stop listening to the old primary at once, because it gets a role in the epoch. Other
// requests, and orders of an earlier epoch, may come while the election still needs all that the replica can read.
func (s *Server) electionIsOver(epoch uint64) {
	if epoch >= s.managed.ledger.Seen() {
		s.obeyFencing()
	}
}

// obeyFencing ends what belongs to the old role: from now on this instance accepts nothing from
// its primary, and feeds no replicas.
func (s *Server) obeyFencing() {
	m := &s.managed
	if m.machine == nil || m.obeyed >= m.ledger.Seen() {
		return
	}
	m.obeyed = m.ledger.Seen()
	if m.machine.Fenced() {
		s.log.Warningf("Fenced by epoch %d: the role of %s in epoch %d has ended", m.obeyed, m.machine.Role(), m.machine.RoleEpoch())
		s.repl.SetLease(0) // no heartbeats: our offset must not run ahead of the successor's
		s.leaveOrigin()
		s.breakOffHandover()
		s.dismissWaiters(!s.repl.Leads()) // nobody will acknowledge to this instance any more
		s.repl.Resign()
		s.repl.DropReplicas("this instance has been fenced")
		m.assigned = nil
	}
	s.statusChanged()
}

// fence answers once this instance obeys the epoch, so that the answer has the final offset.
func (s *Server) fence(r instance.FenceRequest, answer func(*instance.Status, error)) {
	if result := s.managed.machine.Fence(r.Epoch); !result.Accepted() {
		answer(nil, refusal(result))
		return
	}
	s.noticeFencing()
	if m := &s.managed; m.draining {
		m.fences = append(m.fences, answer)
		return
	}
	answer(s.publish(), nil)
}
