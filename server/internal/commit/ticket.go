package commit

import "github.com/lockstep-db/lockstep/server/link"

// Ticket is a position in all that this process has had in its stream. Unlike a replication offset it
// never goes back, so it cannot be mistaken for a position in a later history. Zero is no write at all.
type Ticket int64

// tickets translates between the offsets of the present history and tickets. After a full resync from
// offset 900 to offset 100, floor is 900 and shift 801: the new data has the ticket 901.
type tickets struct {
	shift int64
	floor Ticket // this one and all before it are about data that was replaced
}

func (k *tickets) of(offset int64) Ticket { return Ticket(offset + k.shift) }

func (k *tickets) offset(t Ticket) int64 {
	if t == 0 {
		return 0
	}
	return int64(t) - k.shift
}

func (k *tickets) replaced(t Ticket) bool { return t != 0 && t <= k.floor }

// continueAt gives offset the first ticket above the floor.
func (k *tickets) continueAt(offset int64) { k.shift = int64(k.floor) + 1 - offset }

// Append adds commands to the stream of a primary, or the parts of one in a row. It returns zero if the
// server records no writes.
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

// End is the ticket of the stream's last byte.
func (c *Core) End() Ticket { return c.tickets.of(c.node.Offset()) }

// LastChange is End without the heartbeats at the end. No disk is synced for those, so no reply may wait for them.
func (c *Core) LastChange() Ticket { return c.tickets.of(c.node.LastChange()) }

// historyChanged hears of each change of the history as the node makes it.
func (c *Core) historyChanged(change link.HistoryChange) {
	switch change {
	case link.Renamed:
		c.renameLog()
	case link.Discarding:
		c.settleLog()
		c.tickets.floor = c.End()
		c.tickets.continueAt(c.node.Offset()) // the load may fail, and leave the offset where it is
	case link.Replaced:
		c.tickets.continueAt(c.node.Offset())
		c.bypassed = false
		c.adoptCopy()
	}
}
