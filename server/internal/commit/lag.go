package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// lag is how far the replicas of a cluster's primary are behind, in every mode. It begins anew with each promotion.
type lag struct {
	times      writeTimes
	bestAcked  Ticket        // the most that any replica has acknowledged
	followedAt time.Duration // a replica has received what was sent at this time
}

// beginLag is called at a promotion. The writes that were taken over count as old: earlier primaries may have
// acknowledged them long ago, and no replica is known to hold them.
func (c *Core) beginLag() {
	now := c.host.Now()
	c.lag = lag{times: writeTimes{old: batch{c.lastWrite(), now}}, followedAt: now}
}

// lastWrite is the ticket of the last command that has changed data; 0 when the stream has none.
func (c *Core) lastWrite() Ticket {
	if offset := c.node.LastWrite(); offset > 0 {
		return c.tickets.of(offset)
	}
	return 0
}

// tracksLag reports whether the stream's last writes are this instance's own, as the primary of a cluster.
func (c *Core) tracksLag() bool {
	return c.machine != nil && c.machine.Role() == instance.RolePrimary && c.lag.times.newest() > c.tickets.floor
}

// timeWrites records the writes of this event-loop iteration.
func (c *Core) timeWrites() {
	if last := c.lastWrite(); c.state == Primary && last > c.lag.times.newest() {
		c.lag.times.add(last, c.host.TurnBegan())
	}
}

// noteBestReplica keeps what replicas have acknowledged beyond the end of their connections.
func (c *Core) noteBestReplica() {
	for _, f := range c.node.Feeds() {
		if p := f.Progress(); f.InstanceID() != "" && f.Online() && p.HasAcked {
			c.lag.bestAcked = max(c.lag.bestAcked, c.tickets.of(p.Confirmed))
		}
	}
}

// replicated is up to where the best replica holds the stream, or as many as the terms ask for.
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

// pruneWriteTimes is called once a second.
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

func (c *Core) describeLag(r *instance.Recency, now time.Duration) {
	c.timeWrites()
	if !c.tracksLag() || c.isOnlyMember() {
		return
	}
	times, replicated := &c.lag.times, c.replicated()
	stale := times.staleThrough(now)
	if now-c.lag.followedAt >= instance.StaleAfter {
		stale = times.newest() // no replica has followed for so long, however young the writes are
	}
	r.ReplicatedOffset, r.StaleBelowOffset = max(0, c.tickets.offset(replicated)), c.tickets.offset(stale)
	r.UnreplicatedMillis, r.UnreplicatedIsOlder = times.ageBeyond(replicated, now).Milliseconds(), replicated < times.old.through
}
