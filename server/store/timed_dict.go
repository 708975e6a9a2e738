package store

import "encoding/binary"

// A timedDict is a large hash some of whose fields have a time. Such a field is laid out
// like a key with an expiry time, and listed by that time.
type timedDict struct {
	dict
	times ranking
}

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
		t.times.find(&s, float64(t.time(to)), keyOf(b))
		t.times.replace(&s, to)
	}
	t.members.moved(from, to)
}

// time is that of the field at h, 0 if it has none.
func (t *timedDict) time(h handle) int64 { return expiryOf(t.table.arena.block(h)) }

// setTime gives a field a time, or takes it away when at is 0, and returns the one that
// it had.
func (t *timedDict) setTime(field []byte, at int64) (was int64) {
	p, h := t.table.find(t.hash(field), field)
	if h == 0 {
		return 0
	}
	was = t.time(h)
	if was == at {
		return was
	}
	if t.frozen != nil {
		t.frozen.changing(&t.members, t.hash(field), field, h, true)
	}
	var s spot
	if was != 0 {
		t.times.find(&s, float64(was), field)
		t.times.remove(&s)
	}
	if was == 0 || at == 0 {
		h = t.relay(p, h, at != 0)
	}
	if at != 0 {
		b := t.table.arena.block(h)
		setExpiry(b, shapeOf(b), at, 0)
		t.times.find(&s, float64(at), keyOf(b))
		t.times.insert(&s, item{float64(at), h})
	}
	return was
}

// overwrite gives a field another value, and reports whether it has: only if the field can stay in its
// block, so that the ranking need not know.
func (t *timedDict) overwrite(field, value []byte) bool {
	h := t.find(field)
	if h == 0 || len(t.value(h)) != len(value) || t.table.arena.isLent(h) {
		return false
	}
	t.put(field, value)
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
		var s spot
		t.times.find(&s, float64(was), field)
		t.times.remove(&s)
	}
	t.table.remove(hash, p)
	t.drop(h)
	return was, true
}

// relay moves the member at h, found at p, to a block with or without room for a time.
func (m *members) relay(p place, h handle, volatile bool) handle {
	a := m.table.arena
	was := shapeOf(a.block(h))
	want := was
	want.volatile = volatile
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
