package store

import (
	"encoding/binary"
	"iter"
	"math"
)

// A sortedSet is a sorted set that has outgrown its entry: its members in a hash
// table, each with its score as the value, and the same members in order.
type sortedSet struct {
	members members
	ranking ranking
	frozen  *Frozen // must be called before a member changes; nil: there is none
}

const (
	scoreSize       = 8
	sortedSetHeader = 256 // bytes of the structure itself, about
)

// newSortedSet makes an empty one, which must become the value of an entry.
func newSortedSet(a *arena, hash *hasher) *sortedSet {
	z := &sortedSet{}
	z.members.init(a, hash, z)
	z.ranking = ranking{arena: a, object: z.members.number()}
	return z
}

// buildSortedSet is newSortedSet with n members, which differ.
func buildSortedSet(a *arena, hash *hasher, n int, members iter.Seq2[[]byte, float64]) *sortedSet {
	z := newSortedSet(a, hash)
	z.members.table.expect(n)
	defer z.members.table.expect(0)
	loader := z.load(n)
	members(loader.add)
	loader.flush()
	return z
}

func (z *sortedSet) number() uint32 { return z.members.number() }

func (z *sortedSet) Size() int { return sortedSetHeader + z.members.size() + z.ranking.bytes() }

func (z *sortedSet) Clone() Object {
	a := z.ranking.arena
	return buildSortedSet(a, z.members.table.hash, z.ranking.count, SortedSetView{large: z, arena: a}.Each)
}

func (z *sortedSet) Release(budget int) (cost int, done bool) {
	cost, done = z.ranking.release(budget)
	if !done {
		return cost, false
	}
	more, done := z.members.release(budget - cost)
	return cost + more, done
}

// moved is called by compaction for a member, a leaf, or a part of the table.
func (z *sortedSet) moved(from, to handle) {
	b := z.ranking.arena.block(to)
	switch {
	case b[atKind] == kindLeaf:
		z.ranking.moved(from, to)
		return
	case isMember(b):
		// The block that the ranking still refers to is as it was.
		var s spot
		z.ranking.find(&s, scoreOf(valueOf(b)), keyOf(b))
		z.ranking.replace(&s, to)
	}
	z.members.moved(from, to)
}

func scoreOf(value []byte) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(value))
}

func putScore(value []byte, score float64) {
	binary.LittleEndian.PutUint64(value, math.Float64bits(score))
}

// score is that of a member, if it is there.
func (z *sortedSet) score(member []byte) (score float64, ok bool) {
	h := z.members.find(member)
	if h == 0 {
		return 0, false
	}
	return scoreOf(z.members.value(h)), true
}

// add is SortedSetEdit.Add.
func (z *sortedSet) add(member []byte, score float64, mode AddMode) (now float64, out AddOutcome) {
	hash := z.members.hash(member)
	_, h := z.members.table.find(hash, member)
	if h == 0 {
		if mode&AddExisting != 0 {
			return 0, AddRefused
		}
		if z.frozen != nil {
			z.frozen.scoring(member, nil, score)
		}
		h, value := z.members.newMember(member, scoreSize)
		putScore(value, score)
		z.members.table.insert(hash, h)
		var s spot
		z.ranking.find(&s, score, member)
		z.ranking.insert(&s, item{score, h})
		return score, AddedNew
	}
	value := z.members.value(h)
	old := scoreOf(value)
	if now, out = mode.decide(old, score); out == AddedScore {
		if z.frozen != nil {
			z.frozen.scoring(member, &old, now)
		}
		z.reorder(h, member, old, now)
		putScore(value, now)
	}
	return now, out
}

// reorder moves a member to where it belongs with another score.
func (z *sortedSet) reorder(h handle, member []byte, old, now float64) {
	var s spot
	z.ranking.find(&s, old, member)
	l := z.ranking.at(s.leaf)
	// Scores that change a little, as counters do, mostly stay between the same
	// neighbours.
	if s.pos > 0 && s.pos < l.len()-1 && l.item(s.pos-1).score < now && now < l.item(s.pos+1).score &&
		l.set(s.pos, item{now, h}) {
		return
	}
	z.ranking.remove(&s)
	z.ranking.find(&s, now, member)
	z.ranking.insert(&s, item{now, h})
}

// remove takes a member out and reports whether it was there.
func (z *sortedSet) remove(member []byte) bool {
	hash := z.members.hash(member)
	p, h := z.members.table.find(hash, member)
	if h == 0 {
		return false
	}
	score := scoreOf(z.members.value(h))
	if z.frozen != nil {
		z.frozen.leaving(member, score)
	}
	var s spot
	z.ranking.find(&s, score, member)
	z.ranking.remove(&s)
	z.members.table.remove(hash, p)
	z.members.drop(h)
	return true
}

// removeRange takes out n members from a rank on, which exist.
func (z *sortedSet) removeRange(rank, n int) {
	var s spot
	for n > 0 {
		z.ranking.seek(&s, rank)
		l := z.ranking.at(s.leaf)
		y, count := l.layout(), min(n, l.len()-s.pos)
		if z.frozen != nil {
			count = 1 // it must find the sorted set whole each time
			z.frozen.leaving(z.members.name(y.member(l, s.pos)), y.score(l, s.pos))
		}
		for i := range count {
			z.forget(y.member(l, s.pos+i))
		}
		z.ranking.removeMany(&s, count)
		n -= count
	}
}

// forget takes a member out of the table, and frees it.
func (z *sortedSet) forget(h handle) {
	t := &z.members.table
	hash := t.hashOf(h)
	p, _ := t.locate(hash, h)
	t.remove(hash, p)
	z.members.drop(h)
}
