package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// In quorum mode a client learns of a write only when enough replicas hold the write, so that no automatic failover can
// lose it. Commands run at once; only their replies wait. bound.go adds a grace period to this rule.

// quorum tracks how far enough replicas hold the stream. It has no effect until the operator asks for a quorum.
type quorum struct {
	on    bool   // the operator asks for a quorum, with or without a grace period
	began Ticket // the last change before the mode began, or before its grace period changed
	held  Ticket // up to where enough replicas have acknowledged; never goes back while the mode lasts

	maxLoss    time.Duration // the grace period of a loss bound; 0 if there is none
	enforced   time.Duration // the grace period in force, which is longer than maxLoss while that is phased in
	overdue    bool          // an unsafe write was as old as enforced at the last judgeBound
	pacer      pacer         // slows writers down under a loss bound
	pacerTimer link.Timer    // wakes the event loop when pacerPatience has passed

	// timeoutFrom is when the quorum timeout (see quorumPatience) last started: when held grew, when the first reply began
	// to wait, or after a long command.
	timeoutFrom time.Duration
	// timeoutRestarted says that a long command has already restarted the timeout of the present wait.
	timeoutRestarted bool
	// stuckAt is the ticket that held must reach before writes are accepted again; 0 while writes are accepted.
	stuckAt Ticket
	// announce is the value of Announce in the next Ready.
	announce bool
}

// quorumPatience is how many lease durations replies wait for silent replicas. By then a cut-off primary
// has been replaced, and waiting clients must learn that something is wrong.
const quorumPatience = 4

// Quorum reports whether the server is in quorum mode. The result is false under a loss bound.
func (c *Core) Quorum() bool { return c.quorum.on && !c.bounded() }

// Stuck reports whether writes are refused because too few replicas acknowledged earlier writes within the quorum
// timeout.
func (c *Core) Stuck() bool { return c.quorum.stuckAt != 0 }

// AwaitingReplicas returns the number of clients whose replies wait for the quorum.
func (c *Core) AwaitingReplicas() int { return c.sessions.waiting[forQuorum] }

// quorumAllows reports whether the quorum lets a reply leave that reveals the stream up to t: no quorum is required,
// enough replicas hold those bytes, or the grace period of a loss bound has not run out.
func (c *Core) quorumAllows(t Ticket) bool {
	q := &c.quorum
	if !q.on || t <= q.held {
		return true
	}
	return c.bounded() && !q.overdue
}

// syncTerms converts the quorum settings of an order in the epoch to the node's form. Without settings, or with zero
// replicas, the result turns the quorum off.
func syncTerms(epoch uint64, t *instance.SyncTerms) link.SyncTerms {
	if t == nil || t.Replicas == 0 {
		return link.SyncTerms{Epoch: epoch}
	}
	return link.SyncTerms{Replicas: t.Replicas, Instances: t.Instances, Epoch: epoch, MaxLoss: millis(t.MaxLossMillis)}
}

// setSync applies the operator's quorum settings. Tracking starts afresh if the quorum is turned on or off, or if the
// loss bound changes. Other changes, such as the number of replicas, concern only the node.
//
// before is the grace period that the primary has kept until now. A shorter loss bound is phased in from there. A new role
// has kept none, and passes 0.
func (c *Core) setSync(t link.SyncTerms, before time.Duration) {
	c.node.SetSync(t)
	on := t.Replicas > 0
	if on == c.quorum.on && t.MaxLoss == c.quorum.maxLoss {
		return
	}
	stopTimer(&c.quorum.pacerTimer)
	c.quorum = quorum{on: on, maxLoss: t.MaxLoss, began: c.LastChange(), timeoutFrom: c.host.Now()}
	if c.bounded() {
		c.quorum.enforced = max(t.MaxLoss, before)
	}
	c.timeWrites()
	c.countAcks()
	c.judgeBound()
	c.sessions.needRecheck = true
	c.applyBuffering()
	c.host.QuorumChanged()
}

// gracePeriod returns for how long an acknowledged write may now be on this server alone.
func (c *Core) gracePeriod() time.Duration {
	if !c.quorum.on {
		return unbounded
	}
	return c.quorum.enforced
}

// beginQuorumWait starts the quorum timeout, unless a reply already waits for the quorum and so has started it.
func (c *Core) beginQuorumWait() {
	if c.AwaitingReplicas() == 0 {
		c.quorum.timeoutFrom, c.quorum.timeoutRestarted = c.host.Now(), false
	}
}

// countAcks advances quorum.held to the offset that enough replicas have acknowledged. Progress restarts the quorum
// timeout, has the waiting replies rechecked, and may end the refusal of writes.
func (c *Core) countAcks() {
	q := &c.quorum
	if !q.on || !c.machine.ActingPrimary() {
		return
	}
	now, lease := c.host.Now(), c.node.Lease()
	longIteration := now-c.host.TurnBegan() >= lease
	timedOut := now-q.timeoutFrom >= quorumPatience*lease
	if longIteration && timedOut && !q.timeoutRestarted {
		// During a long command the server reads no acknowledgements, so the replicas are not to blame. The timeout
		// restarts only once: the server does read between two long commands, and a series of long commands must not
		// keep clients waiting for ever.
		q.timeoutFrom, q.timeoutRestarted = now, true
	}
	held := c.tickets.of(c.node.Held())
	if held <= q.held {
		return
	}
	acked := int64(held - q.held)
	q.held, q.timeoutFrom, q.timeoutRestarted = held, now, false
	c.sessions.needRecheck = true
	if c.bounded() {
		c.pace(acked, now)
	}
	if c.Stuck() && held >= q.stuckAt {
		c.acceptWritesAgain()
	}
}

// acceptWritesAgain ends the refusal of writes that watchQuorum has begun.
func (c *Core) acceptWritesAgain() {
	c.quorum.stuckAt = 0
	c.logger.Noticef("Enough replicas acknowledge writes again")
	c.host.Changed()
}

// watchQuorum enforces the quorum timeout. When the replicas have acknowledged nothing new for quorumPatience lease
// durations, the clients whose replies wait for the quorum are disconnected, and new writes are refused.
func (c *Core) watchQuorum() {
	c.countAcks()
	q, patience := &c.quorum, quorumPatience*c.node.Lease()
	clientsWait := c.AwaitingReplicas() != 0 || c.backpressure.replicasBehind
	if !q.on || !clientsWait || c.host.Now()-q.timeoutFrom < patience {
		return
	}
	if c.bounded() && !c.beyondBound(q.held, c.host.Now()) {
		return // the replicas are within the bound, so the writers wait for the pacer or for the disk
	}
	if !c.Stuck() {
		q.stuckAt, q.announce = c.LastChange(), true
		c.logger.Warningf("Fewer than %d replicas have acknowledged the last writes for %v: %d connections are closed, since nobody knows whether these writes will last, and new ones are refused",
			c.node.Sync().Replicas, patience, c.AwaitingReplicas())
	}
	c.dropRepliesUnless(c.quorumAllows)
}
