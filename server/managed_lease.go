package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// A lease that has run out may be confirmed a moment later: while the server executes a
// long command, it reads no acknowledgements. If a majority then confirms the lease, no
// other primary was chosen meanwhile, because an instance that obeys a newer epoch
// confirms no older lease. So the writes stand.
//
// Therefore the server withholds the replies to writes until the lease is confirmed or
// the role is lost. It refuses new writes, except after a long command: those had arrived
// before it could read any acknowledgement, and wait as well. No client waits longer than
// one more lease, because by then it is likelier to find another primary.

// leaseDoubt is the time in which the lease has run out and may yet be confirmed.
type leaseDoubt struct {
	open   bool
	deaf   bool // when the lease ran out, the loop could not read acknowledgements in time
	until  time.Duration
	timer  *reactor.Timer
	parked bool // requests of some clients wait
}

// checkWrites checks the lease again before replies to writes leave, because it may have
// run out since they were executed. It also does so after a long turn without writes, for
// those that have arrived meanwhile: the next turn would not know why the lease has run out.
func (s *Server) checkWrites() {
	d := &s.managed.doubt
	if s.longTurnWithLease() {
		s.managed.deafUntil = s.clock.Mono + s.repl.Lease()/2
	} else if len(s.wrote) == 0 && !d.open {
		return
	}
	m := s.managed.machine
	now := s.clock.Elapsed()
	switch {
	case m.MayReply(now):
		if d.open {
			s.endDoubt()
		}
	case m.ActingPrimary() && s.doubtful(now):
		// writePending skips these clients. Their next requests wait, so that their
		// replies do not pile up.
		for _, c := range s.wrote {
			if !c.has(flagClosed | flagPaused) {
				s.holdBack(c)
				d.parked = true
			}
		}
	default:
		for _, c := range s.wrote {
			if !c.has(flagClosed) {
				c.flags |= flagCloseNow
				s.wantWrite(c)
			}
		}
		s.endDoubt()
	}
}

// longTurnWithLease reports whether this turn began with a lease, and has kept the server from
// its acknowledgements for a quarter of one.
func (s *Server) longTurnWithLease() bool {
	lease, began := s.repl.Lease(), s.reactor.TurnBegan()
	return lease > 0 && s.clock.Mono-began >= lease/4 && s.managed.machine.MayReply(began)
}

// deaf reports whether it is the server's own fault if it has no lease now. That lasts beyond a long turn: the next
// heartbeat may need one turn to pass the disk, and its acknowledgement another one to be read.
func (s *Server) deaf(now time.Duration) bool {
	return now-s.reactor.TurnBegan() >= s.repl.Lease()/4 || now < s.managed.deafUntil
}

// doubtful starts the doubt when the lease has just run out, and reports whether there is still
// time to confirm the lease.
func (s *Server) doubtful(now time.Duration) bool {
	d := &s.managed.doubt
	if !d.open {
		lease := s.repl.Lease()
		*d = leaseDoubt{open: true, deaf: s.deaf(now), until: now + lease, parked: d.parked}
		d.timer = s.reactor.After(lease, func() {}) // so that the loop looks again
	} else if s.scripts.run != nil {
		d.until = now + s.repl.Lease() // the server is as busy as before
	}
	return now < d.until
}

// endDoubt lets all clients go on: they get their replies if the lease was confirmed, and
// a refusal if it was not.
func (s *Server) endDoubt() {
	d := &s.managed.doubt
	d.timer.Stop()
	for _, c := range s.wrote {
		s.wantWrite(c)
	}
	if d.parked {
		s.releaseHeld()
		s.waits.signalPutOff()
		s.reactor.Again()
	}
	*d = leaseDoubt{}
}

// vouchForReplies lets the replies to all that was executed so far leave also after this server has given up its
// role. The lease is valid at this moment, so no other instance has been the primary until now.
func (s *Server) vouchForReplies() {
	if !s.managed.machine.MayReply(s.clock.Elapsed()) {
		return
	}
	if s.quorum.on {
		s.settleQuorum() // replicas may have acknowledged more in this turn
	}
	if s.managed.doubt.open {
		s.endDoubt()
	}
	for _, c := range s.wrote {
		c.flags &^= flagWrote
	}
	clear(s.wrote)
	s.wrote = s.wrote[:0]
}

// withheld reports whether c's replies have to wait for the lease.
func (s *Server) withheld(c *conn) bool { return s.managed.doubt.open && c.has(flagWrote) }

// awaitsLease reports whether a write that was refused for want of a lease should wait
// instead, because the server was too busy to read the acknowledgements.
func (s *Server) awaitsLease() bool {
	d := &s.managed.doubt
	now := s.clock.Elapsed()
	if !d.open && s.deaf(now) {
		s.doubtful(now)
	}
	if d.open && d.deaf {
		d.parked = true
		return true
	}
	return false
}

// scriptAwaitsLease is awaitsLease for a request that the gates let pass, because nobody knows yet whether it
// writes: a script without flags, or a transaction with one. Once it runs it cannot wait.
func (s *Server) scriptAwaitsLease(c *conn, spec *command.Spec, args [][]byte) bool {
	m := s.managed.machine
	return m != nil && m.Verdict(s.clock.Mono) == instance.WritesLeaseExpired && s.mayWrite(c, spec, args) && s.awaitsLease()
}
