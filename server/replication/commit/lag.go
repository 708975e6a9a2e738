package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// lag is how far the replicas of a cluster's primary are behind, in every durability mode. Tracking starts afresh at
// each promotion.
type lag struct {
	times      writeTimes    // when the primary made its writes
	bestAcked  Ticket        // the furthest position that any replica has acknowledged
	followedAt time.Duration // when the newest bytes that any replica has acknowledged were sent
}

// beginLag starts tracking the lag at a promotion. The writes that the new primary has taken over count as old: earlier
// primaries may have acknowledged these writes long ago, and no replica is known to hold them.
func (c *Core) beginLag() {
	now := c.host.Now()
	c.lag = lag{times: writeTimes{old: batch{c.lastWrite(), now}}, followedAt: now}
}

// lastWrite returns the ticket of the last command that has changed data, or 0 if the stream has no such command.
func (c *Core) lastWrite() Ticket {
	if offset := c.node.LastWrite(); offset > 0 {
		return c.tickets.of(offset)
	}
	return 0
}

// tracksLag reports whether the recorded write times apply: the instance's last assigned role is that of a cluster's
// primary, and it has recorded writes that no full resync has replaced.
func (c *Core) tracksLag() bool {
	return c.machine != nil && c.machine.Role() == instance.RolePrimary && c.lag.times.newest() > c.tickets.floor
}

// timeWrites records the new writes of a Primary as made at the beginning of this event-loop iteration.
func (c *Core) timeWrites() {
	if last := c.lastWrite(); c.state == Primary && last > c.lag.times.newest() {
		c.lag.times.add(last, c.host.TurnBegan())
	}
}

// noteBestReplica records the furthest position that an online replica of the cluster has acknowledged, so that the
// position is still known after the replica has disconnected.
func (c *Core) noteBestReplica() {
	for _, f := range c.node.Feeds() {
		if p := f.Progress(); f.InstanceID() != "" && f.Online() && p.HasAcked {
			c.lag.bestAcked = max(c.lag.bestAcked, c.tickets.of(p.Confirmed))
		}
	}
}

// replicated returns the ticket up to which the stream counts as replicated: held by the quorum if a quorum is
// required, and otherwise by the best replica.
func (c *Core) replicated() Ticket {
	if c.quorum.on {
		return c.quorum.held
	}
	return c.lag.bestAcked
}

// isOnlyMember reports whether the cluster has no replica that could lag.
func (c *Core) isOnlyMember() bool {
	lease, _ := c.machine.Lease(c.host.Now())
	return lease.Members == 1 && !c.quorum.on
}

// pruneWriteTimes forgets the times of the writes that no longer count as lag. Tick calls it once a second.
func (c *Core) pruneWriteTimes() {
	switch {
	case !c.tracksLag():
	case c.isOnlyMember():
		c.lag.times.prune(c.End(), c.host.Now())
	case c.bounded():
		c.lag.times.prune(c.safe(), c.host.Now())
	default:
		c.lag.times.prune(c.replicated(), c.host.Now())
	}
}

// describeLag fills in, for the status that a primary with replicas sends to the operator, how far the stream is
// replicated, how old the oldest unreplicated write is, and below which offset a replica counts as stale.
func (c *Core) describeLag(r *instance.Recency, now time.Duration) {
	c.timeWrites()
	if !c.tracksLag() || c.isOnlyMember() {
		return
	}
	times, replicated := &c.lag.times, c.replicated()
	staleAfter := instance.StaleAfter
	if c.bounded() {
		staleAfter = min(staleAfter, c.quorum.maxLoss) // by then writes have stopped, so a wait for this primary costs little
	}
	stale := times.staleThrough(staleAfter, now)
	if now-c.lag.followedAt >= staleAfter {
		stale = times.newest() // no replica has followed for so long, however young the writes are
	}
	r.ReplicatedOffset, r.StaleBelowOffset = max(0, c.tickets.offset(replicated)), c.tickets.offset(stale)
	r.UnreplicatedMillis, r.UnreplicatedIsOlder = times.ageBeyond(replicated, now).Milliseconds(), replicated < times.old.through
}

// describeReplicaLags fills in how far each replica is behind. It follows describeLag, which has recorded the newest writes.
func (c *Core) describeReplicaLags(replicas []instance.Replica, now time.Duration) {
	if !c.tracksLag() {
		return
	}
	for i, r := range replicas {
		if r.AckedOffset != nil {
			replicas[i].LagMillis = c.lag.times.ageBeyond(c.tickets.of(*r.AckedOffset), now).Truncate(instance.LagStep).Milliseconds()
		}
	}
}
