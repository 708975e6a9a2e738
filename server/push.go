package server

import (
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Messages that a connection gets without a request: those of channels, and invalidations
// of keys that it caches.

// Push sends an encoded message, which begins with the type byte of a push (RESP3). For a
// connection that speaks RESP2 it becomes an array of the same parts.
func (c *conn) Push(message []byte) {
	s := c.server
	switch {
	case c == s.executing.client:
		s.hold(c, message)
	case s.effects.pushes.holds():
		s.effects.pushes.add(c, message, nil)
	default:
		s.pushNow(c, message)
	}
}

// hold keeps a message for c until its command has been answered. The output limit applies to it,
// because a script can publish without end.
func (s *Server) hold(c *conn, message []byte) {
	if c.has(flagCloseNow) {
		return
	}
	s.executing.pushes = appendPush(s.executing.pushes, message, c)
	if len(s.executing.pushes) > outputCheck {
		s.checkOutputLimit(c)
	}
}

// noPushes are the states in which a connection gets none.
const noPushes = flagClosed | flagCloseNow | flagCloseAfterReply | flagReplica

// PushShared is Push for a message whose last part is not copied. That part counts towards the
// output limit of each client that has yet to read it, and once towards the server's memory. It is a
// draft, or bytes on the heap that never change.
func (c *conn) PushShared(begun []byte, last store.Draft) {
	s := c.server
	switch {
	case c != s.executing.client && s.effects.pushes.holds():
		s.effects.pushes.add(c, begun, last)
	case c == s.executing.client || c.replyIsLate() || !c.out.Borrows:
		whole := resp.Writer{Buf: begun}
		whole.Bulk(last)
		c.Push(whole.Buf)
	case !c.has(noPushes):
		hadRoom, hadList := cap(c.out.Buf), c.out.LoanList()
		c.out.Buf = appendPush(c.out.Buf, begun, c)
		s.buffers.ShareMessage(&c.out, last)
		s.clientSizes.outgrew(hadList, c.out.LoanList())
		s.pushed(c)
		s.delivered(c, hadRoom)
	}
}

func (s *Server) pushNow(c *conn, message []byte) {
	if c.has(noPushes) {
		return
	}
	buf, hadRoom := c.pushBuffer(), cap(c.out.Buf)
	*buf = appendPush(*buf, message, c)
	s.pushed(c)
	s.delivered(c, hadRoom)
}

func (c *conn) replyIsLate() bool { return c.blocked != nil && c.blocked.late }

// pushBuffer returns where c's next push belongs.
func (c *conn) pushBuffer() *[]byte {
	if c.replyIsLate() {
		return &c.blocked.pushes
	}
	return &c.out.Buf
}

func appendPush(dst, message []byte, c *conn) []byte {
	from := len(dst)
	dst = append(dst, message...)
	if !c.out.RESP3() {
		dst[from] = '*'
	}
	return dst
}

// pushed schedules the writing of what was appended to c's output.
func (s *Server) pushed(c *conn) {
	s.wantWrite(c)
	if c.waiting() > outputCheck || c.replyIsLate() {
		s.checkOutputLimit(c)
		s.buffers.MapBeforeGrowth(&c.out)
	}
}

// releasePushes sends the held messages to c, whose command has been answered.
func (s *Server) releasePushes(c *conn) {
	if c.flags&(flagClosed|flagCloseNow|flagCloseAfterReply) == 0 {
		buf := c.pushBuffer()
		*buf = append(*buf, s.executing.pushes...)
		s.pushed(c)
	}
	s.executing.pushes = s.buffers.Empty(s.executing.pushes)
}
