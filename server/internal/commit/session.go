package commit

// Session is what the Core knows of one client. The zero value is a client that has done nothing.
type Session struct {
	// Client is the host's, to find the connection of a Session in a Ready.
	Client any
	// Wrote is the ticket of the client's last write, and Seen that of the newest write that it has read. The
	// host sets both. Seen counts only in quorum mode.
	Wrote, Seen Ticket

	mark  Ticket // what the replies before the host's mark reveal; 0: there is no mark
	told  Ticket // what the replies that have left reveal
	term  uint64 // in which its unsent replies needed the lease; 0: they need none
	watch *watch // nil: it is not in WAIT

	held    obstacle // what its replies wait for
	pending bool     // it is in sessions.pending
	parked  bool     // it is in sessions.parked
	lost    bool     // nobody will learn what has become of a write that its replies reveal
	closed  bool
}

type watch struct {
	ticket Ticket
	need   Need
}

// sessions are the clients that the Core owes a decision.
type sessions struct {
	pending []*Session // have new replies
	parked  []*Session // wait, for whatever reason. Those that have stopped waiting leave at the next look
	stirred bool       // something has happened that may end a wait

	held     [obstacles]int // how many wait for each obstacle
	watches  int
	wantAcks bool // a watch has begun in this iteration
	resume   bool // see Ready.Resume
}

// Pending reports whether the next Ready decides about the session's replies.
func (s *Session) Pending() bool { return s.pending }

// Held reports whether its replies wait for replicas or for the AOF.
func (s *Session) Held() bool { return s.held == byQuorum || s.held == byLog }

// Drained is called when all of its replies have been sent.
func (s *Session) Drained() { s.term = 0 }

// Submit asks the next Ready what of the session's replies may leave.
func (c *Core) Submit(s *Session) {
	if !s.pending && !s.closed {
		s.pending = true
		c.sessions.pending = append(c.sessions.pending, s)
	}
}

// Submitted returns the sessions that wait for the next Ready. The caller must not change the slice.
func (c *Core) Submitted() []*Session { return c.sessions.pending }

// Forget is called when the client's connection has closed.
func (c *Core) Forget(s *Session) {
	c.Unwatch(s)
	c.hold(s, nothing)
	s.closed = true
	c.sessions.stirred = c.sessions.stirred || s.parked
}

// Watch has a Ready report when Check no longer says Wait. A session has one watch at a time.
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

func (c *Core) park(s *Session) {
	if !s.parked {
		s.parked = true
		c.sessions.parked = append(c.sessions.parked, s)
	}
}

// hold records what the session's replies wait for.
func (c *Core) hold(s *Session, why obstacle) {
	if s.held == why {
		return
	}
	if why == byQuorum {
		c.beginQuorumWait()
	}
	c.sessions.held[s.held]--
	c.sessions.held[why]++
	s.held = why
}

// revealed is up to where the stream must be safe before the session's replies leave. In quorum mode that
// includes what it has read, also for the AOF: an election may rely on that alone.
func (c *Core) revealed(s *Session) Ticket {
	t := s.Wrote
	if c.Quorum() {
		t = max(t, s.Seen)
	}
	if c.bounded() && t <= s.told {
		return 0 // its write was acknowledged, so its reads go on while the primary is overdue
	}
	if t <= c.tickets.floor {
		return 0 // giveUp has settled those replies
	}
	return t
}

// giveUp is called before one of the terms stops being tracked. Clients whose replies do not meet it by now
// will be disconnected: an OK would claim what nobody knows.
func (c *Core) giveUp(meets func(Ticket) bool) {
	for _, s := range c.sessions.pending {
		s.lost = s.lost || !meets(c.revealed(s))
	}
	for _, s := range c.sessions.parked {
		s.lost = s.lost || s.held != nothing && !meets(c.revealed(s))
	}
	c.sessions.stirred = true
}
