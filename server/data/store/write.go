package store

// keepExpiry, as an expiry time, leaves an existing key's as it is.
const keepExpiry = -1 << 63

// lookup finds a key that is about to change, and lets an active cut emit it first.
func (s *space) lookup(hash uint64, key []byte) (place, handle) {
	p, h := s.table.find(hash, key)
	if h != 0 {
		s.preserve(h, hash)
	}
	return p, h
}

// write gives key a value of the kind and of size bytes, for the caller to
// fill in. The access bits of an existing key are kept.
func (s *space) write(key []byte, kind byte, size int, expireAt int64) (handle, []byte) {
	hash := s.ks.hash.sum(key)
	p, h := s.lookup(hash, key)
	if h == 0 {
		if expireAt == keepExpiry {
			expireAt = 0
		}
		return s.create(hash, key, kind, size, expireAt)
	}
	old := s.ks.arena.block(h)
	if isTimed(old[atKind]) {
		s.unschedule(h)
	}
	var was int64 // of no concern if the key is to live for ever
	if expireAt != 0 {
		was = expiryOf(old)
	}
	if expireAt == keepExpiry {
		expireAt = was
	}
	want := shape{key: len(key), val: size, volatile: expireAt != 0}
	target := h
	if s.ks.arena.drafts.placed != 0 || !s.ks.arena.suits(h, want.size()) {
		target = s.ks.arena.place(want.size())
	}
	s.ks.arena.orphan(old)
	b := s.ks.arena.block(target)
	i := s.reindex(old, h, target, want.volatile)
	b[atKind], b[atSettled] = kind, old[atSettled]
	setAccess(b, accessOf(old))
	setShape(b, want)
	if want.volatile {
		setExpiry(b, want, expireAt, i)
		s.volatile.retime(i, was, expireAt)
	}
	copy(b[want.keyAt():], key)
	if target != h {
		p.setHandle(target)
		s.ks.arena.free(h)
	}
	return target, b[want.valAt():want.size():want.size()]
}

// create adds a key that is not there yet.
func (s *space) create(hash uint64, key []byte, kind byte, size int, expireAt int64) (handle, []byte) {
	if len(s.ks.doomed) > 0 {
		// Free faster than we add, so that loading a new data set after a
		// flush never needs the memory of both.
		s.ks.reap(2)
	}
	want := shape{key: len(key), val: size, volatile: expireAt != 0}
	h := s.ks.arena.place(want.size())
	b := s.ks.arena.block(h)
	b[atKind] = kind
	setAccess(b, 0)
	setShape(b, want)
	if want.volatile {
		i := s.volatile.add(h)
		setExpiry(b, want, expireAt, i)
		s.volatile.setHint(i, expireAt)
	}
	copy(b[want.keyAt():], key)
	s.settle(b, hash)
	s.table.insert(hash, h)
	if s.counts != nil {
		s.counts.add(hash, key, 1)
	}
	if s.ks.Added != nil {
		s.added(key)
	}
	return h, b[want.valAt():want.size():want.size()]
}

// reindex updates the index of volatile keys for an entry that is about to move from block h,
// whose bytes are old, to block target. volatile says whether it will have an expiry time.
// reindex returns the entry's place in the index.
func (s *space) reindex(old []byte, h, target handle, volatile bool) (i uint32) {
	was := old[atFlags]&flagVolatile != 0
	switch {
	case was && volatile:
		i = indexOf(old)
		if target != h {
			s.volatile.set(i, target)
		}
	case was:
		s.volatile.remove(indexOf(old))
	case volatile:
		i = s.volatile.add(target)
	}
	return i
}

// reshape gives the entry in block h, found at p, another shape with the same
// key, in a block with room for at least room bytes. The value keeps its first
// bytes, as many as fit the old and the new size; the expiry time is kept if
// there was one and is still to be one.
func (s *space) reshape(p place, h handle, want shape, room int) handle {
	a := s.ks.arena
	old := a.block(h)
	was, expireAt := shapeOf(old), expiryOf(old)
	target := h
	if a.capacity(h) < want.size() {
		target = a.alloc(max(room, want.size()))
	} else if want.valAt() == was.valAt() && want.volatile == was.volatile {
		setShape(old, want) // only the length changes, as with most writes to a packed collection
		return h
	}
	i := s.reindex(old, h, target, want.volatile)
	b := a.block(target)
	// The header is written last, for it may lie where key and value were.
	header := [shortSize]byte(old)
	moveContents(b, want, old, was)
	copy(b, header[:])
	setShape(b, want)
	if want.volatile {
		setExpiry(b, want, expireAt, i)
	}
	if target != h {
		p.setHandle(target)
		if isTimed(old[atKind]) {
			s.reschedule(h, target)
		}
		a.free(h)
	}
	return target
}

func (s *space) setExpire(key []byte, expireAt int64) bool {
	p, h := s.lookup(s.ks.hash.sum(key), key)
	if h == 0 {
		return false
	}
	b := s.ks.arena.block(h)
	want, was := shapeOf(b), expiryOf(b)
	if volatile := expireAt != 0; want.volatile != volatile {
		want.volatile = volatile
		b = s.ks.arena.block(s.reshape(p, h, want, 0))
	}
	if want.volatile {
		i := indexOf(b)
		setExpiry(b, want, expireAt, i)
		s.volatile.retime(i, was, expireAt)
	}
	return true
}

// take removes a key and returns its block, which now belongs to the caller; 0
// if the key is not there.
func (s *space) take(hash uint64, key []byte) handle {
	p, h := s.lookup(hash, key)
	if h == 0 {
		return 0
	}
	b := s.ks.arena.block(h)
	if b[atFlags]&flagVolatile != 0 {
		s.volatile.remove(indexOf(b))
	}
	if isTimed(b[atKind]) {
		s.unschedule(h)
	}
	s.table.remove(hash, p)
	if s.counts != nil {
		s.counts.add(hash, key, -1)
	}
	return h
}

// adopt adds what take has removed elsewhere, under a key that is not there.
func (s *space) adopt(h handle, key []byte) {
	b := s.ks.arena.block(h)
	was := shapeOf(b)
	want := shape{key: len(key), val: was.val, volatile: was.volatile}
	if want.keyRoom() != was.keyRoom() {
		value := valueOf(b)
		c, dst := s.create(s.ks.hash.sum(key), key, b[atKind], len(value), expiryOf(b))
		copy(dst, value)
		setAccess(s.ks.arena.block(c), accessOf(b))
		if isTimed(b[atKind]) {
			s.schedule(c)
		}
		s.ks.arena.free(h) // an object, if the value is one, now belongs to the new entry
		return
	}
	setShape(b, want)
	copy(keyOf(b), key)
	if b[atFlags]&flagVolatile != 0 {
		i := s.volatile.add(h)
		setIndex(b, i)
		s.volatile.setHint(i, expiryOf(b))
	}
	if isTimed(b[atKind]) {
		s.schedule(h)
	}
	hash := s.ks.hash.sum(key)
	s.settle(b, hash)
	s.table.insert(hash, h)
	if s.counts != nil {
		s.counts.add(hash, key, 1)
	}
	if s.ks.Added != nil {
		s.added(key)
	}
}

// added reports a new key to Keyspace.Added.
func (s *space) added(key []byte) {
	if s.ks.dbs[s.id].space == s { // not one of Beside
		s.ks.Added(s.id, key)
	}
}

// clone adds a copy of the entry in block h under a key that is not there.
func (s *space) clone(h handle, key []byte) {
	b := s.ks.arena.block(h)
	value := valueOf(b)
	c, dst := s.create(s.ks.hash.sum(key), key, b[atKind], len(value), expiryOf(b))
	copy(dst, value)
	if b = s.ks.arena.block(h); isObject(b[atKind]) {
		setObject(dst, s.ks.arena.objects.add(s.ks.arena.objectOf(b).Clone()))
	}
	setAccess(s.ks.arena.block(c), accessOf(b))
	if isTimed(b[atKind]) {
		s.schedule(c)
	}
}
