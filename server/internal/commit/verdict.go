package commit

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/link"
)

// Verdict says whether a write meets some terms.
type Verdict uint8

// The verdicts. The zero value releases nothing.
const (
	Wait    Verdict = iota // it may yet
	Safe                   // it does
	Unknown                // this server will never learn whether it does
)

// Need is the terms that somebody asks for. The zero value is met by every write that was not replaced.
type Need struct {
	Quorum bool // as many replicas hold it as the operator's terms ask for
	Log    bool // the AOF has it as far as appendfsync promises

	Replicas  int64      // so many replicas hold it (WAIT)
	OnDisk    bool       // and have synced it (WAITAOF)
	LocalSync bool       // this server has synced it
	Replica   *link.Feed // this replica holds it
}

// obstacle is the first of the terms that a write does not meet.
type obstacle uint8

const (
	nothing obstacle = iota
	byLease
	byQuorum
	byLog
	byOthers
	obstacles
)

// replyTerms is what every reply waits for, besides the lease.
var replyTerms = Need{Quorum: true, Log: true}

// Check returns whether the stream up to t meets n. After Wait, the Core hears when the disk has come further.
func (c *Core) Check(t Ticket, n Need) Verdict {
	v, _ := c.check(t, &n)
	return v
}

func (c *Core) check(t Ticket, n *Need) (Verdict, obstacle) {
	switch {
	case c.tickets.replaced(t), n.LocalSync && !c.AppendOnly():
		return Unknown, byOthers
	case n.Quorum && !c.quorumHolds(t):
		if !c.machine.ActingPrimary() {
			return Unknown, byQuorum // replicas no longer acknowledge to this server
		}
		return Wait, byQuorum
	case n.Log && !c.awaitLog(t):
		return Wait, byLog
	case n.LocalSync && !c.Synced(t),
		n.Replicas > 0 && c.Holders(t, n.OnDisk) < n.Replicas,
		n.Replica != nil && !c.holds(n.Replica, t):
		return Wait, byOthers
	}
	return Safe, nothing
}

func (c *Core) holds(replica *link.Feed, t Ticket) bool {
	p := replica.Progress()
	return p.Holds(c.tickets.offset(t))
}

// Holders counts the replicas that hold the stream up to t, in memory or on disk.
func (c *Core) Holders(t Ticket, onDisk bool) int64 {
	switch {
	case c.tickets.replaced(t):
		return 0
	case onDisk:
		return c.node.HoldersOnDisk(c.tickets.offset(t))
	}
	return c.node.Holders(c.tickets.offset(t))
}

// Synced reports whether this server's AOF would have the stream up to t after a power loss.
func (c *Core) Synced(t Ticket) bool {
	if c.log.queue == nil || c.tickets.replaced(t) {
		return false
	}
	c.log.queue.Await() // before looking, so that no progress is missed
	p := c.log.queue.Progress()
	return p.Complete && p.Synced >= c.tickets.offset(t)
}

// Settled reports whether replies that reveal the stream up to t have nothing to wait for. It is cheaper than
// Check, and may be false for a moment longer.
func (c *Core) Settled(t Ticket) bool { return c.quorumHolds(t) && c.logHolds(t) }

// ShortOf returns who lacks a part of an origin's stream up to an offset; nil when nobody does. Replicas and
// the AOF count because this instance may die right after a cutover, and nobody asks the origin again.
func (c *Core) ShortOf(history string, offset int64) error {
	n, arrived := c.node, int64(0)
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
