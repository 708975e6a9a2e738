package server

import (
	"fmt"
	"iter"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// What becomes of requests that are held back when their client leaves.
//
// Clients close the connection when a request times out, and send the request again on a new one. If the abandoned
// attempts ran later, a call that succeeds once would take effect several times. Other clients close the connection
// because they have sent all, and will not try again. outlastsHangUp tells the two apart, and every end of a connection
// comes there: the end of its input, a reset, and a reply that cannot be written.
//
// So the server notices the end of a connection that it does not read: connEvents asks epoll for that event, and readsAhead
// uncovers an end that is queued behind a long pipeline.

const (
	// longWait is shorter than the default timeouts of client libraries, and longer than a moment of overload.
	longWait = time.Second
	// mostReadAhead is Linux's largest send buffer, in bytes: so much may be in front of the end of a closed connection.
	mostReadAhead = 4 << 20

	errDropped = "ERR the connection was closed while this request had to wait, so it was dropped with all that follow it (%d in all). " +
		"Keep the connection open until the replies arrive"
	warningDropped = "Requests were dropped because their connection ended while they had to wait. " +
		"lockstep_dropped_requests in INFO stats counts them"
)

// departure is what is known of a client that has left, or has at least closed its direction of the connection.
type departure struct {
	sentAll       bool // its requests are still to run
	awaitsNoReply bool // see asksForNoReply
	unreachable   bool // the connection is broken, so only what has arrived can still be read
}

// hungUp is called when c will send nothing more. It may still be reading, so its replies are written before it is closed.
func (s *Server) hungUp(c *conn) {
	switch {
	case c.unreachable && c.has(flagCloseAfterReply|flagPassed|flagReplica):
		s.closeConn(c)
		return
	case c.has(flagPutOff), s.resumesSoon(c):
		return // the end is noticed again when these requests have run
	case c.outlastsHangUp():
		// When the wait is over, the server reads on, and comes here again.
		c.sentAll = true
		s.readOff(c)
		return
	case c.isHeld():
		c.refuseHeld()
	}
	if c.waiting() > 0 && c.blocked == nil && !c.has(flagReplica) && !c.unreachable {
		s.closeAfterReply(c)
		return
	}
	s.closeConn(c)
}

// connBroke is called when c's socket reports an error. A client that has closed normally causes one, too, as soon as a
// reply reaches it.
func (s *Server) connBroke(c *conn) {
	c.unreachable = true
	s.hungUp(c)
}

// writeFailed is called when c takes no more replies. Some of its requests may still be in the socket.
func (s *Server) writeFailed(c *conn) {
	s.buffers.Discard(&c.out)
	c.session.Drained()
	if readsToEnd := c.sentAll && !c.has(flagReadStopped); readsToEnd {
		c.unreachable = true
		s.connEvents(c)
		return
	}
	s.connBroke(c)
}

// hasWaitedLong reports whether c is held back, and has got no command through for longWait.
func (c *conn) hasWaitedLong() bool {
	return c.has(flagPaused) && c.server.clock.Mono-c.inLine.since >= longWait
}

// outlastsHangUp reports whether c's requests are still to run although c will send nothing more. That is so where Redis
// would merely be slow, unless c has waited long enough for a timeout: `nc -N` closes its direction behind the last
// request, and other clients leave without reading. A client that has switched replies off cannot have timed out.
func (c *conn) outlastsHangUp() bool {
	s := c.server
	if !c.isHeld() || c.awaitsOwnCommand() {
		return c.awaitsOwnCommand()
	}
	serverIsOnlyBusy := c.inLine.reason == admit.Pause && !s.state().AwaitsOthers() && !c.wasHeldByFormerPrimary()
	if (serverIsOnlyBusy || c.catchUp.waits) && (c.sentAll || !c.hasWaitedLong()) {
		return true
	}
	// Those that have left must not use up maxclients during a long wait, or nobody could connect to end it.
	hasRoom := c.sentAll || len(s.conns) <= s.config.MaxClients/2
	if !c.awaitsNoReply && hasRoom && c.has(flagReplyOff|flagReplySkip) {
		c.readRest()
		c.awaitsNoReply = c.asksForNoReply()
	}
	return c.awaitsNoReply
}

// asksForNoReply reports whether CLIENT REPLY silences all requests that c has sent.
func (c *conn) asksForNoReply() bool {
	isOff, skips := c.has(flagReplyOff), c.has(flagReplySkip)
	parser := c.parser.Clone()
	for args := range requestsIn(&parser, c.in) {
		setsReply := len(args) == 3 && foldIs(args[0], "client") && foldIs(args[1], "reply")
		switch {
		case setsReply && foldIs(args[2], "off"):
			isOff = true
		case setsReply && foldIs(args[2], "skip"):
			skips = true
		case setsReply, foldIs(args[0], "reset"), !isOff && !skips:
			return false
		default:
			skips = false
		}
	}
	return true
}

// refuseHeld drops the requests of a client that has left, and answers the first with an error. The client may be one
// that only has nothing more to send, and still reads.
func (c *conn) refuseHeld() {
	s := c.server
	c.readRest() // to close a socket with unread bytes would reset the connection, and could destroy the error
	dropped := c.countDropped()
	c.in = c.in[:0]
	s.valuesUsed(c)
	if dropped > 0 && !c.unreachable {
		before := len(c.out.Buf)
		c.out.Error(fmt.Sprintf(errDropped, dropped))
		s.stats.CountError(c.out.Buf[before:], false)
	}
}

// readRest reads what is left in the socket of a client that has left. The socket's buffer bounds that.
func (c *conn) readRest() {
	s := c.server
	buf := make([]byte, 2*readChunk)
	for {
		value := c.arriving.rest
		n, errno := c.ReadParts(value, buf)
		if errno != 0 || n == 0 {
			return
		}
		s.received(c, n)
		behind := max(0, n-len(value))
		if c.arriving.missing() {
			s.valueFilled(c, n-behind)
		}
		s.appendReceived(c, buf[:behind])
	}
}

// countDropped accounts for the complete requests of c, which was held back and will not run them.
func (c *conn) countDropped() (dropped int64) {
	s := c.server
	if c.reading > 0 || c.arriving.missing() {
		return 0 // c.in does not begin with a complete request
	}
	parser := c.parser.Clone()
	for range requestsIn(&parser, c.in) {
		dropped++
	}
	if dropped == 0 {
		return 0
	}
	s.stats.DroppedRequests += dropped
	if text, due := s.line.drops.Tell(warningDropped, s.clock.Mono); due {
		s.log.Warningf("%s. The latest were %d of client %s", text, dropped, c.peer)
	}
	return dropped
}

// requestsIn yields the complete requests in data, up to the first protocol error.
func requestsIn(parser *resp.Parser, data []byte) iter.Seq[[][]byte] {
	return func(yield func([][]byte) bool) {
		for {
			args, n, err := parser.Next(data)
			if err != nil || n == 0 || (len(args) > 0 && !yield(args)) {
				return
			}
			parser.Supplied()
			data = data[n:]
		}
	}
}

// readsAhead reports whether to read from c behind a request that has waited long. The end of a connection arrives only
// after all bytes that were sent before, which may be more than the socket takes. All waiting clients together get a
// quarter of maxmemory-clients for that.
func (c *conn) readsAhead() bool {
	s := c.server
	if !c.hasWaitedLong() || c.sentAll || c.parser.Unauthenticated || c.awaitsOwnCommand() || s.state().OnlyBusy() {
		return false
	}
	clientsHaveRoom := s.clientSizes.limit == 0 || s.clientSizes.used() < s.clientSizes.limit/4
	return clientsHaveRoom && c.received() < min(mostReadAhead, s.config.ClientQueryBuffer/2)
}
