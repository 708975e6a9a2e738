package command

import (
	"bytes"
	"hash/maphash"
	"math"
	"math/bits"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// combination is a way to make one sorted set of several.
type combination uint8

const (
	combineUnion combination = iota
	combineInter
	combineDiff
)

func runZUnion(c *Call)      { combine(c, combineUnion, 1) }
func runZInter(c *Call)      { combine(c, combineInter, 1) }
func runZDiff(c *Call)       { combine(c, combineDiff, 1) }
func runZUnionStore(c *Call) { combineStore(c, combineUnion, "zunionstore") }
func runZInterStore(c *Call) { combineStore(c, combineInter, "zinterstore") }
func runZDiffStore(c *Call)  { combineStore(c, combineDiff, "zdiffstore") }

// aggregate makes one score of two.
type aggregate uint8

const (
	aggregateSum aggregate = iota
	aggregateMin
	aggregateMax
	aggregateCount // the sum as if every score were 1
)

func (a aggregate) of(x, y float64) float64 {
	switch a {
	case aggregateMin:
		if y < x {
			return y
		}
		return x
	case aggregateMax:
		if y > x {
			return y
		}
		return x
	}
	// Infinities of different signs cancel each other out.
	if sum := x + y; !math.IsNaN(sum) {
		return sum
	}
	return 0
}

// combineOptions are those of ZUNION and its like.
type combineOptions struct {
	sources   []scoredSource
	aggregate aggregate
	scores    bool
	limit     int64 // ZINTERCARD
	// disputed says that an intersection has met infinity times 0 behind its first source. Valkey 9.2 takes that product
	// for 0, and Redis the sum that it is part of.
	disputed bool
}

// A scoredSource is one of the sorted sets, or sets, to be combined.
type scoredSource struct {
	sorted store.SortedSetView
	set    store.SetView
	isSet  bool
	found  bool
	counts bool // every score is 1
	weight float64
	key    []byte
}

func (s *scoredSource) len() int {
	switch {
	case !s.found:
		return 0
	case s.isSet:
		return s.set.Len()
	}
	return s.sorted.Len()
}

// score is that of a member, which is 1 in a set.
func (s *scoredSource) score(member []byte) (score float64, ok bool) {
	switch {
	case !s.found:
		return 0, false
	case s.isSet:
		return 1, s.set.Has(member)
	}
	if score, ok = s.sorted.Score(member); s.counts {
		score = 1
	}
	return score, ok
}

func (s *scoredSource) each(visit func(member []byte, score float64) bool) {
	switch {
	case !s.found:
	case s.isSet:
		s.set.Each(func(member []byte) bool { return visit(member, 1) })
	case s.counts:
		s.sorted.Each(func(member []byte, _ float64) bool { return visit(member, 1) })
	default:
		s.sorted.Each(visit)
	}
}

// eachCandidate is each, but may leave out members that the first of the others lacks.
func (s *scoredSource) eachCandidate(others []scoredSource, visit func(member []byte, score float64) bool) {
	if len(others) > 0 && s.hasScores() && others[0].hasScores() {
		s.sorted.EachCandidate(others[0].sorted, visit)
	} else {
		s.each(visit)
	}
}

func (s *scoredSource) hasScores() bool { return s.found && !s.isSet && !s.counts }

// weighted is a score times the weight, where infinity times 0 is 0.
func (s *scoredSource) weighted(score float64) float64 {
	if w := score * s.weight; !math.IsNaN(w) {
		return w
	}
	return 0
}

// parseCombination finds the sources, whose number is at an index, and reads the
// options behind them.
func parseCombination(c *Call, how combination, at int, cardinality bool) (o combineOptions, ok bool) {
	n, ok := c.intArg(at)
	if !ok {
		return o, false
	}
	switch {
	case n < 1:
		c.Fail(errNoInputKey(c))
		return o, false
	case n > int64(len(c.Args)-at-1):
		c.Fail(ErrSyntax)
		return o, false
	}
	behind := at + 1 + int(n)
	if o.sources, ok = findSources(c, c.Args[at+1:behind]); !ok {
		return o, false
	}
	o.limit = math.MaxInt64
	weighs, storing := how != combineDiff && !cardinality, at == 2
	for i := behind; i < len(c.Args); i++ {
		more := len(c.Args) - 1 - i
		switch arg := c.Args[i]; {
		case weighs && int64(more) >= n && equalFold(arg, "WEIGHTS"):
			for s := range o.sources {
				i++
				if o.sources[s].weight, ok = c.doubleArg(c.Args[i], errWeight); !ok {
					return o, false
				}
			}
		case weighs && more >= 1 && equalFold(arg, "AGGREGATE"):
			i++
			if o.aggregate, ok = parseAggregate(c, c.Args[i]); !ok {
				return o, false
			}
			for s := range o.sources {
				o.sources[s].counts = o.aggregate == aggregateCount
			}
		case !storing && !cardinality && equalFold(arg, "WITHSCORES"):
			o.scores = true
		case cardinality && more >= 1 && equalFold(arg, "LIMIT"):
			i++
			if o.limit, ok = c.rangeArg(i, 0, math.MaxInt64, errNegativeLimit); !ok {
				return o, false
			}
			if o.limit == 0 {
				o.limit = math.MaxInt64
			}
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func parseAggregate(c *Call, word []byte) (a aggregate, ok bool) {
	switch {
	case equalFold(word, "SUM"):
		return aggregateSum, true
	case equalFold(word, "MIN"):
		return aggregateMin, true
	case equalFold(word, "MAX"):
		return aggregateMax, true
	case equalFold(word, "COUNT"):
		return aggregateCount, true
	}
	c.Fail(ErrSyntax)
	return a, false
}

// findSources looks the keys up, or replies with an error if one holds neither a
// sorted set nor a set.
func findSources(c *Call, keys [][]byte) ([]scoredSource, bool) {
	for _, key := range keys {
		e, found := c.FindRead(key)
		if found && e.Type() != store.TypeSortedSet && e.Type() != store.TypeSet {
			c.Fail(ErrWrongType)
			return nil, false
		}
	}
	// An entry is valid until the next key is found expired and removed, so
	// they are looked up again once that is over.
	sources := make([]scoredSource, len(keys))
	for i, key := range keys {
		sources[i] = scoredSource{key: key, weight: 1}
		e, found := c.find(c.DB, key)
		switch {
		case !found:
		case e.Type() == store.TypeSet:
			sources[i].set, sources[i].isSet, sources[i].found = e.Set(), true, true
		default:
			sources[i].sorted, sources[i].found = e.SortedSet(), true
		}
	}
	return sources, true
}

// result combines the sources. The members come in order.
func (o *combineOptions) result(how combination) *scored {
	r := &scored{}
	switch how {
	case combineUnion:
		o.bySize()
		o.union(r)
	case combineInter:
		o.bySize()
		o.intersect(func(member []byte, score float64) bool {
			r.add(member, score)
			return true
		})
	default:
		o.subtract(r)
	}
	return r.sorted()
}

// bySize puts small sources first, as Redis does: it is less work, and decides
// in which order scores are added up, which rounding makes visible.
func (o *combineOptions) bySize() {
	slices.SortStableFunc(o.sources, func(a, b scoredSource) int { return a.len() - b.len() })
}

func (o *combineOptions) union(r *scored) {
	least := o.sources[len(o.sources)-1].len()
	room := least
	if len(o.sources) > 1 {
		room += o.sources[len(o.sources)-2].len() // at most twice what is needed
	}
	r.expect(room)
	index := newScoredIndex(r, least)
	for i := range o.sources {
		s := &o.sources[i]
		s.each(func(member []byte, score float64) bool {
			score = s.weighted(score)
			if j, added := index.add(member, score); !added {
				r.scores[j] = o.aggregate.of(r.scores[j], score)
			}
			return true
		})
	}
}

// A scoredIndex finds the members of a result by name. A map would need a copy of each name.
type scoredIndex struct {
	of    *scored
	seed  maphash.Seed
	slots []scoredSlot // a power of two, at most three quarters in use
}

type scoredSlot struct {
	hash   uint32
	number uint32 // of the member, from 1; 0: the slot is free
}

// newScoredIndex is for an empty result that will get n members or more.
func newScoredIndex(r *scored, n int) scoredIndex {
	return scoredIndex{r, maphash.MakeSeed(), make([]scoredSlot, 2<<bits.Len(uint(n)))}
}

// add adds a member to the result unless it is there, and returns where it is.
func (x *scoredIndex) add(member []byte, score float64) (i int, added bool) {
	if x.of.len() >= len(x.slots)*3/4 {
		x.grow()
	}
	slot, hash := x.find(member)
	if added = slot.number == 0; added {
		x.of.add(member, score)
		*slot = scoredSlot{hash, uint32(x.of.len())}
	}
	return int(slot.number - 1), added
}

func (x *scoredIndex) has(member []byte) bool {
	slot, _ := x.find(member)
	return slot.number != 0
}

// find returns the slot of a member, or the free one that it would get.
func (x *scoredIndex) find(member []byte) (slot *scoredSlot, hash uint32) {
	hash = uint32(maphash.Bytes(x.seed, member))
	mask := uint32(len(x.slots) - 1)
	for at := hash & mask; ; at = (at + 1) & mask {
		slot = &x.slots[at]
		if slot.number == 0 || slot.hash == hash && bytes.Equal(x.of.member(int(slot.number-1)), member) {
			return slot, hash
		}
	}
}

func (x *scoredIndex) grow() {
	old := x.slots
	x.slots = make([]scoredSlot, 2*len(old))
	mask := uint32(len(x.slots) - 1)
	for _, slot := range old {
		if slot.number == 0 {
			continue
		}
		at := slot.hash & mask
		for x.slots[at].number != 0 {
			at = (at + 1) & mask
		}
		x.slots[at] = slot
	}
}

// intersect visits the members that all sources have, until visit returns false.
// The smallest scoredSource is the first one.
func (o *combineOptions) intersect(visit func(member []byte, score float64) bool) {
	first, others := &o.sources[0], o.sources[1:]
	first.eachCandidate(others, func(member []byte, score float64) bool {
		total := first.weighted(score)
		for i := range others {
			other, ok := others[i].score(member)
			if !ok {
				return true
			}
			weighted := float64(other * others[i].weight) // converted, or arm64 would round once where others round twice
			o.disputed = o.disputed || math.IsNaN(weighted)
			total = o.aggregate.of(total, weighted)
		}
		return visit(member, total)
	})
}

func (o *combineOptions) subtract(r *scored) {
	first := &o.sources[0]
	others := slices.DeleteFunc(o.sources[1:], func(s scoredSource) bool { return !s.found })
	if quickerToUnite(first, others) {
		subtractUnion(first, others, r)
		return
	}
	first.each(func(member []byte, score float64) bool {
		for i := range others {
			if _, ok := others[i].score(member); ok {
				return true
			}
		}
		r.add(member, score)
		return true
	})
}

// quickerToUnite reports whether subtractUnion is less work than to look each member up in each
// of the others. It weighs them as quickerToRemove does for sets.
func quickerToUnite(first *scoredSource, others []scoredSource) bool {
	const setUp = 32 // making an index takes about as long as so many steps
	steps := setUp + first.len()
	for i := range others {
		steps += others[i].len()
	}
	return first.len()*len(others)/2 > steps
}

// subtractUnion gathers the members of the others, so that one look tells whether any has a member.
func subtractUnion(first *scoredSource, others []scoredSource, r *scored) {
	union := newScoredIndex(&scored{}, len(others))
	for i := range others {
		others[i].each(func(member []byte, _ float64) bool {
			union.add(member, 0)
			return true
		})
	}
	first.each(func(member []byte, score float64) bool {
		if !union.has(member) {
			r.add(member, score)
		}
		return true
	})
}

func (r *scored) isSorted() bool {
	for i := 1; i < r.len(); i++ {
		if a, b := r.scores[i-1], r.scores[i]; a > b || a == b && bytes.Compare(r.member(i-1), r.member(i)) > 0 {
			return false
		}
	}
	return true
}

// sorted is the same members in order.
func (r *scored) sorted() *scored {
	if r.isSorted() {
		return r
	}
	order := orderByNumber(r.len(),
		func(i int) float64 { return r.scores[i] },
		func(i, j int) int { return bytes.Compare(r.member(i), r.member(j)) })
	s := &scored{names: make([]byte, 0, len(r.names)), ends: make([]int, 0, r.len()), scores: make([]float64, 0, r.len())}
	for _, key := range order {
		s.add(r.member(key.index), r.scores[key.index])
	}
	return s
}

func combine(c *Call, how combination, at int) {
	o, ok := parseCombination(c, how, at, false)
	if !ok {
		return
	}
	r := o.result(how)
	reply := c.pairReply(o.scores)
	reply.begin(r.len())
	for i := range r.len() {
		reply.withScore(r.member(i), r.scores[i])
	}
}

func combineStore(c *Call, how combination, event string) {
	o, ok := parseCombination(c, how, 2, false)
	if !ok {
		return
	}
	r := o.result(how)
	c.storeScored(c.Args[1], r, event, 1)
	if o.aggregate == aggregateCount || o.disputed {
		c.tellStored(c.Args[1], r)
	}
}

func runZInterCard(c *Call) {
	o, ok := parseCombination(c, combineInter, 1, true)
	if !ok {
		return
	}
	o.bySize()
	n := int64(0)
	o.intersect(func([]byte, float64) bool {
		n++
		return n < o.limit
	})
	c.Out.Int(n)
}
