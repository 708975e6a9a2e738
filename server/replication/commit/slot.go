package commit

import "slices"

// Purpose is what a snapshot is made for. The server makes one snapshot at a time, and the running snapshot is said to
// have the snapshot slot, which has nothing to do with hash slots.
type Purpose uint8

// The purposes.
const (
	NoSnapshot  Purpose = iota // no snapshot is running
	ForSave                    // an RDB file, as for BGSAVE
	ForReplicas                // a full resync of replicas
	ForBase                    // an AOF rewrite
	// ForUrgentBase is an AOF rewrite at the last moment at which a new base fits on the volume. It is only passed to
	// MaySnapshot; the running snapshot then counts as ForBase.
	ForUrgentBase
	// ForMove is the walk over the keys that move to another shard. The walk writes no file.
	ForMove
)

// slotRules says who gets the snapshot slot.
var slotRules = [...]struct {
	preempts   []Purpose // the running snapshots that may be aborted for this purpose
	writesFile bool      // the snapshot writes a file, so it must not compete with an arriving full resync
	isBase     bool      // the snapshot becomes the AOF's base, from which a restart continues the stream
}{
	ForSave:     {writesFile: true},
	ForMove:     {},
	ForReplicas: {preempts: []Purpose{ForMove}},
	ForBase:     {writesFile: true, isBase: true},
	// Replicas retry an aborted full resync, but a volume that the AOF has filled stays full.
	ForUrgentBase: {writesFile: true, isBase: true, preempts: []Purpose{ForReplicas, ForMove}},
}

// MaySnapshot reports whether the server may begin a snapshot for the purpose now, on its own initiative. If another
// snapshot is running, true means that the caller may abort that snapshot first.
func (c *Core) MaySnapshot(p Purpose) bool {
	rule := slotRules[p]
	slotIsTaken := c.slot != NoSnapshot && !slices.Contains(rule.preempts, c.slot)
	diskIsTaken := rule.writesFile && c.node.Receiving()
	switch {
	case c.inGroup, slotIsTaken, diskIsTaken:
		return false
	case rule.isBase:
		return c.log.queue != nil && !c.BaseRunning() && !c.OffStream()
	}
	return true
}

// Slot returns the purpose of the snapshot under way.
func (c *Core) Slot() Purpose { return c.slot }

// SetSlot is called when a snapshot has begun, and with NoSnapshot when it has ended.
func (c *Core) SetSlot(p Purpose) { c.slot = p }
