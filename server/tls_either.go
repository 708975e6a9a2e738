package server

import (
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/reactor"
)

// While clients change over to TLS, one port serves clients with and without it. The first byte
// tells them apart, because no command begins with the first byte of a handshake. A client that
// encrypts speaks first, and at once.

// tlsRecord is the first byte of a TLS handshake.
const tlsRecord = 0x16

// undecided is a client that has not sent anything yet. It is not a connection, and counts only
// as a handshake under way.
type undecided struct {
	fd    int
	sa    syscall.Sockaddr
	since time.Duration // on the clock
	timer *reactor.Timer
}

// admitEither waits for the first byte of a client.
func (s *Server) admitEither(fd int, sa syscall.Sockaddr) {
	t := &s.tls
	u := &undecided{fd: fd, sa: sa, since: s.clock.Elapsed()}
	u.timer = s.reactor.After(handshakeTime, func() { s.decide(u) })
	t.undecided = append(t.undecided, u)
	spoke := func() {
		s.decide(u)
		s.admitHeld() // a client that does not encrypt has made room
	}
	if err := s.reactor.Watch(fd, spoke, nil); err != nil {
		s.log.Warningf("Accepting client connection: %v", err)
		s.decide(u)
	}
}

// decide looks at the first byte, if there is one. A client that has been silent until now does
// not encrypt.
func (s *Server) decide(u *undecided) {
	t := &s.tls
	u.timer.Stop()
	s.reactor.Forget(u.fd)
	t.undecided = slices.DeleteFunc(t.undecided, func(o *undecided) bool { return o == u })
	var first [1]byte
	if n, _, err := syscall.Recvfrom(u.fd, first[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT); err == nil && n == 1 && first[0] == tlsRecord {
		s.admitTLS(u.fd, u.sa)
		return
	}
	s.admit(u.fd, u.sa, listenTCP)
}
