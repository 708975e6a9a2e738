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
	c.blockWritesIf(c.lossBoundBlocksWrites())
}

// lossBoundBlocksWrites reports whether new writes have to wait, because the primary is overdue or the pacer's window
// is full. A write that would be refused anyway does not wait for its error.
func (c *Core) lossBoundBlocksWrites() bool {
	if !c.machine.ActingPrimary() || c.Refuses() {
		return false
	}
	return c.quorum.overdue || c.quorum.pacer.isFull(c.unreplicated(), c.host.Now())
}

// unreplicated returns how many bytes, up to the last write, too few replicas have acknowledged.
func (c *Core) unreplicated() int64 { return int64(max(0, c.lastWrite()-c.quorum.held)) }

// pace updates the pacer after the quorum has acknowledged acked more bytes.
func (c *Core) pace(acked int64, now time.Duration) {
	p := &c.quorum.pacer
	p.advance(acked, c.unreplicated(), c.lag.times.ageBeyond(c.quorum.held, now), goalUnder(c.quorum.maxLoss, c.node.Lease()), now)
	c.wakeAfterPatience(p, &c.quorum.pacerTimer, now)
}

// wakeAfterPatience sets an empty timer that wakes the event loop, so that paced writers resume if the replicas stop
// acknowledging.
func (c *Core) wakeAfterPatience(p *pacer, timer *link.Timer, now time.Duration) {
	stopTimer(timer)
	if p.active(now) {
		*timer = c.host.After(p.patience(), func() {})
	}
}
