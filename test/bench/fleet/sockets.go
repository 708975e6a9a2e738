package main

import (
	"net"
	"sync"
	"sync/atomic"
)

// sockets is a listener that can close its connections as the kernel does for a killed process: without TLS' good-bye.
type sockets struct {
	net.Listener
	open   sync.Map // of *socket
	killed atomic.Bool
}

type socket struct {
	net.Conn
	of *sockets
}

func (s *sockets) Accept() (net.Conn, error) {
	conn, err := s.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &socket{conn, s}
	s.open.Store(c, nil)
	if s.killed.Load() {
		_ = c.Close() // kill may have missed it
	}
	return c, nil
}

func (c *socket) Close() error {
	c.of.open.Delete(c)
	return c.Conn.Close()
}

func (s *sockets) kill() {
	s.killed.Store(true)
	_ = s.Close()
	for c := range s.open.Range {
		_ = c.(*socket).Close()
	}
}
