package commit

import "slices"

// Purpose is what a snapshot is made for. The server makes one at a time.
type Purpose uint8

// The purposes.
const (
	NoSnapshot Purpose = iota
	ForSave
	ForReplicas
	ForBase
	// ForUrgentBase is only asked for: the last moment at which a base fits on the volume.
	ForUrgentBase
	// ForMove is the walk over the keys that go to another shard. It writes no file.
	ForMove
)

// slotRules says who gets the snapshot slot.
var slotRules = [...]struct {
	preempts []Purpose // it may abort these
	disk     bool      // it leaves the disk to an arriving full resync
	base     bool      // a restart continues the stream from it
}{
	ForSave:     {disk: true},
	ForMove:     {},
	ForReplicas: {preempts: []Purpose{ForMove}},
	ForBase:     {disk: true, base: true},
	// Replicas ask again, but a volume that is full of AOF stays full.
	ForUrgentBase: {disk: true, base: true, preempts: []Purpose{ForReplicas, ForMove}},
}

// MaySnapshot reports whether the server may begin a snapshot by itself now, after aborting the one under way.
func (c *Core) MaySnapshot(p Purpose) bool {
	rule := slotRules[p]
	switch {
	case c.grouping, c.slot != NoSnapshot && !slices.Contains(rule.preempts, c.slot), rule.disk && c.node.Receiving():
		return false
	case rule.base:
		return c.log.queue != nil && !c.BaseRunning() && !c.OffStream()
	}
	return true
}

// Slot returns the purpose of the snapshot under way.
func (c *Core) Slot() Purpose { return c.slot }

// SetSlot is called when a snapshot has begun, and with NoSnapshot when it has ended.
func (c *Core) SetSlot(p Purpose) { c.slot = p }
