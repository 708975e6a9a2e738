package store

// Walks that rule most entries out in a tight loop, and call their visitor only for the rest.

// usualSlots is more entries than nearly any bucket has with its tail.
const usualSlots = 3 * bucketSlots

// appendHandles appends the entries of bucket i.
func (t *table) appendHandles(handles []handle, i uint64) []handle {
	b := t.bucket(i)
	for s := range bucketSlots {
		if b.tag(s) != 0 {
			handles = append(handles, b.handle(s))
		}
	}
	if b.linked() {
		for l, s := t.tail(b), 0; l.tag(s) != 0; s++ {
			handles = append(handles, l.place(s).handle())
		}
	}
	return handles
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
	for _, h := range t.appendHandles(make([]handle, 0, usualSlots), i) {
		if b := t.arena.block(h); b[atFlags]&flagVolatile != 0 || Type(b[atKind]>>4) == wanted || isTimed(b[atKind]) {
			visit(Entry{t.arena, h})
		} else {
			skipped++
		}
	}
	return position(end), skipped
}

// eachCandidate visits the entries that another table, which is not empty, may have too, until visit
// returns false. All tables of a keyspace hash alike, so a key has the same position and the same tag in
// both. That rules out some 19 in 20 of the keys that the other one lacks, without a look at any key.
func (t *table) eachCandidate(other *table, visit func(handle) bool) {
	for i := range t.buckets {
		if !t.sieve(other, i, visit) {
			return
		}
	}
}

// sieve is eachCandidate for bucket i. It reports whether visit wants more.
func (t *table) sieve(other *table, i uint64, visit func(handle) bool) bool {
	var tags tagSet
	_, first, end := t.interval(position(i))
	tags.addInterval(other, first, end)
	b := t.bucket(i)
	for s := range bucketSlots {
		if tags[b.tag(s)] && !visit(b.handle(s)) {
			return false
		}
	}
	if b.linked() {
		for l, s := t.tail(b), 0; l.tag(s) != 0; s++ {
			if tags[l.tag(s)] && !visit(l.place(s).handle()) {
				return false
			}
		}
	}
	return true
}

// A tagSet says which tags occur.
type tagSet [256]bool

// addInterval adds the tags of the buckets that hold the positions from p up to end, where 0 is the end
// of all positions.
func (s *tagSet) addInterval(t *table, p, end uint64) {
	for more := true; more; more = p != 0 && (p < end || end == 0) {
		var i uint64
		i, _, p = t.interval(p)
		b := t.bucket(i)
		for slot := range bucketSlots {
			s[b.tag(slot)] = true
		}
		if b.linked() {
			for l, e := t.tail(b), 0; l.tag(e) != 0; e++ {
				s[l.tag(e)] = true
			}
		}
	}
	s[0] = false // of free slots
}

// maySieve reports whether another table is small enough that reading all its tags can pay.
func (t *table) maySieve(other *table) bool { return other.buckets <= 4*t.buckets }

// sievePays is maySieve for a caller that has a better order to walk in than the table's: the tags must
// also rule out most of a sample.
func (t *table) sievePays(other *table) bool {
	const sample = 4 // buckets
	if t.buckets < 4*sample || !t.maySieve(other) {
		return false
	}
	room, all, left := make([]handle, 0, usualSlots), 0, 0
	for i := range uint64(sample) {
		all += len(t.appendHandles(room, i))
		t.sieve(other, i, func(handle) bool {
			left++
			return true
		})
	}
	return 2*left < all
}
