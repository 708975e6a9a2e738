package command

import (
	"bytes"
	"math"
	"strconv"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// ZMOVE, BZMOVE and ZMOVEMEMBER of Redis 8.12. Their effects are ZADD and ZREM, which every replica knows.

var (
	zaddEffect  = []byte("ZADD")
	zremCommand = []byte("ZREM")
)

const (
	errMoveCount     ReplyError = "ERR count should be greater than 0"
	errMemberCount   ReplyError = "ERR Number of members must be a positive integer"
	errFewMembers    ReplyError = "ERR The `num-members` parameter must match the number of arguments"
	errMembersMissed ReplyError = "ERR Mandatory argument MEMBERS is missing"
)

func sortedSetMovers() []*Spec {
	keys := []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyAccess|KeyDelete), KeyAt(2, 0, 1, KeyRW|KeyUpdate)}
	move := func(name string, arity int, flags Flags, run func(*Call), summary string, args ...Arg) *Spec {
		return &Spec{Name: name, Arity: arity, Flags: Write | DenyOOM | flags, KeySpecs: keys, Run: run, Doc: Doc{
			Since: "8.12.0", Complexity: "O(M*log(N)) for M members moved between sorted sets of up to N", Summary: summary,
			Args: append(fromToArgs[:2:2], args...),
		}}
	}
	count := NewArg("count", ArgInteger).After("COUNT").Opt()
	scores := Block("score-range", Token("BYSCORE"), NewArg("score-min", ArgDouble), NewArg("score-max", ArgDouble))
	members := Block("members", NewArg("num-members", ArgInteger), NewArg("member", ArgString).Many()).After("MEMBERS")
	return []*Spec{
		move("zmove", -4, 0, runZMove, "Moves the lowest or highest members, or a range of scores, to another sorted set",
			OneOf("selection", Token("MIN"), Token("MAX"), scores), count),
		move("bzmove", -5, Blocking, runBZMove, "Moves the lowest or highest members to another sorted set, or waits for one",
			OneOf("where", Token("MIN"), Token("MAX")), timeout, count),
		move("zmovemember", -6, 0, runZMoveMember, "Moves the named members to another sorted set",
			OneOf("condition", Token("NX"), Token("XX")).Opt(), members),
	}
}

// selection says which members move.
type selection struct {
	event string // of the source
	// add adds the members of source that are to move. destination is nil if there is none.
	add func(source store.SortedSetView, destination *store.SortedSetView, moved *scored)
}

// moveCountArg reads an optional COUNT, which begins at an index and ends the command.
func (c *Call) moveCountArg(at int, otherwise int64) (count int64, ok bool) {
	if len(c.Args) == at {
		return otherwise, true
	}
	if len(c.Args) != at+2 || !equalFold(c.Args[at], "COUNT") {
		c.Fail(ErrSyntax)
		return 0, false
	}
	return c.rangeArg(at+1, 1, math.MaxInt64, errMoveCount)
}

func selectExtreme(lowest bool, count int64) selection {
	event := "zpopmax"
	if lowest {
		event = "zpopmin"
	}
	return selection{event, func(source store.SortedSetView, _ *store.SortedSetView, moved *scored) {
		moved.addRange(source, popRank(source, !lowest), int(min(count, int64(source.Len()))), !lowest)
	}}
}

func (r *scored) addRange(s store.SortedSetView, rank, n int, down bool) {
	if n == 0 {
		return
	}
	r.expect(n)
	s.Walk(rank, n, down, func(member []byte, score float64) bool {
		r.add(member, score)
		return true
	})
}

func runZMove(c *Call) {
	if selected, ok := parseZMove(c); ok && !c.moveMembers(selected) {
		c.Out.NullArray()
	}
}

func parseZMove(c *Call) (selected selection, ok bool) {
	if len(c.Args) < 6 || !equalFold(c.Args[3], "BYSCORE") {
		lowest, ok := c.extremeArg(3)
		if !ok {
			return selected, false
		}
		count, ok := c.moveCountArg(4, 1)
		return selectExtreme(lowest, count), ok
	}
	lower, upper, ok := c.parseScoreRange(c.Args[4], c.Args[5])
	if !ok {
		return selected, false
	}
	count, ok := c.moveCountArg(6, math.MaxInt64)
	return selection{"zrem", func(source store.SortedSetView, _ *store.SortedSetView, moved *scored) {
		rank, n := source.ScoreRange(lower, upper)
		moved.addRange(source, rank, int(min(count, int64(n))), false)
	}}, ok
}

func runBZMove(c *Call) {
	lowest, ok := c.extremeArg(3)
	if !ok {
		return
	}
	deadline, ok := c.timeoutArg(4)
	if !ok {
		return
	}
	count, ok := c.moveCountArg(5, 1)
	switch {
	case !ok, c.moveMembers(selectExtreme(lowest, count)):
	case bytes.Equal(c.Args[1], c.Args[2]): // no member could ever move
		c.Out.NullArray()
	default:
		c.waitForMembers(c.Args[1:2], deadline)
	}
}

type zmoveMemberOptions struct {
	members             [][]byte
	ifMissing, ifExists bool // in the destination
}

func parseZMoveMember(c *Call) (o zmoveMemberOptions, ok bool) {
	for i := 3; i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case equalFold(arg, "NX") && !o.ifMissing:
			o.ifMissing = true
		case equalFold(arg, "XX") && !o.ifExists:
			o.ifExists = true
		case equalFold(arg, "MEMBERS") && o.members == nil && i+1 < len(c.Args):
			n, ok := c.rangeArg(i+1, 1, math.MaxInt64, errMemberCount)
			if !ok {
				return o, false
			}
			if n > int64(len(c.Args)-i-2) {
				c.Fail(errFewMembers)
				return o, false
			}
			o.members = c.Args[i+2:][:n]
			i += 1 + len(o.members)
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	switch {
	case o.members == nil:
		c.Fail(errMembersMissed)
	case o.ifMissing && o.ifExists:
		c.Fail(errAddXXNX)
	default:
		return o, true
	}
	return o, false
}

func (o zmoveMemberOptions) selectMembers(source store.SortedSetView, destination *store.SortedSetView, moved *scored) {
	seen := map[string]bool{}
	for _, member := range o.members {
		score, found := source.Score(member)
		if !found || seen[string(member)] {
			continue
		}
		exists := false
		if destination != nil {
			_, exists = destination.Score(member)
		}
		if (o.ifMissing && exists) || (o.ifExists && !exists) {
			continue
		}
		seen[string(member)] = true
		moved.add(member, score)
	}
}

func runZMoveMember(c *Call) {
	if o, ok := parseZMoveMember(c); ok && !c.moveMembers(selection{"zrem", o.selectMembers}) {
		c.Out.NullArray()
	}
}

// moveMembers moves members from the first key to the second, and replies with them. It returns false, without a
// reply, if there is no source.
func (c *Call) moveMembers(selected selection) (replied bool) {
	from, to := c.Args[1], c.Args[2]
	if _, found, failed := c.findToWriteAs(store.TypeSortedSet, from); failed || !found {
		return failed
	}
	target, exists, failed := c.findToWriteAs(store.TypeSortedSet, to)
	if failed {
		return true
	}
	var moved scored
	if !bytes.Equal(from, to) {
		var destination *store.SortedSetView
		if exists {
			destination = new(target.SortedSet())
		}
		source, _ := c.DB.Find(from) // the second look-up may have moved the entry
		selected.add(source.SortedSet(), destination, &moved)
	}
	if moved.len() == 0 {
		c.Out.NullArray()
		return true
	}
	c.Out.Array(moved.len())
	for member, score := range moved.each {
		c.Out.Array(2)
		c.Out.Bulk(member)
		c.Out.Double(score)
	}
	c.suppress()
	gone := false
	for first := 0; first < moved.len(); first += perEffect {
		gone = c.transferMembers(from, to, &moved, first, min(first+perEffect, moved.len()))
	}
	if !exists {
		c.created(to)
	}
	c.removedFrom(EventSortedSet, selected.event, from, moved.len(), gone)
	c.modified(EventSortedSet, "zadd", to)
	c.ready(to)
	return true
}

// transferMembers moves the members with the indexes from first up to end, and reports whether the source is gone.
func (c *Call) transferMembers(from, to []byte, moved *scored, first, end int) (gone bool) {
	removal, addition := [][]byte{zremCommand, from}, [][]byte{zaddEffect, to}
	source := c.DB.EditSortedSet(from)
	for i := first; i < end; i++ {
		source.Remove(moved.member(i))
		removal = append(removal, moved.member(i))
	}
	gone = !source.Exists()
	destination := c.DB.EditSortedSet(to)
	destination.Expect(end-first, len(moved.member(first))) // as the replica's ZADD does: the encoding decides whether -0 stays
	var text [32]byte
	for i := first; i < end; i++ {
		destination.Add(moved.member(i), moved.scores[i], 0)
		addition = append(addition, c.keep(strconv.AppendFloat(text[:0], moved.scores[i], 'g', -1, 64)), moved.member(i))
	}
	c.Also(removal...)
	c.Also(addition...)
	return gone
}
