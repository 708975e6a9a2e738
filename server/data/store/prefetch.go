package store

import "math/bits"

// PrefetchBatch is how many hashes Prefetch takes at once.
const PrefetchBatch = 16

// prefetchAbove is the number of buckets of a table that, with its entries, has no
// room in a processor's own cache.
const prefetchAbove = 1 << 10

// PrefetchPays reports whether Prefetch can be of use: in a small keyspace everything
// is near in any case.
func (db *DB) PrefetchPays() bool { return db.space.table.buckets >= prefetchAbove }

// Prefetch loads the memory that Find will read for up to PrefetchBatch hashes (the rest
// is ignored) into the processor's caches, and changes nothing.
//
// In a large keyspace nearly all of the time of a Find is spent waiting for two lines of
// memory, of which the second is known only when the first has come. A caller that knows
// several keys in advance, as with a pipeline of commands, can make the processor wait
// for all of them at once.
func (db *DB) Prefetch(hashes []Hash) { db.space.table.prefetch(hashes) }

// Anticipate prepares a large hash, set or sorted set for the next PrefetchBatch names, which are every step-th of the
// elements: it loads their buckets into the processor's caches. total is how many names the collection is said to have
// in the end, or 0 if that is unknown. The table grows towards it, in proportion to the names that do arrive.
func (w *edit) Anticipate(elements [][]byte, step, total int) {
	if len(elements) == 0 || !w.isLarge() {
		return
	}
	var m *members
	if z, ok := w.arena().objectOf(w.block()).(*sortedSet); ok {
		m = &z.members
	} else {
		m = &w.dict().members
	}
	if total > m.len() {
		m.table.growAhead(min(len(elements)/step, PrefetchBatch), total)
	}
	m.prefetch(elements, step)
}

// prefetch is DB.Prefetch for up to PrefetchBatch members. Their names are every step-th of the elements.
func (m *members) prefetch(elements [][]byte, step int) {
	if m.table.buckets < prefetchAbove || len(elements) <= step {
		return
	}
	var hashes [PrefetchBatch]Hash
	n := 0
	for ; n < len(hashes) && n*step < len(elements); n++ {
		hashes[n] = Hash(m.hash(elements[n*step]))
	}
	m.table.prefetch(hashes[:n])
}

func (t *table) prefetch(hashes []Hash) {
	if t.buckets == 0 {
		return
	}
	var buckets [PrefetchBatch]*bucket
	var tails [PrefetchBatch]tail
	n := min(len(hashes), PrefetchBatch)
	var seen byte // keeps the compiler from leaving the reads out
	for i, h := range hashes[:n] {
		buckets[i] = t.bucket(t.index(uint64(h)))
		seen |= buckets[i][0]
	}
	for i, h := range hashes[:n] {
		b := buckets[i]
		if set := b.candidates(tagOf(uint64(h))); set != 0 {
			if e := b.handle(bits.TrailingZeros32(set)); e != 0 {
				seen |= t.arena.block(e)[atFlags]
			}
		} else if b.linked() {
			tails[i] = t.tail(b)
			seen |= tails[i][0]
		}
	}
	// Of the entries that are in tails, the memory is known only now.
	for i, l := range tails[:n] {
		if l == nil {
			continue
		}
		for e := 0; l.tag(e) != 0; e++ {
			if l.tag(e) == tagOf(uint64(hashes[i])) {
				seen |= t.arena.block(l.place(e).handle())[atFlags]
				break
			}
		}
	}
	t.arena.fetched = seen
}

// fetchAfter loads the entries of the bucket behind the one that holds position p, for a walk that
// comes to them next. The processor fetches all of them at the same time, and works on meanwhile.
func (t *table) fetchAfter(p uint64) (seen byte) {
	if t.buckets < prefetchAbove {
		return 0
	}
	_, _, next := t.interval(p)
	if next == 0 {
		return 0
	}
	i, _, after := t.interval(next)
	return t.fetch(t.bucket(i)) + t.bucket(t.index(bits.Reverse64(after)))[0]
}

// fetchValues loads what follows the beginnings of the entries in the bucket that holds position p, for a walk that
// copies them. A copy would wait for the memory of one entry after the other.
func (t *table) fetchValues(p uint64) (seen byte) {
	const line, most = 64, 1024 // the processor follows a longer copy by itself
	if t.buckets < prefetchAbove {
		return 0
	}
	i, _, _ := t.interval(p)
	b := t.bucket(i)
	for slot := range bucketSlots {
		if h := b.handle(slot); h != 0 {
			block := t.arena.block(h)[:min(t.arena.capacity(h), most)]
			for at := line; at < len(block); at += line {
				seen += block[at]
			}
		}
	}
	return seen
}

// fetch loads the entries of a bucket, all at the same time. Whoever looks at one after the other
// waits for the memory of each.
func (t *table) fetch(b *bucket) (seen byte) {
	for slot := range bucketSlots {
		if h := b.handle(slot); h != 0 {
			seen += t.arena.block(h)[0]
		}
	}
	if b.linked() {
		l := t.tail(b)
		for i := 0; l.tag(i) != 0; i++ {
			seen += t.arena.block(l.place(i).handle())[0]
		}
	}
	return seen
}
