package store

import (
	"bytes"
	"math"
	"slices"
)

// A ranking is the members of a sorted set by score, and by their bytes where
// scores are equal: a B+tree that counts, so that ranks are found, and found by,
// in logarithmic time.
//
// What grows with the members are the leaves (zset_leaf.go), which are blocks of the arena.
// The branches above them are Go structures, one for some 40 leaves, or 6,000 members and
// more: few enough for the garbage collector not to notice.
type ranking struct {
	arena  *arena
	object uint32
	count  int
	leaves int
	leaf   handle  // the only leaf while there is no root; 0 while it is empty
	root   *branch // nil while one leaf is enough
}

const (
	branchFan     = 64
	leafSparse    = leafRoom / 4 // with fewer bytes in use, a leaf is joined with a neighbour that has room
	leafShared    = 8            // a full leaf shares with a neighbour that has an eighth fewer items
	leafJoinEvery = 8            // items that a sparse leaf loses between two tries to join it
	branchSparse  = branchFan / 4

	// rankingDepth bounds the number of branches from the root to a leaf. Branches
	// have 8 children on average at the very least (of two neighbours one is
	// not sparse, or they would be one), so that 12 levels are never reached.
	rankingDepth = 12
)

// An item is a member with its score.
type item struct {
	score  float64
	member handle
}

// A branch has children which are all leaves, or all branches.
type branch struct {
	n      int
	scores [branchFan]float64 // } of each child's first item
	firsts [branchFan]handle  // }
	counts [branchFan]int     // items below each child
	leaves [branchFan]handle
	kids   []*branch // nil if the children are leaves, otherwise of length branchFan
}

func (o *ranking) at(h handle) leaf {
	b := o.arena.block(h)
	size := leafSize >> b[leafHalved]
	return leaf(b[:size:size])
}

// A spot is a place between or at items, with the way that leads to it.
type spot struct {
	leaf  handle
	pos   int
	depth int
	way   [rankingDepth]turn
}

// A turn is the choice of a child.
type turn struct {
	b *branch
	i int
}

func (s *spot) turn(b *branch, i int) {
	s.way[s.depth] = turn{b, i}
	s.depth++
}

// rank is the one that a member with a score has or would have.
func (o *ranking) rank(score float64, member []byte) int {
	var s spot
	o.find(&s, score, member)
	rank := s.pos
	for _, t := range s.way[:s.depth] {
		for _, n := range t.b.counts[:t.i] {
			rank += n
		}
	}
	return rank
}

// countBelow is the number of items with a lower score, or also with the same one.
func (o *ranking) countBelow(score float64, orSame bool) int {
	if orSame {
		if math.IsInf(score, 1) {
			return o.count
		}
		score = math.Nextafter(score, math.Inf(1))
	}
	return o.rank(score, nil) // no member comes before the empty one
}

// find sets s to where a member with a score is or would be.
func (o *ranking) find(s *spot, score float64, member []byte) {
	s.depth, s.leaf = 0, o.leaf
	for b := o.root; b != nil; {
		// The last child that begins with the member or before it; there is
		// nothing to find in the others.
		low, high := 1, b.n
		for low < high {
			mid := int(uint(low+high) / 2)
			if b.scores[mid] < score || b.scores[mid] == score &&
				bytes.Compare(keyOf(o.arena.block(b.firsts[mid])), member) <= 0 {
				low = mid + 1
			} else {
				high = mid
			}
		}
		s.turn(b, low-1)
		b = s.descend(b, low-1)
	}
	if s.pos = 0; s.leaf != 0 {
		s.pos = o.search(o.at(s.leaf), score, member)
	}
}

// search is the position in a leaf where a member with a score is or would be.
func (o *ranking) search(l leaf, score float64, member []byte) int {
	y := l.layout()
	low, high := 0, l.len()
	switch { // members often come in order, or in the reverse of it
	case high == 0, l.link(leafBack) == 0 && score < y.score(l, 0):
		return 0
	case l.link(leafNext) == 0 && y.score(l, high-1) < score:
		return high
	}
	for low < high {
		mid := int(uint(low+high) / 2)
		at := y.score(l, mid)
		if at < score || at == score && len(member) > 0 && bytes.Compare(keyOf(o.arena.block(y.member(l, mid))), member) < 0 {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// descend returns child i of b, or nil when it is a leaf, which s then has.
func (s *spot) descend(b *branch, i int) *branch {
	if b.kids == nil {
		s.leaf = b.leaves[i]
		return nil
	}
	return b.kids[i]
}

// seek sets s to the item of a rank, 0 <= rank < count.
func (o *ranking) seek(s *spot, rank int) {
	s.depth, s.leaf = 0, o.leaf
	for b := o.root; b != nil; {
		i := 0
		for rank >= b.counts[i] {
			rank -= b.counts[i]
			i++
		}
		s.turn(b, i)
		b = s.descend(b, i)
	}
	s.pos = rank
}

// partition returns the rank of the first item for which before is false. Items
// for which it is true must come before the others.
func (o *ranking) partition(before func(score float64, member handle) bool) (rank int) {
	h := o.leaf
	for b := o.root; b != nil; {
		low, high := 1, b.n
		for low < high {
			mid := int(uint(low+high) / 2)
			if before(b.scores[mid], b.firsts[mid]) {
				low = mid + 1
			} else {
				high = mid
			}
		}
		for _, n := range b.counts[:low-1] {
			rank += n
		}
		if b.kids == nil {
			h, b = b.leaves[low-1], nil
		} else {
			b = b.kids[low-1]
		}
	}
	if h == 0 {
		return 0
	}
	l := o.at(h)
	y := l.layout()
	low, high := 0, l.len()
	for low < high {
		mid := int(uint(low+high) / 2)
		if before(y.score(l, mid), y.member(l, mid)) {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return rank + low
}

// item is the item at a spot.
func (o *ranking) item(s *spot) item { return o.at(s.leaf).item(s.pos) }

// replace makes the item at a spot another one that sorts the same: its member
// has moved to another block. It frees no blocks, since compaction is at work.
func (o *ranking) replace(s *spot, h handle) {
	it := item{o.item(s).score, h}
	for !o.at(s.leaf).set(s.pos, it) {
		o.makeRoom(s, it)
		o.find(s, it.score, keyOf(o.arena.block(h)))
	}
	if s.pos == 0 {
		o.refresh(s)
	}
}

// refresh tells the branches on the way to a leaf that its first item has
// changed.
func (o *ranking) refresh(s *spot) {
	first := o.at(s.leaf).first()
	for d := s.depth - 1; d >= 0; d-- {
		t := s.way[d]
		t.b.scores[t.i], t.b.firsts[t.i] = first.score, first.member
		if t.i > 0 {
			return
		}
	}
}

// walkBatch is how many items a walk reads ahead: about as many as a processor can fetch at once.
const walkBatch = 16

// walk visits n items from a rank on, upwards or downwards, until visit returns
// false. The ranks must exist.
func (o *ranking) walk(rank, n int, down bool, visit func(item) bool) {
	if n <= 0 {
		return
	}
	var s spot
	var room [walkBatch]item
	for o.seek(&s, rank); n > 0; {
		batch := o.advance(&s, room[:min(n, walkBatch)], down)
		o.fetch(batch)
		for _, it := range batch {
			if !visit(it) {
				return
			}
		}
		n -= len(batch)
	}
}

// advance reads items from a spot on, as far as its leaf and the room go, and moves the spot past
// them. Its way is void after it.
func (o *ranking) advance(s *spot, room []item, down bool) []item {
	l := o.at(s.leaf)
	if !down {
		room = room[:min(len(room), l.len()-s.pos)]
		l.read(s.pos, room)
		if s.pos += len(room); s.pos == l.len() {
			s.leaf, s.pos = l.link(leafNext), 0
		}
		return room
	}
	room = room[:min(len(room), s.pos+1)]
	s.pos -= len(room)
	l.read(s.pos+1, room)
	slices.Reverse(room)
	if back := l.link(leafBack); s.pos < 0 && back != 0 {
		s.leaf, s.pos = back, o.at(back).len()-1
	}
	return room
}

// fetch loads the members of items, all at the same time. Neighbours by score seldom are neighbours
// in memory.
func (o *ranking) fetch(items []item) {
	var seen byte
	for _, it := range items {
		seen += o.arena.block(it.member)[0]
	}
	o.arena.fetched = seen
}

// choose is walk, upwards, of the items whose score is wanted. It reads only the scores of the others.
func (o *ranking) choose(rank, n int, wanted func(score float64) bool, visit func(item) bool) {
	if n <= 0 {
		return
	}
	var s spot
	o.seek(&s, rank)
	l := o.at(s.leaf)
	for pos := s.pos; ; pos = 0 {
		y := l.layout()
		end := min(l.len(), pos+n)
		n -= end - pos
		for ; pos < end; pos++ {
			if score := y.score(l, pos); wanted(score) && !visit(item{score, y.member(l, pos)}) {
				return
			}
		}
		if n == 0 {
			return
		}
		l = o.at(l.link(leafNext))
	}
}

// moved corrects what refers to a leaf that has been copied from one block to
// another.
func (o *ranking) moved(from, to handle) {
	l := o.at(to)
	var s spot
	first := l.first()
	o.find(&s, first.score, keyOf(o.arena.block(first.member)))
	if s.depth == 0 {
		o.leaf = to
	} else {
		t := s.way[s.depth-1]
		t.b.leaves[t.i] = to
	}
	if back := l.link(leafBack); back != 0 {
		o.at(back).setLink(leafNext, to)
	}
	if next := l.link(leafNext); next != 0 {
		o.at(next).setLink(leafBack, to)
	}
}

// head is the first leaf; 0 if it is empty.
func (o *ranking) head() handle {
	if o.root == nil {
		return o.leaf
	}
	b := o.root
	for b.kids != nil {
		b = b.kids[0]
	}
	return b.leaves[0]
}

// bytes is what the ranking takes.
func (o *ranking) bytes() int {
	if o.leaves == 1 && o.root == nil {
		return len(o.at(o.leaf))
	}
	return o.leaves * leafSize
}

// release frees leaves, up to a budget, and reports whether that was all.
func (o *ranking) release(budget int) (cost int, done bool) {
	if o.root != nil {
		o.leaf, o.root = o.head(), nil
	}
	for o.leaf != 0 && cost < budget {
		next := o.at(o.leaf).link(leafNext)
		o.arena.free(o.leaf)
		o.leaf = next
		o.leaves--
		cost++
	}
	return cost, o.leaf == 0
}
