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
	// maxShaking bounds the number of handshakes under way. Further clients wait in the kernel's
	// queue. If they replaced the oldest, hardly any handshake would reach its end when thousands
	// of clients connect at once, as they do after a failover.
	maxShaking = 512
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
func (s *Server) admitTLS(fd int, sa syscall.Sockaddr) {
	t := &s.tls
	if t.set == nil || t.set.Server == nil || s.crowded() && !s.makeRoom() {
		reactor.CloseFD(fd) // before the handshake there is no way to tell the client why
		s.stats.rejected++
		return
	}
	s.tuneSocket(fd)
	ctx, cancel := context.WithTimeout(context.Background(), handshakeTime)
	h := &shaking{fd: fd, sa: sa, cancel: cancel, pace: handshakePace{ctx: ctx, clock: &s.clock, turns: t.turns}}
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

// roomToShake reports whether one more handshake may begin. Each has two descriptors, but counts as one
// client, so maxclients alone would let them take those that snapshots and the log need.
func (s *Server) roomToShake() bool {
	n := len(s.tls.shaking) + len(s.tls.undecided)
	return n == 0 || n < maxShaking && (s.clientFDs == 0 || len(s.conns)+2*(n+1) <= s.clientFDs)
}

// holdListener leaves the clients of a listening socket in its queue until takeShaken finds room.
func (s *Server) holdListener(l listener) {
	if err := s.reactor.SetReadable(l.fd, nil); err != nil {
		s.log.Warningf("Pausing a listening socket: %v", err)
		return
	}
	s.tls.held = append(s.tls.held, l)
	s.admitHeld()
}

// admitHeld accepts again if there is room for handshakes. Otherwise it makes room at the cost of
// clients that stall.
func (s *Server) admitHeld() {
	t := &s.tls
	if len(t.held) == 0 {
		return
	}
	if !s.roomToShake() {
		s.giveUpStalled()
	}
	if s.roomToShake() {
		for _, l := range t.held {
			s.acceptAgain(l)
		}
		t.held = nil
	} else if t.recheck == nil {
		t.recheck = s.reactor.After(acceptPause, func() {
			t.recheck = nil
			s.admitHeld()
		})
	}
}

// giveUpStalled stops waiting for clients that have been silent for stallTime. The goroutines of
// their handshakes end soon.
func (s *Server) giveUpStalled() {
	t, now := &s.tls, s.clock.Elapsed()
	for len(t.undecided) > 0 && now-t.undecided[0].since >= stallTime {
		s.decide(t.undecided[0])
	}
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
	for _, u := range s.tls.undecided {
		reactor.CloseFD(u.fd)
	}
	s.tls.undecided = nil
}
