package command

import (
	"math"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

func runZRandMember(c *Call) {
	if len(c.Args) > 2 {
		sampleMembers(c)
		return
	}
	s, found, failed := c.sortedSet(c.Args[1])
	switch {
	case failed:
	case !found:
		c.Out.Null()
	default:
		reply := c.pairReply(false)
		s.Walk(c.anyRank(s), 1, false, reply.withScore)
	}
}

func (c *Call) anyRank(s store.SortedSetView) int { return int(c.Rand() % uint64(s.Len())) }

// sampleMembers is ZRANDMEMBER with a number: so many different members, or, if it
// is negative, so many that may be the same.
func sampleMembers(c *Call) {
	count, ok := c.countArg(2)
	if !ok {
		return
	}
	scores := len(c.Args) == 4
	switch {
	case len(c.Args) > 4 || scores && !equalFold(c.Args[3], "WITHSCORES"):
		c.Fail(ErrSyntax)
		return
	case scores && (count < -math.MaxInt64/2 || count > math.MaxInt64/2):
		c.Fail(errOutOfRange)
		return
	}
	s, found, failed := c.sortedSet(c.Args[1])
	switch {
	case failed:
	case !found || count == 0:
		c.Out.Array(0)
	case count >= int64(s.Len()):
		c.replyMembers(s, 0, s.Len(), false, scores)
	case count < 0:
		reply := c.pairReply(scores)
		c.repeat(-count, reply.begin, func() { s.Walk(c.anyRank(s), 1, false, reply.withScore) })
	default:
		reply := c.pairReply(scores)
		reply.begin(int(count))
		for _, rank := range c.differentRanks(s.Len(), int(count)) {
			s.Walk(rank, 1, false, reply.withScore)
		}
	}
}

// differentRanks draws n of the ranks below length, each choice with the same
// chance (Floyd's algorithm), in the order in which they were drawn.
func (c *Call) differentRanks(length, n int) []int {
	drawn := make(map[int]struct{}, n)
	ranks := make([]int, 0, n)
	for top := length - n; top < length; top++ {
		r := int(c.Rand() % uint64(top+1))
		if _, again := drawn[r]; again {
			r = top
		}
		drawn[r] = struct{}{}
		ranks = append(ranks, r)
	}
	return ranks
}

func runZScan(c *Call) {
	var scratch [32]byte
	scanElements(c, store.TypeSortedSet, func(e store.Entry, cursor uint64, visit func(element, value []byte)) uint64 {
		spell := resp.AppendDouble
		if e.Encoding() == store.EncodingSkiplist {
			spell = resp.AppendSeventeen // also in 7.2, where all others spell scores in few digits
		}
		return e.SortedSet().Scan(cursor, func(member []byte, score float64) {
			visit(member, spell(scratch[:0], score)) // a string in version 3, too
		})
	})
}
