package server

import (
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/net/earlyclose"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// replicaConn is the connection of a client that has introduced itself as a replica. See
// link.Conn.
type replicaConn struct {
	s    *Server
	c    *conn
	hold earlyclose.Hold // of its socket
}

// feedOf returns the feed of a connection that introduces itself as a replica.
func (s *Server) feedOf(c *conn) *link.Feed {
	if c.replica == nil {
		c.replica = s.repl.NewFeed(&replicaConn{s: s, c: c})
	}
	return c.replica
}

// replicaClosed is called when c, which has a feed, is closed.
func (s *Server) replicaClosed(c *conn) {
	c.replica.Conn().(*replicaConn).hold.Release()
	c.replica.Closed()
}

// feedSpoke is called when a command of a replica has produced a reply. It disconnects
// the replica, which would take a reply in the stream for a command.
func (s *Server) feedSpoke(c *conn) {
	if c.replica.Attached() {
		s.log.Warningf("Disconnecting replica %s: it sent a command that has a reply", c.replica)
		c.flags |= flagCloseNow
		s.wantWrite(c)
	}
}

// Detach implements link.Conn.
func (r *replicaConn) Detach() {
	r.hold = r.s.closeEarly(r.c.FD)
	r.s.detachForReplication(r.c)
	wire.LimitUnsent(r.c.FD, 0) // what the kernel has reaches the replica even if this process is killed
	if r.s.config.ReplDisableTCPNodelay {
		_ = syscall.SetsockoptInt(r.c.FD, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 0) // a slower link, not a broken one
	}
}

// Write implements link.Conn.
func (r *replicaConn) Write(p []byte) (int, syscall.Errno) {
	n, errno := r.c.Write(p)
	r.count(n)
	return n, errno
}

// WriteParts implements link.Conn. A small backlog has small blocks, and a system call for each would cost
// more than their bytes do.
func (r *replicaConn) WriteParts(parts [][]byte) (int, syscall.Errno) {
	n, errno := r.s.buffers.WriteParts(&r.c.Socket, parts)
	r.count(n)
	return n, errno
}

// count adds what a write has returned to the statistics.
func (r *replicaConn) count(n int) {
	if n > 0 {
		r.s.stats.NetOutput += int64(n)
		r.s.repl.output += int64(n)
	}
}

// Pending implements link.Conn.
func (r *replicaConn) Pending() int { return r.c.Pending() }

// AwaitRoom implements link.Conn.
func (r *replicaConn) AwaitRoom(on bool) {
	interest := reactor.Readable
	if on {
		interest |= reactor.Writable
	}
	if err := r.s.reactor.SetInterest(r.c.FD, interest); err != nil {
		r.s.closeConn(r.c)
	}
}

// Close implements link.Conn.
func (r *replicaConn) Close() { r.s.closeConn(r.c) }

// IsClosed implements link.Conn.
func (r *replicaConn) IsClosed() bool { return r.c.has(flagClosed) }

// Peer implements link.Conn.
func (r *replicaConn) Peer() string { return r.c.peer }

// HeardAt implements link.Conn.
func (r *replicaConn) HeardAt() time.Duration {
	return r.c.lastUsed
}
