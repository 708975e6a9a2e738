package server

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/command"
)

// What a server of a cluster may do at the moment. These functions ask the role machine, which
// alone decides.

const (
	// Refusals of writes begin with READONLY, whatever the reason: it makes clients drop
	// the connection and look for the primary again.
	errNoRole    command.ReplyError = "READONLY This instance has not been given a role since it started. The operator decides which instance is the primary; connect again to reach it."
	errLeaseOver command.ReplyError = "READONLY This primary has heard neither from a majority of its cluster nor from the operator, so another one may have taken over. Connect again to reach the primary."

	errStandbyWrites command.ReplyError = "READONLY This cluster is a standby. It accepts writes once it is promoted."
	errOriginWrites  command.ReplyError = "READONLY This cluster still follows the server whose data it moves in, and writes belong there. They are accepted here after the cutover."

	errNoRoleRead command.ReplyError = "MASTERDOWN This instance has not been given a role since it started, so its data may be old."
)

// managedRefusal returns why a server of a cluster takes no writes; "" when it does. It
// uses the time of this turn of the loop, because the core checks again before the
// replies leave.
func (s *Server) managedRefusal() command.ReplyError {
	switch s.managed.machine.Verdict(s.leaseTime()) {
	case instance.WritesAllowed, instance.WritesPaused: // a pause holds commands back, but does not refuse them
		return ""
	case instance.WritesReplica:
		return command.ErrReadOnly
	case instance.WritesUnassigned:
		return errNoRole
	case instance.WritesLeaseExpired:
		return errLeaseOver
	case instance.WritesOrigin:
		if f := s.managed.origin; f != nil && f.settings.Standby != nil {
			return errStandbyWrites
		}
		return errOriginWrites
	}
	m := s.managed.machine
	return command.ReplyError(fmt.Sprintf("READONLY This instance is not the primary any more: its role of epoch %d has ended (epoch %d). Connect again to reach the primary.", m.RoleEpoch(), s.managed.ledger.Seen()))
}

// leaseTime is the moment for which a command needs the lease. A slow script moves the clock, but all
// commands of a transaction or a script count as of its beginning: it must not fail half-way.
func (s *Server) leaseTime() time.Duration {
	c := s.executing.client
	if c != nil && c.tx != nil && c.tx.gated != 0 {
		return c.tx.gated
	}
	if run := s.scripts.run; run != nil && run.c == c {
		return run.gated
	}
	return s.clock.Mono
}

// managedReadRefusal returns why a server of a cluster answers no reads; "" when it does.
// It refuses them only before the server has a role, because the data that it has loaded
// may be of any age.
func (s *Server) managedReadRefusal() command.ReplyError {
	if m := s.managed.machine; m != nil && m.Role() == instance.RoleUnassigned {
		return errNoRoleRead
	}
	if s.mayBeStale() {
		return errMayBeStale
	}
	return ""
}

// refusedForGood reports whether to disconnect a client whose write was refused, because this
// instance is not the primary. In a cluster replicas do that too: after a change of the primary,
// the -rw service may still direct connections to the old one until every node has learned of the
// new one, and connection pools keep a connection that has answered with an error. A client that
// only reads never gets here, and one that understands redirects gets the primary's address
// instead.
func (s *Server) refusedForGood(why command.ReplyError) bool {
	return s.managed.machine != nil && strings.HasPrefix(string(why), "READONLY ")
}

// mayOriginate reports whether the server may change data, or append to the stream, on its own:
// for expiry, eviction and messages. In a cluster only a primary that may accept writes may do
// so, because no other log would have bytes that another instance appended.
func (s *Server) mayOriginate() bool {
	m := s.managed.machine
	return m == nil || m.CanWrite(s.leaseTime())
}

// leaderless reports whether the server neither leads nor follows: it has no role yet, or its
// role has ended. Tools that only know masters and slaves must not take it for a second master.
func (s *Server) leaderless() bool {
	m := s.managed.machine
	return m != nil && !m.ActingPrimary() && !s.repl.Follows()
}

// scriptAwaitsLease reports whether a request has to wait for the lease that the gates let pass, because nobody knows
// yet whether it writes: a script without flags, or a transaction with one. Once it runs it cannot wait.
func (s *Server) scriptAwaitsLease(c *conn, spec *command.Spec, args [][]byte) bool {
	m := s.managed.machine
	return m != nil && m.Verdict(s.clock.Mono) == instance.WritesLeaseExpired && s.mayWrite(c, spec, args) && s.core.AwaitsLease()
}
