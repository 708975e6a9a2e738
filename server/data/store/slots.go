package store

import "github.com/lockstep-db/lockstep/internal/slots"

// A shard counts its keys by hash slot, and hides those of slots that it does not serve. There is no index, so
// that costs no byte per key. An unsharded Keyspace computes no slot.

// slotCounts has the keys of database 0 before a position. Step advances that, because a server can become a shard
// with more keys than it could visit within its lease.
type slotCounts struct {
	keys     [slots.Count]int32
	next     uint64
	complete bool
}

// Shard begins to count the keys of each slot. Commands then find only database 0.
func (k *Keyspace) Shard() {
	if k.sharded {
		return
	}
	k.sharded = true
	for _, dbs := range [][]*DB{k.dbs, k.beside} {
		if len(dbs) > 0 {
			dbs[0].space.counts = &slotCounts{complete: dbs[0].Len() == 0}
		}
	}
}

// Unshard is the reverse of Shard and Hide.
func (k *Keyspace) Unshard() { k.sharded, k.hidden, k.dbs[0].space.counts = false, nil, nil }

// Sharded reports whether Shard is in force.
func (k *Keyspace) Sharded() bool { return k.sharded }

// KeysIn returns the number of keys in some slots, hidden and expired ones too. It is too low unless Counted.
func (k *Keyspace) KeysIn(set slots.Set) (n int64) {
	if c := k.dbs[0].space.counts; c != nil {
		for _, r := range set {
			for _, keys := range c.keys[r.First : r.Last+1] {
				n += int64(keys)
			}
		}
	}
	return n
}

// Counted reports whether Step has counted all keys from before Shard.
func (k *Keyspace) Counted() bool {
	c := k.dbs[0].space.counts
	return c == nil || c.complete
}

// Hide says which slots' keys clients must not see, and neither expiry nor eviction may remove. SweepVolatile and
// NextTimed leave them out. Other callers have to ask Hides.
func (k *Keyspace) Hide(set slots.Set) { k.hidden = set }

// Hides reports whether a key is in one of those slots.
func (k *Keyspace) Hides(key []byte) bool { return k.hidden != nil && k.hides(key) }

func (k *Keyspace) hides(key []byte) bool { return k.hidden.Has(slots.Of(key)) }

// HiddenLen is how many keys of Len are hidden.
func (db *DB) HiddenLen() int {
	if db.id != 0 {
		return 0
	}
	return int(db.ks.KeysIn(db.ks.hidden))
}

// add follows a key that joins or leaves the table.
func (c *slotCounts) add(hash uint64, key []byte, n int32) {
	if c.complete || position(hash) < c.next {
		c.keys[slots.Of(key)] += n
	}
}

// countSlots is the part of Step that counts, and returns the rest of its budget.
func (k *Keyspace) countSlots(budget int) int {
	s := k.dbs[0].space
	for c := s.counts; budget > 0 && !k.Counted(); budget-- {
		if c.complete = s.table.count == 0; !c.complete {
			c.next = s.table.walk(c.next, func(h handle) {
				c.keys[slots.Of(keyOf(k.arena.block(h)))]++
				budget--
			})
			c.complete = c.next == 0
		}
	}
	return budget
}
