package server

import (
	"github.com/lockstep-db/lockstep/server/internal/batching"
	"github.com/lockstep-db/lockstep/server/internal/wire"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// uplinkBatch carries out what package batching decides for the primary's socket.
type uplinkBatch struct {
	batching.Reader
	pause *reactor.Timer // only begins a turn
	// The counts of the link's bytes and commands at the end of the last turn.
	bytes, commands int64
}

// applyBatch begins a turn, so that whoever has woken the server finds the writes that have arrived before.
func (s *Server) applyBatch(events []reactor.Event) {
	p := s.repl.primary
	if p == nil || p.batch.LowWater() == 0 || (len(events) == 1 && events[0].Descriptor() == p.socket.FD) {
		return
	}
	before := p.socket.received
	p.socket.readNow()
	if len(events) > 0 && p.socket.received > before && s.repl.primary == p {
		p.socket.readNow() // the first read has had the kernel acknowledge, which may have released more
	}
}

// planBatch ends a turn.
func (s *Server) planBatch() {
	p := s.repl.primary
	if p == nil {
		return
	}
	b := &p.batch
	turn := batching.Turn{
		Now: s.clock.Mono, Bytes: int(p.socket.received - b.bytes), Commands: int(p.executed - b.commands), Watched: s.streamIsWatched(),
	}
	b.bytes, b.commands = p.socket.received, p.executed
	before := b.LowWater()
	b.EndTurn(turn)
	if b.LowWater() != before {
		wire.WakeAt(p.socket.FD, b.LowWater())
	}
	if turn.Bytes > 0 || b.LowWater() == 0 {
		b.pause.Stop()
	}
	if turn.Bytes > 0 && b.LowWater() > 0 {
		b.pause = s.reactor.After(batching.Pause, func() {})
	}
}

// streamIsWatched reports whether anybody learns of the primary's writes without asking. An archiver does not count: it
// uploads in batches anyway, and dates the writes by the primary's clock.
func (s *Server) streamIsWatched() bool {
	listeners := s.pubsub.Clients() + s.observers.Tracking.Clients() + s.observers.Blocked.Keys() + len(s.monitors)
	return listeners > 0 || s.repl.Uplink().AcknowledgesAtOnce() || s.repl.FeedsReplicas()
}
