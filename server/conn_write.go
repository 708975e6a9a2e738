package server

import (
	"syscall"

	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/reactor"
)

func (s *Server) connEvents(c *conn) {
	var interest reactor.Interest
	if !c.has(flagReadStopped) {
		interest = reactor.Readable
	}
	if (len(c.out.Buf) > c.sent || c.tls.pending() > 0) && !c.session.Pending() {
		interest |= reactor.Writable
	}
	if err := s.reactor.SetInterest(c.fd, interest); err != nil {
		s.closeConn(c)
	}
}

// wantWrite has c's replies written at the end of the turn, if they may leave.
func (s *Server) wantWrite(c *conn) { s.core.Submit(c.asSession()) }

// asSession is c for the core, and clientOf the way back.
func (c *conn) asSession() *commit.Session {
	if c.session.Client == nil {
		c.session.Client = c
	}
	return &c.session
}

func clientOf(s *commit.Session) *conn { return s.Client.(*conn) }

// closeAfterReply reads nothing more from c and closes it when all replies are written.
func (s *Server) closeAfterReply(c *conn) {
	c.flags |= flagCloseAfterReply
	if c.has(flagReplica) {
		c.flags |= flagCloseNow // it gets no replies
	}
	s.readOff(c)
	s.wantWrite(c)
}

// writable writes the waiting replies, and watches for more room if not all fit.
func (c *conn) writable(s *Server) {
	if f := c.replica; f.Attached() {
		f.Send()
		return
	}
	c.mark = 0 // or it would release later replies
	if c.sent < len(c.out.Buf) {
		n, errno := s.writeReplies(c, len(c.out.Buf))
		if errno != 0 && errno != syscall.EAGAIN {
			s.writeFailed(c)
			return
		}
		if n > 0 && errno == 0 {
			s.countWrite(c, n)
		}
		if c.sent < len(c.out.Buf) {
			s.compactOut(c)
			s.connEvents(c)
			return
		}
	}
	if c.tls != nil && !c.flushed(s) {
		return
	}
	c.sent = 0
	if cap(c.out.Buf) > keepOut {
		s.releaseOut(c)
	} else {
		c.out.Buf = c.out.Buf[:0]
	}
	c.softSince = 0
	c.session.Drained()
	if s.reactor.Interest(c.fd)&reactor.Writable != 0 {
		s.connEvents(c)
	}
	if c.has(flagCloseAfterReply) && !c.blockedOnFile() {
		s.closeConn(c)
	}
}

// sendUpTo sends c's replies up to a place in its buffer, as far as the socket has room.
func (s *Server) sendUpTo(c *conn, end int) {
	if end <= c.sent || end > len(c.out.Buf) {
		return
	}
	n, errno := s.writeReplies(c, end)
	if errno != 0 {
		return // the next attempt returns the error
	}
	if c.tls != nil {
		_ = c.tls.flush() // likewise
	}
	s.compactOut(c)
	s.countWrite(c, n)
}

// ignoreRoom stops the events for room in c's socket while its replies wait for something else.
func (s *Server) ignoreRoom(c *conn) {
	if !c.has(flagClosed) && s.reactor.Interest(c.fd)&reactor.Writable != 0 {
		if err := s.reactor.SetInterest(c.fd, s.reactor.Interest(c.fd)&^reactor.Writable); err != nil {
			s.closeConn(c)
		}
	}
}

// countWrite counts n bytes of replies that c's socket has taken.
func (s *Server) countWrite(c *conn, n int) {
	s.stats.netOutput += int64(n)
	c.netOutput += int64(n)
	s.stats.writes++
	c.lastUsed = s.clock.Mono
}

// compactOut removes the written part of a reply buffer. Otherwise the buffer of a client that
// always has replies under way would grow for ever. It waits until half of the buffer is written,
// so that it moves each byte only once on average.
func (s *Server) compactOut(c *conn) {
	if c.sent >= len(c.out.Buf)/2 {
		s.keepPages(c)
		c.out.Buf = c.out.Buf[:copy(c.out.Buf, c.out.Buf[c.sent:])]
		for i := range c.out.Loans {
			c.out.Loans[i].At -= c.sent
		}
		c.sent = 0
		s.fitMapping(c)
	}
}

// writeReplies writes as many of the waiting replies as the socket takes, up to a place in the buffer.
func (s *Server) writeReplies(c *conn, end int) (int, syscall.Errno) {
	if len(c.out.Loans) > 0 {
		return s.writeWithLoans(c, end)
	}
	n, errno := c.write(c.out.Buf[c.sent:end])
	if errno == 0 {
		c.sent += n
	}
	return n, errno
}

// write takes bytes for the peer, as many as fit.
func (c *conn) write(p []byte) (int, syscall.Errno) {
	if c.tls != nil {
		return c.tls.write(p)
	}
	return reactor.Send(c.fd, p)
}

// flushed writes what is already encrypted, and reports whether all of it is written; if not,
// writable is called again.
func (c *conn) flushed(s *Server) bool {
	switch errno := c.tls.flush(); errno {
	case 0:
		return true
	case syscall.EAGAIN:
		s.connEvents(c)
	default:
		s.writeFailed(c)
	}
	return false
}

// waiting is how many bytes of memory the unwritten replies need. Values that are sent
// straight from the keyspace cost nothing while their keys still hold them.
func (c *conn) waiting() int { return len(c.out.Buf) - c.sent + c.tls.pending() + c.kept }

// firstReplies is how much may wait without counting towards a client's limit. In Redis
// every client has a buffer of this size (obl); further replies go to a list of such
// buffers (oll and omem), to which the output limits apply.
const firstReplies = 16 << 10

// waitingMore is how many bytes of replies are waiting if they are more than the first.
func (c *conn) waitingMore() int {
	if n := c.waiting(); n > firstReplies {
		return n
	}
	return 0
}
