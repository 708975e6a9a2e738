package commit

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A handover pauses writes for half a second at most, which is not enough for a target that lags by more. Under steady writes
// such a target would never get closer. So the primary first slows its writers to a quarter of the target's speed, in
// every durability mode, for as long as the operator repeats its request.

// catchUp is the pacing of writers for the target of a handover.
type catchUp struct {
	target string        // the instance ID of the replica that is to take over
	goal   lagGoal       // from the request's timeout
	until  time.Duration // when the pacing ends, unless the operator asks again

	acked      Ticket        // what the target has acknowledged
	advancedAt time.Duration // when acked last grew, or the pacing began
	pacer      pacer
	pacerTimer link.Timer
}

const (
	// catchUpLasts is how long one request slows the writers. The time covers a slow write of the operator to the API server.
	catchUpLasts = 5 * time.Second
	// catchUpStall is how long a target may acknowledge nothing before the handover counts as failed.
	catchUpStall = 2 * time.Second
)

// goalForHandover returns the goal for a pause of a length. Writers lose as much with any share, but a small share ends the
// move sooner: a pod's grace period or a drain may be running out. The slowest link carries one write at a time.
func goalForHandover(pause time.Duration) lagGoal {
	return lagGoal{target: pause / 4, least: 1, share: 0.25, longestGap: pause, unevenness: 1}
}

// awaitCatchUp slows the writers down for the target of a request. The result is nil if the target is close enough for the
// pause to begin, and otherwise the answer to the request. The pacing goes on during the pause, in case that fails.
func (c *Core) awaitCatchUp(r instance.HandoverRequest, target *link.Feed, now time.Duration) *instance.Error {
	if !r.CatchUp || c.state != Primary {
		return nil
	}
	timeout := millis(r.TimeoutMillis)
	if c.catchUp == nil || c.catchUp.target != r.TargetInstanceID {
		c.endCatchUp()
		c.catchUp = &catchUp{target: r.TargetInstanceID, goal: goalForHandover(timeout), acked: c.ackedBy(target), advancedAt: now}
	}
	u := c.catchUp
	began := u.until == 0
	u.until = now + catchUpLasts

	c.timeWrites()
	lag := c.lag.times.ageBeyond(u.acked, now)
	switch {
	case lag < timeout:
		return nil
	case now-u.advancedAt >= catchUpStall:
		return &instance.Error{Code: instance.CodeHandoverTimeout, Message: fmt.Sprintf(
			"instance %s lags, and has acknowledged nothing for %v; writes continue here", u.target, catchUpStall)}
	case began:
		c.logger.Noticef("Instance %s is %v behind: writers are slowed until it has caught up", u.target, lag.Round(time.Millisecond))
		c.host.Changed()
	}
	return &instance.Error{Code: instance.CodeCatchingUp, Message: fmt.Sprintf(
		"instance %s is %v behind, and writers are slowed until it has caught up", u.target, lag.Round(time.Millisecond))}
}

func (c *Core) ackedBy(replica *link.Feed) Ticket { return c.tickets.of(replica.Progress().Confirmed) }

// paceForSuccessor updates the pacer after an acknowledgement, and ends the pacing once the operator has stopped asking.
func (c *Core) paceForSuccessor() {
	u, now := c.catchUp, c.host.Now()
	if u == nil {
		return
	}
	target := c.onlineReplica(u.target)
	if target == nil || now >= u.until {
		c.endCatchUp()
		c.host.Changed()
		return
	}
	if acked := c.ackedBy(target); acked > u.acked {
		u.pacer.advance(int64(acked-u.acked), int64(c.End()-acked), c.lag.times.ageBeyond(acked, now), u.goal, now)
		u.acked, u.advancedAt = acked, now
		c.wakeAfterPatience(&u.pacer, &u.pacerTimer, now)
	}
}

// successorBlocksWrites reports whether new writes have to wait for an acknowledgement of the target.
func (c *Core) successorBlocksWrites() bool {
	u := c.catchUp
	return u != nil && u.pacer.isFull(int64(c.End()-u.acked), c.host.Now())
}

func (c *Core) endCatchUp() {
	if c.catchUp != nil {
		stopTimer(&c.catchUp.pacerTimer)
		c.catchUp = nil
	}
}
