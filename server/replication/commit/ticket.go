package commit

import "github.com/lockstep-db/lockstep/server/replication/link"

// Ticket is a position in the stream that, unlike a replication offset, never goes back during the life of the process.
// So a ticket from before a full resync cannot be mistaken for a position in the new data. Zero stands for no write at
// all.
type Ticket int64

// tickets translates between the offsets of the present history and tickets. After a full resync from
// offset 900 to offset 100, floor is 900 and shift 801: the new data has the ticket 901.
type tickets struct {
	shift int64  // a ticket minus its offset in the present history
	floor Ticket // tickets up to and including floor belong to data that a full resync has replaced
}

// of returns the ticket of an offset in the present history.
func (k *tickets) of(offset int64) Ticket { return Ticket(offset + k.shift) }

// offset returns the offset of a ticket in the present history, and 0 for the zero ticket.
func (k *tickets) offset(t Ticket) int64 {
	if t == 0 {
		return 0
	}
	return int64(t) - k.shift
}

// replaced reports whether t is the ticket of a write to data that a full resync has since replaced.
func (k *tickets) replaced(t Ticket) bool { return t != 0 && t <= k.floor }

// continueAt gives offset the first ticket above the floor.
func (k *tickets) continueAt(offset int64) { k.shift = int64(k.floor) + 1 - offset }

// Append adds commands to the stream of a primary, and returns the ticket of their last byte. A command may also be
// passed in parts, by consecutive calls. The result is zero if the server does not record its writes: it is a replica,
// is replaying its AOF, or has no backlog.
func (c *Core) Append(p []byte) Ticket {
	if !c.node.Records() {
		return 0
	}
	c.node.Append(p)
	return c.End()
}

// AppendControl is Append for commands that change no data, which a failover may lose without harm.
func (c *Core) AppendControl(p []byte) Ticket {
	if !c.node.Records() {
		return 0
	}
	c.node.AppendControl(p)
	return c.End()
}

// End returns the ticket of the stream's last byte.
func (c *Core) End() Ticket { return c.tickets.of(c.node.Offset()) }

// LastChange returns End without the heartbeats at the end of the stream. No disk is synced for heartbeats, so no reply
// may wait for them.
func (c *Core) LastChange() Ticket { return c.tickets.of(c.node.LastChange()) }

// historyChanged keeps the tickets and the AOF in step with the replication history. The node calls historyChanged at
// the moment of each change.
func (c *Core) historyChanged(change link.HistoryChange) {
	switch change {
	case link.Renamed: // the stream goes on under a new replication ID
		c.renameLog()
	case link.Discarding: // a full resync is about to discard the data
		c.dropRepliesAwaitingLog()
		c.tickets.floor = c.End()
		c.tickets.continueAt(c.node.Offset()) // the load may fail, and leave the offset where it is
	case link.Replaced: // the snapshot of the full resync has been loaded
		c.tickets.continueAt(c.node.Offset())
		c.bypassed = false
		c.adoptResyncSnapshot()
	}
}
