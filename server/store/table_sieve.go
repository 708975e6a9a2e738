package store

// Walks that rule most entries out in a tight loop, and call their visitor only for the rest.

// usualSlots is more entries than nearly any bucket has with its tail.
const usualSlots = 3 * bucketSlots

// appendSlots appends the entries of bucket i.
func (t *table) appendSlots(slots []slot, i uint64) []slot {
	b := t.bucket(i)
	for s := range bucketSlots {
		if tag := b.tag(s); tag != 0 {
			slots = append(slots, slot{h: b.handle(s), tag: tag})
		}
	}
	if b.linked() {
		for l, s := t.tail(b), 0; l.tag(s) != 0; s++ {
			slots = append(slots, slot{h: l.place(s).handle(), tag: l.tag(s)})
		}
	}
	return slots
}

// ScanFor is Scan for a caller that looks for keys of one type, and for expired keys. It may skip
// others, and returns how many it has skipped.
func (db *DB) ScanFor(wanted Type, cursor uint64, visit func(Entry)) (next uint64, skipped int) {
	t := &db.space.table
	if t.buckets == 0 {
		return 0, 0
	}
	i, first, end := t.interval(position(cursor))
	if first != position(cursor) { // the table has shrunk
		return db.Scan(cursor, visit), 0
	}
	for _, s := range t.appendSlots(make([]slot, 0, usualSlots), i) {
		if b := t.arena.block(s.h); b[atFlags]&flagVolatile != 0 || Type(b[atKind]>>4) == wanted || isTimed(b[atKind]) {
			visit(Entry{t.arena, s.h})
		} else {
			skipped++
		}
	}
	return position(end), skipped
}

// candidatesIn returns the entries of bucket i that another table, which is not empty, may have too.
// All tables of a keyspace hash alike, so a key has the same position and the same tag in both. That
// rules out some 19 in 20 of the keys that the other one lacks, without a look at any key.
func (t *table) candidatesIn(other *table, i uint64, room []slot) []slot {
	var tags [256]bool
	_, p, end := t.interval(position(i))
	for more := true; more; more = p-1 < end-1 { // an end of 0 is the highest
		var j uint64
		j, _, p = other.interval(p)
		for _, s := range other.appendSlots(room[:0], j) {
			tags[s.tag] = true
		}
	}
	candidates := room[:0]
	for _, s := range t.appendSlots(room[:0], i) {
		if tags[s.tag] {
			candidates = append(candidates, s)
		}
	}
	return candidates
}

// sievePays reports whether candidatesIn is faster than to look up every key: the other table is not
// much larger, and its tags rule out most of a sample.
func (t *table) sievePays(other *table) bool {
	const sample, larger = 4, 4 // buckets; times as many
	if t.buckets < 4*sample || other.buckets > larger*t.buckets {
		return false
	}
	room, all, left := make([]slot, 0, usualSlots), 0, 0
	for i := range uint64(sample) {
		all += len(t.appendSlots(room, i))
		left += len(t.candidatesIn(other, i, room))
	}
	return 2*left < all
}
