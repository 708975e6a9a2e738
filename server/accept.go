package server

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// acceptsPerEvent bounds how many clients are accepted in a row, as Redis does.
const acceptsPerEvent = 1000

// accept accepts the clients that wait at a listening socket.
func (s *Server) accept(l listener) {
	for i := range acceptsPerEvent {
		if l.kind == listenTLS && !(linkHost{s}).RoomForNewcomer() {
			if i == 0 { // otherwise the next event tells whether anybody waits
				s.holdListener(l)
			}
			return
		}
		fd, sa, err := syscall.Accept4(l.fd, syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
		switch {
		case errors.Is(err, syscall.EINTR), errors.Is(err, syscall.ECONNABORTED):
			continue
		case errors.Is(err, syscall.EAGAIN):
			return
		case err != nil:
			// Most likely the process has no descriptor left. To retry at once would keep the
			// processor busy and fill the log.
			s.log.Warningf("Accepting client connection: %v", err)
			s.pauseAccepting(l)
			return
		}
		if l.kind != listenUnix {
			wire.TuneAccepted(fd, s.config)
		}
		if l.kind == listenTLS {
			s.tls.Accept(fd, sa)
		} else {
			s.admit(fd, sa, l.kind)
		}
	}
}

// acceptPause is how long not to accept after it has failed.
const acceptPause = 100 * time.Millisecond

func (s *Server) pauseAccepting(l listener) {
	if s.stopAccepting(l) {
		s.reactor.After(acceptPause, func() { s.acceptAgain(l) })
	}
}

// stopAccepting leaves new clients in the kernel's queue until acceptAgain, and reports whether that has worked.
func (s *Server) stopAccepting(l listener) bool {
	err := s.reactor.SetReadable(l.fd, nil)
	if err != nil {
		s.log.Warningf("Pausing a listening socket: %v", err)
	}
	return err == nil
}

func (s *Server) acceptAgain(l listener) {
	if !slices.Contains(s.listeners, l) {
		return // closed meanwhile
	}
	if err := s.reactor.SetReadable(l.fd, func() { s.accept(l) }); err != nil {
		s.log.Warningf("Accepting again: %v", err)
	}
}

const protectedModeText = "DENIED Lockstep is running in protected mode because protected mode is enabled and no password is set for the default user. " +
	"In this mode connections are only accepted from the loopback interface. " +
	"To connect from elsewhere, set a password (requirepass), or bind to the addresses that are meant to be reachable, " +
	"or disable protected mode with 'CONFIG SET protected-mode no' from a client on this machine."

// admit turns an accepted socket into a client, or answers why not.
func (s *Server) admit(fd int, sa syscall.Sockaddr, kind listenerKind) {
	if s.refusesClients() {
		refuse(fd, string(admit.ErrMaxClients))
		s.stats.Rejected++
		return
	}
	if kind != listenUnix && s.protects(sa) {
		refuse(fd, protectedModeText)
		s.stats.Rejected++
		return
	}
	s.serve(fd, sa, kind)
}

// protects reports whether protected mode refuses a client from this address.
func (s *Server) protects(sa syscall.Sockaddr) bool {
	return s.config.ProtectedMode && s.users.Default().NoPass() && !reactor.IsLoopback(sa)
}

// serve makes a client of a socket that may be one.
func (s *Server) serve(fd int, sa syscall.Sockaddr, kind listenerKind) *conn {
	c := s.newConn(fd)
	if len(s.conns) > s.config.MaxClients && len(s.conns)-s.shardLinks() > s.config.MaxClients {
		s.addStranger(c)
	}
	if kind == listenUnix {
		c.flags |= flagUnix
		c.peer = s.config.UnixSocket + ":0"
		c.local = c.peer
	} else {
		c.peer = reactor.JoinSockaddr(sa)
	}
	s.stats.Connections++
	s.log.Debugf("Accepted %s", c.peer)
	return c
}

// newConn registers a connected socket as a client.
func (s *Server) newConn(fd int) *conn {
	s.nextClientID++
	c := &conn{server: s, Socket: wire.Socket{FD: fd}, id: s.nextClientID, created: s.clock.Mono, lastUsed: s.clock.Mono}
	c.out.Proto, c.out.Borrows = 2, true
	s.allowMapping(c)
	c.parser.Limits = s.limits
	c.loginDefault(s)
	s.conns[c.id] = c
	for fd >= len(s.clients) {
		s.clients = append(s.clients, nil)
	}
	s.clients[fd] = c
	if err := s.reactor.Add(fd, reactor.Readable); err != nil {
		s.log.Warningf("Serving a new client: %v", err)
		s.closeConn(c)
	}
	return c
}

// refuse sends an error without waiting for a request, and hangs up.
func refuse(fd int, text string) {
	reactor.Send(fd, []byte("-"+text+"\r\n"))
	reactor.CloseFD(fd)
}

// localAddress is the address that the client has connected to. The server asks the kernel for it
// only when somebody wants to know.
func (c *conn) localAddress() string {
	if c.local == "" && c.FD >= 0 && !c.has(flagClosed) {
		c.local = reactor.LocalAddress(c.FD)
	}
	return c.local
}
