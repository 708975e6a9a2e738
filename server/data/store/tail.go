package store

import "math/bits"

// A tail holds the entries for which a bucket has no slots. Most buckets that need one have few
// such entries, so it is a small block at first, and moves to larger ones:
//
//	bytes 0 to 3  the mark, as that of a bucket
//	then 6 bytes for each entry: its tag and its handle
//	then 0
type tail []byte

const (
	tailHead  = 4
	tailEntry = 1 + handleBytes
	tailLeast = 24 // bytes of a tail, which has room for three entries; it grows by doubling
)

// tailSize is how many bytes n entries need.
func tailSize(n int) int { return tailHead + n*tailEntry + 1 }

// tail is that of a bucket that is linked to one.
func (t *table) tail(b *bucket) tail { return tail(t.arena.block(b.handle(linkSlot))) }

// tag is that of an entry; 0 behind the last one.
func (l tail) tag(i int) byte { return l[tailHead+i*tailEntry] }

func (l tail) len() int {
	n := 0
	for l.tag(n) != 0 {
		n++
	}
	return n
}

func (l tail) place(i int) place {
	at := tailHead + i*tailEntry
	return place{&l[at], (*[handleBytes]byte)(l[at+1:])}
}

// end makes n the number of entries.
func (l tail) end(n int) { l[tailHead+n*tailEntry] = 0 }

// newTail is a block for n entries.
func (t *table) newTail(n int) handle {
	size := tailLeast
	for size < tailSize(n) {
		size *= 2
	}
	h := t.arena.alloc(size)
	mark(t.arena.block(h), t.object)
	t.countTail(h, 1)
	return h
}

func (t *table) freeTail(h handle) {
	t.countTail(h, -1)
	t.arena.free(h)
}

func (t *table) countTail(h handle, sign int) {
	size := sign * t.arena.capacity(h)
	t.tails += size
	if t.object == 0 {
		t.arena.tails += size
	}
}

// putTail adds an entry to a bucket that has no free slot.
func (t *table) putTail(b *bucket, tag byte, h handle) {
	if !b.linked() {
		link := t.newTail(2)
		l := tail(t.arena.block(link))
		l.place(0).set(b.tag(linkSlot), b.handle(linkSlot))
		l.end(1)
		b.link(link)
	}
	link := b.handle(linkSlot)
	l := tail(t.arena.block(link))
	n := l.len()
	if tailSize(n+1) > t.arena.capacity(link) {
		more := t.newTail(n + 1)
		copy(t.arena.block(more), l[:tailSize(n)])
		t.freeTail(link)
		b.setHandle(linkSlot, more)
		l = t.arena.block(more)
	}
	l.place(n).set(tag, h)
	l.end(n + 1)
	t.recount(linkSlot+n, linkSlot+n+1)
}

// putAll gives a bucket, which is empty, its entries.
func (t *table) putAll(b *bucket, entries []slot) {
	if len(entries) > bucketSlots {
		more := entries[linkSlot:]
		entries = entries[:linkSlot]
		link := t.newTail(len(more))
		l := tail(t.arena.block(link))
		for i, e := range more {
			l.place(i).set(e.tag, e.h)
		}
		l.end(len(more))
		b.link(link)
		t.recount(0, linkSlot+len(more))
	}
	for i, e := range entries {
		b.set(i, e.tag, e.h)
	}
}

// cutTail takes the last entry of a bucket's tail out. A tail has at least two entries: the one
// that would be left takes the place of the link.
func (t *table) cutTail(b *bucket) {
	l := t.tail(b)
	n := l.len() - 1
	l.end(n)
	t.recount(linkSlot+n+1, linkSlot+n)
	if n == 1 {
		link := b.handle(linkSlot)
		b.unlink()
		b.place(linkSlot).set(l.place(0).get())
		t.freeTail(link)
	}
}

// crowdedFrom is how many entries make a bucket crowded, a power of two. Chance alone does not bring so many
// together. A client does that adds or deletes keys in the order of a scan: of 20 million, some 13,000 share a bucket
// for a while. If table.longest stayed at that, each random draw would take 1,500 attempts from then on.
const crowdedFrom = 64

// A crowding counts the buckets of a table by how many bits entries/crowdedFrom has: [1] those with 64 to 127
// entries, [2] those with 128 to 255. [0] has no meaning.
type crowding [32]int32

// recount is called when the number of entries changes in a bucket that has or had a tail.
func (t *table) recount(was, now int) {
	t.longest = max(t.longest, now)
	if max(was, now) >= crowdedFrom {
		t.recountCrowded(was, now)
	}
}

func (t *table) recountCrowded(was, now int) {
	if t.crowded == nil {
		t.crowded = new(crowding)
	}
	t.crowded[bits.Len(uint(was/crowdedFrom))]--
	t.crowded[bits.Len(uint(now/crowdedFrom))]++
	top := bits.Len(uint(t.longest / crowdedFrom))
	for top > 0 && t.crowded[top] == 0 {
		top--
	}
	t.longest = min(t.longest, crowdedFrom<<top-1)
}

// tailMoved is called when compaction has copied a tail from one block to another. It reports
// whether it is one of this table.
func (t *table) tailMoved(from, to handle) bool {
	if t.buckets == 0 {
		return false
	}
	// The entries of a tail tell whose it is.
	b := t.bucket(t.index(t.hashOf(tail(t.arena.block(to)).place(0).handle())))
	if !b.linked() || b.handle(linkSlot) != from {
		return false
	}
	b.setHandle(linkSlot, to)
	return true
}
