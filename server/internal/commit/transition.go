package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
)

// State is what the server does about the stream.
type State uint8

// The states. A standalone server has only the first three.
const (
	Unassigned  State = iota // it has had no role since it started
	Primary                  // it writes the stream
	Replica                  // it follows a primary
	Relay                    // it is the primary of a cluster that follows an origin
	RelayPaused              // the same during a handover: the target can catch up only while nothing arrives
	Yielded                  // it has given up its role for a successor
	Retired                  // it has given up its role to shut down. Its replicas still get the rest
	Fenced                   // a newer epoch has ended its role
)

// RoleChange tells the host of a transition.
type RoleChange struct {
	To State
	// Led says that the server has written the stream until now.
	Led bool
	// Target is whom a Replica or a Relay follows.
	Target link.Target
	// Origin is the order behind the Target of a Relay.
	Origin *instance.Origin
	// Held keeps a Relay from following until ReleaseRelay. Its stream has ended, and others can read it.
	Held bool
	// Was is the role that the operator had assigned before; empty if this is no new assignment.
	Was instance.Role
	// Planned says that a Replica follows the successor to which it has just handed over.
	Planned bool
}

// transition is a RoleChange with the terms of the new role.
type transition struct {
	RoleChange
	lease time.Duration // 0: no heartbeats, so that the offset does not run ahead of a successor's
	sync  link.SyncTerms
	why   string // for the replicas that are dropped
}

// become is the only function that changes the role. The role machine has agreed to it.
func (c *Core) become(t transition) {
	t.Led = c.node.Leads()
	c.judgeBound()
	c.giveUp(c.quorumHolds)
	c.lease.term++
	c.orders.followed = nil
	c.node.SetLease(0) // bytes that were sent in an earlier role extend no lease

	switch t.To {
	case Primary:
		c.leaveTerms()
		c.lead()
		c.beginLag()
		c.setSync(t.sync)
	case Replica, Relay:
		c.leaveTerms()
		c.lag = lag{}
		if t.Held {
			c.node.Resign()
		} else {
			c.node.Follow(t.Target)
		}
	case Unassigned, RelayPaused:
		c.node.Resign()
	case Yielded:
		c.machine.Yield()
		if c.node.Follows() {
			c.node.Resign()
		}
		c.node.DropReplicas(t.why)
	case Retired:
		c.machine.Yield()
	case Fenced:
		c.node.Resign()
		c.node.DropReplicas(t.why)
	}

	c.node.SetLease(t.lease)
	c.state = t.To
	c.host.RoleChanged(t.RoleChange)
	c.host.Changed()
}

// leaveTerms ends what outlasts a role until the next one begins. So long a former primary in quorum mode
// refuses reads, and one that has handed over holds its clients for the successor.
func (c *Core) leaveTerms() {
	if c.Quorum() || c.quorum.overdue {
		c.settleLog() // without the mode, less would be asked of the AOF than those clients were promised
	}
	c.setSync(link.SyncTerms{})
	c.orders.yieldedAt = 0
}

// lead continues the stream under a new name.
func (c *Core) lead() {
	if c.bypassed || c.OffStream() {
		// New writes build on data that the files would not bring back, so the files must not get the name.
		c.settleLog()
		c.abandonLog()
	}
	c.bypassed = false
	c.node.Promote()
}

// State returns what the server does about the stream.
func (c *Core) State() State { return c.state }

// Lead makes a standalone server a primary.
func (c *Core) Lead() { c.become(transition{RoleChange: RoleChange{To: Primary}}) }

// ReplicaOf makes a standalone server a replica.
func (c *Core) ReplicaOf(t link.Target) {
	c.become(transition{RoleChange: RoleChange{To: Replica, Target: t}})
}

// Retire ends the role of a cluster's primary that shuts down without a successor.
func (c *Core) Retire() {
	c.breakOffHandover(instance.CodeShuttingDown, "the server began to exit")
	c.become(transition{RoleChange: RoleChange{To: Retired}})
}

// Rename begins a history without a past, so that no replica can continue from its present data.
func (c *Core) Rename() { c.node.Rename() }
