package listpack

import (
	"encoding/binary"
	"math/bits"
)

// An Index is a temporary hash table of positions, for a caller that searches one listpack many times.
// A search enters the elements that it passes, so all searches together walk the listpack only once.
//
// Between two searches the listpack may move and may grow at its tail. Any other change voids the Index.
// A nil Index is valid: it searches from the head each time.
type Index struct {
	slots []uint32 // positions, by linear probing; 0: free. The length is a power of two.
	used  int
	next  int // position of the first element that is not entered yet, or of the end mark
}

// Hashing an element takes about as long as passing it six times, and an average search passes half of
// the elements.
const (
	indexedSearches = 12
	indexedElements = 16
)

// NewIndex returns an Index for so many searches among about so many elements, or nil if they are too
// few for one to pay.
func NewIndex(searches, elements int) *Index {
	if searches < indexedSearches || elements < indexedElements {
		return nil
	}
	return &Index{slots: make([]uint32, 2<<bits.Len(uint(elements-1))), next: headerSize}
}

// Find is Find from the head. skip must be the same in all calls.
func (x *Index) Find(lp, p []byte, skip int) int {
	if x == nil {
		return Find(lp, 0, p, skip)
	}
	mask := uint64(len(x.slots) - 1)
	for i := hash(p) & mask; x.slots[i] != 0; i = (i + 1) & mask {
		at := int(x.slots[i])
		if short, _, ok := Short(lp, at); ok && string(short) == string(p) || !ok && Equal(lp, at, p) {
			return at
		}
	}
	if lp[x.next] == end {
		return 0
	}
	return x.enterUpTo(lp, p, skip)
}

// enterUpTo enters further elements until it comes to p, and returns its position; 0 if it does not.
func (x *Index) enterUpTo(lp, p []byte, skip int) int {
	var digits [20]byte
	for lp[x.next] != end {
		if 2*x.used == len(x.slots) {
			*x = Index{slots: make([]uint32, 4*len(x.slots)), next: headerSize}
		}
		at := x.next
		element, next, ok := Short(lp, at)
		if !ok {
			element, next = Get(lp, at, digits[:0]), Next(lp, at)
		}
		if skip > 0 && next != 0 {
			next = Skip(lp, next, skip)
		}
		if x.next = next; next == 0 {
			x.next = len(lp) - 1
		}
		x.enter(hash(element), at)
		if string(element) == string(p) {
			return at
		}
	}
	return 0
}

func (x *Index) enter(hash uint64, at int) {
	mask := uint64(len(x.slots) - 1)
	for x.slots[hash&mask] != 0 {
		hash++
	}
	x.slots[hash&mask] = uint32(at)
	x.used++
}

// hash is quick for short strings. It needs no secret: the limits keep a listpack short, and if all
// elements collide, a search passes as many as it does without an Index.
func hash(p []byte) uint64 {
	const golden = 0x9e3779b97f4a7c15 // Fibonacci hashing
	var h uint64
	for ; len(p) >= 4; p = p[4:] {
		h = (h + uint64(binary.LittleEndian.Uint32(p))) * golden
	}
	for _, c := range p {
		h = (h + uint64(c)) * golden
	}
	return (h ^ h>>32) * golden >> 32
}
