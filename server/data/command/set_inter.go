package command

import (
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
