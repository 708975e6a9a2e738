package server

import (
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/client/pause"
	"github.com/lockstep-db/lockstep/server/client/revealed"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// linkHost is the server as the packages link, commit and live see it: data, sockets and time.
type linkHost struct{ s *Server }

// Config implements link.Host.
func (h linkHost) Config() *config.Config { return h.s.config }

// Loading implements link.Host.
func (h linkHost) Loading() bool { return h.s.loader.Busy() }

// Changed implements link.Host.
func (h linkHost) Changed() { h.s.statusChanged() }

// Dropped implements link.Host.
func (h linkHost) Dropped(bytes int) { h.s.dropped += bytes }

// Select implements link.Host.
func (h linkHost) Select(db int) {
	h.s.effects.db = db
	if db >= 0 || h.s.replay == nil { // a replay may go on without a SELECT, and sets marks of its own
		h.s.aof.MarkStream(db)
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
	return h.s.dialPeer(to, nil, func(p *peerSocket, err error) {
		if err != nil {
			then(nil, err)
			return
		}
		then(&primarySocket{peerSocket: p}, nil)
	})
}

// Elapsed implements commit.Host.
func (h linkHost) Elapsed() time.Duration { return h.s.clock.Elapsed() }

func (h linkHost) Idle() time.Duration { return h.s.reactor.Idle() }

// TurnBegan implements commit.Host.
func (h linkHost) TurnBegan() time.Duration { return h.s.reactor.TurnBegan() }

// StreamDB implements commit.Host. An open group may have selected what is not in the stream yet.
func (h linkHost) StreamDB() int {
	if e := &h.s.effects; e.count > 0 {
		return e.dbBefore
	}
	return h.s.streamDB()
}

// StoreEpoch implements commit.Host.
func (h linkHost) StoreEpoch(epoch uint64) {
	m := &h.s.managed
	m.running.Go(func() {
		if err := h.s.aof.Meter().Buffer(func() error { return m.ledger.Raise(epoch) }); err != nil {
			h.s.log.Warningf("Epoch %d is obeyed, but is not on disk: %v", epoch, err)
		}
	})
}

// PauseWrites implements commit.Host. The pause's own timer ends later than the handover's.
func (h linkHost) PauseWrites(d time.Duration) {
	h.s.pause.Begin(d+time.Second, false, pause.ForFailover)
}

// UnpauseWrites implements commit.Host.
func (h linkHost) UnpauseWrites() { h.s.pause.End(pause.ForFailover) }

// QuorumChanged implements commit.Host.
func (h linkHost) QuorumChanged() {
	o := &h.s.observers
	if o.Revealed = (revealed.Writes{}); h.s.core.Quorum() {
		o.Revealed, o.Tail = o.Tail.Resume(h.s.repl.History(), h.s.repl.LastWrite(), h.s.core.LastChange()), nil
	}
	o.Rehook()
}

// CompareUser implements relay.Host.
func (h linkHost) CompareUser(name, rules string) (exists, sameRules bool, hashes []string) {
	u := h.s.users.Find(name)
	if u == nil {
		return false, false, nil
	}
	return true, h.s.users.Permits(u, strings.Fields(rules)), u.Passwords()
}
