package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/proxy"
)

// Replicas must not have to compete with applications for connections: a pool that takes every
// connection it can get would lock a replica out for ever. The same holds for the links between
// shards. So a server of a cluster, and a shard, accepts a few connections above maxclients. Each of them is a stranger until it introduces itself as a
// replica, which replicas do with their first request. The server answers every other request of
// a stranger as Redis does at maxclients, and disconnects a silent stranger when the next one
// comes. The kubectl plugin gets in the same way, by REPLCONF, if its user may send that command.

// spareConnections is how many strangers there can be. A replica introduces itself within a round
// trip, so it has time to do so even when many clients connect at once.
const spareConnections = 16

// refusesClients reports whether maxclients is reached, and the server has no spare connections. A client of the TLS
// port counts from its handshake on, or silent ones would lock others out. Before that it counts only
// when descriptors are short.
func (s *Server) refusesClients() bool {
	full := len(s.conns)+s.tls.Handshakes() >= s.config.MaxClients || s.process.ClientFDs > 0 && len(s.conns)+s.tls.Arriving() >= s.process.ClientFDs
	return full && !s.config.Managed && s.shard == nil
}

// shardLinks counts the connections from other nodes of a fixed map. It is asked only at maxclients.
func (s *Server) shardLinks() (links int) {
	if s.shard == nil || s.config.Managed {
		return 0
	}
	for _, c := range s.conns {
		if c.has(flagShardLink) {
			links++
		}
	}
	return links
}

// addStranger takes in a connection above maxclients. If there are too many strangers already, it
// disconnects the oldest.
func (s *Server) addStranger(c *conn) {
	s.strangers = slices.DeleteFunc(s.strangers, func(c *conn) bool { return !c.has(flagStranger) || c.has(flagClosed) })
	if len(s.strangers) >= spareConnections {
		s.stats.Rejected++
		s.closeConn(s.strangers[0])
	}
	c.flags |= flagStranger
	s.strangers = append(s.strangers, c)
}

// introducesReplica reports whether a stranger may send this command: replicas
// begin with it. After REPLCONF a connection that may send it is no longer a stranger,
// unless it only passes a client on.
func (s *Server) introducesReplica(c *conn, spec *command.Spec, args [][]byte) bool {
	switch spec.Name {
	case "ping", "auth":
		return true
	case "replconf", "psync", "sync":
		if !s.awaitsLogin(c) && s.aclCheck(c, spec, args) == "" && (len(args) < 2 || !foldIs(args[1], proxy.Option)) {
			c.flags &^= flagStranger
		}
		return true
	}
	return false
}
