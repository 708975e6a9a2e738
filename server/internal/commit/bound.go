package commit

import "time"

// A loss bound (durability.maxLoss) is quorum mode with a grace period. A write is safe when enough replicas hold it
// and the AOF's file has it, which is what elections rely on. Unsafe writes are acknowledged until the oldest of them
// is as old as the bound. From then on the primary is overdue: their replies are held, and new writes wait.

// bounded reports whether the terms have a grace period.
func (c *Core) bounded() bool { return c.quorum.maxLoss > 0 }

// safe is up to where no automatic failover can lose the stream.
func (c *Core) safe() Ticket { return min(c.quorum.held, c.filed()) }

// filed is up to where the AOF's file has the writes, as of the last poll. Shared memory does not count: it goes with the pod.
func (c *Core) filed() Ticket {
	l := &c.log
	reliedOn := c.AppendOnly() && (l.state == LogLive || l.state == LogRebasing)
	if !reliedOn || l.filed >= l.due {
		return c.End()
	}
	return l.filed
}

// judgeBound decides whether the primary is overdue. It reads the clock afresh: the process may have been frozen
// since the writes were executed.
func (c *Core) judgeBound() {
	q := &c.quorum
	if !c.bounded() {
		return
	}
	times, now := &c.lag.times, c.host.Elapsed()
	if times.reachesAge(c.filed(), q.maxLoss, now) {
		c.flushLog()
		c.askDisk()
	}
	if overdue := times.reachesAge(c.safe(), q.maxLoss, now); overdue != q.overdue {
		q.overdue, c.sessions.stirred = overdue, true
	}
	if c.Stuck() && !q.overdue {
		c.unstick()
	}
	c.holdWritesIf(c.boundHoldsWrites())
}

// boundHoldsWrites reports whether new writes have to wait. While the server refuses writes, they need not wait for that answer.
func (c *Core) boundHoldsWrites() bool {
	if !c.machine.ActingPrimary() || c.Refuses() {
		return false
	}
	return c.quorum.overdue || c.quorum.pacer.isFull(c.unreplicated(), c.host.Now())
}

// unreplicated is how many bytes of writes too few replicas have acknowledged.
func (c *Core) unreplicated() int64 { return int64(max(0, c.lastWrite()-c.quorum.held)) }

// pace is called when enough replicas have acknowledged so many more bytes.
func (c *Core) pace(acked int64, now time.Duration) {
	p := &c.quorum.pacer
	p.advance(acked, c.unreplicated(), c.lag.times.ageBeyond(c.quorum.held, now), c.quorum.maxLoss, now)
	stop(&c.quorum.pacerTimer)
	if p.active(now) {
		c.quorum.pacerTimer = c.host.After(pacerPatience, func() {}) // so that there is a Ready when the replicas have stalled
	}
}
