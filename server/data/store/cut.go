package store

// Cut is an iteration over the whole Keyspace as it was at the moment of the
// call of Keyspace.Cut.
//
// It walks the tables by position. An entry that the walk has yet to reach is *settled* if the
// cut does not need it any more, because it was emitted before a change or is newer than the
// cut. A settled entry is marked with the number of the cut. Entries that the walk has passed
// need no mark, and the walk removes the marks that it meets. So a complete cut leaves no
// marks; an aborted one may. No number is used again before a complete cut, or a sweep, has
// removed all marks.
//
// A large object is emitted in parts. It is frozen when the walk reaches it or before it
// changes, whichever comes first. The walk then continues with that object, even if its key is
// deleted, before it looks at other entries. So it does with a large string, which it borrows.
type Cut struct {
	// Parts, unless nil, is called for every entry whose value is an object, before emit
	// is. It either calls e.Freeze and returns a function that continues with the frozen
	// value, or it returns nil and leaves the entry to emit. Step calls the returned
	// function with an approximate number of elements to emit; it returns whether these
	// were the last. Only one object is continued at a time, while emit and Parts may be
	// called for others in between.
	//
	// It is also called for every string that can be lent. There is nothing to freeze then:
	// the bytes of e.StringBytes stay as they are until the last part.
	Parts func(db int, e Entry) (more func(n int) (done bool))
	// Yielded, unless nil, lets another cut take the place of this one. It is called when that has
	// aborted this one.
	Yielded func()

	ks     *Keyspace
	emit   func(db int, e Entry)
	spaces []*space // yet to be walked; the first one is under way

	enough  bool   // the step under way ends early
	parts   []part // the objects that are being emitted in parts, the first one first
	cleared int    // about how many bytes the detached ones among spaces have
}

// A part is what is left to be emitted of an object or a string.
type part struct {
	more   func(n int) (done bool)
	frozen *Frozen // of an object
	loan   LoanID  // of a string
}

// cutProgress is how far the active cut has come with a space.
type cutProgress struct {
	waiting  bool   // the cut has yet to walk positions from next on
	next     uint64 // position
	walked   bool   // to the end, but what was begun last is not complete
	db       int    // number of the database at the time of the cut
	detached bool   // no database refers to the space any more
	bytes    int    // about how many it has, if it is detached
}

// cutMarks is which numbers entries may be marked with.
type cutMarks struct {
	current byte // the active cut's, or the last one's; no entry is marked with a higher one
}

const maxMark = 255

// Cut begins a snapshot of exactly this moment. emit is called once for every
// entry of the moment, with the number that its database had and with the value
// and the expiry time that the entry had: from Cut.Step, or from a mutation,
// just before it touches an entry that Step has not come to yet. emit must not
// call anything that mutates the Keyspace.
//
// Keys come in no particular order, and entries of different databases can be
// interleaved. The error is ErrCutActive.
func (k *Keyspace) Cut(emit func(db int, e Entry)) (*Cut, error) {
	if active := k.cut; active != nil {
		if active.Yielded == nil {
			return nil, ErrCutActive
		}
		active.Abort()
		active.Yielded()
	}
	if k.marks.current == maxMark {
		k.sweepMarks()
	}
	k.marks.current++
	c := &Cut{ks: k, emit: emit}
	for _, db := range k.dbs {
		if db.Len() > 0 {
			db.space.cut = cutProgress{waiting: true, db: db.id}
			c.spaces = append(c.spaces, db.space)
		}
	}
	k.cut = c
	return c, nil
}

// Step continues the walk by about maxEntries entries, or elements of a large one. It reports
// whether the cut is complete; then every entry has been emitted.
func (c *Cut) Step(maxEntries int) (done bool) {
	for {
		if len(c.parts) == 0 && c.walked() {
			break
		}
		if maxEntries <= 0 || c.enough {
			c.enough = false
			return false
		}
		if len(c.parts) > 0 {
			if p := c.parts[0]; p.more(maxEntries) {
				c.release(p)
				c.parts = c.parts[1:]
			}
			maxEntries = 0
			continue
		}
		s := c.spaces[0]
		n, ended := s.cutBucket(c)
		maxEntries -= 1 + n
		s.cut.walked = ended
	}
	if c.ks.cut == c {
		c.ks.cut = nil
		c.ks.marks.current = 0
	}
	return true
}

// walked leaves the spaces whose walk is complete, and reports whether none remain.
func (c *Cut) walked() bool {
	for len(c.spaces) > 0 {
		if s := c.spaces[0]; s.table.count > 0 && !s.cut.walked {
			return false
		}
		c.leave()
	}
	return true
}

// Advance emits a key now, or begins to, if the cut has yet to. It is no mutation.
func (c *Cut) Advance(db *DB, key []byte) { db.space.lookup(c.ks.hash.sum(key), key) }

// Enough ends a Step early. emit calls it when it has emitted a lot.
func (c *Cut) Enough() { c.enough = true }

// Kept is about how many bytes of old strings wait for their turn because their keys have changed. It
// leaves out a string that did not have to wait: every cut has to get through its largest value.
func (c *Cut) Kept() int { return c.ks.arena.loans.queued }

// Settled is about how many bytes of the Go heap hold the names of elements that have changed ahead of the walk
// through a large collection, and the times that such fields had.
func (c *Cut) Settled() int { return c.ks.arena.objects.settled }

// Withheld is about how many bytes of MemoryStats.Used would be free without the active cut: collections
// that were deleted, nodes that lists and streams have lost, and databases that were cleared. It takes no
// time to ask for.
func (k *Keyspace) Withheld() int {
	if k.cut == nil {
		return 0
	}
	return k.arena.objects.withheld + k.cut.cleared
}

// release lets go of a value that is not emitted any further.
func (c *Cut) release(p part) {
	if p.frozen != nil {
		p.frozen.Thaw()
		return
	}
	c.ks.arena.dequeue(handle(p.loan))
	c.ks.Return(p.loan)
}

// Abort ends the cut early. Nothing is emitted any more.
func (c *Cut) Abort() {
	for _, p := range c.parts {
		c.release(p)
	}
	c.parts = nil
	for len(c.spaces) > 0 {
		c.leave()
	}
	if c.ks.cut == c {
		c.ks.cut = nil
	}
}

// leave ends the walk of the first space.
func (c *Cut) leave() {
	s := c.spaces[0]
	c.spaces = c.spaces[1:]
	detached := s.cut.detached
	c.cleared -= s.cut.bytes
	s.cut = cutProgress{}
	if detached {
		c.ks.discard(s)
	}
}

// cutBucket emits what is not settled of the bucket that the walk has come to, and
// walks on. It returns the number of entries looked at, and whether the walk has come
// to its end.
func (s *space) cutBucket(c *Cut) (n int, ended bool) {
	current := c.ks.marks.current
	c.ks.arena.fetched = s.table.fetchValues(s.cut.next) + s.table.fetchAfter(s.cut.next)
	s.cut.next = s.table.walk(s.cut.next, func(h handle) {
		n++
		b := s.table.arena.block(h)
		mark := b[atSettled]
		if mark != 0 {
			b[atSettled] = 0
		}
		if mark != current {
			c.take(s.cut.db, b, Entry{s.table.arena, h})
		}
	})
	return n, s.cut.next == 0
}

// take emits an entry, or begins to if its value is large.
func (c *Cut) take(db int, b []byte, e Entry) {
	var p part
	object := isObject(b[atKind])
	if c.Parts != nil && (object || b[atFlags]&flagLong != 0 && e.Type() == TypeString && stringLen(b) >= LeastLoan) {
		p.more = c.Parts(db, e)
	}
	switch {
	case p.more == nil:
		c.emit(db, e)
		return
	case object:
		p.frozen = c.ks.arena.objects.frozen[objectNumber(b)]
	default:
		p.loan = c.ks.Lend(e)
		if len(c.parts) > 0 {
			c.ks.arena.enqueue(e.h)
		}
	}
	c.parts = append(c.parts, p)
}

// beyond reports whether the walk of an active cut has yet to come to a key.
func (s *space) beyond(hash uint64) bool {
	return s.cut.waiting && !s.cut.walked && position(hash) >= s.cut.next
}

// preserve lets an active cut emit an entry before it changes, if the cut still needs it.
func (s *space) preserve(h handle, hash uint64) {
	if !s.beyond(hash) {
		return
	}
	if b := s.ks.arena.block(h); b[atSettled] != s.ks.marks.current {
		b[atSettled] = s.ks.marks.current
		s.ks.cut.take(s.cut.db, b, Entry{s.ks.arena, h})
	}
}

// settle marks an entry that is about to join the table as new, so that the cut does not emit
// it. Where the walk has passed, it removes any mark, which a later cut could take for its own.
func (s *space) settle(b []byte, hash uint64) {
	b[atSettled] = 0
	if s.beyond(hash) {
		b[atSettled] = s.ks.marks.current
	}
}

// sweepMarks takes all marks off, so that their numbers can be used again. It
// takes a time proportional to the number of keys, but comes only after 255
// aborted cuts with no complete one in between.
func (k *Keyspace) sweepMarks() {
	for _, db := range k.dbs {
		db.Each(func(e Entry) bool {
			e.block()[atSettled] = 0
			return true
		})
	}
	k.marks.current = 0
}
