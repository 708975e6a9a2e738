package failover

import "time"

// A leader that is short of CPU takes seconds to notice the API server's answer to a renewal. Its standby usually has the same
// CPU limit, and would have to begin with every cluster, so a takeover only makes the shortage worse. Such a leader therefore
// stretches the lock: it stores a longer duration, and goes on for longer without a renewal.
//
// No lease depends on these times, because a leader grants leases only right after a renewal (LedAt).

const (
	// LockDuration is how long a standby waits for a renewal, at least. The standby takes the lock over sooner when the leader
	// has exited or is cut off, and a leader that shuts down gives the lock back. So LockDuration only matters for a leader that
	// hangs. The time is long because an overloaded API server takes seconds for a renewal. A new leader first reads and applies
	// everything, so leaders that replaced each other for that reason would keep the API server overloaded.
	LockDuration = 10 * time.Second
	// RenewEvery is the pause between two requests about the lock.
	RenewEvery = 250 * time.Millisecond
	// RenewDeadline is how long a leader goes on without a renewal.
	RenewDeadline = 8 * time.Second
	// LockTimeout is how long the API server has for a request, unless the operator is short of CPU. The time leaves room for a
	// second attempt.
	LockTimeout = RenewDeadline / 2
	// Stretch multiplies the duration and the deadline while the lock is stretched.
	Stretch = 3

	// slowRequest is far more than a request takes in an operator that only has a burst of work.
	slowRequest = time.Second
	// slownessLasts is for how long one slow request counts.
	slownessLasts = Stretch * LockDuration
)

// patience is what a Lock knows about its own requests.
type patience struct {
	// lastRenewMicros is LockRecord.RenewMicros of the last renewal that was sent.
	lastRenewMicros int64
	// stored is the shortest duration that the stored record can have.
	stored time.Duration
	// stretchedUntil is when the lock gets its usual times back.
	stretchedUntil time.Time
	// slowest is the time that the slowest successful request has lately taken. That request ended at slowestAt.
	slowest   time.Duration
	slowestAt time.Time
	// gaveUp is true once the leader has gone without a renewal for too long.
	gaveUp bool
}

// Renewal returns the record with which this operator, whose identity is self, acquires or renews the lock. No two results
// are equal, even if the wall clock stands still or goes back.
func (l *Lock) Renewal(self string, transitions int, now time.Time) LockRecord {
	p := &l.patience
	p.lastRenewMicros = max(now.UnixMicro(), p.lastRenewMicros+1)
	duration := p.stretched(l.Duration, now)
	p.stored = min(p.stored, duration) // the write may take effect without an answer
	return LockRecord{Holder: self, Transitions: transitions, Duration: duration, RenewMicros: p.lastRenewMicros}
}

// LockRequest is the outcome of one read or write of the lock.
type LockRequest struct {
	Sent, Ended time.Time
	Failed      bool
	Starved     bool // the operator was short of CPU
}

// Requested records the outcome of a request. A leader gives up when a request fails after the deadline.
func (l *Lock) Requested(r LockRequest) {
	p, took := &l.patience, r.Ended.Sub(r.Sent)
	if took >= slowRequest && r.Starved {
		p.stretchedUntil = r.Ended.Add(slownessLasts)
	}
	if !r.Failed && (took >= p.slowest || r.Ended.Sub(p.slowestAt) >= slownessLasts) {
		p.slowest, p.slowestAt = took, r.Ended
	}
	overdue := !l.renewed.IsZero() && r.Ended.Sub(l.renewed) >= p.stretched(RenewDeadline, r.Ended)
	if r.Failed && overdue {
		p.gaveUp = true
	}
}

// GaveUp reports whether this operator has failed to renew the lock for too long, as in an outage of the API server. Such an
// operator sends no further request about the lock, and has to restart.
func (l Lock) GaveUp() bool { return l.patience.gaveUp }

// MayOrder reports whether this operator may send orders to instances, and delete pods. The orders of a deposed leader could
// undo those of its successor, so orders stop as soon as a renewal is overdue.
//
// While the API server is quick, a renewal is overdue after GrantWithin, before any standby takes the lock. While answers are slow,
// that rule would stop all failovers. A renewal is then overdue when the answer to the next renewal should have arrived, and at
// the latest when the stored duration has passed.
func (l Lock) MayOrder(now time.Time) bool {
	if onlyOperator := l.Duration == 0; onlyOperator || l.LedAt(now) {
		return true
	}
	expectedWithin := GrantWithin + 2*l.patience.slowest
	return !l.since.IsZero() && now.Sub(l.renewed) < min(expectedWithin, l.patience.stored)
}

func (p patience) stretched(usual time.Duration, now time.Time) time.Duration {
	if now.Before(p.stretchedUntil) {
		return Stretch * usual
	}
	return usual
}
