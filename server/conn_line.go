package server

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/process/repeated"
)

// line is the clients that are held back. Under overload the server has room for the writes of only a few of them. The
// others keep their places, and a client that has got a command through goes to the end. So nobody waits longer than one
// round.
type line struct {
	clients []*conn // those with flagPaused, by the number of their place
	places  int64   // how many numbers were given out
	sweep   sweep
	drops   repeated.Line // see countDropped
}

// placeInLine is a client's part of the line.
type placeInLine struct {
	number   int64         // 0: the client was never held back
	commands int64         // conn.commands when the request was first held back
	since    time.Duration // clock.Mono when it got its number
	reason   admit.Reason  // of the verdict that has last held the request back; 0: there was none
	passedOn bool          // the request has waited in a switchover, before the former primary passed it on to this server
}

// sweep is a pass through the line that releases a few clients in each event-loop iteration: see sweepLine.
type sweep struct {
	after, last int64 // the places that remain
	batch       int   // how many clients to release next; 0: no sweep is under way
}

// find returns the index of the first client whose place has at least that number.
func (l *line) find(number int64) (index int, found bool) {
	return slices.BinarySearchFunc(l.clients, number, func(c *conn, n int64) int { return cmp.Compare(c.inLine.number, n) })
}

// hasPlaceInLine reports whether c's present request has been held back before.
func (c *conn) hasPlaceInLine() bool { return c.inLine.number != 0 && c.inLine.commands == c.commands }

// wasHeldByFormerPrimary reports whether c's present request has already waited at another server.
func (c *conn) wasHeldByFormerPrimary() bool {
	return c.inLine.passedOn && c.inLine.commands == c.commands
}

func (l *line) join(c *conn, now time.Duration) {
	l.leave(c)
	if !c.hasPlaceInLine() {
		l.places++
		c.inLine = placeInLine{number: l.places, commands: c.commands, since: now, passedOn: c.wasHeldByFormerPrimary()}
	}
	index, _ := l.find(c.inLine.number)
	l.clients = slices.Insert(l.clients, index, c)
}

func (l *line) leave(c *conn) {
	if index, found := l.find(c.inLine.number); found {
		l.clients = slices.Delete(l.clients, index, index+1)
	}
}

// beginSweep is called when the primary is no longer full. That may be after a step of growth, or after one deletion that
// makes room for one write. So the server releases two clients, and twice as many in each iteration while room is left.
func (s *Server) beginSweep() {
	s.line.sweep = sweep{last: s.line.places, batch: 2}
	s.observers.Blocked.SignalPutOff()
	s.reactor.Again()
}

// sweepLine releases the next clients of the sweep under way.
func (s *Server) sweepLine() {
	l := &s.line
	from, _ := l.find(l.sweep.after + 1)
	end, _ := l.find(l.sweep.last + 1)
	if from == end || s.managed.backpressure.Waiting() {
		l.sweep = sweep{}
		return
	}
	batch := slices.Clone(l.clients[from:min(end, from+l.sweep.batch)])
	l.sweep.after, l.sweep.batch = batch[len(batch)-1].inLine.number, 2*l.sweep.batch
	for _, c := range batch {
		s.release(c)
	}
	s.reactor.Again()
}
