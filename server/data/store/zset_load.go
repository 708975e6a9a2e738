package store

import (
	"bytes"
	"slices"
)

// A bulkLoader adds many members to a sorted set that is not frozen. It collects those that come in
// order, rising as in results and copies or falling as in snapshots, and writes them a whole leaf at
// a time. Others it inserts one by one. Nobody else may use the sorted set until flush.
type bulkLoader struct {
	z               *sortedSet
	lowest, highest item   // of all members, if there are any
	run             []item // in the table, but not in the ranking yet, beyond one end of which they lie
	down            bool   // the run falls
}

const (
	// shortRun is how many items are worth a leaf of the full size. Up to 61 fit half of one.
	shortRun = (leafSize/2-leafHead)/plainWidth + 1
	// longRun is enough items to fill any leaf and leave a shortRun: of more than 256 items, each
	// takes 2 bytes at least.
	longRun = leafRoom/2 + shortRun
)

// load begins to add about n members.
func (z *sortedSet) load(n int) bulkLoader {
	b := bulkLoader{z: z, run: make([]item, 0, min(n, longRun))}
	if o := &z.ranking; o.count > 0 {
		var s spot
		o.seek(&s, o.count-1)
		b.lowest, b.highest = o.at(o.head()).first(), o.item(&s)
	}
	return b
}

// add adds a member that is not there. It always returns true, so that it can visit a sorted set.
func (b *bulkLoader) add(member []byte, score float64) bool {
	h, value := b.z.members.insert(member, scoreSize)
	putScore(value, score)
	switch it := (item{score, h}); {
	case b.z.members.len() == 1:
		b.lowest, b.highest = it, it
		b.extend(it, false)
	case b.less(b.highest, it):
		b.highest = it
		b.extend(it, false)
	case b.less(it, b.lowest):
		b.lowest = it
		b.extend(it, true)
	default:
		b.flush()
		b.z.ranking.add(it)
	}
	return true
}

func (b *bulkLoader) less(x, y item) bool {
	m := &b.z.members
	return x.score < y.score || x.score == y.score && bytes.Compare(m.name(x.member), m.name(y.member)) < 0
}

// extend takes an item that is the highest of all, or the lowest if down is set.
func (b *bulkLoader) extend(it item, down bool) {
	if down != b.down && b.z.members.len() > 2 { // the very first member begins a run either way
		b.flush()
	}
	b.run, b.down = append(b.run, it), down
	if len(b.run) == longRun {
		b.writeLeaf()
	}
}

// flush moves the run to the ranking.
func (b *bulkLoader) flush() {
	if len(b.run) < shortRun {
		for _, it := range b.run {
			b.z.ranking.add(it)
		}
		b.run = b.run[:0]
	}
	for len(b.run) > 0 {
		b.writeLeaf()
	}
}

// writeLeaf moves as much of the run to the ranking as fits one leaf.
func (b *bulkLoader) writeLeaf() {
	n, y := fitLeaf(b.run)
	if b.down {
		slices.Reverse(b.run[:n])
	}
	b.z.ranking.addLeaf(b.run[:n], y, b.down)
	b.run = b.run[:copy(b.run, b.run[n:])]
}
