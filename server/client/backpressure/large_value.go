package backpressure

import "time"

// largeValue is the wait of a value that is larger than maxmemory, such as a compressed payload of RESTORE. The server
// is not full, so other writes go on, and the operator learns of the need only through Wanted.
type largeValue struct {
	bytes       int64         // the size of the largest value that waits; 0: none waits
	limit       int64         // the maxmemory at which the wait began
	deadline    time.Duration // when the wait ends without growth
	refuseUntil time.Duration // after a wait in vain, so that a batch of such values does not take a Budget for each
}

// WaitFor reports whether a value of so many bytes, which is larger than maxmemory, waits for growth. The host presents
// the request again after GrowthWaitChanged.
func (g *Gate) WaitFor(bytes int64) bool {
	now, v := g.host.Elapsed(), &g.large
	if bytes > g.host.ReachableMemory() || !g.canGrow() || !g.isPrimary() || now < v.refuseUntil {
		return false
	}
	if v.bytes == 0 {
		_, v.limit = g.host.Memory()
		v.deadline = now + Budget
		g.host.Later(pollInterval, g.pollLargeValue)
	}
	if bytes > v.bytes {
		v.bytes = bytes
		g.host.WantedMemoryChanged()
	}
	return true
}

// Wanted is the size in bytes of the largest value that waits in WaitFor, or 0.
func (g *Gate) Wanted() int64 { return g.large.bytes }

func (g *Gate) pollLargeValue() {
	now, v := g.host.Elapsed(), &g.large
	_, limit := g.host.Memory()
	switch {
	case limit != v.limit, v.bytes > g.host.ReachableMemory(), !g.isPrimary():
	case now >= v.deadline:
		g.host.Warningf("The operator has not raised maxmemory within %v. A value of %d bytes is refused", Budget, v.bytes)
		v.refuseUntil = now + Budget
	default:
		g.host.Later(pollInterval, g.pollLargeValue)
		return
	}
	v.bytes = 0
	g.host.GrowthWaitChanged()
}
