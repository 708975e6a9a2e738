package diskpace

import "time"

// Gate is a token bucket for the bytes that writers add to the AOF. A write's size is known only after it has run, so a
// write may overdraw the bucket, and the next ones wait until that is repaid.
//
// Small requests have a second, smaller bucket with which they pass a closed gate. Otherwise a bulk load would hold up
// each INCR of all other clients, whose waiting would spare the disk nothing. The zero value is open.
type Gate struct {
	limited     bool
	bytes       float64 // negative: the gate is closed
	smallBytes  float64
	smallPassed bool // the present request has passed the closed gate
}

const (
	// burst is for how many seconds a bucket saves up.
	burst = 0.25
	// smallRequest is the size, in bytes, up to which a request may pass a closed gate.
	smallRequest = 4 << 10
	// Small requests get an eighth of the rate, and at least leastSmallRate bytes a second.
	smallPart      = 8
	leastSmallRate = 32 << 10
)

// Limited reports whether the last rate was not Unlimited.
func (g *Gate) Limited() bool { return g.limited }

// Closed reports whether writers have to wait, unless Admits lets them pass.
func (g *Gate) Closed() bool { return g.bytes < 0 }

// Refill grants a rate, in bytes a second, for the time that has passed. Unlimited forgives all debts. Refill reports
// whether a request that had to wait may pass now.
func (g *Gate) Refill(rate float64, passed time.Duration) (opened bool) {
	wasClosed, wasClosedToAll := g.Closed(), g.Closed() && g.smallBytes <= 0
	if rate == Unlimited {
		*g = Gate{}
		return wasClosed
	}
	smallRate := max(rate/smallPart, leastSmallRate)
	if !g.limited {
		g.limited, g.smallBytes = true, smallRate*burst
	}
	g.bytes = min(g.bytes+rate*passed.Seconds(), rate*burst)
	g.smallBytes = min(g.smallBytes+smallRate*passed.Seconds(), smallRate*burst)
	g.smallPassed = false
	return (wasClosed && !g.Closed()) || (wasClosedToAll && g.smallBytes > 0)
}

// Admits reports whether a request of so many bytes passes although the gate is Closed.
func (g *Gate) Admits(requestBytes int) bool {
	g.smallPassed = requestBytes <= smallRequest && g.smallBytes > 0
	return g.smallPassed
}

// Spend takes bytes that were added to the AOF. A short script can add many, so these count, and not the request's size.
func (g *Gate) Spend(bytes int) {
	if !g.limited {
		return
	}
	g.bytes -= float64(bytes)
	if g.smallPassed {
		g.smallBytes -= float64(bytes)
	}
}
