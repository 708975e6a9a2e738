package server

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// A request that is held back ends with its client, whatever it waits for. Clients close the connection when a request
// times out, and send the request again on a new connection. If the abandoned attempts ran later, a call that succeeds
// once would take effect several times.
//
// So the server notices the end of a connection that it does not read: connEvents asks epoll for that event, readsAhead
// uncovers an end that is queued behind a long pipeline, and hungUp drops the requests.

const (
	// longWait is shorter than the default timeouts of client libraries, and longer than a moment of overload.
	longWait = time.Second
	// mostReadAhead is Linux's largest send buffer, in bytes: so much may be in front of the end of a closed connection.
	mostReadAhead = 4 << 20
)

// placeInLine orders the clients that are held back. Under overload the server releases all of them and has room
// for the writes of only a few. The others keep their places, and a client that has got a command through goes to
// the end. So nobody waits longer than one round.
type placeInLine struct {
	number   int64         // 0: the client was never held back
	commands int64         // conn.commands when it got that number
	since    time.Duration // clock.Mono at that moment
}

// isHeld reports whether c is held back with requests that this server may still run.
func (c *conn) isHeld() bool {
	return c.flags&(flagPaused|flagPassed|flagCloseAfterReply|flagClosed) == flagPaused
}

// hasWaitedLong reports whether c is held back, and has got no command through for longWait.
func (c *conn) hasWaitedLong() bool {
	return c.has(flagPaused) && c.server.clock.Mono-c.inLine.since >= longWait
}

// holdBack makes c wait with the requests that it has sent. If it has not logged in, the server
// reads nothing more from it meanwhile: strangers must not fill the memory.
func (s *Server) holdBack(c *conn) {
	c.flags |= flagPaused
	s.paused[c] = struct{}{}
	s.noteWait(c)
	if p := &c.inLine; p.number == 0 || p.commands != c.commands {
		s.placesInLine++
		*p = placeInLine{s.placesInLine, c.commands, s.clock.Mono}
	}
	if c.parser.Unauthenticated {
		s.readOff(c)
	}
}

// release lets a client that was held back go on. Its request passes all gates again.
func (s *Server) release(c *conn) {
	if !c.has(flagPaused) || c.has(flagClosed) {
		return
	}
	delete(s.paused, c)
	c.flags &^= flagPaused
	s.noteWait(c)
	if c.has(flagReadStopped) && !c.has(flagCloseAfterReply) {
		s.readOn(c)
	}
	s.resumeLater(c)
}

// releaseHeld lets the clients continue that were held back, in the order in which they began to wait.
func (s *Server) releaseHeld() {
	if len(s.paused) == 0 {
		return
	}
	byPlace := func(a, b *conn) int { return cmp.Compare(a.inLine.number, b.inLine.number) }
	for _, c := range slices.SortedFunc(maps.Keys(s.paused), byPlace) {
		s.release(c)
	}
}

// resumeRequests presents all requests again that have waited.
func (s *Server) resumeRequests() {
	s.releaseHeld()
	s.observers.Blocked.SignalPutOff()
	s.reactor.Again()
}

// resumeWrites lets the writes go on that have waited, unless something else holds them.
func (s *Server) resumeWrites() {
	if !s.state().HoldsWrites() {
		s.resumeRequests()
	}
}

// throttled reports whether c waits although nobody has asked for that: for the work of its own command, or with a
// request that the server holds back. However much c sends meanwhile, c is only slowed down.
func (s *Server) throttled(c *conn) bool {
	return c.awaitsOwnCommand() || (c.has(flagPaused) && s.pause.State() == 0)
}

// awaitsOwnCommand reports whether the server is at work on c's command, outside the reactor.
func (c *conn) awaitsOwnCommand() bool {
	return c.blocked.forWork() || (c.files != nil && c.files.reading)
}

// outlastsHangUp reports whether c's requests are still to run although c will send nothing more. That is so only where
// Redis would merely be slow, and c has not waited for a timeout: `nc -N` closes its direction behind the last request,
// and other clients leave without wanting a reply.
func (s *Server) outlastsHangUp(c *conn) bool {
	hasTimedOut := c.hasWaitedLong() && !c.sentAll
	return c.awaitsOwnCommand() || (c.has(flagPaused) && s.state().OnlyBusy() && !hasTimedOut)
}

// readsAhead reports whether to read from c behind a request that has waited long. The end of a connection arrives only
// after all bytes that were sent before, which may be more than the socket takes. All waiting clients together get a
// quarter of maxmemory-clients for that.
func (s *Server) readsAhead(c *conn) bool {
	if !c.hasWaitedLong() || c.parser.Unauthenticated || c.awaitsOwnCommand() || s.state().OnlyBusy() {
		return false
	}
	clientsHaveRoom := s.clientSizes.limit == 0 || s.clientSizes.used() < s.clientSizes.limit/4
	return clientsHaveRoom && c.received() < min(mostReadAhead, s.config.ClientQueryBuffer/2)
}
