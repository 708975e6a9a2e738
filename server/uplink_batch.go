package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// batchedLink implements batching.Link, which documents its methods.
type batchedLink struct {
	socket *primarySocket
	alarm  *reactor.Timer
}

func (l *batchedLink) ReadNow() {
	if l.socket.read != nil {
		l.socket.readable()
	}
}

func (l *batchedLink) SetLowWater(bytes int) { wire.WakeAt(l.socket.FD, bytes) }

func (l *batchedLink) SetAlarm(after time.Duration) {
	l.alarm.Stop()
	if after > 0 {
		l.alarm = l.socket.s.reactor.After(after, func() {})
	}
}

// Watched leaves archivers out: they upload in batches anyway, and date the writes by the primary's clock.
func (l *batchedLink) Watched() bool {
	s := l.socket.s
	listeners := s.pubsub.Clients() + s.observers.Tracking.Clients() + s.observers.Blocked.Keys() + len(s.monitors)
	return listeners > 0 || s.repl.Uplink().IsAwaited() || s.repl.FeedsReplicas()
}

// beginTurn applies the batch, unless the only event is about to do that. p is nil while no stream flows.
func (p *primaryStream) beginTurn(events []reactor.Event) {
	if p != nil && (len(events) != 1 || events[0].Descriptor() != p.socket.FD) {
		p.socket.batch.BeginTurn(len(events) > 0)
	}
}

// endTurn plans the next batch. p is nil while no stream flows.
func (p *primaryStream) endTurn() {
	if p != nil {
		p.socket.batch.EndTurn(p.s.clock.Mono)
	}
}
