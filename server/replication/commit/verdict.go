package commit

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Verdict says whether a write meets a set of conditions.
type Verdict uint8

// The verdicts. The zero value releases nothing.
const (
	Wait    Verdict = iota // the write may yet meet the conditions
	Safe                   // the write meets the conditions
	Unknown                // this server will never learn whether the write meets the conditions
)

// Need is a set of conditions for a write. The zero value is met by every write that no full resync has replaced.
type Need struct {
	Quorum bool // as many replicas hold the write as the operator's quorum settings require
	Log    bool // the AOF has the write, as far as appendfsync promises

	Replicas  int64      // at least this many replicas hold the write (WAIT)
	OnDisk    bool       // only replicas that have synced the write count for Replicas (WAITAOF)
	LocalSync bool       // this server has synced the write
	Replica   *link.Feed // this particular replica holds the write
}

// waitReason is the first condition that a write does not meet.
type waitReason uint8

const (
	notWaiting  waitReason = iota // all conditions are met
	forLease                      // the primary's lease has expired
	forQuorum                     // too few replicas hold the write
	forLog                        // the AOF lacks the write
	forOther                      // another condition of a Need, or the write was replaced
	waitReasons                   // the number of wait reasons
)

// replyNeed is what every reply waits for, besides the lease.
var replyNeed = Need{Quorum: true, Log: true}

// Check returns whether the stream up to t meets n. If the verdict is Wait because of the disk, LogMoved will be called
// when the disk has made progress.
func (c *Core) Check(t Ticket, n Need) Verdict {
	v, _ := c.check(t, &n)
	return v
}

// check implements Check, and also returns the first condition that is not met. The verdict is Unknown if a full resync
// has replaced the write, if a local sync is asked of a server without an AOF, or if the quorum is missing and the
// server is no longer the primary.
func (c *Core) check(t Ticket, n *Need) (Verdict, waitReason) {
	switch {
	case c.tickets.replaced(t), n.LocalSync && !c.AppendOnly():
		return Unknown, forOther
	case n.Quorum && !c.quorumAllows(t):
		if !c.machine.ActingPrimary() {
			return Unknown, forQuorum // replicas no longer acknowledge to this server
		}
		return Wait, forQuorum
	case n.Log && !c.awaitLog(t):
		return Wait, forLog
	case n.LocalSync && !c.Synced(t):
		return Wait, forOther
	case n.Replicas > 0 && c.Holders(t, n.OnDisk) < n.Replicas:
		return Wait, forOther
	case n.Replica != nil && !c.replicaHolds(n.Replica, t):
		return Wait, forOther
	}
	return Safe, notWaiting
}

// replicaHolds reports whether the replica has acknowledged the stream up to t.
func (c *Core) replicaHolds(replica *link.Feed, t Ticket) bool {
	p := replica.Progress()
	return p.Holds(c.tickets.offset(t))
}

// Holders counts the replicas that have acknowledged the stream up to t. With onDisk, only replicas that have synced
// those bytes count.
func (c *Core) Holders(t Ticket, onDisk bool) int64 {
	switch {
	case c.tickets.replaced(t):
		return 0
	case onDisk:
		return c.node.HoldersOnDisk(c.tickets.offset(t))
	}
	return c.node.Holders(c.tickets.offset(t))
}

// Synced reports whether this server's AOF would have the stream up to t after a power loss. Synced also arranges for
// LogMoved to run at the disk's next progress, so that a waiting caller is rechecked.
func (c *Core) Synced(t Ticket) bool {
	if c.log.queue == nil || c.tickets.replaced(t) {
		return false
	}
	c.log.queue.Await() // before reading the progress, so that no progress is missed in between
	p := c.log.queue.Progress()
	return p.Complete && p.Synced >= c.tickets.offset(t)
}

// Settled reports whether both the quorum and the AOF let replies leave that reveal the stream up to t. Settled is
// cheaper than Check because it does not poll the disk, and so may stay false for a moment longer.
func (c *Core) Settled(t Ticket) bool { return c.quorumAllows(t) && c.logAllows(t) }

// Unconfirmable reports whether a reply that reveals the stream up to t would wait for replicas that count as silent.
func (c *Core) Unconfirmable(t Ticket) bool { return c.Stuck() && c.Quorum() && !c.quorumAllows(t) }

// ShortOf returns nil if this Relay, its AOF and all its online replicas have the origin's stream up to offset, under
// the replication ID history. Otherwise the error says which of them is behind. The replicas and the AOF count because
// this instance may die right after a cutover, when the origin is no longer asked for missing bytes.
func (c *Core) ShortOf(history string, offset int64) error {
	n, arrived := c.node, int64(0)
	// The node's offset says nothing while its data is incomplete, or cannot be continued by a partial resync.
	known := n.Whole() && n.Resumable()
	if known {
		arrived = n.Offset()
	}
	if !known || n.History().ID != history || arrived < offset {
		return fmt.Errorf("only %d had arrived", arrived)
	}
	if c.log.queue != nil {
		if p := c.poll(); !p.Complete || !c.awaitLog(c.tickets.of(offset)) {
			return fmt.Errorf("the log on disk had only %d", min(p.Written, c.tickets.offset(c.log.safe)))
		}
	}
	if f := n.Lacking(offset); f != nil {
		return fmt.Errorf("instance %s had acknowledged only %d", f.InstanceID(), f.Progress().Confirmed)
	}
	return nil
}
