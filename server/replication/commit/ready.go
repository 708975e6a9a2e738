package commit

import "slices"

// Action is what the host does with a client's unsent replies.
//
// The host keeps marks in each client's output buffer. The replies before a mark can leave while later replies still wait. So on
// a connection that many callers share, each reply waits for its own round trip, and not for that of a later write.
type Action uint8

// The actions. The zero value sends nothing.
const (
	// Hold keeps the replies in the buffer.
	Hold Action = iota
	// Stall keeps the replies, and runs no more of the client's requests until Ready.Resume.
	Stall
	// Advance removes the first Reply.Passed marks, sends the replies before them, and adds a mark behind the last reply. Without
	// Advance, a client that pipelines writes without a pause would never get a reply.
	Advance
	// Release sends all replies, and removes all marks.
	Release
	// Drop closes the connection without sending any reply.
	Drop
)

// Reply is the decision about one client's replies.
type Reply struct {
	Session *Session // the client
	Action  Action   // what the host does with the client's unsent replies
	Passed  int      // how many marks Advance removes
}

// mostMarks bounds the marks of a client whose replies wait for long. Further replies get a common mark when the first one has passed.
const mostMarks = 32

// Turn is what Ready has to know about the event-loop iteration that it ends.
type Turn struct {
	// Busy is the client whose slow script is still running, or nil. The reply of that client is not complete.
	Busy *Session
	// Paused says that the replication offset has to stand still (CLIENT PAUSE), so no REPLCONF GETACK may be added to
	// the stream.
	Paused bool
}

// Ready is what the host has to do, in the order of the fields, before it executes another command.
type Ready struct {
	// Announce asks the host to publish the instance's status first, because requests are refused from now on, and their
	// clients will look for the reason in that status.
	Announce bool
	// Replies has the decisions about the submitted sessions.
	Replies []Reply
	// Watched are the sessions whose watch has ended, as Safe or Unknown.
	Watched []*Session
	// Resume tells the host to retry the requests that waited for the lease or for the AOF's queue.
	Resume bool
}

// Ready ends an event-loop iteration. The AOF gets the new bytes first, then the replicas get them, and then Ready
// fills r with the decisions about which replies may leave. The slices in r are reused.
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
		c.judgeWait()
		c.judgeLease()
	}
	if all.needRecheck {
		c.recheckParked(r)
	}
	c.decide(t.Busy, r)
	r.Resume, all.resume = all.resume, false
	r.Announce, c.quorum.announce = c.quorum.announce, false
}

// recheckParked goes through the waiting sessions. A session whose watch has ended is added to r.Watched, and a session
// whose replies may get a different decision is submitted again. Sessions that no longer wait leave the list.
func (c *Core) recheckParked(r *Ready) {
	all := &c.sessions
	all.needRecheck = false
	remaining := all.parked[:0]
	for _, s := range all.parked {
		if w := s.watch; w != nil && c.Check(w.ticket, w.need) != Wait {
			c.Unwatch(s)
			r.Watched = append(r.Watched, s)
		}
		if s.waitsFor != notWaiting && !c.stillWaits(s) {
			c.Submit(s)
		}
		repliesWait := s.waitsFor != notWaiting && !s.pending // decide parks a pending session again if necessary
		s.parked = s.watch != nil || repliesWait
		if s.parked {
			remaining = append(remaining, s)
		}
	}
	clear(all.parked[len(remaining):])
	all.parked = remaining
}

// stillWaits reports whether the session's replies have to go on waiting, so that judging the session again can be
// skipped.
func (c *Core) stillWaits(s *Session) bool {
	if s.mustDrop {
		return false
	}
	if s.waitsFor == forLease {
		return c.leaseVerdict(s) == Wait
	}
	// No reply can leave before the oldest do.
	verdict, why := c.check(s.firstMark(), &replyNeed)
	switch {
	case verdict != Wait:
		return false
	case why == forQuorum:
		// These replies go on waiting if the lease expires, since the acknowledgements that they wait for would
		// also renew the lease.
		return true
	case c.leaseVerdict(s) != Safe:
		return false
	}
	// The oldest replies wait for the AOF. A session that is counted as waiting for the quorum, and has the quorum
	// by now, must be judged again to correct its wait reason.
	return s.waitsFor == forLog || !c.quorumAllows(c.revealed(s))
}

// decide judges the submitted sessions, adds the decisions to r.Replies, and parks the sessions whose replies have to
// wait. The session busy, whose script is still running, stays submitted for a later Ready.
func (c *Core) decide(busy *Session, r *Ready) {
	all := &c.sessions
	remaining := all.pending[:0]
	for _, s := range all.pending {
		if s == busy {
			remaining = append(remaining, s)
			continue
		}
		s.pending = false
		if s.closed {
			continue
		}
		reply := Reply{Session: s}
		var why waitReason
		reply.Action, reply.Passed, why = c.judge(s)
		c.setWaitReason(s, why)
		if why != notWaiting {
			c.park(s)
		}
		r.Replies = append(r.Replies, reply)
	}
	clear(all.pending[len(remaining):])
	all.pending = remaining
}

// judge is the one rule by which replies leave. judge returns what the host is to do with the session's unsent replies,
// and what the replies that stay behind wait for.
func (c *Core) judge(s *Session) (action Action, passed int, why waitReason) {
	revealed := c.revealed(s)
	lease := c.leaseVerdict(s)
	verdict, why := c.check(revealed, &replyNeed)
	switch {
	case s.mustDrop, lease == Unknown, verdict == Unknown:
		return Drop, 0, notWaiting
	case lease == Wait && why == forQuorum && !c.quorumAllows(s.firstMark()):
		return Hold, 0, forQuorum // as in stillWaits
	case lease == Wait:
		c.awaitConfirmation(c.host.Elapsed())
		return Stall, 0, forLease
	case verdict == Safe:
		s.marks, s.sent = s.marks[:0], max(s.sent, revealed)
		return c.verified(Release, revealed), 0, notWaiting
	}
	// The newest replies have to wait, but those before some marks may leave.
	var released Ticket
	for ; passed < len(s.marks) && c.Check(s.marks[passed], replyNeed) != Wait; passed++ {
		released = s.marks[passed]
	}
	if passed == 0 && (len(s.marks) == mostMarks || slices.Contains(s.marks, revealed)) {
		return Hold, 0, why
	}
	s.marks, s.sent = append(slices.Delete(s.marks, 0, passed), revealed), max(s.sent, released)
	return c.verified(Advance, released), passed, why
}
