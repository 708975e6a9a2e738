package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// A new small collection whose elements are all at hand is written in one step. The result is that of adding them
// one by one, which would search and resize the listpack for each.

// mostAtOnce is how many fields or members a collection may have for that, as many as the default limits keep packed.
const mostAtOnce = 512

// createHash creates the hash with these fields and values, if it is missing and they make a packed one.
func (w *HashEdit) createHash(pairs [][]byte) (created bool) {
	l := w.limits()
	return w.h == 0 && w.createDistinct(TypeHash, pairs, 2, l.HashEntries, l.HashValue)
}

// createSet creates the set with these members, if it is missing and they make a listpack. A set that begins with
// an integer is an intset at first, which orders its members.
func (w *SetEdit) createSet(members [][]byte) (created bool) {
	if w.h != 0 {
		return false
	}
	l := w.limits()
	_, isInt := listpack.ParseInt(members[0])
	return !isInt && w.createDistinct(TypeSet, members, 1, l.SetEntries, l.SetValue)
}

// createDistinct creates a hash or a set as a listpack of the elements, of which every step-th is a name. It does
// nothing if a name occurs twice, or if the limits on the number of names and the length of an element demand a dict.
func (w *edit) createDistinct(t Type, elements [][]byte, step, mostNames, longest int) (created bool) {
	names := len(elements) / step
	if names > min(mostNames, mostAtOnce) {
		return false
	}
	size, wide := listpack.Empty, false
	for _, p := range elements {
		size += listpack.EncodedSize(p)
		wide = wide || len(p) > longest
	}
	encoding, mostBytes := EncodingListpack, maxPacked
	if wide {
		encoding, mostNames, mostBytes = encodingWide, wideFields, wideBytes
	}
	if names > mostNames || size > mostBytes || !distinct(elements, step) {
		return false
	}
	lp, at := w.create(byte(t)<<4|byte(encoding), size), listHeader
	for _, p := range elements {
		at += listpack.Encode(p).Put(lp[at:])
	}
	finishListpack(lp, len(elements))
	return true
}

// Create creates the sorted set with these members and their scores, which must be numbers, and reports whether it has.
// The members are every step-th of the elements. Create does nothing if the key exists, if a member occurs twice, or if
// the sorted set is not a small packed one.
func (w *SortedSetEdit) Create(elements [][]byte, step int, scores []float64) (created bool) {
	const mostSorted = 32 // their order and their bytes stay on the stack
	l := w.limits()
	if w.h != 0 || len(scores) > min(l.SortedSetEntries, mostSorted) || !distinct(elements, step) {
		return false
	}
	order := make([]int, 0, mostSorted)
	for i := range scores {
		if len(elements[i*step]) > min(l.SortedSetValue, wideBytes) {
			return false
		}
		order = append(order, i)
	}
	slices.SortFunc(order, func(a, b int) int {
		if scores[a] == scores[b] {
			return bytes.Compare(elements[a*step], elements[b*step])
		}
		return cmp.Compare(scores[a], scores[b])
	})
	var digits [32]byte
	lp := make([]byte, listHeader, 1<<10)
	for _, i := range order {
		lp = appendPair(lp, elements[i*step], packScore(scores[i], digits[:]))
	}
	dst := w.create(byte(TypeSortedSet)<<4|byte(EncodingListpack), len(lp)+1)
	copy(dst, lp)
	finishListpack(dst, 2*len(order))
	return true
}

// finishListpack writes the header and the end mark around so many elements.
func finishListpack(lp []byte, elements int) {
	lp[len(lp)-1] = 0xFF
	listpack.SetHeader(lp, len(lp), elements)
}

// distinct reports whether every step-th of the elements differs from the others. A filter of 1,024 bits spares
// nearly all comparisons. It needs no secret: without it, distinct compares as often as adding one by one would.
func distinct(elements [][]byte, step int) bool {
	var filter [16]uint64
	for i := 0; i < len(elements); i += step {
		name := elements[i]
		bit := fingerprint(name) * golden >> (64 - 10)
		if filter[bit/64]&(1<<(bit%64)) != 0 {
			for j := 0; j < i; j += step {
				if string(elements[j]) == string(name) {
					return false
				}
			}
		}
		filter[bit/64] |= 1 << (bit % 64)
	}
	return true
}

// fingerprint is made of both ends of a name, where the names in one collection usually differ.
func fingerprint(name []byte) (f uint64) {
	if len(name) >= 8 {
		return binary.BigEndian.Uint64(name)*golden + binary.BigEndian.Uint64(name[len(name)-8:])
	}
	for _, c := range name {
		f = f<<8 | uint64(c)
	}
	return f
}
