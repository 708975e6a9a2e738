package commit

// Action is what the host does with a client's unsent replies.
type Action uint8

// The actions. The zero value sends nothing.
const (
	// Hold keeps them.
	Hold Action = iota
	// Stall keeps them, and runs no more of the client's requests until Ready.Resume.
	Stall
	// Advance sends those before the host's mark, if it has one, and puts the mark behind the last. Without
	// it a client that never pauses would get no reply.
	Advance
	// Release sends all, and removes the mark.
	Release
	// Drop closes the connection without sending any.
	Drop
)

// Reply is the decision about one client's replies.
type Reply struct {
	Session *Session
	Action  Action
}

// Turn is what Ready has to know of the event loop.
type Turn struct {
	// Busy is the client whose slow script is running; nil: none. Its reply is not complete.
	Busy *Session
	// Paused says that the offset has to stand still (CLIENT PAUSE).
	Paused bool
}

// Ready is what the host has to do, in the order of the fields, before it executes another command.
type Ready struct {
	// Announce asks to publish the status: whoever is dropped below looks for the reason there.
	Announce bool
	Replies  []Reply
	// Watched are the sessions whose watch has ended, as Safe or Unknown.
	Watched []*Session
	// Resume lets the requests go on that the Core has had wait.
	Resume bool
}

// Ready ends an event-loop iteration. The AOF gets the new bytes first, then the replicas, and then r says
// which clients may learn of them. It reuses r's memory.
func (c *Core) Ready(t Turn, r *Ready) {
	clear(r.Replies)
	clear(r.Watched)
	r.Replies, r.Watched = r.Replies[:0], r.Watched[:0]
	all := &c.sessions
	if all.wantAcks && len(c.node.Feeds()) > 0 && !t.Paused {
		c.node.RequestAcks()
	}
	all.wantAcks = false

	c.checkPositions()
	c.Commit()
	c.node.FeedReplicas()
	if c.machine != nil {
		c.timeWrites()
		c.countAcks()
		c.judgeBound()
		c.judgeLease()
	}
	if all.stirred {
		c.wake(r)
	}
	c.decide(t.Busy, r)
	r.Resume, all.resume = all.resume, false
	r.Announce, c.quorum.announce = c.quorum.announce, false
}

// wake looks at all who wait.
func (c *Core) wake(r *Ready) {
	all := &c.sessions
	all.stirred = false
	left := all.parked[:0]
	for _, s := range all.parked {
		if w := s.watch; w != nil && c.Check(w.ticket, w.need) != Wait {
			c.Unwatch(s)
			r.Watched = append(r.Watched, s)
		}
		if s.held != nothing && !c.stillHeld(s) {
			c.Submit(s)
		}
		if s.parked = s.watch != nil || s.held != nothing && !s.pending; s.parked {
			left = append(left, s)
		}
	}
	clear(all.parked[len(left):])
	all.parked = left
}

// stillHeld reports whether judging the session again would change nothing.
func (c *Core) stillHeld(s *Session) bool {
	if s.lost || s.held == byLease {
		return !s.lost && c.leaseOf(s) == Wait
	}
	v, why := c.check(s.mark, &replyTerms)
	// Replies that wait for replicas outlast the lease, since the same acknowledgements would renew it.
	return v == Wait && (why == byQuorum || c.leaseOf(s) == Safe && (s.held == byLog || !c.quorumHolds(c.revealed(s))))
}

// decide judges the sessions that were submitted.
func (c *Core) decide(busy *Session, r *Ready) {
	all := &c.sessions
	left := all.pending[:0]
	for _, s := range all.pending {
		if s == busy {
			left = append(left, s)
			continue
		}
		if s.pending = false; s.closed {
			continue
		}
		action, why := c.judge(s)
		c.hold(s, why)
		if why != nothing {
			c.park(s)
		}
		r.Replies = append(r.Replies, Reply{s, action})
	}
	clear(all.pending[len(left):])
	all.pending = left
}

// judge is the one rule by which replies leave.
func (c *Core) judge(s *Session) (Action, obstacle) {
	need := c.revealed(s)
	lease := c.leaseOf(s)
	terms, why := c.check(need, &replyTerms)
	switch {
	case s.lost, lease == Unknown, terms == Unknown:
		return Drop, nothing
	case lease == Wait:
		c.doubt(c.host.Elapsed())
		return Stall, byLease
	case terms == Safe:
		s.mark, s.told = 0, max(s.told, need)
		return c.verified(Release, need), nothing
	case c.Check(s.mark, replyTerms) == Wait:
		return Hold, why
	}
	released := s.mark
	s.mark, s.told = need, max(s.told, released)
	return c.verified(Advance, released), why
}
