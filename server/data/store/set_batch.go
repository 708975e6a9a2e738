package store

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store/intset"
	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// leastBatch is from how many members on it is quicker to rewrite a packed set once than to move its
// bytes for each of them.
const leastBatch = 8

// copyPerMember is how many bytes of an intset a batch may copy for each of its members. A member that
// is there already, or goes to the end, moves nothing: so a few must not cost a copy of a long intset.
// With the default limit, 512 integers of 8 bytes, every batch may.
const copyPerMember = 1 << 10

// AddAll adds one or more members and returns how many of them are new.
func (w *SetEdit) AddAll(members [][]byte) (added int) {
	if len(members) > 1 {
		if w.createSet(members) {
			return len(members)
		}
		w.prepare(members)
	}
	d := w.dict()
	if d != nil && d.len() == 0 {
		d.table.expect(len(members))
		defer d.fit()
	} else if len(members) >= leastBatch {
		added, members = w.addPacked(members)
	}
	for i, member := range members {
		if d != nil && i%PrefetchBatch == 0 {
			d.prefetch(members[i:], 1)
		}
		if w.Add(member) {
			added++
		}
	}
	return added
}

// prepare finds the form that members need, and makes room for them. Like Redis it takes them all for
// new ones: too many for a packed set make it a large one.
func (w *SetEdit) prepare(members [][]byte) {
	if w.isLarge() {
		return
	}
	l, n := w.limits(), len(members)
	_, ints := listpack.ParseInt(members[0])
	ints = ints && n <= l.SetIntsetEntries
	if w.h != 0 {
		ints = w.Set().encoding == EncodingIntset
	}
	switch {
	case ints && n > l.SetIntsetEntries, !ints && n > l.SetEntries:
		w.enlarge()
	case !ints:
		if n < leastBatch && textSize(members) <= wideBytes {
			w.expect(members)
		}
		if w.h == 0 {
			w.createListpack(TypeSet)
		}
	}
}

// addPacked adds members to a copy of an intset or a listpack, as long as it keeps its encoding, and stores
// the copy. It returns the members that it did not come to.
func (w *SetEdit) addPacked(members [][]byte) (added int, rest [][]byte) {
	v := SetView{encoding: EncodingIntset, packed: intset.New()}
	if w.h != 0 {
		v = w.Set()
	}
	if v.Encoding() == EncodingHashtable || v.encoding == EncodingIntset && len(v.packed) > len(members)*copyPerMember {
		return 0, members
	}
	had := v.Len()
	v.packed = append(make([]byte, 0, 2<<10), v.packed...) // most sets need no garbage
	if v.encoding == EncodingIntset {
		v.packed, rest = w.limits().fillIntset(v.packed, members)
	} else {
		v.packed, rest = w.limits().fillListpack(v.packed, members)
	}
	if added = v.Len() - had; added > 0 {
		w.setPacked(TypeSet, v.encoding, v.packed)
	}
	return added, rest
}

func (l *Limits) fillIntset(set []byte, members [][]byte) (filled []byte, rest [][]byte) {
	for ; len(members) > 0 && l.fitsIntset(set); members = members[1:] {
		n, isInt := listpack.ParseInt(members[0])
		if !isInt {
			break
		}
		set, _ = intset.Add(set, n)
	}
	return set, members
}

func (l *Limits) fillListpack(lp []byte, members [][]byte) (filled []byte, rest [][]byte) {
	index := listpack.NewIndex(len(members), listpack.Len(lp)+len(members))
	for ; len(members) > 0 && l.fitsListpack(lp, members[0]); members = members[1:] {
		if index.Find(lp, members[0], 0) == 0 {
			lp = listpack.Append(lp, members[0])
		}
	}
	return lp, members
}

// RemoveAll removes members and returns how many of them were there.
func (w *SetEdit) RemoveAll(members [][]byte) (removed int) {
	if len(members) < leastBatch || w.h == 0 || w.isLarge() {
		for _, member := range members {
			if w.Remove(member) {
				removed++
			}
		}
		return removed
	}
	v := w.Set().Indexed(len(members))
	positions := make([]int, 0, 128)
	for _, member := range members {
		if at := v.locate(member); at != 0 {
			positions = append(positions, at)
		}
	}
	slices.Sort(positions)
	if positions = slices.Compact(positions); len(positions) > 0 {
		w.cut(v, positions...)
	}
	return len(positions)
}

// cut removes the members at one or more ascending positions of the packed set v.
func (w *SetEdit) cut(v SetView, positions ...int) {
	left := v.Len() - len(positions)
	if left == 0 {
		w.remove()
		return
	}
	// The members between the gaps move forward, which leaves one gap.
	gap, behind := positions[0], positions[0]
	for _, at := range positions {
		gap += copy(v.packed[gap:], v.packed[behind:at])
		behind = at + v.sizeAt(at)
	}
	if packed := w.splice(gap, behind-gap, 0); v.encoding == EncodingIntset {
		intset.SetLen(packed, left)
	} else {
		listpack.Spliced(packed, -len(positions))
	}
}
