package server

import (
	"cmp"
	"maps"
	"slices"
)

// placeInLine orders the clients that are held back. Under overload the server releases all of them and has room
// for the writes of only a few. The others keep their places, and a client that has got a command through goes to
// the end. So nobody waits longer than one round.
type placeInLine struct {
	number   int64 // 0: the client was never held back
	commands int64 // conn.commands when it got that number
}

// holdBack makes c wait with the requests that it has sent. If it has not logged in, the server
// reads nothing more from it meanwhile: strangers must not fill the memory.
func (s *Server) holdBack(c *conn) {
	c.flags |= flagPaused
	s.paused[c] = struct{}{}
	if p := &c.inLine; p.number == 0 || p.commands != c.commands {
		s.placesInLine++
		*p = placeInLine{s.placesInLine, c.commands}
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
// write that the server holds back. To the client that must look like a slow server, and no different.
func (s *Server) throttled(c *conn) bool {
	if c.blocked.forWork() || (c.files != nil && c.files.reading) {
		return true
	}
	heldWithoutPause := c.has(flagPaused) && s.pause.State() == 0
	return heldWithoutPause && (s.state().HoldsWrites() || s.managed.backpressure.Waiting())
}
