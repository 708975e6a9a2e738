package controllers

import (
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth"
)

const (
	// lookAgain is how soon to reconcile again without an event.
	lookAgain = 30 * time.Second
	// lookSoon is the same for a cluster that is not yet as it should be, because
	// some progress triggers no event, such as an offset that catches up.
	lookSoon = time.Second
	// retryAfter is the pause before a failed step is tried again.
	retryAfter = 100 * time.Millisecond
	// starvedPace multiplies lookSoon and retryAfter while the operator is short of CPU.
	starvedPace = 5
)

// again is when to reconcile next if nothing happens before.
func (p *pass) again() time.Duration {
	now := p.Now()
	after := min(lookAgain, untilDue(p.ChecksDue, now))
	// Only the upkeep moves its own due times. While the upkeep waits for its turn they stay in the past, and would have
	// every waiting cluster reconciled once a second.
	if p.keptUp {
		after = min(after, p.upkeepDue(now))
	}
	if len(p.Problems) > 0 || !p.AllWell() || p.routes().Proxying() != "" || lacksVerdict(p.Obs) {
		after = min(after, paced(lookSoon, p.lag.Starved()))
	}
	if wake := p.Decision.Wake; !wake.IsZero() && p.Decision.Step.Kind == decide.StepWait {
		after = min(after, max(wake.Sub(now), time.Millisecond))
	}
	// No event ends an instance's turn to be evicted.
	if p.Cluster.Status.EvictionsBlocked {
		after = min(after, paced(lookSoon, p.lag.Starved()))
	}
	if p.AwaitsCatchUp(now) {
		after = min(after, max(p.Decision.Wake.Sub(now), time.Millisecond))
	}
	if p.Decision.Step.Acts() {
		after = min(after, paced(retryAfter, p.lag.Starved()))
	}
	return after
}

// upkeepDue is how soon the certificates, the passwords or the size need the next upkeep.
func (p *pass) upkeepDue(now time.Time) time.Duration {
	apiDue, clientsDue := p.memory.certificates.Due()
	return min(untilDue(apiDue, now), untilDue(clientsDue, now), untilDue(p.memory.users.Due(), now), sizeDue(p.objects.size))
}

// untilDue is the pause until a due time, and at least a second. The zero time is never due.
func untilDue(due, now time.Time) time.Duration {
	if due.IsZero() {
		return lookAgain
	}
	return max(due.Sub(now), time.Second)
}

// sizeDue is how soon growth needs the next reconcile. Neither a raised quota nor the end of a wait triggers one.
func sizeDue(size *growth.Plan) time.Duration {
	switch {
	case size.Growing || size.HasNewBounds():
		return lookSoon
	case size.IsBlocked():
		return growth.RetryEvery
	}
	return lookAgain
}

// paced stretches the pause before a retry while the operator is short of CPU, so that retries do not take the CPU from
// whatever they wait for.
func paced(pause time.Duration, starved bool) time.Duration {
	if starved {
		return starvedPace * pause
	}
	return pause
}
