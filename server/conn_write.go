package server

import (
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

func (s *Server) connEvents(c *conn) {
	var interest reactor.Interest
	switch {
	case !c.has(flagReadStopped):
		interest = reactor.Readable
	case c.isHeld() && !c.sentAll:
		interest = reactor.PeerClosed
	case c.unreachable:
		interest = syscall.EPOLLONESHOT // epoll reports a broken socket unasked, and would do so in every iteration
	}
	if (c.out.Unsent() > 0 || c.Pending() > 0) && !c.session.Pending() && !c.unreachable {
		interest |= reactor.Writable
	}
	if err := s.reactor.SetInterest(c.FD, interest); err != nil {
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
	switch errno := s.send(c); {
	case errno == syscall.EAGAIN:
		s.connEvents(c)
		return
	case errno != 0:
		s.writeFailed(c)
		return
	}
	c.softSince = 0
	c.session.Drained()
	if s.reactor.Interest(c.FD)&reactor.Writable != 0 {
		s.connEvents(c)
	}
	if c.has(flagCloseAfterReply) && !c.blockedOnFile() {
		s.closeConn(c)
	}
}

// ignoreRoom stops the events for room in c's socket while its replies wait for something else.
func (s *Server) ignoreRoom(c *conn) {
	if !c.has(flagClosed) && s.reactor.Interest(c.FD)&reactor.Writable != 0 {
		if err := s.reactor.SetInterest(c.FD, s.reactor.Interest(c.FD)&^reactor.Writable); err != nil {
			s.closeConn(c)
		}
	}
}

// send writes c's released replies, as far as its socket has room.
func (s *Server) send(c *conn) syscall.Errno {
	n, errno := s.buffers.Send(&c.Socket, &c.out)
	if n > 0 {
		s.stats.NetOutput += int64(n)
		c.netOutput += int64(n)
		s.stats.Writes++
		c.lastUsed = s.clock.Mono
	}
	return errno
}

// waiting is how many bytes of memory the unwritten replies need. Values that are sent
// straight from the keyspace cost nothing while their keys still hold them.
func (c *conn) waiting() int { return c.out.Unsent() + c.Pending() + c.out.Kept }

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
