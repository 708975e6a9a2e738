package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/link"
)

// linkHost is the server as package link sees it: data, sockets and time for replication.
type linkHost struct{ s *Server }

// Config implements link.Host.
func (h linkHost) Config() *config.Config { return h.s.config }

// Loading implements link.Host.
func (h linkHost) Loading() bool { return h.s.repl.load != nil || h.s.loading || h.s.reloading }

// Changed implements link.Host.
func (h linkHost) Changed() { h.s.statusChanged() }

// Dropped implements link.Host.
func (h linkHost) Dropped(bytes int) { h.s.dropped += bytes }

// Introduced implements link.Role.
func (h linkHost) Introduced(epoch uint64, instanceID string) (link.HelloAnswer, uint64) {
	return h.s.helloReceived(epoch, instanceID)
}

// Acknowledged implements link.Role.
func (h linkHost) Acknowledged(instanceID string, epoch uint64, sentAt time.Duration) {
	h.s.leaseAcked(instanceID, epoch, sentAt)
}

// MayAcknowledge implements link.Role.
func (h linkHost) MayAcknowledge(epoch uint64, extends bool) bool {
	return h.s.mayAcknowledge(epoch, extends)
}

// Select implements link.Host.
func (h linkHost) Select(db int) {
	h.s.effects.db = db
	if db >= 0 || h.s.aof.replay == nil { // a replay may go on without a SELECT, and sets marks of its own
		h.s.markStream(db)
	}
}

// ListeningPort implements link.Host.
func (h linkHost) ListeningPort() int {
	s := h.s
	switch {
	case s.config.ReplicaAnnouncePort != 0:
		return s.config.ReplicaAnnouncePort
	case s.port == 0, s.config.TLSReplication && s.tls.port != 0:
		return s.tls.port
	}
	return s.port
}

// Now implements link.Clock.
func (h linkHost) Now() time.Duration { return h.s.clock.Mono }

// After implements link.Clock.
func (h linkHost) After(d time.Duration, f func()) link.Timer { return h.s.reactor.After(d, f) }

// Dial implements link.Host.
func (h linkHost) Dial(to link.Target, then func(link.Socket, error)) (cancel func()) {
	return h.s.dialPeer(to, func(p *peerSocket, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		then(&primarySocket{peerSocket: p}, nil)
	})
}
