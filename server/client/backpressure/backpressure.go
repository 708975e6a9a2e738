// Package backpressure decides for how long a full primary delays writes because the operator is about to raise its
// maxmemory. Meanwhile the primary neither refuses writes for lack of memory nor evicts keys.
//
// The delay is bounded without the operator's help: all waits at one maxmemory share one budget of time. When that is
// spent, the primary behaves as if its memory could not grow.
//
// The event loop owns a Gate. The package knows no client: package admit says which commands wait.
package backpressure

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

const (
	// Budget is how long writes wait in total for one step of growth. A step takes a few seconds. The rest is for
	// an operator that restarts, and has to win its leader election first.
	Budget = 30 * time.Second

	// pollInterval is how soon writes go on after the reason for the wait has passed. One poll covers all the ways
	// in which that happens: deletions, expiry, a new configuration, a change of role.
	pollInterval = 10 * time.Millisecond
)

// Host is the server as a Gate sees it.
type Host interface {
	State() admit.State
	// Memory returns the bytes that count against maxmemory, and maxmemory.
	Memory() (used, limit int64)
	// ReachableMemory returns the maxmemory that the operator can still bring the server to; 0 if there is none.
	ReachableMemory() int64
	Elapsed() time.Duration
	// Later calls f after d.
	Later(d time.Duration, f func())
	// GrowthWaitChanged is called when Waiting has changed, and when the wait for a large value has ended.
	GrowthWaitChanged()
	// WantedMemoryChanged is called when Wanted has risen.
	WantedMemoryChanged()
	Noticef(format string, args ...any)
	Warningf(format string, args ...any)
}

// Gate delays the writes of a full primary while its memory can grow.
type Gate struct {
	host Host

	waiting  bool
	polledAt time.Duration // while waiting: the time up to which spent and total are counted
	spent    time.Duration // of the Budget
	limit    int64         // the maxmemory at which the last wait began
	used     int64         // the memory in use at that moment
	total    time.Duration // all waits, for INFO and metrics

	large      largeValue
	overdrafts []overdraft // since the Budget was last renewed
}

// New returns an open gate.
func New(host Host) *Gate { return &Gate{host: host} }

// Waiting reports whether writes that take memory have to wait.
func (g *Gate) Waiting() bool { return g.waiting }

// ExpectsGrowth reports whether writes wait when memory is full.
func (g *Gate) ExpectsGrowth() bool {
	// canGrow comes first, because a full cache asks before each eviction.
	return g.canGrow() && g.isPrimary() && (g.spent < Budget || g.hasGrown())
}

func (g *Gate) isPrimary() bool {
	state := g.host.State()
	return state.Originates() && !state.Any(admit.Following)
}

// Wait is for a server that is above maxmemory. It reports whether writes wait for growth, in which case the server
// must neither evict keys nor refuse writes.
func (g *Gate) Wait() bool {
	if g.waiting || !g.ExpectsGrowth() {
		return g.waiting
	}
	g.Tick()
	g.used, g.limit = g.host.Memory()
	if g.spent == 0 { // deletions can end and begin a wait many times a second
		g.host.Noticef("Memory is full at a maxmemory of %d bytes. Writes wait up to %v for the operator to raise it", g.limit, Budget)
	}
	g.waiting, g.polledAt = true, g.host.Elapsed()
	g.host.Later(pollInterval, g.poll)
	g.host.GrowthWaitChanged()
	return true
}

// Tick renews the budget once the step of growth that it was spent on is no longer awaited. The server calls it
// periodically. A few deletions do not renew the budget: without an operator, a cache with TTLs would then delay
// its writers for ever.
func (g *Gate) Tick() {
	if g.spent == 0 || g.waiting {
		return
	}
	used, limit := g.host.Memory()
	if g.hasGrown() || !g.canGrow() || used < limit/2 {
		g.spent, g.overdrafts = 0, nil
	}
}

func (g *Gate) canGrow() bool {
	_, limit := g.host.Memory()
	return limit > 0 && limit < g.host.ReachableMemory()
}

func (g *Gate) hasGrown() bool {
	_, limit := g.host.Memory()
	return limit > g.limit
}

// poll ends the wait when its reason has passed or the budget is spent.
func (g *Gate) poll() {
	now := g.host.Elapsed()
	g.spent += now - g.polledAt
	g.total += now - g.polledAt
	g.polledAt = now

	used, limit := g.host.Memory()
	stillFull := used > limit && !g.hasGrown()
	if stillFull && g.ExpectsGrowth() {
		g.host.Later(pollInterval, g.poll)
		return
	}
	if stillFull && g.spent >= Budget {
		g.host.Warningf("The operator has not raised maxmemory within %v. Writes no longer wait: maxmemory-policy applies", Budget)
	}
	g.waiting = false
	g.host.GrowthWaitChanged()
}

// Total is how long writes have waited since the start, or since ResetStats.
func (g *Gate) Total() time.Duration { return g.total }

// ResetStats is CONFIG RESETSTAT.
func (g *Gate) ResetStats() { g.total = 0 }

// Info adds the waits to INFO stats.
func (g *Gate) Info(b *telemetry.Info) {
	waiting := 0
	if g.waiting {
		waiting = 1
	}
	b.Field("lockstep_growth_waiting", waiting)
	b.Field("lockstep_growth_wait_ms", g.total.Milliseconds())
}
