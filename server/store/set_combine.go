package store

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/store/intset"
)

// EachIn visits the members that all others have, too, until visit returns false. visit must not
// mutate the Keyspace, and keep nothing.
func (v SetView) EachIn(others []SetView, visit func(member []byte) bool) {
	if v.encoding == EncodingIntset && !slices.ContainsFunc(others, func(o SetView) bool { return o.encoding != EncodingIntset }) {
		v.eachIntIn(others, visit)
		return
	}
	if v.large == nil {
		v.Each(func(member []byte) bool {
			for i := range others {
				if !others[i].Has(member) {
					return true
				}
			}
			return visit(member)
		})
		return
	}
	t := &v.large.table
	for i := range t.buckets {
		b := t.bucket(i)
		for slot := range bucketSlots {
			if b.tag(slot) != 0 && !t.visitIn(others, b.handle(slot), visit) {
				return
			}
		}
		if b.linked() {
			l := t.tail(b)
			for i := 0; l.tag(i) != 0; i++ {
				if !t.visitIn(others, l.place(i).handle(), visit) {
					return
				}
			}
		}
	}
}

// eachIntIn is EachIn when all are intsets: only the members of the result are spelled out.
func (v SetView) eachIntIn(others []SetView, visit func(member []byte) bool) {
	var digits []byte
members:
	for i := range intset.Len(v.packed) {
		n := intset.Get(v.packed, i)
		for o := range others {
			if _, found := intset.Find(others[o].packed, n); !found {
				continue members
			}
		}
		if digits = appendInt(digits, n); !visit(digits) {
			return
		}
	}
}

// visitIn visits the member at h if all others have it, too, and reports whether to go on.
func (t *table) visitIn(others []SetView, h handle, visit func(member []byte) bool) bool {
	member := keyOf(t.arena.block(h))
	return !inAll(others, t.hash.sum(member), member) || visit(member)
}

// inAll reports whether all sets have a member. All large sets of a keyspace use the same hash of
// it.
func inAll(sets []SetView, hash uint64, member []byte) bool {
	for i := range sets {
		if d := sets[i].large; d != nil {
			if _, h := d.table.find(hash, member); h == 0 {
				return false
			}
		} else if !sets[i].Has(member) {
			return false
		}
	}
	return true
}
