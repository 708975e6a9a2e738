package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Clients connect to a primary because it is the primary. When it has become a replica, it
// disconnects them, so that they connect again and find the new primary. Clients that understand
// redirects get its address instead.

// lateClients knows for how long the nodes may still direct clients to this server after a change, since each node learns of a
// change by itself.
type lateClients struct {
	told time.Duration // instance.FollowRequest.RoutingDelayMillis of the last order
	// readersUntil is on the server's clock. The readers' Services lead to a connected replica, so readers may come until then.
	readersUntil time.Duration
}

func (l *lateClients) delay() time.Duration { return max(l.told, instance.LeastRoutingDelay) }

// expectReaders moves readersUntil on for as long as this server is a connected replica of a cluster.
func (s *Server) expectReaders() {
	m := &s.managed
	if m.machine != nil && m.machine.Role() == instance.RoleReplica && !m.machine.Fenced() && !s.repl.Stale() {
		m.lateClients.readersUntil = s.clock.Elapsed() + m.lateClients.delay()
	}
}

// slowestService is for how long a former primary reckons with a Service that still leads to it. It allows for nodes
// whose kube-proxy is far behind.
const slowestService = time.Minute

// mayBeByService reports whether the client of a shard's replica may take it for the primary, whose address is a Service.
// A client that knows of the replica gets one MOVED at most, as in the handshake of StackExchange.Redis.
func (s *Server) mayBeByService(c *conn) bool {
	return c.has(flagMoved) || s.clock.Mono < s.managed.serviceLagsUntil
}

// moveClients brings the clients of a former primary to the next one.
func (s *Server) moveClients(planned bool) {
	s.managed.serviceLagsUntil = s.clock.Mono + slowestService
	if planned {
		s.passClientsOn()
	} else {
		s.sendClientsAway()
	}
	s.sendLateClientsAway()
}

// sendClientsAway closes the clients of a primary that has become a replica. Some of them, like
// those that waited for keys, have already been sent an error that says why. Their connections
// close once they have been sent it.
func (s *Server) sendClientsAway() {
	for _, c := range s.conns {
		if cameForPrimary(c) {
			c.flags |= flagCloseNow
			s.wantWrite(c)
		}
	}
}

// sendLateClientsAway does the same, later, for the clients that arrive in the meantime. A client
// that writes gets a refusal and is disconnected, but one that only reads would stay, and read
// what a replica has. The server cannot tell it from a client that was directed here because this
// is a replica, so that one may have to connect again as well. Both first get the replies to
// their requests.
func (s *Server) sendLateClientsAway() {
	s.reactor.After(s.managed.lateClients.delay(), func() {
		lastLateClient := s.nextClientID
		s.reactor.After(shortConnection, func() {
			if s.managed.machine.Role() != instance.RoleReplica {
				return
			}
			for _, c := range s.conns {
				if c.id <= lastLateClient && cameForPrimary(c) {
					s.closeAfterReply(c)
				}
			}
		})
	})
}

// shortConnection is how long the last of the late clients may stay. An application that connects for each of its requests leaves
// by itself within that time, and has no pool that would retry after a close.
const shortConnection = time.Second

func cameForPrimary(c *conn) bool {
	return c.flags&(flagReplica|flagPrimary|flagCloseAfterReply|flagPassed) == 0 && !c.followsRedirects()
}
