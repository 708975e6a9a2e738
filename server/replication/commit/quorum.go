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
	pacer      boundPacer    // slows writers down under a loss bound
	pacerTimer link.Timer    // wakes the event loop when pacerPatience has passed

	// timeoutFrom is when the quorum timeout (see quorumPatience) last started: when held or arrived grew, when the first
	// client began to wait, or after a long command.
	timeoutFrom time.Duration
	// timeoutRestarted says that a long command has already restarted the timeout of the present wait.
	timeoutRestarted bool
	// arrived is up to where enough replicas have received the writes. It grows while a large value is on its way, and held does not.
	arrived Ticket
	// stuck says that the quorum timeout has passed, and that the replicas have made no progress since.
	stuck bool
	// announce is the value of Announce in the next Ready.
	announce bool
}

// quorumPatience is how many lease durations new requests wait for silent replicas. By then a cut-off primary
// has been replaced, and clients must learn that something is wrong.
const quorumPatience = 4

// Quorum reports whether the server is in quorum mode. The result is false under a loss bound.
func (c *Core) Quorum() bool { return c.quorum.on && !c.bounded() }

// Stuck reports whether writes are refused because too few replicas acknowledged earlier writes within the quorum
// timeout.
func (c *Core) Stuck() bool { return c.quorum.stuck }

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
		return link.SyncTerms{Epoch: epoch, Alone: t != nil && t.Alone}
	}
	return link.SyncTerms{
		Replicas: t.Replicas, Instances: t.Instances, Epoch: epoch, MaxLoss: millis(t.MaxLossMillis), Buffered: t.Buffered,
	}
}

// setSync applies the operator's quorum settings. Tracking starts afresh if the quorum is turned on or off, if the loss bound
// changes, or if the primary begins or ceases to be alone. Other changes, such as the number of replicas, concern only the node.
//
// before is the grace period that the primary has kept until now. A shorter loss bound is phased in from there. A new role
// has kept none, and passes 0.
func (c *Core) setSync(t link.SyncTerms, before time.Duration) {
	aloneChanges := t.Alone != c.alone()
	if t.Buffered != c.node.Sync().Buffered {
		defer c.Reconfigured()
	}
	c.node.SetSync(t)
	on := t.Replicas > 0 || t.Alone
	if on == c.quorum.on && t.MaxLoss == c.quorum.maxLoss && !aloneChanges {
		return
	}
	if aloneChanges {
		c.changeAlone()
	}
	stopTimer(&c.quorum.pacerTimer)
	c.sessions.resume = c.sessions.resume || c.Stuck() // blocking commands have waited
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

// beginQuorumWait starts the quorum timeout, unless a client already waits for the quorum and so has started it.
func (c *Core) beginQuorumWait() {
	if c.AwaitingReplicas() == 0 && c.backpressure.longWait != forQuorum {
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
	// Heartbeats do not count as arrivals: a replica whose disk hangs goes on receiving them.
	if arrived := min(c.tickets.of(c.node.Arrived()), c.lastWrite()); arrived > max(q.arrived, q.held) {
		q.arrived = arrived
		c.quorumAdvanced(now)
	}
	held := c.tickets.of(c.node.Held())
	if held <= q.held {
		return
	}
	acked := int64(held - q.held)
	q.held, c.sessions.needRecheck = held, true
	c.noteSafe()
	if c.bounded() {
		c.pace(acked, now)
	}
	c.quorumAdvanced(now)
}

// quorumAdvanced restarts the quorum timeout, and ends a refusal of writes. The refusal must not outlast the first reply that
// leaves: a worker that gets its job would fail to record that.
func (c *Core) quorumAdvanced(now time.Duration) {
	c.quorum.timeoutFrom, c.quorum.timeoutRestarted = now, false
	if c.Stuck() {
		c.acceptWritesAgain()
	}
}

// acceptWritesAgain ends the refusal of writes that watchQuorum has begun.
func (c *Core) acceptWritesAgain() {
	c.quorum.stuck, c.sessions.resume = false, true
	c.logger.Noticef("Enough replicas acknowledge writes again")
	c.host.Changed()
}

// longWait returns what a write has been waiting for in quorum mode since a lease duration ago, or notWaiting. The write's client
// may be about to time out and send the write again. So new writes wait before they run, where they end with their connection.
func (c *Core) longWait() waitReason {
	if !c.Quorum() || !c.machine.ActingPrimary() || c.Refuses() {
		return notWaiting
	}
	last := c.lastWrite()
	isOldBeyond := func(t Ticket) bool { return c.lag.times.ageBeyond(t, c.host.Now()) >= c.node.Lease() }
	switch {
	case !c.quorumAllows(last) && isOldBeyond(c.quorum.held):
		return forQuorum
	case !c.logAllows(last) && isOldBeyond(c.log.safe) && !c.awaitLog(last):
		return forLog
	}
	return notWaiting
}

// watchQuorum enforces the quorum timeout. When the replicas have made no progress for quorumPatience lease durations, new
// writes are refused. The replies to writes that have run go on waiting, because a reply may carry the only copy of a popped
// element, and a client that loses its connection repeats its write.
func (c *Core) watchQuorum() {
	c.countAcks()
	q, patience := &c.quorum, quorumPatience*c.node.Lease()
	clientsWait := c.AwaitingReplicas() != 0 || c.backpressure.awaitsQuorum()
	if !q.on || !clientsWait || c.host.Now()-q.timeoutFrom < patience {
		return
	}
	if c.bounded() && !c.beyondBound(q.held, c.host.Now()) {
		return // the replicas are within the bound, so the writers wait for the pacer or for the disk
	}
	if !c.Stuck() {
		q.stuck, q.announce = true, true
		c.logger.Warningf("Fewer than %d replicas have acknowledged the last writes for %v: new writes are refused, "+
			"and %d connections wait for their replies", c.node.Sync().Replicas, patience, c.AwaitingReplicas())
	}
	if c.isForsaken() {
		c.dropRepliesUnless(c.quorumAllows)
	}
}
