package server

import (
	"slices"
	"time"
)

// One read may bring hundreds of slow commands, such as scripts. So a client gets only a share of a turn
// for its pipeline. The rest stays in c.in for the next turns, and the server reads nothing more from
// that client until it has caught up.

// pipelineShare is much longer than a chunk of ordinary commands takes, and much shorter than a lease.
const pipelineShare = 10 * time.Millisecond

// halfShare is half the share of a client with so many bytes of requests. A share is a nanosecond longer for each: a
// client that was blocked may have sent hundreds of megabytes, whose rest the server moves after each share.
//
// The server times the halves one after the other, so that no single delay uses up a share. Otherwise a
// process that has lost its processor for a moment would split a packet of two quick commands.
func halfShare(bytes int) time.Duration { return (pipelineShare + time.Duration(bytes)) / 2 }

// putOff leaves the rest of c's requests to the next turn, and reports whether it did. A replica's
// acknowledgements cannot wait. Nor can anybody in the middle of a slow script: it may last until their SCRIPT KILL.
func (s *Server) putOff(c *conn) bool {
	if c.has(flagReplica) || s.scripts.run != nil {
		return false
	}
	if !c.has(flagPutOff) {
		c.flags |= flagPutOff
		s.unfinished = append(s.unfinished, c)
	}
	s.reactor.Again()
	return true
}

// continuePipelines gives another share to the first n clients that were put off: those of earlier turns.
func (s *Server) continuePipelines(n int) {
	for i := 0; i < n && !s.stopped; i++ {
		c := s.unfinished[i]
		c.flags &^= flagPutOff
		c.lastUsed = s.clock.Mono
		s.resume(c)
		s.endLongTurn()
	}
	s.unfinished = slices.Delete(s.unfinished, 0, n)
}

// awaitsTurn reports whether c has requests that wait only because this turn has no time or room for them.
func (s *Server) awaitsTurn(c *conn) bool {
	return c.has(flagPutOff) || c.has(flagPaused) && s.core.TurnIsFull()
}

// resumesSoon reports whether c has waited, and its further requests run at the end of this turn or the next.
func (s *Server) resumesSoon(c *conn) bool { return len(c.in) > 0 && slices.Contains(s.resuming, c) }
