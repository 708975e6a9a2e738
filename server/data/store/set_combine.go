package store

import (
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store/intset"
)

// Intersections, differences and unions, member by member, so that a reply needs no set of its own. The
// visit functions must not mutate the Keyspace, and keep nothing.

// EachIn visits the members that all others have, too, until visit returns false.
func (v SetView) EachIn(others []SetView, visit func(member []byte) bool) {
	if v.encoding == EncodingIntset && allIntsets(others) {
		v.eachIntIn(others, visit)
		return
	}
	v.filter(others, true, visit)
}

// EachNotIn visits the members that none of the others has, until visit returns false.
func (v SetView) EachNotIn(others []SetView, visit func(member []byte) bool) {
	v.filter(others, false, visit)
}

// maxIndexes bounds the memory of a command that names one listpack many times: an index takes 8 to 16
// bytes for each member.
const maxIndexes = 64

// filter visits the members for which Has of all others gives the wanted answer.
func (v SetView) filter(others []SetView, wanted bool, visit func(member []byte) bool) {
	indexed, lookups := append(make([]SetView, 0, fewSets), others...), v.Len()
	for i := range min(len(indexed), maxIndexes) {
		indexed[i] = indexed[i].Indexed(lookups)
	}
	check := func(member []byte) bool {
		for i := range indexed {
			if indexed[i].has(member) != wanted {
				return true
			}
		}
		return visit(member)
	}
	if wanted && v.large != nil && len(others) > 0 && others[0].large != nil && v.large.table.maySieve(&others[0].large.table) {
		v.large.table.eachCandidate(&others[0].large.table, func(h handle) bool { return check(v.large.name(h)) })
	} else {
		v.Each(check)
	}
}

func allIntsets(sets []SetView) bool {
	return !slices.ContainsFunc(sets, func(v SetView) bool { return v.encoding != EncodingIntset })
}

// eachIntIn is EachIn when all are intsets: only the members of the result are spelled out. A search that
// fails tells the next member of the other set, and the members before that need no search.
func (v SetView) eachIntIn(others []SetView, visit func(member []byte) bool) {
	var digits []byte
	least := int64(math.MinInt64)
	for i := range intset.Len(v.packed) {
		n := intset.Get(v.packed, i)
		for o := 0; o < len(others) && n >= least; o++ {
			other := others[o].packed
			at, _ := intset.Find(other, n)
			if at == intset.Len(other) {
				return
			}
			least = intset.Get(other, at)
		}
		if n < least {
			continue
		}
		if digits = appendInt(digits, n); !visit(digits) {
			return
		}
	}
}

// fewSets is up to how many sets it is quicker to look a member up in all earlier ones than to add it to
// a table.
const fewSets = 4

// EachInAny visits every member of the union once. If all sets are intsets, the members come in
// ascending order, as Redis has them while they are few.
func (k *Keyspace) EachInAny(sets []SetView, visit func(member []byte)) {
	all := func(member []byte) bool {
		visit(member)
		return true
	}
	switch {
	case allIntsets(sets):
		SetView{encoding: EncodingIntset, packed: mergeIntsets(sets)}.Each(all)
	case len(sets) <= fewSets:
		for i, v := range sets {
			v.EachNotIn(sets[:i], all)
		}
	default:
		union := k.Union(sets)
		union.Set().Each(all)
		union.Discard()
	}
}

// mergeIntsets merges by halves, so that it copies a member only log2(len(sets)) times. The result may be
// one of the sets.
func mergeIntsets(sets []SetView) []byte {
	switch len(sets) {
	case 0:
		return intset.New()
	case 1:
		return sets[0].packed
	}
	half := len(sets) / 2
	return intset.Union(mergeIntsets(sets[:half]), mergeIntsets(sets[half:]))
}

// Union builds the union of sets, in the encoding that it gets in Redis.
func (k *Keyspace) Union(sets []SetView) *SetBuilder {
	sum, largest := 0, 0
	for _, v := range sets {
		sum, largest = sum+v.Len(), max(largest, v.Len())
	}
	b := k.NewSet(EncodingIntset)
	// The union has at least half as many members as this, so its table will not be sparse.
	b.expected = min(sum, 2*largest)
	for _, v := range sets {
		v.Each(func(member []byte) bool {
			b.Add(member)
			return true
		})
	}
	return b
}
