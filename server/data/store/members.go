package store

import "encoding/binary"

// members is a hash table of names with values: the fields of a hash, the members of a set or
// of a sorted set. It uses the same table as a database (table.go): it has few pointers, grows
// and shrinks by a bucket at a time, and is walked with SCAN's guarantees.
//
// A member is one block of the arena in the layout of an entry (layout.go): the name takes the
// place of the key, and bytes 2 to 5, which a member does not need otherwise, have the number
// of its object. So a member of 12 bytes with a value of 10 takes 32 bytes and 9 more of the
// table.
//
// Members are referred to by handles. Compaction moves members, and with them
// changes their handles: an object that keeps handles elsewhere (a sorted set, in
// its order) has a method moved of its own, corrects them there, and calls
// members.moved for the table.
type members struct {
	table  table
	bytes  int     // of the blocks of all members
	frozen *Frozen // of a hash or a set: must be called before a member changes; nil: there is none
}

const (
	// kindMember, in the high half of a block's first byte, is beyond all types.
	kindMember = 7 << 4
	atObject   = 2
)

func isMember(b []byte) bool { return b[atKind]&0xF0 == kindMember }

// objectOfMember is the number of the object that the member in a block belongs to.
func objectOfMember(b []byte) uint32 { return binary.LittleEndian.Uint32(b[atObject:]) }

// init makes the members of owner, which embeds or holds m, and gives owner its
// number: owner.number has to return m.number().
func (m *members) init(a *arena, hash *hasher, owner Object) {
	*m = members{table: table{arena: a, hash: hash, object: a.objects.enter(owner)}}
}

func (m *members) number() uint32 { return m.table.object }

func (m *members) len() int { return m.table.count }

// size is the number of bytes that all takes.
func (m *members) size() int {
	return m.bytes + int(m.table.room())*bucketSize + m.table.tails
}

// name and value are those of the member at h, valid until something changes.
// The value may be modified, unless it is lent.
func (m *members) name(h handle) []byte  { return keyOf(m.table.arena.block(h)) }
func (m *members) value(h handle) []byte { return valueOf(m.table.arena.block(h)) }

func (m *members) hash(name []byte) uint64 { return m.table.hash.sum(name) }

// find returns the member with a name, 0 if there is none.
func (m *members) find(name []byte) handle {
	_, h := m.table.find(m.hash(name), name)
	return h
}

// insert adds a member that is not there yet, with room for a value of size bytes
// for the caller to fill in.
func (m *members) insert(name []byte, size int) (handle, []byte) {
	h, value := m.newMember(name, size)
	m.table.insert(m.hash(name), h)
	return h, value
}

func (m *members) newMember(name []byte, size int) (handle, []byte) {
	h := m.table.arena.alloc(shape{key: len(name), val: size}.size())
	return h, m.makeMember(h, name, size)
}

// makeMember writes all of a member to block h but its value, whose place it returns.
func (m *members) makeMember(h handle, name []byte, size int) []byte {
	a := m.table.arena
	want := shape{key: len(name), val: size}
	b := a.block(h)
	b[atKind] = kindMember
	binary.LittleEndian.PutUint32(b[atObject:], m.table.object)
	setShape(b, want)
	copy(b[want.keyAt():], name)
	m.bytes += a.capacity(h)
	return b[want.valAt():want.size():want.size()]
}

// put gives the member with a name a value, and reports whether it is new.
func (m *members) put(name, value []byte) (added bool) {
	hash := m.hash(name)
	p, h := m.table.find(hash, name)
	if m.frozen != nil {
		m.frozen.changing(m, hash, name, h, true)
	}
	if h == 0 {
		h, dst := m.newMember(name, len(value))
		copy(dst, value)
		m.table.insert(hash, h)
		return true
	}
	copy(m.resize(p, h, len(value)), value)
	return false
}

// resize gives the member at h, found at p, a value of another size, whose bytes
// are for the caller to fill in. The member may get another handle.
func (m *members) resize(p place, h handle, size int) []byte {
	a := m.table.arena
	b := a.block(h)
	want := shapeOf(b)
	if want.val == size && !a.isLent(h) {
		return valueOf(b)
	}
	want.val = size
	if was := shapeOf(b); a.suits(h, want.size()) && was.long() == want.long() {
		setShape(b, want)
		return valueOf(b)
	}
	target, value := m.newMember(keyOf(b), size)
	p.setHandle(target)
	m.drop(h)
	return value
}

func (m *members) drop(h handle) {
	m.bytes -= m.table.arena.capacity(h)
	m.table.arena.free(h)
}

// remove takes the member with a name out and reports whether it was there.
func (m *members) remove(name []byte) bool {
	hash := m.hash(name)
	p, h := m.table.find(hash, name)
	if h == 0 {
		return false
	}
	if m.frozen != nil {
		m.frozen.changing(m, hash, name, h, false)
	}
	m.table.remove(hash, p)
	m.drop(h)
	return true
}

// scan visits the members of one bucket and returns the cursor of the next, with
// the guarantees of DB.Scan. visit must not change anything.
func (m *members) scan(cursor uint64, visit func(handle)) (next uint64) {
	if m.table.buckets == 0 {
		return 0
	}
	return position(m.table.walk(position(cursor), visit))
}

// each visits every member until visit returns false. visit must not change
// anything but values in place.
func (m *members) each(visit func(handle) bool) { m.table.each(visit) }

// eachName and eachPair are each for callers that need only the bytes. They take one call for a member.
func (m *members) eachName(visit func(name []byte) bool) {
	var room [2 * blockBatch][]byte
	for blocks, next := m.blocksFrom(0, room[:0]); len(blocks) > 0; blocks, next = m.blocksFrom(next, room[:0]) {
		for _, b := range blocks {
			if !visit(keyOf(b)) {
				return
			}
		}
	}
}

func (m *members) eachPair(visit func(name, value []byte) bool) {
	var room [2 * blockBatch][]byte
	for blocks, next := m.blocksFrom(0, room[:0]); len(blocks) > 0; blocks, next = m.blocksFrom(next, room[:0]) {
		for _, b := range blocks {
			if !visit(keyOf(b), valueOf(b)) {
				return
			}
		}
	}
}

// blockBatch is enough blocks to keep a processor fetching as many at once as it can.
const blockBatch = 32

// blocksFrom appends the blocks of the members in bucket i and the following ones, until it has a batch,
// and loads them all at the same time. It returns the bucket to go on with.
func (m *members) blocksFrom(i uint64, blocks [][]byte) (batch [][]byte, next uint64) {
	t, a := &m.table, m.table.arena
	for ; i < t.buckets && len(blocks) < blockBatch; i++ {
		b := t.bucket(i)
		for slot := range bucketSlots {
			if b.tag(slot) != 0 {
				blocks = append(blocks, a.block(b.handle(slot)))
			}
		}
		if b.linked() {
			for l, e := t.tail(b), 0; l.tag(e) != 0; e++ {
				blocks = append(blocks, a.block(l.place(e).handle()))
			}
		}
	}
	var seen byte
	for _, b := range blocks {
		seen += b[0]
	}
	a.fetched = seen
	return blocks, i
}

// random draws a member, each with the same chance, given r; 0 if there is none.
func (m *members) random(r uint64) handle { return m.table.random(r) }

// copyTo adds all members to those of to, which has none. A visit, unless it is
// nil, is told of each with its old and its new handle.
func (m *members) copyTo(to *members, visit func(from, to handle)) {
	to.table.expect(m.len())
	defer to.table.expect(0)
	m.each(func(h handle) bool {
		value := m.value(h)
		c, dst := to.insert(m.name(h), len(value))
		copy(dst, value)
		if visit != nil {
			visit(h, c)
		}
		return true
	})
}

// fit ends table.expect, and shrinks the table if far fewer members have come than were expected.
func (m *members) fit() {
	m.table.expect(0)
	for m.table.sparse() {
		m.table.merge()
	}
}

// release is Object.Release.
func (m *members) release(budget int) (cost int, done bool) {
	return m.table.demolish(budget, m.drop)
}

// moved is called when compaction has copied a block of the table, or a member, to
// another block.
func (m *members) moved(from, to handle) {
	t := &m.table
	block := t.arena.block(to)
	if block[0]&bucketFlag == 0 {
		p, ok := t.locate(t.hashOf(to), from)
		if !ok {
			panic("store: a member is not in its table")
		}
		p.setHandle(to)
		return
	}
	if first := &t.segments[0]; first.h == from {
		size := len(first.mem)
		*first = segment{mem: block[:size:size], h: to}
		return
	}
	if !t.tailMoved(from, to) {
		panic("store: a tail is not in its table")
	}
}
