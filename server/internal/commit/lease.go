package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/link"
)

// A lease that has run out may be confirmed a moment later: while the server executes a long command,
// it reads no acknowledgements. If a majority then confirms the lease, no other primary was chosen
// meanwhile, because an instance that obeys a newer epoch confirms no older lease. So the writes stand.
//
// Therefore replies wait until the lease is confirmed or the role is lost. New writes are refused, except
// after a long command: those had arrived before the server could read any acknowledgement, and wait as
// well. No client waits longer than one more lease, because by then it is likelier to find another primary.

// lease is whether replies that need the primary's lease may leave.
type lease struct {
	term    uint64  // counts the transitions. A later lease says nothing about an earlier term's writes
	vouched uint64  // the last term that ended by a handover while its lease was valid
	verdict Verdict // of this Ready, for the present term

	deafUntil time.Duration // see deaf

	// The doubt is the time in which the lease has run out and may yet be confirmed.
	doubt      link.Timer // nil: there is none
	doubtUntil time.Duration
	wasDeaf    bool // when it began
}

// NeedLease says that the session's replies so far may leave only under this primary's lease.
func (c *Core) NeedLease(s *Session) {
	if c.machine != nil && (s.term == 0 || s.term == c.lease.vouched) {
		s.term = c.lease.term
		c.Submit(s) // also without a reply, so that Drained follows
	}
}

func (c *Core) leaseOf(s *Session) Verdict {
	switch s.term {
	case 0, c.lease.vouched:
		return Safe
	case c.lease.term:
		return c.lease.verdict
	}
	return Unknown
}

// judgeLease reads the clock and the epoch afresh: either may have moved since the writes were executed.
func (c *Core) judgeLease() {
	l, now := &c.lease, c.host.Elapsed()
	duration, began := c.node.Lease(), c.host.TurnBegan()
	long := duration > 0 && c.host.Now()-began >= duration/4 && c.machine.MayReply(began)
	if long {
		l.deafUntil = c.host.Now() + duration/2
	}
	if c.grouping {
		l.doubtUntil = now + duration // the server is as busy as before
	}
	verdict := Wait
	switch {
	case c.machine.MayReply(now):
		verdict = Safe
	case !c.machine.ActingPrimary(), l.doubt != nil && now >= l.doubtUntil:
		verdict = Unknown
	case long:
		c.doubt(now) // for the writes that have arrived meanwhile: the next iteration would not know the cause
	}
	if verdict != Wait && l.doubt != nil {
		stop(&l.doubt)
		c.sessions.resume = true
	}
	if verdict != l.verdict {
		l.verdict, c.sessions.stirred = verdict, true
	}
}

// deaf reports whether it is the server's own fault if it has no lease now. That lasts beyond a long iteration: the
// next heartbeat may need one to pass the disk, and its acknowledgement another one to be read.
func (c *Core) deaf(now time.Duration) bool {
	return now-c.host.TurnBegan() >= c.node.Lease()/4 || now < c.lease.deafUntil
}

// doubt begins the doubt, unless it has begun.
func (c *Core) doubt(now time.Duration) {
	if l := &c.lease; l.doubt == nil {
		l.wasDeaf, l.doubtUntil = c.deaf(now), now+c.node.Lease()
		l.doubt = c.host.After(c.node.Lease(), func() {}) // so that there is a Ready then
	}
}

// AwaitsLease reports whether a request that lacks the lease should wait for Ready.Resume instead of being
// refused, because the server was too busy to read the acknowledgements.
func (c *Core) AwaitsLease() bool {
	if now := c.host.Elapsed(); c.deaf(now) {
		c.doubt(now)
	}
	return c.lease.doubt != nil && c.lease.wasDeaf
}
