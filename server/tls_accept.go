package server

import (
	"context"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/tlslink"
)

const (
	// handshakeTime is how long a client may take for the TLS handshake.
	handshakeTime = 10 * time.Second
	// maxShaking bounds the number of handshakes under way. Further clients wait for a place. If they
	// replaced the oldest, hardly any handshake would reach its end when thousands of clients
	// connect at once, as they do after a failover.
	maxShaking = 512
	// maxComputing is how many of them may be in need of a processor when another one begins. With
	// many more, each would take longer on a slow machine than its client waits.
	maxComputing = 128
	// stallTime is how long a client may keep its handshake waiting while others need its place.
	stallTime = time.Second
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
func (s *Server) admitTLS(fd int, sa syscall.Sockaddr, turns chan struct{}) {
	t := &s.tls
	if t.set == nil || t.set.Server == nil || s.refusesClients() {
		reactor.CloseFD(fd) // before the handshake there is no way to tell the client why
		s.stats.rejected++
		return
	}
	s.tuneSocket(fd)
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTime)
	h := &shaking{fd: fd, sa: sa, cancel: cancel, pace: handshakePace{ctx: ctx, clock: &s.clock, turns: turns}}
	t.shaking = append(t.shaking, h)
	config := t.set.Server
	s.background.Go(func() {
		h.link, h.err = tlslink.Server(ctx, fd, config, &h.pace)
		h.pace.endTurn()
		cancel()
		h.ended.Store(true)
		s.reactor.Post(s.takeShaken) // if the reactor has ended, stopShaking closes the socket
	})
}

// arriving is the number of clients of the TLS port that are not connections yet.
func (t *tlsState) arriving() int { return len(t.undecided) + len(t.queued) + len(t.shaking) }

// roomForNewcomer reports whether the TLS port accepts one more client. It does so up to maxclients,
// because in the kernel's queue a replica would have to wait behind all others. A handshake has two
// descriptors, but counts as one client, so maxclients alone would let handshakes take those that
// snapshots and the log need.
func (s *Server) roomForNewcomer() bool {
	n := s.tls.arriving()
	if n == 0 || s.config.Managed && n < spareConnections { // raiseFileLimit has reserved their descriptors
		return true
	}
	return (n < maxShaking || len(s.conns)+n < s.config.MaxClients) && (s.clientFDs == 0 || len(s.conns)+2*(n+1) <= s.clientFDs)
}

// freePlaces is how many handshakes of clients may begin now; it may be negative.
func (t *tlsState) freePlaces() int {
	computing := 0
	for _, h := range t.shaking {
		if !h.pace.awaitsClient() {
			computing++
		}
	}
	return min(maxShaking-len(t.shaking), maxComputing-computing)
}

// holdListener leaves the clients of a listening socket in its queue until takeShaken finds room.
func (s *Server) holdListener(l listener) {
	if s.stopAccepting(l) {
		s.tls.held = append(s.tls.held, l)
		s.admitHeld()
	}
}

// admitHeld lets waiting clients go on as far as there is room. For the others it makes room at the cost of
// clients that stall.
func (s *Server) admitHeld() {
	t := &s.tls
	s.shakeQueued()
	if len(t.held) > 0 && !s.roomForNewcomer() {
		s.giveUpSilent()
	}
	if s.roomForNewcomer() {
		for _, l := range t.held {
			s.acceptAgain(l)
		}
		t.held = nil
	}
	if len(t.held) == 0 && len(t.queued) == 0 {
		return
	}
	if len(t.held) > 0 || len(t.shaking) >= maxShaking {
		s.giveUpStalled()
	}
	if t.recheck == nil {
		t.recheck = s.reactor.After(acceptPause, func() {
			t.recheck = nil
			s.admitHeld()
		})
	}
}

// giveUpSilent stops waiting for clients that have sent nothing for stallTime.
func (s *Server) giveUpSilent() {
	t, now := &s.tls, s.clock.Elapsed()
	for len(t.undecided) > 0 && now-t.undecided[0].since >= stallTime {
		s.decide(t.undecided[0])
	}
}

// giveUpStalled cancels the handshakes that have waited stallTime for their clients. Their goroutines end soon.
func (s *Server) giveUpStalled() {
	t, now := &s.tls, s.clock.Elapsed()
	for _, h := range t.shaking {
		if !h.over && h.pace.stalled(now) {
			h.over = true
			h.cancel()
		}
	}
}

// takeShaken takes in the clients whose handshakes have ended. A slow script calls it, too, since posted
// functions wait for its end, and the client may have come to kill it.
func (s *Server) takeShaken() {
	t := &s.tls
	for !s.stopped {
		i := slices.IndexFunc(t.shaking, func(h *shaking) bool { return h.ended.Load() })
		if i < 0 {
			s.admitHeld()
			return
		}
		h := t.shaking[i]
		t.shaking = slices.Delete(t.shaking, i, i+1)
		s.shaken(h)
	}
}

// shaken turns a client whose handshake has succeeded into a connection.
func (s *Server) shaken(h *shaking) {
	err := h.err
	if err == nil && h.over {
		err = context.Canceled
	}
	if err != nil {
		s.log.Verbosef("Error accepting a client connection: %v (addr=%s)", err, reactor.JoinSockaddr(h.sa))
		reactor.CloseFD(h.fd)
		return
	}
	c := s.serve(h.fd, h.sa, listenTLS)
	if c.has(flagClosed) {
		return
	}
	c.tls = &tlsSocket{link: h.link, fd: h.fd}
	if s.protects(h.sa) {
		c.out.Error(protectedModeText)
		s.stats.rejected++
		s.closeAfterReply(c)
		return
	}
	c.readableTLS(s) // its first request may have arrived together with the end of the handshake
	// Otherwise Nagle's algorithm may be holding it back: often the last message of a handshake gets no answer.
	c.acknowledge()
}

// stopShaking cancels all handshakes when the server ends. The reactor no longer runs what their
// goroutines post.
func (s *Server) stopShaking() {
	for _, h := range s.tls.shaking {
		h.cancel()
	}
	s.background.Wait()
	for _, h := range s.tls.shaking {
		reactor.CloseFD(h.fd)
	}
	s.tls.shaking = nil
	for _, u := range slices.Concat(s.tls.undecided, s.tls.queued) {
		reactor.CloseFD(u.fd)
	}
	s.tls.undecided, s.tls.queued = nil, nil
}
