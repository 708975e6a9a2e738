package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
	"github.com/lockstep-db/lockstep/server/report/waits"
)

// loop serves until the server has stopped. In each turn it executes what has arrived and
// what is due, and then endTurn sends the results.
func (s *Server) loop() {
	for !s.stopped {
		events := s.reactor.Wait()
		began, commands, unfinished := s.clock.Mono, s.stats.Commands, len(s.unfinished)
		s.repl.primary.beginTurn(events)
		for _, event := range events {
			if s.stopped {
				break // what executed now would not be in the final snapshot
			}
			if c := s.clientAt(event.Descriptor()); c != nil {
				s.clientEvent(c, event)
				s.endLongTurn()
			} else {
				s.reactor.Call(event)
			}
		}
		s.serveArrivals()
		s.clientsHeard = began
		if unfinished > 0 {
			s.continuePipelines(unfinished)
		}
		s.runTimers()
		s.endTurn()
		s.repl.primary.endTurn()
		s.stats.Turned(s.stats.Commands - commands)
		if s.stats.Turns%telemetry.TurnsPerLook == 0 {
			s.stats.Took(s.clock.Elapsed() - began)
		}
	}
}

// repliesPerTurn is how many bytes of replies wait for the end of a turn. As long as there
// are not more, one client after the other uses the same few buffers, which are still in the
// processor's caches.
const repliesPerTurn = 256 << 10

// streamPerTurn is how many bytes of the stream wait for the end of a turn when there are replicas. A socket takes
// only so much at once, and would stand empty for the rest of a turn that adds more.
const streamPerTurn = 512 << 10

// feedingIsDue reports whether the replicas should get what was written before the next client is served.
func (s *Server) feedingIsDue() bool {
	return len(s.repl.Feeds()) > 0 && s.repl.Unfed() >= streamPerTurn
}

// longestTurn is how long the server executes the requests of clients before it turns to everything else. It is
// long enough for the work that can wait to get its longest slice, and far below the time that a handover has.
const longestTurn = 30 * time.Millisecond

// clientsHadTheirTime reports whether longestTurn has passed since a moment on the clock, or an eighth of the lease.
func (s *Server) clientsHadTheirTime(since time.Duration) bool {
	took, lease := s.clock.Mono-since, s.repl.Lease()
	return took >= longestTurn || lease > 0 && took >= lease/8
}

// endLongTurn runs between two clients. It sends the results before all that has arrived is executed, if they
// are large or the turn is long.
func (s *Server) endLongTurn() {
	switch {
	case s.scripts.run != nil:
		return
	case s.clientsHadTheirTime(s.reactor.TurnBegan()) && !s.stopped:
		s.endTurn()
		s.interlude()
	case s.replied >= repliesPerTurn, s.feedingIsDue():
		s.endTurn()
	default:
		return
	}
	s.beginNow()
}

// interlude is a turn for all but clients: the primary, the replicas, the operator, the disk and the timers. The
// requests of many clients can add up to seconds, and none of these can wait so long. The clients keep their order.
func (s *Server) interlude() {
	events := s.reactor.Interrupt()
	s.repl.primary.beginTurn(events)
	for _, event := range events {
		switch c := s.clientAt(event.Descriptor()); {
		case s.stopped:
		case c == nil:
			s.reactor.Call(event)
		case c.has(flagReplica):
			s.clientEvent(c, event)
		}
	}
	s.runTimers()
	s.endTurn()
	s.reactor.Resume()
}

// runTimers runs those that were due when the turn began. So the server has read what had arrived by
// then, before it takes a peer for silent. In an interlude that is not true of clients: see clientsHeard.
func (s *Server) runTimers() {
	if len(s.core.Submitted()) > 0 && s.reactor.TimerDue() {
		s.endTurn() // replies that are ready must not wait for a slice of a snapshot, or of other slow work
	}
	for !s.stopped && s.reactor.RunTimer() { // a timer might change data or stream as well
	}
}

// endTurn runs after the server has executed requests, and before it waits for new ones.
func (s *Server) endTurn() {
	s.replied = 0
	if s.core.Surging() {
		s.core.Relieve()
		s.resumeWrites()
	}
	s.serveReady() // clients that wait for keys which no command made ready: after a load, the end of a pause, or expiry
	if s.line.sweep.batch > 0 {
		s.sweepLine()
	}
	s.resumeWaiting()
	s.settleChanges() // keys that timers have removed
	if s.core.TurnIsFull() {
		s.reactor.Again()
	}
	if s.config.Managed && s.aof.MarkIsDue() && !s.loader.Loading() && s.effects.depth == 0 { // a slow script may have selected what is not in the stream yet
		s.aof.MarkStream(s.streamDB())
	}
	s.observers.Tracking.Broadcast()
	s.effects.pushes.settle(nil)
	if s.clientSizes.limit > 0 {
		s.evictClients()
	}
	s.commitTurn(nil)
	s.followGrowth()
}

// commitTurn has the core commit what was executed, and does what that allows. No reply leaves anywhere else.
// busy is the client of the slow script that is running; nil: there is none.
func (s *Server) commitTurn(busy *commit.Session) {
	r := &s.decided
	for {
		s.core.Ready(commit.Turn{Busy: busy, Paused: s.pause.State() != 0}, r)
		if r.Announce {
			s.publish()
		}
		pushed := s.effects.pushes.releaseAfterReady() // first, so that a write's own invalidation leaves with its reply
		for _, reply := range r.Replies {
			s.deliver(reply)
		}
		for _, session := range r.Watched {
			s.endWait(clientOf(session))
		}
		if r.Resume {
			s.resumeRequests()
		}
		if r.Announce {
			for _, c := range s.conns {
				c.withdrawReads()
			}
			s.reactor.Again() // for the errors
		}
		if len(s.core.Submitted()) == 0 || (len(r.Replies)+len(r.Watched) == 0 && !pushed) {
			return
		}
	}
}

// deliver carries out the decision about a client's replies.
func (s *Server) deliver(reply commit.Reply) {
	c, action := clientOf(reply.Session), reply.Action
	if c.has(flagClosed | flagCloseNow) {
		action = commit.Drop
	}
	if reply.Passed > 0 && !c.has(flagPaused) { // the wait of the earlier replies ends, and that of the later ones begins
		s.stats.Waits.Set(&c.wait, waits.None, s.clock.Mono)
	}
	s.noteWait(c)
	sent := c.netOutput
	switch action {
	case commit.Drop:
		s.closeConn(c)
		return
	case commit.Release:
		c.out.Release()
		if c.writable(s); s.clientSizes.limit > 0 {
			s.measure(c)
		}
		c.repliesLeft(c.netOutput > sent)
		return
	case commit.Advance:
		c.out.Advance(reply.Passed)
		_ = s.send(c) // a failure comes again when the rest is released
		c.repliesLeft(c.netOutput > sent)
	case commit.Stall:
		s.holdBack(c)
	case commit.Hold:
	}
	s.ignoreRoom(c)
}

// clientAt returns the client that has the descriptor, or nil.
func (s *Server) clientAt(fd int) *conn {
	if fd < len(s.clients) {
		return s.clients[fd]
	}
	return nil
}

// clientEvent reads from a client. It does not write: endTurn does, because the server must check
// the lease again before the reply to a write leaves.
func (s *Server) clientEvent(c *conn, event reactor.Event) {
	if !c.has(flagReplica) {
		s.periodic.Wake()
	}
	switch {
	case !event.Readable() && !event.PeerClosed():
	case s.awaitsTurn(c) && s.scripts.run == nil: // the event comes again; but a slow script may wait for c's SCRIPT KILL
	case !c.has(flagReadStopped):
		c.readable(s)
	case event.HungUp():
		s.connBroke(c)
	case event.PeerClosed() && c.isHeld():
		s.hungUp(c)
	default: // the server no longer asks for this event
		s.connEvents(c)
	}
	if event.Writable() {
		s.wantWrite(c)
	}
}
