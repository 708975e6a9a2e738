package server

import (
	"errors"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/wire"
)

// Package wire does the handshakes. This file says which clients of the TLS port become connections.

// errTLSUpdate is what CONFIG SET answers.
var errTLSUpdate = errors.New("Unable to update TLS configuration. Check server logs.") //nolint:staticcheck // Redis' text

// tlsState is what the server keeps about TLS.
type tlsState struct {
	wire.TLS
	port       int
	plaintext  []byte        // for one read
	proxyTurns chan struct{} // has room for proxyHandshakes
}

// proxyHandshakes is how many connections to its successor a former primary sets up at once. Each proxied client needs
// one, and they wait there in the same queue as the replicas, whose links writes and the lease need first.
const proxyHandshakes = 8

// RoomForNewcomer implements wire.Port. The port accepts clients up to maxclients,
// because in the kernel's queue a replica would have to wait behind all others. A handshake has two
// descriptors, but counts as one client, so maxclients alone would let handshakes take those that
// snapshots and the log need.
func (h linkHost) RoomForNewcomer() bool {
	s := h.s
	n := s.tls.Arriving()
	if n == 0 || s.config.Managed && n < spareConnections { // raiseFileLimit has reserved their descriptors
		return true
	}
	return (n < wire.MaxHandshakes || len(s.conns)+n < s.config.MaxClients) && (s.process.ClientFDs == 0 || len(s.conns)+2*(n+1) <= s.process.ClientFDs)
}

// Rejects implements wire.Port.
func (h linkHost) Rejects() bool {
	s := h.s
	if set := s.tls.Configs(); set != nil && set.Server != nil && !s.refusesClients() {
		return false
	}
	s.stats.Rejected++
	return true
}

// Arrived implements wire.Port.
func (h linkHost) Arrived(k wire.Socket, from syscall.Sockaddr) {
	s := h.s
	if !k.Encrypted() {
		s.admit(k.FD, from, listenTCP)
		return
	}
	c := s.serve(k.FD, from, listenTLS)
	if c.has(flagClosed) {
		return
	}
	c.Socket = k
	if s.protects(from) {
		c.out.Error(protectedModeText)
		s.stats.Rejected++
		s.closeAfterReply(c)
		return
	}
	c.readableTLS(s) // its first request may have arrived together with the end of the handshake
	// Otherwise Nagle's algorithm may be holding it back: often the last message of a handshake gets no answer.
	c.acknowledge()
}

// holdListener leaves the clients of a listening socket in its queue until there is room for them.
func (s *Server) holdListener(l listener) {
	if s.stopAccepting(l) {
		s.tls.AwaitRoom(func() { s.acceptAgain(l) })
	}
}
