package commit

import (
	"errors"
	"fmt"
)

// ErrInvariant is in the Failure of a Core that has found its own state to be wrong. It lasts until a restart.
// In a cluster the operator moves the primary's role away, as from a failed disk.
var ErrInvariant = errors.New("an internal invariant is broken; restart this server, and please report it")

// checkPositions runs before anything of an iteration reaches the disk, a replica or a client.
func (c *Core) checkPositions() {
	l, n := &c.log, c.node
	switch {
	case c.breach != nil:
	case n.Leads() && n.Follows(), c.state == Primary && !n.Leads(), c.state == Replica && !n.Follows():
		c.broken("the role was changed without a transition")
	case l.queue == nil:
	case l.at.Offset+l.appended != n.Offset():
		c.broken("the AOF is at offset %d, and the stream at %d", l.at.Offset+l.appended, n.Offset())
	case l.at.History.ID != n.History().ID || l.at.OwnFrom != n.OwnFrom():
		c.broken("the AOF was not told of history %s", n.History().ID)
	case l.safe > c.tickets.of(l.at.Offset):
		c.broken("offset %d counts as safe, and only %d was committed", c.tickets.offset(l.safe), l.at.Offset)
	}
}

// verified returns an action that sends replies which reveal t, or Drop if they are beyond their terms. It goes by
// the node and the queue, and not by the watermarks that have led to the action.
func (c *Core) verified(send Action, t Ticket) Action {
	if t <= c.tickets.floor {
		return send
	}
	switch offset := c.tickets.offset(t); {
	case offset > c.node.Held() && (!c.bounded() || c.quorum.overdue):
		c.broken("a reply reveals offset %d, and the quorum holds %d", offset, c.node.Held())
	case c.log.queue != nil && offset > c.log.at.Offset:
		c.broken("a reply reveals offset %d, and only %d was committed", offset, c.log.at.Offset)
	default:
		return send
	}
	return Drop
}

// broken refuses all further writes, and acknowledges none that are under way. The AOF gets a new base, so
// that the restart finds what is in memory.
func (c *Core) broken(format string, args ...any) {
	if c.breach != nil {
		return
	}
	c.breach = fmt.Errorf("%w: %s", ErrInvariant, fmt.Sprintf(format, args...))
	c.logger.Warningf("Writes are refused: %v", c.breach)
	c.giveUp(func(t Ticket) bool { return t == 0 })
	c.log.appended = 0
	c.abandonLog()
	c.host.Changed()
}
