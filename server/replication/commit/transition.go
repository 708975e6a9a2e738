package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// State is the server's part in replication.
type State uint8

// The states. A standalone server has only the first three.
const (
	Unassigned  State = iota // the server has had no role since it started
	Primary                  // the server writes the stream
	Replica                  // the server follows a primary
	Relay                    // the server is its cluster's primary, but takes no writes and follows an origin
	RelayPaused              // a Relay that has left its origin during a handover, so that the next primary can catch up
	Yielded                  // the server has given up its role for a successor
	Retired                  // the server has given up its role to shut down; its replicas still get the last bytes
	Fenced                   // a newer epoch has ended the server's role
)

// RoleChange tells the host of a transition.
type RoleChange struct {
	// To is the new state.
	To State
	// Led says that the server has written the stream until now.
	Led bool
	// Target is the server that a Replica or a Relay follows.
	Target link.Target
	// Origin is the operator's description of the origin, from which the Target of a Relay was made.
	Origin *instance.Origin
	// Held keeps the Relay of a standby cluster from following its origin until ReleaseRelay. The origin may still lack
	// data of this instance, which a full resync would destroy. Meanwhile nothing is added to the Relay's stream, and
	// other servers can replicate the stream to its end.
	Held bool
	// Was is the role that the operator had assigned before. Was is empty if the change is not a new assignment.
	Was instance.Role
	// Planned says that a Replica follows the successor to which the server has just handed over.
	Planned bool
}

// transition is a RoleChange with the settings of the new role.
type transition struct {
	RoleChange
	lease time.Duration  // the lease duration; 0 stops heartbeats, so that the offset does not run ahead of a successor's
	sync  link.SyncTerms // the quorum settings of a Primary
	why   string         // the reason for disconnecting the replicas, if the new state does that
}

// become is the only function that changes the role. Under an operator, the caller has already got the role machine's
// consent. Clients whose replies still wait for the quorum are disconnected, because their acknowledgements will not be
// counted in the new role.
func (c *Core) become(t transition) {
	t.Led = c.node.Leads()
	c.judgeBound()
	c.dropRepliesUnless(c.quorumAllows)
	c.lease.generation++
	c.sessions.resume = c.sessions.resume || c.Stuck() // blocking commands have waited
	c.orders.followed = nil
	c.endCatchUp()
	c.node.SetLease(0) // bytes that were sent in an earlier role extend no lease

	switch t.To {
	case Primary:
		c.resetFormerRole()
		c.beginHistory()
		if !t.Led {
			c.inheritQueue()
		}
		c.beginLag()
		c.setSync(t.sync, 0)
	case Replica, Relay:
		c.resetFormerRole()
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
	c.followCopies()
	c.host.RoleChanged(t.RoleChange)
	c.host.Changed()
}

// resetFormerRole clears the quorum settings and the time of a handover when a new role begins. Both outlast the old
// role on purpose: until the new role begins, a former primary in quorum mode refuses reads, and a primary that has
// handed over keeps its clients waiting for the successor.
func (c *Core) resetFormerRole() {
	if c.Quorum() || c.quorum.overdue {
		// Without the quorum settings, the waiting replies would leave on weaker conditions for the AOF than their
		// clients were promised.
		c.dropRepliesAwaitingLog()
	}
	c.setSync(link.SyncTerms{}, 0)
	c.endYielding()
}

// beginHistory makes the node a primary, which continues the stream under a new replication ID.
func (c *Core) beginHistory() {
	if c.bypassed || c.OffStream() {
		// New writes will build on data that replaying the AOF would not reproduce. So the present files must not get
		// the new replication ID, and the AOF is rewritten.
		c.dropRepliesAwaitingLog()
		c.abandonLog()
	}
	c.bypassed = false
	c.node.Promote()
}

// State returns the server's part in replication.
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

// Rename gives the stream a new replication ID and forgets the previous ID, so that every replica needs a full resync.
func (c *Core) Rename() { c.node.Rename() }
