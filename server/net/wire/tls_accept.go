package wire

import (
	"context"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/tlslink"
)

const (
	// handshakeTime is how long a client may take for the TLS handshake.
	handshakeTime = 10 * time.Second
	// MaxHandshakes bounds the number of handshakes under way. Further clients wait for a place. If they
	// replaced the oldest, hardly any handshake would reach its end when thousands of clients
	// connect at once, as they do after a failover.
	MaxHandshakes = 512
	// maxComputing is how many of them may be in need of a processor when another one begins. With
	// many more, each would take longer on a slow machine than its client waits.
	maxComputing = 128
	// stallTime is how long a client may keep its handshake waiting while others need its place.
	stallTime = time.Second
	// recheckEvery is how often to look for clients that stall, while others wait.
	recheckEvery = 100 * time.Millisecond
	// instancePlaces are kept beyond MaxHandshakes for the other instances of a cluster.
	instancePlaces = 16
)

// shaking is a client whose handshake is under way, in a goroutine. It is not a connection yet;
// it counts only towards maxclients.
type shaking struct {
	fd     int
	sa     syscall.Sockaddr
	cancel context.CancelFunc
	over   bool // the handshake was cancelled, or the server stops
	pace   handshakePace

	ended atomic.Bool // the goroutine has set what follows
	link  *tlslink.Link
	err   error
}

// admitTLS begins the handshake with a client.
func (t *TLS) admitTLS(fd int, sa syscall.Sockaddr, turns chan struct{}) {
	if t.Port.Rejects() {
		reactor.CloseFD(fd) // before the handshake there is no way to tell the client why
		return
	}
	Tune(fd, t.Port.Config())
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTime)
	h := &shaking{fd: fd, sa: sa, cancel: cancel, pace: handshakePace{ctx: ctx, clock: t.Clock, turns: turns}}
	t.shaking = append(t.shaking, h)
	config := t.set.Server
	t.work.Go(func() {
		h.link, h.err = tlslink.Server(ctx, fd, config, &h.pace)
		h.pace.endTurn()
		cancel()
		h.ended.Store(true)
		t.Reactor.Post(t.TakeShaken) // if the reactor has ended, Close closes the socket
	})
}

// Arriving is the number of clients of the TLS port that are not connections yet.
func (t *TLS) Arriving() int { return len(t.undecided) + len(t.queued) + len(t.shaking) }

// freePlaces is how many handshakes of clients may begin now; it may be negative.
func (t *TLS) freePlaces() int {
	computing := 0
	for _, h := range t.shaking {
		if !h.pace.awaitsClient() {
			computing++
		}
	}
	return min(MaxHandshakes-len(t.shaking), maxComputing-computing)
}

// AwaitRoom calls acceptAgain when the port has room for a newcomer, and makes some if clients stall.
func (t *TLS) AwaitRoom(acceptAgain func()) {
	t.held = append(t.held, acceptAgain)
	t.admitHeld()
}

// Handshakes is how many are under way.
func (t *TLS) Handshakes() int { return len(t.shaking) }

// admitHeld lets waiting clients go on as far as there is room. For the others it makes room at the cost of
// clients that stall.
func (t *TLS) admitHeld() {
	t.shakeQueued()
	if len(t.held) > 0 && !t.Port.RoomForNewcomer() {
		t.giveUpSilent()
	}
	if t.Port.RoomForNewcomer() {
		for _, acceptAgain := range t.held {
			acceptAgain()
		}
		t.held = nil
	}
	if len(t.held) == 0 && len(t.queued) == 0 {
		return
	}
	if len(t.held) > 0 || len(t.shaking) >= MaxHandshakes {
		t.giveUpStalled()
	}
	if t.recheck == nil {
		t.recheck = t.Reactor.After(recheckEvery, func() {
			t.recheck = nil
			t.admitHeld()
		})
	}
}

// giveUpSilent stops waiting for clients that have sent nothing for stallTime.
func (t *TLS) giveUpSilent() {
	now := t.Clock.Elapsed()
	for len(t.undecided) > 0 && now-t.undecided[0].since >= stallTime {
		t.decide(t.undecided[0])
	}
}

// giveUpStalled cancels the handshakes that have waited stallTime for their clients. Their goroutines end soon.
func (t *TLS) giveUpStalled() {
	now := t.Clock.Elapsed()
	for _, h := range t.shaking {
		if !h.over && h.pace.stalled(now) {
			h.over = true
			h.cancel()
		}
	}
}

// TakeShaken takes in the clients whose handshakes have ended. A slow script calls it, too, since posted
// functions wait for its end, and the client may have come to kill it.
func (t *TLS) TakeShaken() {
	for {
		i := slices.IndexFunc(t.shaking, func(h *shaking) bool { return h.ended.Load() })
		if i < 0 {
			t.admitHeld()
			return
		}
		h := t.shaking[i]
		t.shaking = slices.Delete(t.shaking, i, i+1)
		t.shaken(h)
	}
}

// shaken turns a client whose handshake has succeeded into a connection.
func (t *TLS) shaken(h *shaking) {
	err := h.err
	if err == nil && h.over {
		err = context.Canceled
	}
	if err != nil {
		t.Logger.Verbosef("Error accepting a client connection: %v (addr=%s)", err, reactor.JoinSockaddr(h.sa))
		reactor.CloseFD(h.fd)
		return
	}
	t.Port.Arrived(t.Socket(h.fd, h.link), h.sa)
}

// Close cancels all handshakes when the server ends. The reactor no longer runs what their
// goroutines post.
func (t *TLS) Close() {
	for _, h := range t.shaking {
		h.cancel()
	}
	t.work.Wait()
	for _, h := range t.shaking {
		reactor.CloseFD(h.fd)
	}
	t.shaking = nil
	for _, u := range slices.Concat(t.undecided, t.queued) {
		reactor.CloseFD(u.fd)
	}
	t.undecided, t.queued = nil, nil
}
