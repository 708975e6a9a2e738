package server

import (
	"context"
	"crypto/tls"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/tlslink"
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

// Dial implements link.Host. It gives up after repl-timeout.
func (h linkHost) Dial(to link.Target, then func(link.Socket, error)) (cancel func()) {
	s := h.s
	ctx, stop := context.WithTimeout(s.repl.ctx, time.Duration(s.config.ReplTimeout)*time.Second)
	source, cancelled := s.config.BindSourceAddr, false
	var secure *tls.Config
	switch {
	case to.Login != nil:
		secure = to.Login.TLS
	case to.Encrypted:
		secure = s.tls.set.Peers
	case s.config.TLSReplication && s.tls.set != nil:
		secure = s.tls.set.Client
	}
	s.repl.work.Go(func() {
		defer stop()
		fd, err := reactor.Dial(ctx, to.String(), source)
		var encrypted *tlslink.Link
		if err == nil && secure != nil {
			encrypted, err = tlslink.Client(ctx, fd, secure)
		}
		if !s.reactor.Post(func() {
			if err != nil || cancelled {
				reactor.CloseFD(fd)
			}
			switch {
			case cancelled:
			case err != nil:
				then(nil, err)
			default:
				then(s.newPeerSocket(fd, encrypted), nil)
			}
		}) {
			reactor.CloseFD(fd)
		}
	})
	return func() {
		cancelled = true
		stop()
	}
}

// peerSocket is a connection to another server that the reactor watches.
type peerSocket struct {
	s       *Server
	fd      int
	tls     *tlsSocket // nil: not encrypted
	watched bool
}

func (s *Server) newPeerSocket(fd int, encrypted *tlslink.Link) *peerSocket {
	s.tuneSocket(fd)
	p := &peerSocket{s: s, fd: fd}
	if encrypted != nil {
		p.tls = &tlsSocket{link: encrypted, fd: fd}
	}
	return p
}

// Read implements link.Socket.
func (p *peerSocket) Read(buf []byte) (n int, errno syscall.Errno) {
	if p.tls == nil {
		n, errno = reactor.Receive(p.fd, buf)
	} else {
		var err error
		if n, errno, err = p.tls.read(buf, p.s.tls.ciphertext); errno == 0 && n == 0 {
			p.s.log.Verbosef("Encrypted link to the primary has ended: %v", err)
		}
	}
	if errno == 0 {
		p.s.stats.netInput += int64(n)
		p.s.repl.input += int64(n)
	}
	return n, errno
}

// Write implements link.Socket.
func (p *peerSocket) Write(b []byte) (n int, errno syscall.Errno) {
	if p.tls == nil {
		n, errno = reactor.Send(p.fd, b)
	} else {
		n, errno = p.tls.write(b)
	}
	if errno == 0 {
		p.s.stats.netOutput += int64(n)
		p.s.repl.output += int64(n)
	}
	return n, errno
}

// Pending implements link.Socket.
func (p *peerSocket) Pending() int { return p.tls.pending() }

// SetReadable implements link.Socket.
func (p *peerSocket) SetReadable(f func()) error {
	if !p.watched {
		p.watched = true
		return p.s.reactor.Watch(p.fd, f, nil)
	}
	return p.s.reactor.SetReadable(p.fd, f)
}

// SetWritable implements link.Socket.
func (p *peerSocket) SetWritable(f func()) error { return p.s.reactor.SetWritable(p.fd, f) }

// CloseWrite has the peer see the end of what was written. A broken socket reports itself to the reader.
func (p *peerSocket) CloseWrite() { _ = syscall.Shutdown(p.fd, syscall.SHUT_WR) }

// Close implements link.Socket.
func (p *peerSocket) Close() {
	p.s.reactor.Forget(p.fd)
	reactor.CloseFD(p.fd)
}
