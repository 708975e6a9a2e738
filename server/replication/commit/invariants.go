package commit

import (
	"errors"
	"fmt"
)

// ErrInvariant is wrapped by the Failure of a Core that has found its own state to be wrong. The failure lasts until a
// restart. In a cluster the operator moves the primary's role away, as it does after a disk failure.
var ErrInvariant = errors.New("an internal invariant is broken; restart this server, and please report it")

// checkPositions verifies that the Core, the node and the AOF agree on role, history and offset, and stops all writes
// if they do not. Ready calls it before anything of an iteration reaches the disk, a replica or a client.
func (c *Core) checkPositions() {
	l, n := &c.log, c.node
	switch {
	case c.breach != nil: // already reported
	case c.nodeContradictsState():
		c.reportBreach("the role was changed without a transition")
	case l.queue == nil: // there is no AOF to compare
	case l.at.Offset+l.appended != n.Offset():
		c.reportBreach("the AOF is at offset %d, and the stream at %d", l.at.Offset+l.appended, n.Offset())
	case l.at.History.ID != n.History().ID || l.at.OwnFrom != n.OwnFrom():
		c.reportBreach("the AOF was not told of history %s", n.History().ID)
	case l.safe > c.tickets.of(l.at.Offset):
		c.reportBreach("offset %d counts as safe, and only %d was committed", c.tickets.offset(l.safe), l.at.Offset)
	}
}

// nodeContradictsState reports whether the node's role is impossible, or differs from the Core's State.
func (c *Core) nodeContradictsState() bool {
	leads, follows := c.node.Leads(), c.node.Follows()
	switch {
	case leads && follows:
		return true
	case c.state == Primary:
		return !leads
	case c.state == Replica:
		return !follows
	}
	return false
}

// verified is a second, independent check before replies that reveal the stream up to t leave. verified returns send,
// which is Release or Advance, if the quorum and the AOF's queue have those bytes. Otherwise an invariant is broken,
// and the result is Drop. The check reads the node and the committed offset, and not the cached tickets on which the
// decision to send was based.
func (c *Core) verified(send Action, t Ticket) Action {
	if t <= c.tickets.floor { // no write, or a write to data that a full resync has replaced
		return send
	}
	offset := c.tickets.offset(t)
	inGracePeriod := c.bounded() && !c.quorum.overdue
	switch {
	case offset > c.node.Held() && !inGracePeriod:
		c.reportBreach("a reply reveals offset %d, and the quorum holds %d", offset, c.node.Held())
	case c.log.queue != nil && offset > c.log.at.Offset:
		c.reportBreach("a reply reveals offset %d, and only %d was committed", offset, c.log.at.Offset)
	default:
		return send
	}
	return Drop
}

// reportBreach records the first broken invariant. The server then refuses all further writes, and disconnects the
// clients whose writes await a reply. The AOF is rewritten, so that a restart finds the data that is in memory.
func (c *Core) reportBreach(format string, args ...any) {
	if c.breach != nil {
		return
	}
	c.breach = fmt.Errorf("%w: %s", ErrInvariant, fmt.Sprintf(format, args...))
	c.logger.Warningf("Writes are refused: %v", c.breach)
	c.dropRepliesUnless(func(t Ticket) bool { return t == 0 }) // only replies that reveal no write may still leave
	c.log.appended = 0
	c.abandonLog()
	c.host.Changed()
}
