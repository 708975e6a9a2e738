package commit

import (
	"math"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A loss bound (durability.maxLoss) is quorum mode with a grace period. A write is safe when enough replicas hold the
// write and the AOF's file has it too, because elections rely on both. Unsafe writes are acknowledged until the oldest
// unsafe write is as old as the bound. From then on the primary is overdue: the replies to unsafe writes wait, and so
// do new writes.
//
// A new or lower bound may find the replicas further behind than that. It is then phased in: the earlier bound, if any, stays
// in force while the pacer brings the lag down, and the status does not call the terms settled.

// unbounded is the grace period of plain Async.
const unbounded time.Duration = math.MaxInt64

// boundPacer slows writers down under a loss bound: by the surge limit at first, and by the pacer once the replicas lag.
type boundPacer struct {
	pacer
	surge surgeLimit
}

// holdsSurge reports whether writers wait for the surge limit. The pacer's window replaces that limit, because writers get a share
// of the window however far the replicas are behind.
func (p *boundPacer) holdsSurge(unreplicated int64, now time.Duration) bool {
	return p.window == 0 && p.surge.isReached(unreplicated, now)
}

// holdsWriters reports whether writers have to wait for an acknowledgement.
func (p *boundPacer) holdsWriters(unreplicated int64, now time.Duration) bool {
	return p.isFull(unreplicated, now) || p.holdsSurge(unreplicated, now)
}

// acknowledged is pacer.advance for both limits.
func (p *boundPacer) acknowledged(acked, unreplicated int64, lag, bound, lease, now time.Duration) {
	p.advance(acked, unreplicated, lag, goalUnder(bound, lease), now)
	p.surge.advance(acked, unreplicated, bound, now)
}

// bounded reports whether the operator asks for a loss bound.
func (c *Core) bounded() bool { return c.quorum.maxLoss > 0 }

// beyondBound reports whether a write after the ticket t is too old for the bound that is in force.
func (c *Core) beyondBound(t Ticket, now time.Duration) bool {
	return c.quorum.enforced != unbounded && c.lag.times.reachesAge(t, c.quorum.enforced, now)
}

// phasesIn reports whether the operator's bound is not in force yet.
func (q *quorum) phasesIn() bool { return q.enforced > q.maxLoss }

// safe returns the ticket up to which no automatic failover can lose the stream: enough replicas hold those bytes, and
// the AOF's file has them.
func (c *Core) safe() Ticket { return min(c.quorum.held, c.inFile()) }

// inFile returns the ticket up to which the AOF's file had the writes at the last poll. Shared memory does not count,
// because it is lost with the pod. The result is the end of the stream if the file lacks only heartbeats, or if there
// is no AOF on which an election would rely.
func (c *Core) inFile() Ticket {
	l := &c.log
	wasComplete := l.state == LogLive || l.state == LogRebasing
	reliedOn := c.AppendOnly() && wasComplete
	if !reliedOn || l.inFile >= l.lastChange {
		return c.End()
	}
	return l.inFile
}

// judgeBound decides whether the primary is overdue, and blocks new writes if the loss bound requires that. judgeBound
// reads the clock afresh, because the process may have been frozen since the writes were executed.
func (c *Core) judgeBound() {
	q := &c.quorum
	if !c.bounded() {
		return
	}
	times, now := &c.lag.times, c.host.Elapsed()
	if times.reachesAge(c.inFile(), q.maxLoss, now) {
		// The file lacks a write that is as old as the bound. Write it now, and check how far the disk has come.
		c.flushLog()
		c.watchDisk()
	}
	if q.phasesIn() && !times.reachesAge(c.safe(), q.maxLoss, now) {
		q.enforced = q.maxLoss
	}
	if overdue := c.beyondBound(c.safe(), now); overdue != q.overdue {
		q.overdue, c.sessions.needRecheck = overdue, true
	}
	if c.Stuck() && !q.overdue {
		c.acceptWritesAgain()
	}
	c.throttleForBound()
}

// throttleForBound blocks new writes if the loss bound requires that.
func (c *Core) throttleForBound() {
	if c.backpressure.replicasBehind || !c.lossBoundBlocksWrites() {
		return
	}
	c.blockWritesIf(true)
	// Replicas acknowledge only every 25 ms unless they are asked, and a burst on a fast link should wait only for round trips.
	c.sessions.wantAcks = c.sessions.wantAcks || c.quorum.pacer.holdsSurge(c.unreplicated(), c.host.Now())
}

// lossBoundBlocksWrites reports whether new writes have to wait, because the primary is overdue or too far ahead of
// its replicas. A write that would be refused anyway does not wait for its error.
func (c *Core) lossBoundBlocksWrites() bool {
	if !c.machine.ActingPrimary() || c.Refuses() {
		return false
	}
	return c.quorum.overdue || c.quorum.pacer.holdsWriters(c.unreplicated(), c.host.Now())
}

// unreplicated returns how many bytes, up to the last write, too few replicas have acknowledged.
func (c *Core) unreplicated() int64 { return int64(max(0, c.lastWrite()-c.quorum.held)) }

// pace updates the pacer after the quorum has acknowledged acked more bytes.
func (c *Core) pace(acked int64, now time.Duration) {
	p := &c.quorum.pacer
	p.acknowledged(acked, c.unreplicated(), c.lag.times.ageBeyond(c.quorum.held, now), c.quorum.maxLoss, c.node.Lease(), now)
	c.wakeAfterPatience(&p.pacer, &c.quorum.pacerTimer, now)
}

// wakeAfterPatience sets an empty timer that wakes the event loop, so that paced writers resume if the replicas stop
// acknowledging.
func (c *Core) wakeAfterPatience(p *pacer, timer *link.Timer, now time.Duration) {
	stopTimer(timer)
	if p.active(now) {
		*timer = c.host.After(p.patience(), func() {})
	}
}
