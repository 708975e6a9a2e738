package server

import (
	"errors"
	"fmt"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/net/wire"
)

// readable reads what has arrived and executes it, now or in a batch with other
// clients' requests.
func (c *conn) readable(s *Server) {
	if c.has(flagPassed) {
		s.asked(c)
		return
	}
	s.noticeNagle(c)
	c.readRequests(s)
	c.askForRest()
}

func (c *conn) readRequests(s *Server) {
	if c.Encrypted() {
		c.readableTLS(s)
		return
	}
	if c.arriving.missing() {
		s.receiveValues(c)
		return
	}
	have := len(c.in)
	if have == 0 {
		s.receive(c)
		s.receiveValues(c)
		return
	}
	buf := s.roomToRead(c)
	n, errno := c.Read(buf[have:cap(buf)][:c.readSize(cap(buf)-have)])
	if s.arrived(c, n, errno) {
		s.consume(c, buf[:have+n], true)
	}
}

// received counts n bytes of requests.
func (s *Server) received(c *conn, n int) {
	s.stats.NetInput += int64(n)
	c.netInput += int64(n)
	s.stats.Reads++
	c.lastUsed = s.clock.Mono
	if n >= readChunk && !c.sendsMuch {
		s.noteSender(c)
	}
}

// readSize limits one read. It allows more than a chunk only for a large argument, which would
// otherwise take one turn of the loop per chunk.
func (c *conn) readSize(room int) int {
	if c.parser.Need() > 0 {
		return min(room, 1<<20)
	}
	return min(room, readChunk)
}

// argumentGrowth is the factor by which c.in grows under an argument whose length is known.
const argumentGrowth = 8

// roomToRead returns c.in with room behind it. The buffer grows by factors, so that a large
// argument is moved only a few times. When the argument's length is known, the factor is large.
// But the server does not allocate the full length at once, because then a client could use up
// memory just by announcing a large argument.
func (s *Server) roomToRead(c *conn) []byte {
	want := len(c.in) + readChunk/2
	if cap(c.in) >= want {
		return c.in
	}
	need := c.parser.Need()
	if need > wire.KeepIn && need > len(c.in) && cap(c.in) >= need {
		return c.in // the end of a large argument: the next request gets a smaller buffer
	}
	size := max(want, 2*len(c.in))
	if need >= want {
		size = min(need, max(want, argumentGrowth*len(c.in)))
	}
	all := max(size, need)
	grown := s.buffers.Take(all, 2*all) // that memory is there in any case
	if grown == nil {
		grown = make([]byte, 0, size)
	}
	grown = append(grown, c.in...)
	s.buffers.Put(c.in)
	c.in = grown
	return c.in
}

// consume executes the requests in data and keeps the rest. owned means that data is c.in, which
// may hold more bytes behind it; otherwise data is in the shared buffer.
func (s *Server) consume(c *conn, data []byte, owned bool) {
	s.beginNow()
	s.consumeNext(c, data, owned)
}

// consumeNext is consume directly after other requests: it need not read the clock, which is read
// at the end of each request.
func (s *Server) consumeNext(c *conn, data []byte, owned bool) {
	if s.clientSizes.limit > 0 && (owned || s.clientSizes.farAbove()) && !s.affords(c) {
		return
	}
	borrowed := s.buffers.Lend(&c.out, c.replied)
	c.reading = len(data)
	before := len(c.out.Buf)
	used := s.runRequests(c, data)
	replied := max(0, len(c.out.Buf)-before)
	s.replied, c.replied = s.replied+replied, max(replied, c.replied/2)
	if borrowed && len(c.out.Buf) == 0 { // the request is not complete, or waits
		s.buffers.Reclaim(&c.out)
	}
	c.reading = 0
	if c.has(flagClosed) {
		return
	}
	rest := data[used:]
	if len(rest) > 0 {
		rest = s.receiveApart(c, rest)
	}
	switch {
	case len(rest) == 0:
		if cap(c.in) > wire.KeepIn {
			s.buffers.Put(c.in)
			c.in = nil
			c.parser.Release()
		} else {
			c.in = c.in[:0]
		}
	case owned && used == 0:
		c.in = rest
	case owned:
		c.in = c.in[:copy(c.in[:cap(c.in)], rest)]
	case len(rest) > max(cap(c.in), wire.KeepIn): // a long pipeline comes here in every turn
		c.in = append(s.buffers.Take(len(rest), 2*len(rest)), rest...)
	default:
		c.in = append(c.in[:0], rest...)
	}
	if c.has(flagPassed) && len(c.in) > 0 && !s.proxy.Carries(c) {
		s.passOn(c, nil) // it had arrived before the order to follow the successor
	}
	s.boundInput(c)
}

// boundInput disconnects a client that has sent too much that cannot be executed yet. If the server
// is the one that is behind, it makes the client wait instead.
func (s *Server) boundInput(c *conn) {
	if len(c.in) >= readChunk && s.throttled(c) && !c.readsAhead() {
		s.readOff(c)
	}
	if s.clientSizes.limit > 0 {
		s.measure(c)
		if c.postponesLargeArgument() {
			s.holdBack(c)
			s.readOff(c)
		}
	}
	if c.received() > s.config.ClientQueryBuffer && !c.has(flagPrimary) {
		s.stats.QueryLimitHits++
		s.log.Warningf("Closing client that reached max query buffer length: %s", s.clientLine(c))
		s.closeConn(c)
	}
}

// received is how many bytes of requests that were not executed yet are kept, including those
// that MULTI has queued. The parser's memory is left to maxmemory-clients: here it would
// refuse requests with many arguments that Redis accepts under the same limit.
func (c *conn) received() int64 {
	n := int64(len(c.in) + c.arriving.have)
	if c.tx != nil {
		n += int64(c.tx.bytes)
	}
	return n
}

// readOff stops reading from c. Then the kernel's buffer fills up, which makes the sender wait.
func (s *Server) readOff(c *conn) {
	if !c.has(flagClosed) {
		c.flags |= flagReadStopped
		s.connEvents(c)
	}
}

// readOn goes on reading from c.
func (s *Server) readOn(c *conn) {
	c.flags &^= flagReadStopped
	s.connEvents(c)
}

// runRequests runs the complete requests at the front of data and returns how many
// bytes they were.
func (s *Server) runRequests(c *conn, data []byte) (used int) {
	looked, until, secondHalf := 0, s.executing.began+halfShare(len(data)), false
	for used < len(data) && c.blocked == nil && !c.has(flagPaused|flagPassed) {
		if s.executing.began > until { // each command has read the clock at its end
			if secondHalf && s.putOff(c) {
				return used
			}
			until, secondHalf = s.executing.began+halfShare(len(data)), true
		}
		if used > 0 && used >= looked {
			looked = used + s.prefetchPipeline(c, data[used:])
		}
		args, n, err := c.parser.Next(data[used:])
		if err != nil {
			s.protocolError(c, err, data[used:])
			return len(data)
		}
		if n == 0 {
			return used
		}
		if len(args) > 0 {
			if !s.request(c, args, n+c.arriving.have) {
				return used // the connection has to wait, and presents the same bytes again later
			}
			if c.arriving.have > 0 {
				s.valuesUsed(c)
			}
			if c.has(flagClosed | flagCloseAfterReply | flagCloseNow) {
				return len(data)
			}
		}
		used += n
	}
	return used
}

func (s *Server) protocolError(c *conn, err error, data []byte) {
	var pe resp.ProtocolError
	if !errors.As(err, &pe) {
		panic("the parser only returns protocol errors: " + err.Error())
	}
	seen := fmt.Sprintf("%q", data[:min(len(data), 128)])
	if s.config.HideUserData {
		seen = "*redacted*"
	}
	s.log.Verbosef("Protocol error (%s) from client: %s. Query buffer begins with: %s", string(pe), s.clientLine(c), seen)
	c.out.Error("ERR " + pe.Error())
	s.wantWrite(c)
	s.closeAfterReply(c)
}

// readableTLS is readable for an encrypted connection.
func (c *conn) readableTLS(s *Server) {
	value := c.arriving.rest
	n, errno := c.ReadParts(value, s.tls.plaintext)
	if c.Pending() > 0 { // the protocol itself has answered
		s.wantWrite(c)
	}
	switch {
	case errno == syscall.EAGAIN:
		return
	case errno != 0:
		s.connBroke(c)
		return
	case n == 0:
		s.log.Debugf("Encrypted connection of %s has ended: %v", c.peer, c.Ended())
		s.hungUp(c)
		return
	}
	s.received(c, n)
	data := s.tls.plaintext[:max(0, n-len(value))]
	if c.arriving.missing() {
		s.valueFilled(c, n-len(data))
	}
	owned := len(c.in) > 0
	if owned {
		data = s.appendReceived(c, data)
	}
	s.consume(c, data, owned)
	s.noticeEndOfTLS(c)
}

// noticeEndOfTLS is called after c's requests have run. The server may have read the end of the stream together
// with them, and then no event tells of it.
func (s *Server) noticeEndOfTLS(c *conn) {
	if !c.has(flagClosed) && c.Ended() != nil {
		s.hungUp(c)
	}
}

// appendReceived appends received bytes to the unprocessed input of c, and returns both.
func (s *Server) appendReceived(c *conn, data []byte) []byte {
	for len(data) > 0 {
		room := s.roomToRead(c)
		n := copy(room[len(room):cap(room)], data)
		data = data[n:]
		c.in = room[:len(room)+n]
	}
	return c.in
}
