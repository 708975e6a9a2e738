package server

import (
	"context"
	"crypto/tls"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/tlslink"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// dialPeer connects to another server, and calls then once, unless cancel is called before. It gives up
// after repl-timeout. An encrypted connection waits for room in turns, unless that is nil.
func (s *Server) dialPeer(to link.Target, turns chan struct{}, then func(*peerSocket, error)) (cancel func()) {
	ctx, stop := context.WithTimeout(s.repl.ctx, time.Duration(s.config.ReplTimeout)*time.Second)
	source, cancelled := s.config.BindSourceAddr, false
	var secure *tls.Config
	switch {
	case to.Login != nil:
		secure = to.Login.TLS
	case to.Encrypted:
		secure = s.tls.Configs().Peers
	case s.config.TLSReplication && s.tls.Configs() != nil:
		secure = s.tls.Configs().Client
	}
	s.repl.work.Go(func() {
		defer stop()
		if secure != nil && turns != nil {
			select {
			case turns <- struct{}{}:
				defer func() { <-turns }()
			case <-ctx.Done(): // Dial reports it
			}
		}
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
				wire.Tune(fd, s.config)
				then(&peerSocket{s: s, Socket: s.tls.Socket(fd, encrypted)}, nil)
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
	s *Server
	wire.Socket
	watched bool
}

// Read implements link.Socket.
func (p *peerSocket) Read(buf []byte) (n int, errno syscall.Errno) {
	if n, errno = p.Socket.Read(buf); errno == 0 && n == 0 && p.Encrypted() {
		p.s.log.Verbosef("Encrypted link to the primary has ended: %v", p.Ended())
	}
	if errno == 0 {
		p.s.stats.NetInput += int64(n)
		p.s.repl.input += int64(n)
	}
	return n, errno
}

// Write implements link.Socket.
func (p *peerSocket) Write(b []byte) (n int, errno syscall.Errno) {
	n, errno = p.Socket.Write(b)
	if errno == 0 {
		p.s.stats.NetOutput += int64(n)
		p.s.repl.output += int64(n)
	}
	return n, errno
}

// SetReadable implements link.Socket.
func (p *peerSocket) SetReadable(f func()) error {
	if !p.watched {
		p.watched = true
		return p.s.reactor.Watch(p.FD, f, nil)
	}
	return p.s.reactor.SetReadable(p.FD, f)
}

// SetWritable implements link.Socket.
func (p *peerSocket) SetWritable(f func()) error { return p.s.reactor.SetWritable(p.FD, f) }

// CloseWrite has the peer see the end of what was written. A broken socket reports itself to the reader.
func (p *peerSocket) CloseWrite() { _ = syscall.Shutdown(p.FD, syscall.SHUT_WR) }

// Close implements link.Socket.
func (p *peerSocket) Close() {
	p.s.reactor.Forget(p.FD)
	reactor.CloseFD(p.FD)
}
