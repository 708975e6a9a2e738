package slots

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// Set is some slots, as ranges that ascend and are not adjacent. No method changes one.
type Set []Range

// All returns every slot.
func All() Set { return Set{{0, Count - 1}} }

// ParseSet reads "0-99,200", in any order. The empty text is the empty set.
func ParseSet(text string) (Set, error) {
	if text == "" {
		return nil, nil
	}
	var ranges Set
	for word := range strings.SplitSeq(text, ",") {
		r, err := parseRange(word)
		if err != nil {
			return nil, fmt.Errorf("%.64q is not slots from 0 to %d, such as 0-8191", word, Count-1)
		}
		ranges = append(ranges, r)
	}
	return ranges.Union(nil), nil
}

func (s Set) String() string {
	words := make([]string, len(s))
	for i, r := range s {
		words[i] = r.String()
	}
	return strings.Join(words, ",")
}

// Len counts the slots.
func (s Set) Len() (n int) {
	for _, r := range s {
		n += int(r.Last-r.First) + 1
	}
	return n
}

// Has reports whether a slot is in s.
func (s Set) Has(slot Slot) bool {
	i, _ := slices.BinarySearchFunc(s, slot, func(r Range, slot Slot) int { return cmp.Compare(r.Last, slot) })
	return i < len(s) && s[i].First <= slot
}

// Equal reports whether both have the same slots.
func (s Set) Equal(o Set) bool { return slices.Equal(s, o) }

// Each visits the slots in order.
func (s Set) Each() iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
		for _, r := range s {
			for slot := r.First; slot <= r.Last; slot++ {
				if !yield(slot) {
					return
				}
			}
		}
	}
}

// Union returns the slots of either.
func (s Set) Union(o Set) (both Set) {
	ranges := slices.Concat(s, o)
	slices.SortFunc(ranges, func(a, b Range) int { return cmp.Compare(a.First, b.First) })
	for _, r := range ranges {
		if last := len(both) - 1; last >= 0 && r.First <= both[last].Last+1 {
			both[last].Last = max(both[last].Last, r.Last)
		} else {
			both = append(both, r)
		}
	}
	return both
}

// Minus returns the slots of s that o lacks.
func (s Set) Minus(o Set) Set { return s.others().Union(o).others() }

// Intersect returns the slots that both have.
func (s Set) Intersect(o Set) Set { return s.Minus(o.others()) }

// Highest returns the last n slots, or all if there are fewer.
func (s Set) Highest(n int) Set {
	for _, r := range slices.Backward(s) {
		if n -= int(r.Last-r.First) + 1; n < 0 {
			return s.Minus(Set{{0, r.First + Slot(-n-1)}}) // of 10-19 the highest 3: n is -7, and 0-16 go
		}
	}
	return s
}

func (s Set) others() (gaps Set) {
	next := Slot(0)
	for _, r := range s {
		if r.First > next {
			gaps = append(gaps, Range{next, r.First - 1})
		}
		next = r.Last + 1
	}
	if next < Count {
		gaps = append(gaps, Range{next, Count - 1})
	}
	return gaps
}
