package commit

// Session is what the Core knows of one client. The zero value is a client that has done nothing.
type Session struct {
	// Client belongs to the host, which uses the field to find the connection of a Session in a Ready.
	Client any
	// Wrote is the ticket of the client's last write, and Seen is the ticket of the newest write that the client has
	// read, or that a push in its output tells of. The host sets both. Seen counts only in quorum mode.
	Wrote, Seen Ticket

	marks           []Ticket // what the replies before each of the host's marks reveal (see Action), the oldest first
	sent            Ticket   // what the replies that have already left reveal
	leaseGeneration uint64   // the generation whose lease the unsent replies need; 0 if they need no lease
	watch           *watch   // what the client's WAIT or WAITAOF waits for; nil if the client is in neither

	waitsFor waitReason // what the unsent replies wait for
	pending  bool       // the session is in sessions.pending
	parked   bool       // the session is in sessions.parked
	mustDrop bool       // the replies reveal a write whose fate this server will never learn
	closed   bool       // the connection has closed
}

// watch is the wait of a client in WAIT or WAITAOF.
type watch struct {
	ticket Ticket // the write that the client asks about
	need   Need   // the conditions that the write has to meet
}

// sessions are the clients that await a decision of the Core.
type sessions struct {
	pending     []*Session // submitted for a decision in the next Ready
	parked      []*Session // have a watch or waiting replies; recheckParked removes those that no longer do
	needRecheck bool       // an event may have ended a wait, so the next Ready calls recheckParked

	waiting  [waitReasons]int // the number of sessions for each wait reason; the count for notWaiting is meaningless
	watches  int              // the number of sessions that have a watch
	wantAcks bool             // a watch has begun in this iteration, so Ready asks the replicas to acknowledge
	resume   bool             // the value of Resume in the next Ready
}

// Pending reports whether the next Ready decides about the session's replies.
func (s *Session) Pending() bool { return s.pending }

// Held reports whether the session's replies wait for the quorum or for the AOF.
func (s *Session) Held() bool { return s.waitsFor == forQuorum || s.waitsFor == forLog }

// AwaitsQuorum reports whether the session's replies wait for the quorum.
func (s *Session) AwaitsQuorum() bool { return s.waitsFor == forQuorum }

// firstMark returns what the session's oldest waiting replies reveal, or 0 if there is no mark.
func (s *Session) firstMark() Ticket {
	if len(s.marks) == 0 {
		return 0
	}
	return s.marks[0]
}

// Drained is called when the host has sent all of the session's replies. The session then no longer needs a lease.
func (s *Session) Drained() { s.leaseGeneration = 0 }

// Submit asks the next Ready to decide which of the session's replies may leave.
func (c *Core) Submit(s *Session) {
	if !s.pending && !s.closed {
		s.pending = true
		c.sessions.pending = append(c.sessions.pending, s)
	}
}

// Submitted returns the sessions that wait for the next Ready. The caller must not change the slice.
func (c *Core) Submitted() []*Session { return c.sessions.pending }

// Withdraw is called when the host has replaced waiting replies by errors, so that the rest show no more than seen.
func (c *Core) Withdraw(s *Session, seen Ticket) {
	s.Seen, s.marks = seen, s.marks[:0]
	c.Submit(s)
}

// Forget ends all waits of the session. The host calls Forget when the client's connection has closed.
func (c *Core) Forget(s *Session) {
	c.Unwatch(s)
	c.setWaitReason(s, notWaiting)
	s.closed = true
	c.sessions.needRecheck = c.sessions.needRecheck || s.parked
}

// Watch makes the session wait until the stream up to t meets n, as WAIT and WAITAOF do. A later Ready lists the
// session in Watched when Check no longer returns Wait. A new watch replaces the session's previous watch.
func (c *Core) Watch(s *Session, t Ticket, n Need) {
	c.Unwatch(s)
	s.watch = &watch{t, n}
	c.sessions.watches++
	c.sessions.wantAcks = true
	c.park(s)
}

// Unwatch ends the session's watch, if it has one.
func (c *Core) Unwatch(s *Session) {
	if s.watch != nil {
		s.watch = nil
		c.sessions.watches--
	}
}

// Watchers returns the sessions that have a watch.
func (c *Core) Watchers() (all []*Session) {
	for _, s := range c.sessions.parked {
		if s.watch != nil {
			all = append(all, s)
		}
	}
	return all
}

// park adds the session to the list of waiting sessions, unless the session is already listed.
func (c *Core) park(s *Session) {
	if !s.parked {
		s.parked = true
		c.sessions.parked = append(c.sessions.parked, s)
	}
}

// setWaitReason records what the session's replies wait for, and updates the count of sessions for each reason. The
// first session that waits for the quorum starts the quorum timeout.
func (c *Core) setWaitReason(s *Session, why waitReason) {
	if s.waitsFor == why {
		return
	}
	if why == forQuorum {
		c.beginQuorumWait()
	}
	c.sessions.waiting[s.waitsFor]--
	c.sessions.waiting[why]++
	s.waitsFor = why
}

// revealed returns the ticket up to which the stream must be safe before the session's replies leave, or 0 if the
// replies have no write to wait for. In quorum mode the ticket also covers the writes that the client has read. Such
// writes must be in the AOF as well as on the replicas, because an election may rely on the AOF alone.
func (c *Core) revealed(s *Session) Ticket {
	t := s.Wrote
	if c.Quorum() {
		t = max(t, s.Seen)
	}
	if c.bounded() && t <= s.sent {
		return 0 // the client's last write was acknowledged, so its reads go on while the primary is overdue
	}
	if t <= c.tickets.floor {
		return 0 // a full resync replaced the data, and the clients that still waited then were marked to be dropped
	}
	return t
}

// dropRepliesUnless marks every client with unsent replies to be disconnected, unless meets accepts the ticket that the
// replies reveal. dropRepliesUnless is called before the Core stops tracking a condition such as the quorum or the AOF:
// an OK that left afterwards would promise what nobody knows.
func (c *Core) dropRepliesUnless(meets func(Ticket) bool) {
	for _, s := range c.sessions.pending {
		s.mustDrop = s.mustDrop || !meets(c.revealed(s))
	}
	for _, s := range c.sessions.parked {
		if s.waitsFor != notWaiting { // a session that is parked only for its watch has no waiting replies
			s.mustDrop = s.mustDrop || !meets(c.revealed(s))
		}
	}
	c.sessions.needRecheck = true
}
