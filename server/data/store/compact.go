package store

// Keys that come and go leave spans half empty. Since nothing but one slot of a
// table refers to an entry, entries can simply be moved together. Among them lie
// blocks of collections, which say whose they are.

// compact empties one sparse span into others of its class, as far as the budget goes, and returns
// what that cost in units of Step; 0 means that there is nothing worth doing.
func (k *Keyspace) compact(budget int) (cost int) {
	if len(k.doomed) > 0 || len(k.arena.objects.orphans) > 0 {
		// Tables that are being taken down cannot be searched.
		return 0
	}
	for range numClasses {
		if id, ok := k.arena.sparse(uint8(k.compactFrom)); ok {
			return k.evacuate(id, budget)
		}
		k.compactFrom = (k.compactFrom + 1) % numClasses
	}
	return k.arena.compactParts(budget)
}

// freeShare says that one part in so many of a class's room may be free. To keep to an eighth, compaction
// moves more than twice as many blocks for each span that it wins.
func (a *arena) freeShare() int {
	if a.crowded() {
		return 8
	}
	return 4
}

// sparse reports whether more than one part in so many of a class's room is free.
func (s *slabs) sparse(class uint8, share int) bool {
	per := perSpan(class)
	room := s.count[class] * per
	free := room - s.used[class]
	// The entries of one span must fit the others with some room left, lest
	// the next ones to come need a new span again.
	return free >= per+per/4 && free*share >= room
}

// sparse finds a span worth emptying: its class is sparse, and the span is among the emptier ones.
func (a *arena) sparse(class uint8) (id uint32, ok bool) {
	s, per := &a.slabs, perSpan(class)
	if !s.sparse(class, a.freeShare()) {
		return 0, false
	}
	// Looking at a few is enough: what counts is not to choose a full one.
	const tries = 16
	list := s.partial[class]
	lowest := per
	for i := 0; i < len(list); i += max(1, len(list)/tries) {
		if sp := a.span(list[i]); int(sp.used) < lowest {
			id, lowest = list[i], int(sp.used)
		}
	}
	return id, lowest < per
}

// evacuate moves all blocks of a span elsewhere and releases it. It stops early when the search for
// their databases has taken the budget: the moves alone take less than a millisecond, the search can take a second.
func (k *Keyspace) evacuate(id uint32, budget int) (cost int) {
	a := k.arena
	sp := a.span(id)
	a.dropPartial(sp) // so that nothing is put into it
	chunk, i := id/spansPerChunk, int(id%spansPerChunk)
	size := int(classSize[sp.class])
	k.owners.cost = 0
	for block := range int(sp.fresh) {
		offset := i*spanSize + block*size
		if a.chunks[chunk][offset] == 0 {
			continue
		}
		if k.owners.cost >= budget {
			a.putOff(id, block)
			return cost + k.owners.cost
		}
		k.relocate(makeHandle(chunk, offset), sp.class, size)
		cost += moveCost
	}
	a.slabs.tally(sp.class, -int(sp.used))
	a.releaseSpan(chunk, i)
	return cost + k.owners.cost + dropCost
}

// putOff frees the first blocks of a span, of which evacuate has moved at least one, and not all. The span
// becomes the first of its class: sparse always looks at that one, and allocSlab fills it last.
func (a *arena) putOff(id uint32, blocks int) {
	sp, chunk := a.span(id), id/spansPerChunk
	for block := range blocks {
		if offset := int(id%spansPerChunk)*spanSize + block*int(classSize[sp.class]); a.chunks[chunk][offset] != 0 {
			a.freeSlab(makeHandle(chunk, offset))
		}
	}
	a.placePartial(id, 0)
}

// relocate moves what is in a block to another one of its class.
func (k *Keyspace) relocate(from handle, class uint8, size int) {
	a := k.arena
	b := a.block(from)
	to := a.allocSlab(class)
	copy(a.block(to)[:size], b[:size])
	switch {
	case b[0]&bucketFlag != 0:
		if object := objectOfBucket(b); object != 0 {
			a.objects.byNumber[object].(mover).moved(from, to)
			return
		}
		k.search(func(s *space) bool { return s.table.tailMoved(from, to) })
		return
	case isMember(b):
		a.objects.byNumber[objectOfMember(b)].(mover).moved(from, to)
		return
	}
	s, p := k.owner(from, b)
	p.setHandle(to)
	if b[atFlags]&flagVolatile != 0 {
		s.volatile.set(indexOf(b), to)
	}
	if isTimed(b[atKind]) {
		s.reschedule(from, to)
	}
}

// owner finds the space and the place that refer to an entry.
func (k *Keyspace) owner(h handle, b []byte) (s *space, p place) {
	var by *hasher
	var hash uint64
	k.search(func(its *space) (found bool) {
		s = its
		if s.table.hash != by { // see AdoptSecret
			by, hash = s.table.hash, s.table.hash.sum(keyOf(b))
		}
		p, found = s.table.locate(hash, h)
		return found
	})
	return s, p
}

// owners is what compaction knows of the spaces that blocks may belong to.
type owners struct {
	last   *space   // had the last block, and so probably has the next one; it may be gone, and then has nothing
	spaces []*space // all that have keys; empty until a search needs them, and after each Step
	cost   int      // of asking these for the span under way, in units of Step
}

// forget is called before the spaces can change.
func (o *owners) forget() {
	clear(o.spaces)
	o.spaces = o.spaces[:0]
}

// search asks the spaces whether they have something, until one does. Entries and tails do not
// say which database they belong to.
func (k *Keyspace) search(has func(*space) bool) {
	o := &k.owners
	if o.last != nil && has(o.last) {
		return
	}
	if len(o.spaces) == 0 {
		o.spaces = append(k.appendFilled(o.spaces), k.detached()...)
	}
	for _, s := range o.spaces {
		if s == o.last {
			continue
		}
		o.cost += searchCost
		if has(s) {
			o.last = s
			return
		}
	}
	panic("store: an entry belongs to no database")
}
