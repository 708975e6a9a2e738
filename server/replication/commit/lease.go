package commit

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// An expired lease may be confirmed a moment later, because the server reads no acknowledgements while it executes a
// long command. If a majority then confirms the lease, no other primary was elected meanwhile: an instance that obeys a
// newer epoch confirms no older lease. So the writes are valid.
//
// Therefore replies wait until the lease is confirmed or the role is lost. New writes are refused, unless there is
// reason to expect a confirmation: see expectsConfirmation. No client waits longer than one more lease duration,
// because by then the client is more likely to find another primary. Only the successor in a planned move repeats that
// wait: see awaitsFollowers. And the reply to a write that waits for replicas waits on, since the same stall of the replicas
// explains the lease's end: see outwaitsLease.

// lease is the state that decides whether replies which need the primary's lease may leave.
type lease struct {
	// generation counts the role changes of this process, from 1. A lease in a later generation says nothing about
	// the writes of an earlier generation.
	generation uint64
	// handedOver is the last generation that ended by a handover or a cutover while its lease was valid.
	handedOver uint64
	// handedOverUntil is until when the replies of that generation may leave.
	handedOverUntil time.Duration
	// verdict says whether the lease of the present generation lets replies leave, as of the last Ready.
	verdict Verdict

	// validAt is when a Ready last found the lease valid.
	validAt time.Duration
	// tooBusyUntil is until when a long iteration explains an expired lease: see wasTooBusy.
	tooBusyUntil time.Duration
	// followersDueUntil is until when the promotion lets writes wait for the replicas to follow: see awaitsFollowers.
	followersDueUntil time.Duration

	// confirmTimer is set while the server waits for an expired lease to be confirmed, and nil otherwise.
	confirmTimer link.Timer
	// confirmDeadline is when the wait for a confirmation ends.
	confirmDeadline time.Duration
	// holdsRequests is what expectsConfirmation reported when the wait began.
	holdsRequests bool
}

// NeedLease records that the session's unsent replies may leave only under the lease of the present role.
func (c *Core) NeedLease(s *Session) {
	if c.machine == nil {
		return // a standalone server has no lease
	}
	// A session that still depends on the lease of an earlier generation keeps that generation, so that its replies
	// are dropped. The present lease must not release them.
	if s.leaseGeneration == 0 || s.leaseGeneration == c.lease.handedOver {
		s.leaseGeneration = c.lease.generation
		// Submit the session even if the command has no reply (CLIENT REPLY OFF). The host calls Drained only after a
		// Ready has released the session, and Drained clears the generation.
		c.Submit(s)
	}
}

// leaseVerdict returns whether the lease lets the session's unsent replies leave. The verdict is Safe if the replies
// need no lease, or if their generation has just ended by a handover under a valid lease. The verdict is Unknown if their
// generation ended in any other way.
func (c *Core) leaseVerdict(s *Session) Verdict {
	switch s.leaseGeneration {
	case 0, c.lease.handedOver:
		return Safe
	case c.lease.generation:
		if c.lease.verdict == Unknown && c.outwaitsLease(s) {
			return Wait
		}
		return c.lease.verdict
	}
	return Unknown
}

// outwaitsLease reports whether the session's replies go on waiting after the wait for a confirmation has timed out.
func (c *Core) outwaitsLease(s *Session) bool {
	return c.quorum.on && s.Wrote > s.sent && c.machine.ActingPrimary() && !c.isForsaken()
}

// forsakenAfter is after how many lease durations without a lease a primary takes its role for lost: 30 s by default. A primary
// that is cut off from everybody but its clients learns of no successor, and would keep clients without a timeout for ever.
const forsakenAfter = 25

// isForsaken reports whether neither a majority nor the operator has confirmed the lease for forsakenAfter lease durations.
func (c *Core) isForsaken() bool {
	now := c.host.Now()
	return !c.machine.MayReply(now) && now-c.lease.validAt >= forsakenAfter*c.node.Lease()
}

// judgeLease updates the verdict on the lease of the present generation: Safe while the lease is valid, Wait while an
// expired lease may yet be confirmed, and Unknown when the role is lost or the wait has timed out. judgeLease reads the
// clock and the epoch afresh, because either may have moved since the writes were executed.
func (c *Core) judgeLease() {
	l, now := &c.lease, c.host.Elapsed()
	if l.handedOver != 0 && now >= l.handedOverUntil {
		l.handedOver, c.sessions.needRecheck = 0, true
	}
	duration, began := c.node.Lease(), c.host.TurnBegan()
	// An iteration is long if it has taken a heartbeat interval, a quarter of the lease, and began under a valid lease.
	longIteration := duration > 0 && c.host.Now()-began >= duration/4 && c.machine.MayReply(began)
	if longIteration {
		l.tooBusyUntil = c.host.Now() + duration/2
	}
	if c.inGroup {
		// A slow script is still running, so the server still reads no acknowledgements. Extend the wait.
		l.confirmDeadline = now + duration
	}
	verdict := Wait
	switch {
	case c.machine.MayReply(now):
		verdict, l.validAt = Safe, now
	case !c.machine.ActingPrimary(), l.confirmTimer != nil && now >= l.confirmDeadline:
		verdict = Unknown
	case longIteration:
		// Begin the wait now, so that the writes which arrived during the long iteration wait instead of being refused.
		// The next iteration would not know why the lease has expired.
		c.awaitConfirmation(now)
	}
	if verdict != Wait && l.confirmTimer != nil {
		stopTimer(&l.confirmTimer)
		c.sessions.resume = true
	}
	if verdict != l.verdict {
		l.verdict, c.sessions.needRecheck = verdict, true
	}
}

// expectsConfirmation reports whether something other than a partition explains an expired lease.
func (c *Core) expectsConfirmation(now time.Duration) bool {
	return c.wasTooBusy(now) || c.awaitsGrant(now) || c.awaitsFollowers(now)
}

// awaitsFollowers reports whether this primary has just taken over in a planned move, and no majority has followed it yet.
// The replicas are silent because the operator has yet to send them here, and a slow operator is also late with its grants.
func (c *Core) awaitsFollowers(now time.Duration) bool {
	return now < c.lease.followersDueUntil && !c.machine.HasBeenFollowed()
}

// awaitsGrant reports whether a lease that depends on the operator has only just expired. Replicas that are down or lag leave
// the lease to the operator, whose grants are late when it is short of CPU, or when a drain evicts the leading operator.
func (c *Core) awaitsGrant(now time.Duration) bool {
	hasJustExpired := now-c.lease.validAt < c.node.Lease()
	return hasJustExpired && (c.machine.LeaseRestsOnGrant() || c.replicasOnlyLag(now))
}

// replicasOnlyLag reports whether a replica still acknowledges, although too late to keep the lease.
func (c *Core) replicasOnlyLag(now time.Duration) bool {
	return slices.ContainsFunc(c.node.Feeds(), func(f *link.Feed) bool {
		p := f.Progress()
		return f.InstanceID() != "" && p.HasAcked && now-p.AckedAt < c.node.Lease()/2
	})
}

// wasTooBusy reports whether an expired lease can be explained by the server having been too busy to read
// acknowledgements. The explanation holds during a long iteration, and for half a lease after it: the next heartbeat
// may need one iteration to pass the disk, and its acknowledgement another iteration to be read.
func (c *Core) wasTooBusy(now time.Duration) bool {
	return now-c.host.TurnBegan() >= c.node.Lease()/4 || now < c.lease.tooBusyUntil
}

// awaitConfirmation begins to wait, for one lease duration, for an expired lease to be confirmed. awaitConfirmation
// does nothing if the wait has already begun.
func (c *Core) awaitConfirmation(now time.Duration) {
	if l := &c.lease; l.confirmTimer == nil {
		l.holdsRequests, l.confirmDeadline = c.expectsConfirmation(now), now+c.node.Lease()
		l.confirmTimer = c.host.After(c.node.Lease(), func() {}) // wakes the event loop, so that a Ready sees the deadline
	}
}

// AwaitsLease reports whether a request that lacks the lease should wait for Ready.Resume instead of being refused. A
// request waits if a confirmation is expected, and AwaitsLease then begins the wait for that.
func (c *Core) AwaitsLease() bool {
	// Only a primary's lease can be confirmed. Any other wait would end with the next Ready, and begin again at once.
	if now := c.host.Elapsed(); c.machine.ActingPrimary() && c.expectsConfirmation(now) {
		c.awaitConfirmation(now)
	}
	return c.lease.confirmTimer != nil && c.lease.holdsRequests
}
