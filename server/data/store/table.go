package store

import "math/bits"

// A table is a hash table of handles: of the entries of a database, or of the members of a
// collection (members.go), which have their keys in the same place. It grows and shrinks by one
// bucket at a time (linear hashing, Litwin 1980). So there never are two tables, no write waits
// for more than one bucket to be split, and the memory per key is the same at every size.
//
// With 2^level <= buckets < 2^(level+1), the buckets below buckets-2^level have
// already been split: their keys are told apart by level+1 low bits of the hash,
// those of the others by level bits.
//
// The position of a key is its hash with the order of the bits reversed. A
// bucket holds exactly the keys of an interval of positions, and splitting and
// merging only halve and join intervals. So a walk over the positions from 0
// up (Scan, Cut) meets every key that stays, no matter what the table does in
// between.
type table struct {
	arena    *arena
	hash     *hasher
	segments []segment
	object   uint32 // number of the object that the table belongs to; 0: a database
	buckets  uint64 // in use; 0 before the first insertion
	level    uint
	count    int // entries
	tails    int // bytes of the tails of buckets
	longest  int // no bucket has more entries than this, with its tail
	expected int // entries that are about to come; until then the table does not shrink

	crowded *crowding // nil: no bucket has ever been crowded
}

const (
	// With nine entries for each bucket of ten slots, a bucket that is to be split soon has up to
	// 18, and one that has just been split a half of that. One entry in six is in a tail, and a
	// table takes 8.3 to 8.9 bytes an entry. With seven, one in twelve would be in a tail, and it
	// would take 9.7 to 10.1 bytes.
	splitAbove = 9
	mergeBelow = 4

	// entryShare is about what a table takes for each entry, in bytes.
	entryShare = 9
)

// index is the number of the bucket for a hash.
func (t *table) index(hash uint64) uint64 {
	mask := uint64(1)<<t.level - 1
	if i := hash & (mask<<1 | 1); i < t.buckets {
		return i
	}
	return hash & mask
}

// find looks a key up; the handle is 0 if it is not there.
func (t *table) find(hash uint64, key []byte) (place, handle) {
	if t.buckets == 0 {
		return place{}, 0
	}
	tag := tagOf(hash)
	b := t.bucket(t.index(hash))
	for set := b.candidates(tag); set != 0; set &= set - 1 {
		slot := bits.TrailingZeros32(set)
		if h := b.handle(slot); b.tag(slot) == tag && string(keyOf(t.arena.block(h))) == string(key) {
			return b.place(slot), h
		}
	}
	if b.linked() {
		l := t.tail(b)
		for i := 0; l.tag(i) != 0; i++ {
			if l.tag(i) != tag {
				continue
			}
			if h := l.place(i).handle(); string(keyOf(t.arena.block(h))) == string(key) {
				return l.place(i), h
			}
		}
	}
	return place{}, 0
}

// locate finds the place that holds h, whose key has the hash.
func (t *table) locate(hash uint64, h handle) (place, bool) {
	if t.buckets == 0 {
		return place{}, false
	}
	b := t.bucket(t.index(hash))
	for set := b.candidates(tagOf(hash)); set != 0; set &= set - 1 {
		if slot := bits.TrailingZeros32(set); b.handle(slot) == h {
			return b.place(slot), true
		}
	}
	if b.linked() {
		l := t.tail(b)
		for i := 0; l.tag(i) != 0; i++ {
			if p := l.place(i); p.handle() == h {
				return p, true
			}
		}
	}
	return place{}, false
}

// insert adds an entry whose key is not in the table. Places are void after it.
func (t *table) insert(hash uint64, h handle) {
	if t.buckets == 0 {
		t.addBucket()
	}
	t.put(t.bucket(t.index(hash)), tagOf(hash), h)
	t.count++
	if uint64(t.count) > t.buckets*splitAbove {
		t.split()
	}
}

// expect makes room for so many entries, unless the table is in use. They then come without
// splits, which would read the keys of all entries again and again. 0 says that they have come.
func (t *table) expect(entries int) {
	t.expected = entries
	if t.buckets > 0 || entries == 0 {
		return
	}
	t.buckets = uint64((entries + splitAbove - 1) / splitAbove)
	t.level, t.longest = uint(bits.Len64(t.buckets)-1), bucketSlots
	for t.room() < t.buckets {
		t.addRoom()
	}
}

// mostAhead bounds the room that growAhead makes, as a multiple of the entries that are at hand. So a
// number that a file or a client merely claims takes little memory.
const mostAhead = 16

// growAhead is expect for a table that may be in use, and a total that may be wrong. So many entries are about
// to be inserted. The table splits while its buckets are nearly empty, which reads a sixteenth of the keys
// that splits of full buckets would read.
func (t *table) growAhead(arriving, total int) {
	entries := min(total, mostAhead*(t.count+arriving))
	if t.buckets == 0 {
		t.expect(entries)
		t.expect(0)
	}
	// A table that has grown by insertions catches up over several calls, so that none takes long.
	for splits := mostAhead * arriving; splits > 0 && t.buckets*splitAbove < uint64(entries); splits-- {
		t.split()
	}
}

// sparse reports whether the table has many more buckets than it needs. That only happens when
// fewer entries have come than were expected.
func (t *table) sparse() bool {
	return t.expected == 0 && t.buckets > 1 && uint64(t.count) < t.buckets*mergeBelow
}

// remove takes the entry at p out. Places are void after it.
func (t *table) remove(hash uint64, p place) {
	t.fill(t.bucket(t.index(hash)), p)
	t.count--
	if t.sparse() {
		t.merge()
	}
}

func (t *table) put(b *bucket, tag byte, h handle) {
	if slot := b.freeSlot(); slot < bucketSlots && !b.linked() {
		b.set(slot, tag, h)
	} else {
		t.putTail(b, tag, h)
	}
}

// fill closes the gap that the entry at p leaves in bucket b, with the last entry of that.
func (t *table) fill(b *bucket, p place) {
	if b.linked() {
		l := t.tail(b)
		p.set(l.place(l.len() - 1).get())
		t.cutTail(b)
		return
	}
	last := b.lastUsed()
	p.set(b.place(last).get())
	b.clearSlot(last)
}

// release gives up the last bucket of an empty table.
func (t *table) release() {
	if t.count == 0 && t.buckets == 1 {
		t.dropBucket()
	}
}

// split grows the table by one bucket, to which about half of the entries of
// the next bucket in turn move.
func (t *table) split() {
	from := t.buckets - 1<<t.level
	bit := uint64(1) << t.level
	t.addBucket()
	low, high := t.bucket(from), t.bucket(t.buckets-1)
	var moving chain
	t.empty(low, &moving)
	// All keys are read before they are hashed, and before any of the branches below, which the processor
	// cannot predict: so it fetches their memory at the same time.
	slots := moving.slots()
	var seen byte
	for i := range slots {
		seen += t.arena.block(slots[i].h)[shortSize]
	}
	t.arena.fetched = seen
	for i := range slots {
		slots[i].high = t.hashOf(slots[i].h)&bit != 0
	}
	stay := 0
	for i := range slots {
		if !slots[i].high {
			slots[i], slots[stay] = slots[stay], slots[i]
			stay++
		}
	}
	t.putAll(low, slots[:stay])
	t.putAll(high, slots[stay:])
}

// merge shrinks the table by its last bucket, whose entries go back to the one
// that it was split from.
func (t *table) merge() {
	last := t.buckets - 1
	var moving chain
	t.empty(t.bucket(last), &moving)
	t.dropBucket()
	b := t.bucket(last - 1<<t.level)
	for _, s := range moving.slots() {
		t.put(b, s.tag, s.h)
	}
}

// A chain is the contents of a bucket and its tail. Nearly all fit the array, so that nothing is
// allocated.
type chain struct {
	near [4 * bucketSlots]slot
	n    int
	far  []slot
}

type slot struct {
	h    handle
	tag  byte
	high bool // of use to split
}

func (c *chain) add(s slot) {
	if c.n < len(c.near) {
		c.near[c.n] = s
		c.n++
		return
	}
	if c.far == nil {
		c.far = append(c.far, c.near[:]...)
	}
	c.far = append(c.far, s)
}

func (c *chain) slots() []slot {
	if c.far != nil {
		return c.far
	}
	return c.near[:c.n]
}

// empty moves the contents of bucket b to c, and frees its tail.
func (t *table) empty(b *bucket, c *chain) {
	for i := range bucketSlots {
		if tag := b.tag(i); tag != 0 {
			c.add(slot{h: b.handle(i), tag: tag})
		}
	}
	if b.linked() {
		l, i := t.tail(b), 0
		for ; l.tag(i) != 0; i++ {
			tag, h := l.place(i).get()
			c.add(slot{h: h, tag: tag})
		}
		t.recount(linkSlot+i, 0)
		t.freeTail(b.handle(linkSlot))
	}
	b.reset()
}

// visit calls f for every entry of bucket i and reports how many there were.
func (t *table) visit(i uint64, f func(handle)) int {
	b := t.bucket(i)
	n := 0
	for s := range bucketSlots {
		if b.tag(s) != 0 {
			n++
			f(b.handle(s))
		}
	}
	if b.linked() {
		l := t.tail(b)
		for i := 0; l.tag(i) != 0; i++ {
			f(l.place(i).handle())
			n++
		}
	}
	return n
}

// each calls f for every entry, until f returns false.
func (t *table) each(f func(handle) bool) {
	more := true
	for i := uint64(0); i < t.buckets && more; i++ {
		if t.buckets >= prefetchAbove {
			t.arena.fetched = t.fetch(t.bucket(i))
		}
		t.visit(i, func(h handle) { more = more && f(h) })
	}
}

// demolish takes up to about budget entries out of a table that is of no use any more, bucket
// by bucket from the last one, and calls free for each. Until the table is gone nothing else
// may be done with it.
func (t *table) demolish(budget int, free func(handle)) (cost int, done bool) {
	for t.buckets > 0 {
		if cost >= budget {
			return cost, false
		}
		var entries chain
		t.empty(t.bucket(t.buckets-1), &entries)
		t.dropBucket()
		for _, e := range entries.slots() {
			free(e.h)
		}
		t.count -= len(entries.slots())
		cost += 1 + len(entries.slots())
	}
	return cost, true
}

func (t *table) hashOf(h handle) uint64 { return t.hash.sum(keyOf(t.arena.block(h))) }

// position is where a key stands in the order in which tables are walked.
func position(hash uint64) uint64 { return bits.Reverse64(hash) }

// interval is the bucket that holds position p, the first position that it
// holds, and the first that it holds no more: 0 for the last bucket.
func (t *table) interval(p uint64) (i, first, end uint64) {
	i = t.index(bits.Reverse64(p))
	width := t.level
	if i >= 1<<t.level || i < t.buckets-1<<t.level {
		width++
	}
	first = bits.Reverse64(i)
	// A width of 0 bits is the whole circle; the shift by 64 then gives 0,
	// which is its end.
	return i, first, first + 1<<(64-width)
}

// random draws an entry, each with the same chance, given r; 0 if there is none.
// It draws slots of an imagined table in which each bucket has as many as the longest one,
// until it meets a taken one.
func (t *table) random(r uint64) handle {
	if t.count == 0 {
		return 0
	}
	for {
		r += golden
		i, _ := bits.Mul64(mix(r), t.buckets)
		r += golden
		n, _ := bits.Mul64(mix(r), uint64(t.longest))
		if found := t.nth(t.bucket(i), int(n)); found != 0 {
			return found
		}
	}
}

// nth is the entry in slot n of a bucket, whose slots go on in its tail; 0 if that is free.
func (t *table) nth(b *bucket, n int) handle {
	if b.linked() && n >= linkSlot {
		if l := t.tail(b); n-linkSlot < l.len() {
			return l.place(n - linkSlot).handle()
		}
	} else if n < bucketSlots && b.tag(n) != 0 {
		return b.handle(n)
	}
	return 0
}

// walk calls f for every entry of the bucket that holds position p, but for those
// that stand before p, and returns the position to go on from: 0 at the end.
// The table has buckets.
func (t *table) walk(p uint64, f func(handle)) (end uint64) {
	i, first, end := t.interval(p)
	if first == p {
		t.visit(i, f)
		return end
	}
	// The table has shrunk since the walk came to p, and the bucket that began
	// there was merged with one that has been walked.
	t.visit(i, func(h handle) {
		if position(t.hashOf(h)) >= p {
			f(h)
		}
	})
	return end
}
