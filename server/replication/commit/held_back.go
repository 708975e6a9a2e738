package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// Pacing keeps the lag from growing and the links from closing, so neither shows that clients suffer. This file measures how
// long writers wait for replicas, for a condition and a metric.

// holds is how long backpressure has held writers back for replicas.
type holds struct {
	holding bool          // writers were waiting at the last timeHold
	at      time.Duration // when that was
	total   time.Duration // the waits up to then

	reported time.Duration // total at the last Tick
	// streak counts the ticks in a row that contradict lasting.
	streak int
	// lasting is instance.Pacing.HeldBack.
	lasting bool
}

const (
	// notableHold is how long writers have to wait between two ticks, which are a second apart, for the second to count.
	notableHold = 200 * time.Millisecond
	// notableStall is how long replies have to wait for the quorum without any progress. In that mode every reply waits a little.
	notableStall = time.Second
	// A hold is reported after holdBegins such seconds in a row, and until holdEnds seconds have passed without one. The
	// difference keeps the cluster's status from flapping.
	holdBegins, holdEnds = 2, 5
)

// timeHold is called after each change of backpressure.awaitsReplicas.
func (c *Core) timeHold() {
	h, now := &c.holds, c.host.Now()
	if h.holding {
		h.total += now - h.at
	}
	h.holding, h.at = c.backpressure.awaitsReplicas(), now
}

// judgeHolds decides, once a second, whether writers count as held back.
func (c *Core) judgeHolds() {
	c.timeHold()
	h := &c.holds
	quorumStalls := c.Quorum() && c.AwaitingReplicas() > 0 && h.at-c.quorum.timeoutFrom >= notableStall
	notable := h.total-h.reported >= notableHold || quorumStalls
	h.reported = h.total
	if notable == h.lasting {
		h.streak = 0
		return
	}
	h.streak++
	if (notable && h.streak >= holdBegins) || h.streak >= holdEnds {
		h.lasting, h.streak = notable, 0
		c.host.Changed()
	}
}

func (c *Core) describePacing(p *instance.Pacing) {
	if c.state != Primary {
		return
	}
	*p = instance.Pacing{Supported: true, PerReplica: true, HeldBack: c.holds.lasting, HeldMillis: c.holds.reported.Milliseconds()}
	if c.catchUp != nil {
		p.Successor = c.catchUp.target
	}
}
