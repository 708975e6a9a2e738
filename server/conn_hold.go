package server

import "github.com/lockstep-db/lockstep/server/client/admit"

// isHeld reports whether c is held back with requests that this server may still run.
func (c *conn) isHeld() bool {
	return c.flags&(flagPaused|flagPassed|flagCloseAfterReply|flagClosed) == flagPaused
}

// holdBack makes c wait with the requests that it has sent. If it has not logged in, the server
// reads nothing more from it meanwhile: strangers must not fill the memory.
func (s *Server) holdBack(c *conn) {
	c.flags |= flagPaused
	s.line.join(c, s.clock.Mono)
	s.noteWait(c)
	if c.parser.Unauthenticated {
		s.readOff(c)
	}
}

// release lets a client that was held back go on. Its request passes all gates again.
func (s *Server) release(c *conn) {
	if !c.has(flagPaused) || c.has(flagClosed) {
		return
	}
	if c.hasWaitedLong() && !c.catchUp.waits {
		c.beginCatchUp()
	}
	s.line.leave(c)
	c.flags &^= flagPaused
	c.catchUp.waits = false
	s.noteWait(c)
	if c.has(flagReadStopped) && !c.has(flagCloseAfterReply) {
		s.readOn(c)
	}
	s.resumeLater(c)
}

// releaseHeld lets the clients continue that were held back, in the order in which they began to wait.
func (s *Server) releaseHeld() {
	held := s.line.clients
	s.line.clients = nil
	for _, c := range held {
		s.release(c)
	}
}

// resumeRequests presents all requests again that have waited.
func (s *Server) resumeRequests() {
	s.releaseHeld()
	s.observers.Blocked.SignalPutOff()
	s.reactor.Again()
}

// resumeWrites lets the writes go on that have waited, unless something else holds them. The disk's pacing does
// not count, because it lets small writes pass.
func (s *Server) resumeWrites() {
	if !(s.state() &^ admit.AwaitsDisk).HoldsWrites() {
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
