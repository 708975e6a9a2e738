package command

import "github.com/lockstep-db/lockstep/server/data/store"

// rangeBy is what the ends of a range are.
type rangeBy uint8

const (
	byAny rangeBy = iota // until an option says so
	byRank
	byScore
	byLex
)

func runZRange(c *Call)           { zrange(c, rangeOptions{}, true) }
func runZRevRange(c *Call)        { zrange(c, rangeOptions{by: byRank, down: true}, false) }
func runZRangeByScore(c *Call)    { zrange(c, rangeOptions{by: byScore}, false) }
func runZRevRangeByScore(c *Call) { zrange(c, rangeOptions{by: byScore, down: true}, false) }
func runZRangeByLex(c *Call)      { zrange(c, rangeOptions{by: byLex}, false) }
func runZRevRangeByLex(c *Call)   { zrange(c, rangeOptions{by: byLex, down: true}, false) }

// rangeOptions are those of ZRANGE and of all that is like it.
type rangeOptions struct {
	by            rangeBy
	down          bool
	scores        bool
	tellsMissing  bool  // XX: a missing key is nil, and not an empty range
	offset, count int64 // count -1: no limit

	start, stop int64            // byRank
	min, max    store.ScoreBound // byScore
	from, to    store.LexBound   // byLex
}

// parseRange reads the ends, which are at an index, and the options behind them.
// With free, options may say which range is meant and which way it goes; with
// store, scores are not to be asked for.
func parseRange(c *Call, o *rangeOptions, at int, free, store bool) bool {
	o.count = -1
	bound := o.by != byAny
	for i := at + 2; i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case !store && equalFold(arg, "WITHSCORES"):
			o.scores = true
		case !store && equalFold(arg, "XX"):
			o.tellsMissing = true
		case equalFold(arg, "LIMIT") && i+2 < len(c.Args):
			var ok bool
			if o.offset, ok = c.intArg(i + 1); !ok {
				return false
			}
			if o.count, ok = c.intArg(i + 2); !ok {
				return false
			}
			i += 2
		case free && !o.down && equalFold(arg, "REV"):
			o.down = true
		case !bound && o.by == byAny && equalFold(arg, "BYLEX"):
			o.by = byLex
		case !bound && o.by == byAny && equalFold(arg, "BYSCORE"):
			o.by = byScore
		default:
			c.Fail(ErrSyntax)
			return false
		}
	}
	if o.by == byAny {
		o.by = byRank
	}
	switch {
	case o.count != -1 && o.by == byRank:
		c.Fail(errLimitByRank)
	case o.scores && o.by == byLex:
		c.Fail(errScoresByLex)
	default:
		return parseEnds(c, o, c.Args[at], c.Args[at+1], at)
	}
	return false
}

// parseEnds reads the ends of a range; one that goes down is given from the upper
// one.
func parseEnds(c *Call, o *rangeOptions, first, second []byte, at int) (ok bool) {
	if o.down {
		first, second = second, first
	}
	switch o.by {
	case byScore:
		o.min, o.max, ok = c.parseScoreRange(first, second)
	case byLex:
		o.from, o.to, ok = c.parseLexRange(first, second)
	default:
		if o.start, ok = c.intArg(at); ok {
			o.stop, ok = c.intArg(at + 1)
		}
	}
	return ok
}

// in is what a range is of a sorted set: n members, from the one of a rank on, in
// the direction of the range.
func (o *rangeOptions) in(s store.SortedSetView) (rank, n int) {
	switch o.by {
	case byScore:
		rank, n = s.ScoreRange(o.min, o.max)
	case byLex:
		rank, n = s.LexRange(o.from, o.to, o.down)
	default:
		rank, n = between(o.start, o.stop, s.Len())
		if o.down {
			rank = s.Len() - rank - n
		}
	}
	skip := n
	if o.offset >= 0 && o.offset < int64(n) {
		skip = int(o.offset)
	}
	if o.by == byRank {
		skip = 0
	}
	left := n - skip
	if o.count >= 0 && o.by != byRank {
		left = int(min(o.count, int64(left)))
	}
	if o.down {
		return rank + n - 1 - skip, left
	}
	return rank + skip, left
}

// dependsOnEncoding reports whether a replica may find other members in the range: a search by name
// assumes that all scores are equal, and otherwise ends wherever its path leads.
func (o *rangeOptions) dependsOnEncoding(s store.SortedSetView) bool {
	return o.by == byLex && scoreAt(s, 0) != scoreAt(s, s.Len()-1)
}

func scoreAt(s store.SortedSetView, rank int) (score float64) {
	s.Walk(rank, 1, false, func(_ []byte, found float64) bool {
		score = found
		return false
	})
	return score
}

func zrange(c *Call, o rangeOptions, free bool) {
	if !parseRange(c, &o, 2, free, false) {
		return
	}
	s, found, failed := c.sortedSet(c.Args[1])
	switch {
	case failed:
	case !found && o.tellsMissing:
		c.Out.NullArray()
	case !found:
		c.Out.Array(0)
	default:
		rank, n := o.in(s)
		c.replyMembers(s, rank, n, o.down, o.scores)
	}
}

// replyMembers replies with n members from a rank on.
func (c *Call) replyMembers(s store.SortedSetView, rank, n int, down, scores bool) {
	reply := c.pairReply(scores)
	reply.begin(n)
	s.Walk(rank, n, down, reply.withScore)
}

func runZRangeStore(c *Call) {
	var o rangeOptions
	if !parseRange(c, &o, 3, true, true) {
		return
	}
	s, found, failed := c.sortedSet(c.Args[2])
	if failed {
		return
	}
	var result scored
	if found {
		rank, n := o.in(s)
		result.expect(n)
		s.Walk(rank, n, o.down, func(member []byte, score float64) bool {
			result.add(member, score)
			return true
		})
	}
	if o.by != byRank {
		result.dropZeroSigns(c.Keyspace.Limits)
	}
	ambiguous := found && o.dependsOnEncoding(s) // the result may replace s
	c.storeScored(c.Args[1], &result, "zrangestore", 1)
	if ambiguous {
		c.tellStored(c.Args[1], &result)
	}
}

// scored is members with scores on their way from one sorted set to another.
type scored struct {
	names  []byte
	ends   []int // of each member in names
	scores []float64
}

// expect makes room for n members, and a few bytes for each. There are none yet.
func (r *scored) expect(n int) {
	*r = scored{make([]byte, 0, 16*n), make([]int, 0, n), make([]float64, 0, n)}
}

// dropZeroSigns is for results whose size Redis does not know before it has stored them. It packs
// members until they exceed the limits, which turns their scores of -0 into 0.
func (r *scored) dropZeroSigns(l store.Limits) {
	for i := 0; i < min(r.len(), l.SortedSetEntries) && len(r.member(i)) <= l.SortedSetValue; i++ {
		if r.scores[i] == 0 {
			r.scores[i] = 0
		}
	}
}

func (r *scored) each(visit func(member []byte, score float64) bool) {
	for i, score := range r.scores {
		if !visit(r.member(i), score) {
			return
		}
	}
}

func (r *scored) add(member []byte, score float64) {
	if n := len(r.scores); n == cap(r.scores) {
		// append would add a quarter each time, and leave four times the result as garbage.
		r.names, r.ends, r.scores = doubled(r.names), doubled(r.ends), doubled(r.scores)
	}
	r.names = append(r.names, member...)
	r.ends = append(r.ends, len(r.names))
	r.scores = append(r.scores, score)
}

// doubled returns a list with room for at least as many elements again.
func doubled[T any](list []T) []T {
	if cap(list) >= 2*len(list) {
		return list
	}
	return append(make([]T, 0, 2*len(list)), list...)
}

func (r *scored) len() int { return len(r.scores) }

func (r *scored) member(i int) []byte {
	from := 0
	if i > 0 {
		from = r.ends[i-1]
	}
	return r.names[from:r.ends[i]:r.ends[i]]
}

// storeScored replaces what is at a key by a sorted set, or by nothing if there
// are no members, and replies with their number. changes is how many changes that
// counts as; 0 means one for each member.
func (c *Call) storeScored(key []byte, r *scored, event string, changes int) {
	c.Out.Int(int64(r.len()))
	if r.len() == 0 {
		c.Remove(key)
		return
	}
	if e, found := c.findWrite(key); found { // what has expired there is said to have
		c.notifyOverwritten(c.DBIndex, key, e.Type(), store.TypeSortedSet)
	}
	if c.DB.Delete(key) { // then nothing comes into being
		defer c.muteAdded()()
	}
	c.access(c.DB.SetSortedSet(key, r.len(), r.sorted().each))
	if changes == 0 {
		changes = r.len()
	}
	c.Changed(changes)
	c.Touch(key)
	c.notify(EventSortedSet, event, key)
	c.ready(key)
}
