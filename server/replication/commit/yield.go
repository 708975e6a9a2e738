package commit

import (
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A primary that has given up its role for a successor still has clients. The replies to their earlier writes may leave for a
// short time, and their new writes wait for the order to follow the successor, to which the host then proxies them.

// HandoverPatience is how long a server that has handed over may still send replies of its former role. It is also how long
// its clients wait for the successor, unless the operator has asked for more. The operator normally needs milliseconds.
const HandoverPatience = 2 * time.Second

// yielding is the wait for a successor.
type yielding struct {
	yielded bool          // the server has given up its role, and has no new role yet
	until   time.Duration // clients wait up to this moment
	latest  time.Duration // until is never extended beyond this moment
	timer   link.Timer    // runs the next extendPatience
}

// yield gives up the primary's role for a successor. why explains to the replicas' links why they are closed. The times count
// from at, and patience is how long clients may wait if that is more than HandoverPatience.
//
// If the lease is still valid, no other instance has been the primary until now. The replies to this role's writes may
// then leave even after the role has ended. But not for ever: the client of a failed disk would wait without end, and a
// late OK could follow an election in which a person has given the write up.
func (c *Core) yield(why string, at, patience time.Duration) {
	now := c.host.Elapsed()
	if c.machine.MayReply(now) {
		c.countAcks()
		c.lease.handedOver, c.lease.handedOverUntil = c.lease.generation, at+HandoverPatience
		c.host.After(max(0, at+HandoverPatience-now), func() {}) // wakes the event loop, so that a Ready sees the deadline
	}
	c.yielding = yielding{yielded: true, until: at + HandoverPatience, latest: at + patience}
	c.extendPatience()
	c.become(transition{RoleChange: RoleChange{To: Yielded}, why: why})
}

// extendPatience lets clients wait for longer, as when the API server is slow. It does so in small steps, so that a freeze ends
// the wait: the clients of a frozen process have given up, and their writes must not be proxied to the successor.
//
// A server that has failed to store the next epoch cannot follow its successor. Its clients would wait in vain, and would delay
// its exit, and with that the new mount of its volume.
func (c *Core) extendPatience() {
	y := &c.yielding
	y.timer = nil
	if !c.HandedOver() || y.until >= y.latest || c.ledger.Failure() != nil {
		return
	}
	y.until = min(c.host.Elapsed()+HandoverPatience, y.latest)
	y.timer = c.host.After(HandoverPatience/8, c.extendPatience)
}

func (c *Core) endYielding() {
	stopTimer(&c.yielding.timer)
	c.yielding = yielding{}
}

// HasYielded reports whether the server has given up its role for a successor, and has no new role yet.
func (c *Core) HasYielded() bool { return c.yielding.yielded }

// HandedOver reports whether the server has yielded, and still expects the order to follow its successor.
func (c *Core) HandedOver() bool { return c.HasYielded() && c.host.Elapsed() < c.yielding.until }
