package store

// A schedule lists the hashes of a database that have fields with a time, by the
// earliest of these times. It is a ranking of their entries, and an Object so that
// compaction finds the leaves.
type schedule struct{ ranking }

func (o *schedule) Size() int { return o.bytes() }

// Clone is never called: a schedule belongs to no entry.
func (o *schedule) Clone() Object { panic("store: a schedule cannot be copied") }

func (o *schedule) Release(budget int) (cost int, done bool) { return o.release(budget) }

// schedule lists the timed entry at h, unless no field has a time.
func (s *space) schedule(h handle) {
	b := s.ks.arena.block(h)
	next := nextTimeOf(b)
	if next == 0 {
		return
	}
	if s.timed == nil {
		s.timed = &schedule{ranking{arena: s.ks.arena}}
		s.timed.object = s.ks.arena.objects.enter(s.timed)
	}
	var at spot
	s.timed.find(&at, float64(next), keyOf(b))
	s.timed.insert(&at, item{float64(next), h})
}

// unschedule takes the timed entry at h off the list, before it changes.
func (s *space) unschedule(h handle) {
	b := s.ks.arena.block(h)
	if next := nextTimeOf(b); next != 0 {
		var at spot
		s.timed.find(&at, float64(next), keyOf(b))
		s.timed.remove(&at)
	}
}

// reschedule is called when a timed entry has moved to another block. The old one is
// unchanged.
func (s *space) reschedule(from, to handle) {
	b := s.ks.arena.block(from)
	if next := nextTimeOf(b); next != 0 {
		var at spot
		s.timed.find(&at, float64(next), keyOf(b))
		s.timed.replace(&at, to)
	}
}

// NextTimed is the hash with the field whose time comes first, and that time in Unix
// milliseconds, if any field has one.
func (db *DB) NextTimed() (e Entry, at int64, ok bool) {
	const mostHidden = 128 // behind more, fields are removed when they are read, or when the move has ended
	for rank := range min(db.TimedLen(), mostHidden) {
		var first spot
		db.space.timed.seek(&first, rank)
		it := db.space.timed.item(&first)
		if e := (Entry{db.ks.arena, it.member}); !db.ks.Hides(e.Key()) {
			return e, int64(it.score), true
		}
	}
	return Entry{}, 0, false
}

// TimedLen is the number of hashes with fields that have a time.
func (db *DB) TimedLen() int {
	if db.space.timed == nil {
		return 0
	}
	return db.space.timed.count
}
