package store

// All tables of a keyspace use the same hash, so a member has the same position and the same tag in each
// of them. An intersection can therefore rule out most members by comparing the tags of two tables,
// without reading or hashing these members.

// similarSize is how many times larger the other table may be, so that reading all its tags still pays.
const similarSize = 3

// A tagSet says which tags occur.
type tagSet [256]bool

// eachCandidate is eachName, but leaves out most of the members that other lacks. other is not empty.
func (m *members) eachCandidate(other *members, visit func(name []byte) bool) {
	t := &m.table
	for i := range t.buckets {
		var tags tagSet
		_, first, end := t.interval(position(i))
		tags.addInterval(&other.table, first, end)
		b := t.bucket(i)
		for slot := range bucketSlots {
			if tags[b.tag(slot)] && !visit(m.name(b.handle(slot))) {
				return
			}
		}
		if !b.linked() {
			continue
		}
		for l, e := t.tail(b), 0; l.tag(e) != 0; e++ {
			if tags[l.tag(e)] && !visit(m.name(l.place(e).handle())) {
				return
			}
		}
	}
}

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
