package wire

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// A handshake computes for a millisecond or more. Go gives the reactor no priority, so behind hundreds
// of handshakes it would wait for seconds: longer than a lease lasts. So they take turns, and leave
// half of the processors alone.

// newHandshakeTurns has room for as many handshakes as may compute at once.
func newHandshakeTurns() chan struct{} { return make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)) }

// handshakePace implements tlslink.Pacer. The goroutine of the handshake owns it; the reactor calls
// only awaitsClient and stalled.
type handshakePace struct {
	ctx     context.Context
	clock   *reactor.Clock
	turns   chan struct{}
	hasTurn bool
	// waited adds up the waits for the client, so that one who sends a byte at a time stalls, too.
	waited time.Duration
	// stallsAt is when, on the clock, that will be stallTime; 0: the handshake does not wait for the client.
	stallsAt atomic.Int64
}

// Pause implements tlslink.Pacer.
func (p *handshakePace) Pause() {
	p.endTurn()
	p.stallsAt.Store(int64(p.clock.Elapsed() - p.waited + stallTime))
}

// Resume implements tlslink.Pacer.
func (p *handshakePace) Resume() error {
	p.waited = p.clock.Elapsed() + stallTime - time.Duration(p.stallsAt.Swap(0))
	select {
	case p.turns <- struct{}{}:
		p.hasTurn = true
		return nil
	case <-p.ctx.Done():
		return p.ctx.Err()
	}
}

func (p *handshakePace) endTurn() {
	if p.hasTurn {
		p.hasTurn = false
		<-p.turns
	}
}

func (p *handshakePace) awaitsClient() bool { return p.stallsAt.Load() != 0 }

// stalled reports whether the handshake waits for its client, and has done so for stallTime in all.
func (p *handshakePace) stalled(now time.Duration) bool {
	at := time.Duration(p.stallsAt.Load())
	return at != 0 && now >= at
}
