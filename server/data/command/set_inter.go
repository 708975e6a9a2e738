package command

import (
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store"
)

func runSInter(c *Call) {
	sets, ok := findSets(c, c.Args[1:])
	if !ok {
		return
	}
	reply := c.beginSet()
	intersect(sets, reply.add)
	reply.end()
}

func runSInterCard(c *Call) {
	numKeys, ok := c.rangeArg(1, 1, math.MaxInt64, errNumKeys)
	if !ok {
		return
	}
	if numKeys > int64(len(c.Args)-2) {
		c.Fail(errManyKeys)
		return
	}
	limit := int64(0)
	for i := 2 + int(numKeys); i < len(c.Args); i += 2 {
		if !equalFold(c.Args[i], "LIMIT") || i+1 == len(c.Args) {
			c.Fail(ErrSyntax)
			return
		}
		if limit, ok = c.rangeArg(i+1, 0, math.MaxInt64, errNegativeLimit); !ok {
			return
		}
	}
	sets, ok := findSets(c, c.Args[2:2+numKeys])
	if !ok {
		return
	}
	n := int64(0)
	intersect(sets, func([]byte) bool {
		n++
		return n != limit
	})
	c.Out.Int(n)
}

// runSInterStore: the result begins as an intset if the smallest set is one, else
// as a listpack, and becomes an intset if all its members are integers.
func runSInterStore(c *Call) {
	sets, ok := findSets(c, c.Args[2:])
	if !ok {
		return
	}
	encoding := store.EncodingIntset
	if smallest := slices.MinFunc(sets, bySize); smallest.found && smallest.set.Encoding() != store.EncodingIntset {
		encoding = store.EncodingListpack
	}
	result, integers := c.Keyspace.NewSet(encoding), true
	intersect(sets, func(member []byte) bool {
		if integers {
			_, integers = parseInt(member)
		}
		result.AddNew(member)
		return true
	})
	if integers {
		result.ToIntset()
	}
	storeSet(c, "sinterstore", result)
}

func bySize(a, b source) int { return a.len() - b.len() }

// intersect sorts the sets, and visits what all have until visit returns false.
func intersect(sets []source, visit func(member []byte) bool) {
	slices.SortStableFunc(sets, bySize)
	if sets[0].found { // a missing set is the smallest one
		sets[0].set.EachIn(viewsOf(sets[1:]), visit)
	}
}
