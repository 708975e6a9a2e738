package store

import (
	"encoding/binary"
	"math"
)

// A timedDict is a large hash some of whose fields have a time. Such a field is laid out
// like a key with an expiry time, and listed by that time.
type timedDict struct {
	dict
	times    ranking
	lastTime int64  // that a field was given
	sequence uint16 // of that field
}

// Many fields get the same time, and a ranking orders equal scores by name, for which it reads a block at
// each step of a search. So fields that get the same time in a row also get sequence numbers, which they
// keep where a key has its place in the volatile index. The bits of a score are the time and then that
// number: 62 bits, which order as a float as they do as an integer. Where numbers repeat, names decide.
const sequenceBits = 16

// scoreOfField is the score of the field at b, which has a time.
func scoreOfField(b []byte) float64 {
	return math.Float64frombits(uint64(expiryOf(b))<<sequenceBits | uint64(indexOf(b)))
}

func timeOfScore(score float64) int64 { return int64(math.Float64bits(score) >> sequenceBits) }

// timedDictOf is the object of an entry of kindTimedLarge.
func (a *arena) timedDictOf(b []byte) *timedDict { return a.objectOf(b).(*timedDict) }

func (t *timedDict) Size() int { return t.dict.Size() + t.times.bytes() }

func (t *timedDict) Clone() Object {
	c := &timedDict{}
	c.init(t.table.arena, t.table.hash, c)
	c.times = ranking{arena: t.table.arena, object: c.number()}
	t.copyTo(&c.members, func(from, _ handle) {
		c.setTime(t.name(from), t.time(from))
	})
	return c
}

func (t *timedDict) Release(budget int) (cost int, done bool) {
	cost, done = t.times.release(budget)
	if !done {
		return cost, false
	}
	more, done := t.release(budget - cost)
	return cost + more, done
}

// moved is called by compaction for a field, a leaf, or a part of the table.
func (t *timedDict) moved(from, to handle) {
	b := t.table.arena.block(to)
	switch {
	case b[atKind] == kindLeaf:
		t.times.moved(from, to)
		return
	case isMember(b) && t.time(to) != 0:
		// The block that the ranking still refers to is as it was.
		var s spot
		t.times.find(&s, scoreOfField(b), keyOf(b))
		t.times.replace(&s, to)
	}
	t.members.moved(from, to)
}

// time is that of the field at h, 0 if it has none.
func (t *timedDict) time(h handle) int64 { return expiryOf(t.table.arena.block(h)) }

// setTime gives a field a time, or takes it away when at is 0, and returns the one that
// it had.
func (t *timedDict) setTime(field []byte, at int64) (was int64) {
	t.setTimeIf(field, at, func(its int64, found bool) bool {
		was = its
		return found && was != at
	})
	return was
}

// setTimeIf is setTime if change agrees, which it must not for a missing field. A field that loses its
// time keeps the room for one.
func (t *timedDict) setTimeIf(field []byte, at int64, change func(was int64, found bool) bool) {
	hash := t.hash(field)
	p, h := t.table.find(hash, field)
	var was int64
	if h != 0 {
		was = t.time(h)
	}
	if !change(was, h != 0) {
		return
	}
	if t.frozen != nil {
		t.frozen.changing(&t.members, hash, field, h, true)
	}
	b := t.table.arena.block(h)
	if was != 0 {
		t.unlist(b)
	} else if !shapeOf(b).volatile {
		h = t.makeVolatile(p, h)
		b = t.table.arena.block(h)
	}
	if t.sequence++; at != t.lastTime {
		t.lastTime, t.sequence = at, 0
	}
	setExpiry(b, shapeOf(b), at, uint32(t.sequence))
	if at != 0 {
		var s spot
		score := scoreOfField(b)
		if walk := t.timesWalk(); walk != nil {
			walk.scoring(keyOf(b), nil, score)
		}
		t.times.find(&s, score, keyOf(b))
		t.times.insert(&s, item{score, h})
	}
}

// unlist takes the field at b, which has a time, out of the ranking.
func (t *timedDict) unlist(b []byte) {
	if walk := t.timesWalk(); walk != nil {
		walk.leaving(keyOf(b), scoreOfField(b))
	}
	var s spot
	t.times.find(&s, scoreOfField(b), keyOf(b))
	t.times.remove(&s)
}

// earliest is the earliest time of a field, 0 if none has one.
func (t *timedDict) earliest() int64 {
	if t.times.count == 0 {
		return 0
	}
	var s spot
	t.times.seek(&s, 0)
	return timeOfScore(t.times.item(&s).score)
}

// overwrite gives a field another value, and reports whether it has: only if the field can stay in its
// block, so that the ranking need not know.
func (t *timedDict) overwrite(field, value []byte) bool {
	h := t.find(field)
	if h == 0 || len(t.value(h)) != len(value) || t.table.arena.isLent(h) {
		return false
	}
	if t.frozen != nil {
		t.frozen.changing(&t.members, t.hash(field), field, h, true)
	}
	copy(t.value(h), value)
	return true
}

// remove takes a field out and returns its time, 0 if it had none.
func (t *timedDict) remove(field []byte) (was int64, removed bool) {
	hash := t.hash(field)
	p, h := t.table.find(hash, field)
	if h == 0 {
		return 0, false
	}
	if t.frozen != nil {
		t.frozen.changing(&t.members, hash, field, h, false)
	}
	if was = t.time(h); was != 0 {
		t.unlist(t.table.arena.block(h))
	}
	t.table.remove(hash, p)
	t.drop(h)
	return was, true
}

// makeVolatile moves the member at h, found at p, to a block with room for a time.
func (m *members) makeVolatile(p place, h handle) handle {
	a := m.table.arena
	was := shapeOf(a.block(h))
	want := was
	want.volatile = true
	target := a.alloc(want.size())
	old, b := a.block(h), a.block(target)
	b[atKind] = kindMember
	binary.LittleEndian.PutUint32(b[atObject:], m.table.object)
	setShape(b, want)
	moveContents(b, want, old, was)
	m.bytes += a.capacity(target)
	p.setHandle(target)
	m.drop(h)
	return target
}
