package store

import "encoding/binary"

// How a ranking changes: items go into leaves and out of them, leaves that are
// full are split, leaves that are sparse are joined, and so are branches.

// insert puts an item at a spot that find has found.
func (o *ranking) insert(s *spot, it item) {
	if s.leaf == 0 {
		o.leaf = o.newLeaf(0, 0, firstHalved)
		s.leaf = o.leaf
	}
	for !o.at(s.leaf).insert(s.pos, it) {
		if len(o.at(s.leaf)) < leafSize {
			o.doubleLeaf()
		} else {
			o.makeRoom(s, it)
		}
		o.find(s, it.score, keyOf(o.arena.block(it.member)))
	}
	o.count++
	for _, t := range s.way[:s.depth] {
		t.b.counts[t.i]++
	}
	if s.pos == 0 {
		o.refresh(s)
	}
}

// add puts an item where it belongs.
func (o *ranking) add(it item) {
	var s spot
	o.find(&s, it.score, keyOf(o.arena.block(it.member)))
	o.insert(&s, it)
}

// addLeaf adds a leaf of items that come behind all others, or in front of them. They are in order,
// and fit a leaf with the layout.
func (o *ranking) addLeaf(items []item, y layout, front bool) {
	if o.count == 0 {
		o.leaf, o.count = o.newLeaf(0, 0, 0), len(items)
		o.at(o.leaf).fill(items, y)
		return
	}
	for o.root == nil && len(o.at(o.leaf)) < leafSize {
		o.doubleLeaf()
	}
	var s spot
	var h handle
	if front {
		o.seek(&s, 0)
		h = o.newLeaf(0, s.leaf, 0)
	} else {
		o.seek(&s, o.count-1)
		h = o.newLeaf(s.leaf, 0, 0)
	}
	o.at(h).fill(items, y)
	o.count += len(items)
	for _, t := range s.way[:s.depth] {
		t.b.counts[t.i] += len(items)
	}
	o.attach(&s, h, front)
}

// newLeaf makes an empty leaf between two others. It stores items as they are, until it is full.
func (o *ranking) newLeaf(back, next handle, halved byte) handle {
	h := o.arena.alloc(leafSize >> halved)
	l := leaf(o.arena.block(h))
	clear(l[:leafHead])
	l[atKind], l[leafHalved] = kindLeaf, halved
	binary.LittleEndian.PutUint32(l[atObject:], o.object)
	l.setLink(leafBack, back)
	l.setLink(leafNext, next)
	if back != 0 {
		o.at(back).setLink(leafNext, h)
	}
	if next != 0 {
		o.at(next).setLink(leafBack, h)
	}
	o.leaves++
	return h
}

// doubleLeaf moves the only leaf to a block of twice its size. A small leaf keeps its first layout, which
// suits every item, so that only an insertion can find it too small.
func (o *ranking) doubleLeaf() {
	old := o.at(o.leaf)
	h := o.arena.alloc(2 * len(old))
	copy(o.arena.block(h), old)
	o.arena.block(h)[leafHalved]--
	o.arena.free(o.leaf)
	o.leaf = h
}

// makeRoom is called when the leaf of a spot has no room for an item, or a layout that does not
// suit it. The spot is void after it. Where the item belongs then may still not do, but each call
// gives the leaf another layout or fewer items.
func (o *ranking) makeRoom(s *spot, it item) {
	l := o.at(s.leaf)
	items := append(o.gather(l), it)
	if y := layoutOf(items); len(items)*y.width() <= leafRoom {
		l.fill(items[:len(items)-1], y)
	} else if !o.share(s) {
		o.split(s)
	}
}

// gather returns the items of some leaves, until the next time.
func (o *ranking) gather(leaves ...leaf) []item {
	items := o.arena.items[:0]
	for _, l := range leaves {
		items = l.appendTo(items)
	}
	o.arena.items = items
	return items
}

// share moves items from the leaf of a spot to a neighbour that has fewer, so that leaves are
// some nine tenths full, and not half full after members have come in a random order. It returns
// false if the leaf has to be split.
func (o *ranking) share(s *spot) bool {
	if s.depth == 0 {
		return false
	}
	t := s.way[s.depth-1]
	b, i := t.b, t.i
	if s.pos == b.counts[i] && o.at(s.leaf).link(leafNext) == 0 {
		return false // members that come in order leave full leaves behind
	}
	fewer := func(i int) int {
		if i < 0 || i >= b.n {
			return 0
		}
		return b.counts[t.i] - b.counts[i]
	}
	left, right := fewer(i-1), fewer(i+1)
	if max(left, right) < b.counts[i]/leafShared {
		return false
	}
	if left > right {
		i--
	}
	l, r := o.at(b.leaves[i]), o.at(b.leaves[i+1])
	items := o.gather(l, r)
	half := len(items) / 2
	first, second := layoutOf(items[:half]), layoutOf(items[half:])
	if (len(items)-half)*max(first.width(), second.width()) > leafRoom-leafRoom/(2*leafShared) {
		return false // items with little in common take more, or all take more than before
	}
	l.fill(items[:half], first)
	r.fill(items[half:], second)
	b.counts[i], b.counts[i+1] = half, len(items)-half
	b.scores[i+1], b.firsts[i+1] = items[half].score, items[half].member
	return true
}

// split makes two leaves of one.
func (o *ranking) split(s *spot) {
	l := o.at(s.leaf)
	next := l.link(leafNext)
	items := o.gather(l)
	half := len(items) / 2
	if next == 0 && s.pos == len(items) {
		half = len(items) - 1 // members that come in order leave full leaves behind
	}
	h := o.newLeaf(s.leaf, next, 0)
	r := o.at(h)
	old := l.layout()
	l.fill(items[:half], old.narrowed(items[:half]))
	r.fill(items[half:], old.narrowed(items[half:]))
	o.attach(s, h, false)
}

// attach enters a new leaf into the branches, behind the leaf of a spot or in front of it. The way
// to the spot counts the items of both already. The spot is void after it.
func (o *ranking) attach(s *spot, h handle, front bool) {
	l, added := o.at(s.leaf), o.at(h)
	if s.depth == 0 {
		o.root = &branch{}
		o.root.put(0, l.first(), l.len(), o.leaf, nil)
		o.leaf = 0
		s.turn(o.root, 0)
	}
	t := &s.way[s.depth-1]
	t.b.counts[t.i] = l.len()
	t.b.put(t.i+edge(front), added.first(), added.len(), h, nil)
	if front {
		o.refreshFrom(s, s.depth-1)
	}
	for d := s.depth - 1; d >= 0 && s.way[d].b.n == branchFan; d-- {
		o.splitBranch(s, d)
	}
}

// put adds a child, a leaf or a branch, at position i of a branch with room.
func (b *branch) put(i int, first item, count int, h handle, kid *branch) {
	b.n++
	copy(b.scores[i+1:b.n], b.scores[i:])
	copy(b.firsts[i+1:b.n], b.firsts[i:])
	copy(b.counts[i+1:b.n], b.counts[i:])
	b.scores[i], b.firsts[i], b.counts[i] = first.score, first.member, count
	if b.kids == nil && kid == nil {
		copy(b.leaves[i+1:b.n], b.leaves[i:])
		b.leaves[i] = h
		return
	}
	if b.kids == nil {
		b.kids = make([]*branch, branchFan)
	}
	copy(b.kids[i+1:b.n], b.kids[i:])
	b.kids[i] = kid
}

// cutChild takes child i out of a branch.
func (b *branch) cutChild(i int) {
	copy(b.scores[i:], b.scores[i+1:b.n])
	copy(b.firsts[i:], b.firsts[i+1:b.n])
	copy(b.counts[i:], b.counts[i+1:b.n])
	if b.kids == nil {
		copy(b.leaves[i:], b.leaves[i+1:b.n])
	} else {
		copy(b.kids[i:], b.kids[i+1:b.n])
		b.kids[b.n-1] = nil
	}
	b.n--
}

// take moves the children of another branch of the same height, from one on, to
// the end of b.
func (b *branch) take(from *branch, at int) {
	copy(b.scores[b.n:], from.scores[at:from.n])
	copy(b.firsts[b.n:], from.firsts[at:from.n])
	copy(b.counts[b.n:], from.counts[at:from.n])
	if from.kids == nil {
		copy(b.leaves[b.n:], from.leaves[at:from.n])
	} else {
		if b.kids == nil {
			b.kids = make([]*branch, branchFan)
		}
		copy(b.kids[b.n:], from.kids[at:from.n])
		clear(from.kids[at:from.n])
	}
	b.n += from.n - at
	from.n = at
}

func (b *branch) total() int {
	n := 0
	for _, c := range b.counts[:b.n] {
		n += c
	}
	return n
}

func (b *branch) first() item { return item{b.scores[0], b.firsts[0]} }

// splitBranch makes two branches of the full one at depth d of a way, which is
// void after the last one.
func (o *ranking) splitBranch(s *spot, d int) {
	b := s.way[d].b
	half := branchFan / 2
	if s.way[d].i == branchFan-2 {
		half = branchFan - 1 // the new child is the last: likely, more will follow
	}
	right := &branch{}
	right.take(b, half)
	if d == 0 {
		o.root = &branch{}
		o.root.put(0, b.first(), b.total(), 0, b)
		o.root.put(1, right.first(), right.total(), 0, right)
		return
	}
	up := s.way[d-1]
	up.b.counts[up.i] = b.total()
	up.b.put(up.i+1, right.first(), right.total(), 0, right)
}

// remove takes the item at a spot out. The spot is void after it.
func (o *ranking) remove(s *spot) { o.removeMany(s, 1) }

// removeMany is remove for n items of one leaf, from a spot on.
func (o *ranking) removeMany(s *spot, n int) {
	o.count -= n
	l := o.at(s.leaf)
	l.cut(s.pos, n)
	for _, t := range s.way[:s.depth] {
		t.b.counts[t.i] -= n
	}
	switch {
	case l.len() == 0:
		o.dropLeaf(s)
	case s.pos == 0:
		o.refresh(s)
		fallthrough
	default:
		// A try reads both leaves, and may fail. And a leaf that has just been split off for the
		// highest member would be joined, and split off again, whenever that member's score changes.
		due := (l.len()-1)/leafJoinEvery != (l.len()+n-1)/leafJoinEvery
		if due && s.depth > 0 && l.used() < leafSparse {
			o.joinLeaf(s)
		}
	}
}

// unlink frees a leaf whose items are gone.
func (o *ranking) unlink(h handle) {
	l := o.at(h)
	back, next := l.link(leafBack), l.link(leafNext)
	if back != 0 {
		o.at(back).setLink(leafNext, next)
	}
	if next != 0 {
		o.at(next).setLink(leafBack, back)
	}
	o.arena.free(h)
	o.leaves--
}

// dropLeaf removes the leaf of a spot, which is empty.
func (o *ranking) dropLeaf(s *spot) {
	o.unlink(s.leaf)
	if s.depth == 0 {
		o.leaf = 0
		return
	}
	o.dropChild(s, s.depth-1, s.way[s.depth-1].i)
}

// joinLeaf lets the sparse leaf of a spot become one with a neighbour, if that
// has room.
func (o *ranking) joinLeaf(s *spot) {
	t := s.way[s.depth-1]
	b, i := t.b, t.i
	used := o.at(s.leaf).used()
	fits := func(i int) bool { return i >= 0 && i < b.n && used+o.at(b.leaves[i]).used() <= leafRoom }
	switch {
	case fits(i + 1):
	case fits(i - 1):
		i--
	default:
		return
	}
	l, r := o.at(b.leaves[i]), o.at(b.leaves[i+1])
	items := o.gather(l, r)
	y := layoutOf(items)
	if len(items)*y.width() > leafRoom {
		return // together, the items take more than they did apart
	}
	l.fill(items, y)
	o.unlink(b.leaves[i+1])
	b.counts[i] += b.counts[i+1]
	o.dropChild(s, s.depth-1, i+1)
}

// dropChild takes a child out of the branch at depth d of a way. What it counted
// is counted elsewhere, or nowhere.
func (o *ranking) dropChild(s *spot, d, i int) {
	b := s.way[d].b
	b.cutChild(i)
	switch {
	case d == 0:
		o.shorten()
		return
	case b.n == 0:
		o.dropChild(s, d-1, s.way[d-1].i)
		return
	case i == 0:
		o.refreshFrom(s, d)
	}
	if b.n < branchSparse {
		o.joinBranch(s, d)
	}
}

// refreshFrom is refresh for the branches above the one at depth d.
func (o *ranking) refreshFrom(s *spot, d int) {
	first := s.way[d].b.first()
	for d--; d >= 0; d-- {
		t := s.way[d]
		t.b.scores[t.i], t.b.firsts[t.i] = first.score, first.member
		if t.i > 0 {
			return
		}
	}
}

// joinBranch is joinLeaf for the branch at depth d of a way.
func (o *ranking) joinBranch(s *spot, d int) {
	up := s.way[d-1]
	i := up.i
	// The sum must stay below the fan: a full branch is one that is split.
	fits := func(i int) bool { return up.b.kids[i].n+up.b.kids[i+1].n < branchFan }
	switch {
	case i+1 < up.b.n && fits(i):
	case i > 0 && fits(i-1):
		i--
	default:
		return
	}
	up.b.kids[i].take(up.b.kids[i+1], 0)
	up.b.counts[i] += up.b.counts[i+1]
	o.dropChild(s, d-1, i+1)
}

// shorten takes away roots that have one child.
func (o *ranking) shorten() {
	for o.root != nil && o.root.n <= 1 {
		b := o.root
		switch {
		case b.n == 0:
			o.root = nil
		case b.kids == nil:
			o.leaf, o.root = b.leaves[0], nil
		default:
			o.root = b.kids[0]
		}
	}
}
