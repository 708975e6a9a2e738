package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
)

// In quorum mode a client learns of a write only when enough replicas have it, so that no automatic failover
// can lose it. Commands run at once; only their replies wait. bound.go adds a grace period to the same terms.

// quorum is how far enough replicas hold the stream. It does nothing without terms from the operator.
type quorum struct {
	on    bool
	began Ticket // the last change before the mode began, or its grace period changed
	held  Ticket // never goes back while the mode lasts

	maxLoss    time.Duration // the grace period; 0: there is none
	overdue    bool          // an unsafe write is so old, as of the last Ready
	pacer      pacer
	pacerTimer link.Timer

	movedAt  time.Duration // when held last grew, the first reply began to wait, or the replicas were excused
	excused  bool          // a long command has begun this wait anew
	stuckAt  Ticket        // writes are refused until held is here; 0: they are not
	announce bool          // see Ready.Announce
}

// quorumPatience is how many lease durations replies wait for silent replicas. By then a cut-off primary
// has been replaced, and waiting clients must learn that something is wrong.
const quorumPatience = 4

// Quorum reports whether the server is in quorum mode, without a grace period.
func (c *Core) Quorum() bool { return c.quorum.on && !c.bounded() }

// Stuck reports whether writes are refused because too few replicas have acknowledged the last ones.
func (c *Core) Stuck() bool { return c.quorum.stuckAt != 0 }

// AwaitingReplicas is how many clients' replies wait for the quorum.
func (c *Core) AwaitingReplicas() int { return c.sessions.held[byQuorum] }

func (c *Core) quorumHolds(t Ticket) bool {
	q := &c.quorum
	return !q.on || t <= q.held || (c.bounded() && !q.overdue)
}

func syncTerms(epoch uint64, t *instance.SyncTerms) link.SyncTerms {
	if t == nil || t.Replicas == 0 {
		return link.SyncTerms{Epoch: epoch}
	}
	return link.SyncTerms{Replicas: t.Replicas, Instances: t.Instances, Epoch: epoch, MaxLoss: millis(t.MaxLossMillis)}
}

// setSync makes the operator's terms for acknowledging writes effective.
func (c *Core) setSync(t link.SyncTerms) {
	c.node.SetSync(t)
	on := t.Replicas > 0
	if on == c.quorum.on && t.MaxLoss == c.quorum.maxLoss {
		return
	}
	stop(&c.quorum.pacerTimer)
	c.quorum = quorum{on: on, maxLoss: t.MaxLoss, began: c.LastChange(), movedAt: c.host.Now()}
	c.timeWrites()
	c.countAcks()
	c.judgeBound()
	c.sessions.stirred = true
	c.applyBuffering()
	c.host.QuorumChanged()
}

// beginQuorumWait starts the time that replicas have for an answer, unless a reply waits already.
func (c *Core) beginQuorumWait() {
	if c.AwaitingReplicas() == 0 {
		c.quorum.movedAt, c.quorum.excused = c.host.Now(), false
	}
}

// countAcks takes in what replicas have acknowledged.
func (c *Core) countAcks() {
	q := &c.quorum
	if !q.on || !c.machine.ActingPrimary() {
		return
	}
	now, lease := c.host.Now(), c.node.Lease()
	if now-c.host.TurnBegan() >= lease && now-q.movedAt >= quorumPatience*lease && !q.excused {
		// During a long command it is the server that does not listen. That excuses the replicas only once: the
		// server reads between two such commands, and a series of them must not keep clients waiting for ever.
		q.movedAt, q.excused = now, true
	}
	held := c.tickets.of(c.node.Held())
	if held <= q.held {
		return
	}
	acked := int64(held - q.held)
	q.held, q.movedAt, q.excused = held, now, false
	c.sessions.stirred = true
	if c.bounded() {
		c.pace(acked, now)
	}
	if c.Stuck() && held >= q.stuckAt {
		c.unstick()
	}
}

// unstick ends the refusal of writes.
func (c *Core) unstick() {
	c.quorum.stuckAt = 0
	c.logger.Noticef("Enough replicas acknowledge writes again")
	c.host.Changed()
}

// watchQuorum ends the waits when replicas have been silent for too long, and has new writes refused.
func (c *Core) watchQuorum() {
	c.countAcks()
	q, patience := &c.quorum, quorumPatience*c.node.Lease()
	if !q.on || c.AwaitingReplicas() == 0 && !c.surge.unheld || c.host.Now()-q.movedAt < patience {
		return
	}
	if c.bounded() && !c.lag.times.reachesAge(q.held, q.maxLoss, c.host.Now()) {
		return // writes wait for the pacer or for the disk
	}
	if !c.Stuck() {
		q.stuckAt, q.announce = c.LastChange(), true
		c.logger.Warningf("Fewer than %d replicas have acknowledged the last writes for %v: %d connections are closed, since nobody knows whether these writes will last, and new ones are refused",
			c.node.Sync().Replicas, patience, c.AwaitingReplicas())
	}
	c.giveUp(c.quorumHolds)
}
