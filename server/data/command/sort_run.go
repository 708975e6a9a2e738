package command

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/decimal"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// sorting is a SORT under way.
type sorting struct {
	sortOptions
	source store.Type
	items  []sortItem  // as they were loaded
	order  []*sortItem // those that count; in the end, the result
	chunk  []byte      // see join
}

type sortItem struct {
	element []byte
	weight  float64
	text    []byte // the weight with ALPHA; nil: there is none
}

// load copies the elements of the source, or the range of LIMIT if they stay in
// their order.
func (s *sorting) load(e store.Entry) {
	switch s.source {
	case store.TypeList:
		list := e.List()
		first, n := s.window(list.Len())
		s.expect(n)
		it := list.From(first)
		if s.desc && s.asIs {
			it = list.BackFrom(list.Len() - 1 - first)
		}
		scratch := make([]byte, 0, 24)
		for ; n > 0 && it.Valid(); it.Step() {
			s.add(it.Get(scratch))
			n--
		}
	case store.TypeSet:
		s.expect(e.Set().Len())
		e.Set().Each(func(member []byte) bool {
			s.add(member)
			return true
		})
		if s.asIs {
			s.cut()
		}
	case store.TypeSortedSet:
		set := e.SortedSet()
		first, n := s.window(set.Len())
		s.expect(n)
		down := s.desc && s.asIs
		if down {
			first = set.Len() - 1 - first
		}
		set.Walk(first, n, down, func(member []byte, _ float64) bool {
			s.add(member)
			return true
		})
	}
}

// expect makes room for n elements, and a few bytes for each.
func (s *sorting) expect(n int) {
	s.items = slices.Grow(s.items, n)
	s.order = make([]*sortItem, 0, n)
	s.chunk = make([]byte, 0, 8*n)
}

// add copies an element: lookups may remove expired keys, the source among them.
func (s *sorting) add(p []byte) {
	s.items = s.items[:len(s.items)+1]
	it := &s.items[len(s.items)-1]
	it.element = s.join(p)
	s.order = append(s.order, it)
}

// join returns a lasting copy of some parts, one behind the other, and never nil. Many copies share
// one allocation.
func (s *sorting) join(parts ...[]byte) []byte {
	const chunkSize = 1024
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	if size > cap(s.chunk)-len(s.chunk) {
		s.chunk = make([]byte, 0, max(size, chunkSize))
	}
	for _, p := range parts {
		s.chunk = append(s.chunk, p...)
	}
	return slices.Clip(s.chunk[len(s.chunk)-size:])
}

// release leaves the room for the items to the next SORT, unless it is more than 56 kB.
func (s *sorting) release(c *Call) {
	const keptItems = 1000
	if cap(s.items) <= keptItems {
		clear(s.items)
		c.toSort = s.items[:0]
	}
}

// window is which elements of n to load: all that are to be sorted.
func (s *sorting) window(n int) (first, count int) {
	if !s.asIs {
		return 0, n
	}
	return s.limited(n)
}

// limited is the range of LIMIT in n elements.
func (s *sorting) limited(n int) (first, count int) {
	first = int(min(max(s.offset, 0), int64(n)))
	count = n - first
	if s.most >= 0 {
		count = int(min(s.most, int64(count)))
	}
	return first, count
}

// cut leaves the range of LIMIT.
func (s *sorting) cut() {
	first, n := s.limited(len(s.order))
	s.order = s.order[first : first+n]
}

// sort weighs the elements and brings the ones of LIMIT into order. It reports false
// if a weight is no number.
func (s *sorting) sort(c *Call) bool {
	ok := true
	for i := range s.items {
		ok = s.weigh(c, &s.items[i]) && ok
	}
	if !ok {
		return false
	}
	s.arrange()
	return true
}

// arrange leaves the range of LIMIT, in order.
func (s *sorting) arrange() {
	items := s.order
	first, n := s.limited(len(items))
	if !s.ties() {
		items = s.least(items, first+n)
	}
	shared := 0
	if s.alpha {
		shared = commonPrefix(items)
	}
	keys := orderByKey(len(items),
		func(i int) uint64 { return s.key(items[i], shared) },
		func(i, j int) int { return cmp.Or(s.compare(items[i], items[j]), i-j) })
	s.order = make([]*sortItem, n)
	for i := range s.order {
		s.order[i] = items[keys[first+i].index]
	}
}

// commonPrefix is the number of bytes with which the texts of all items that have one begin alike.
func commonPrefix(items []*sortItem) int {
	var prefix []byte
	for _, it := range items {
		if prefix == nil {
			prefix = it.text
		} else if it.text != nil && !bytes.HasPrefix(it.text, prefix) {
			n := 0
			for n < len(it.text) && it.text[n] == prefix[n] {
				n++
			}
			prefix = prefix[:n]
		}
	}
	return len(prefix)
}

// key is a number that agrees with compare wherever it differs. It leaves out the bytes that all
// texts share.
func (s *sorting) key(it *sortItem, shared int) (key uint64) {
	if !s.alpha {
		key = numberKey(it.weight)
	} else if it.text != nil {
		key = textKey(it.text[shared:])
	}
	if s.desc {
		return ^key
	}
	return key
}

// ties reports whether elements that differ may compare as equal, and stay as they were.
func (s *sorting) ties() bool { return s.alpha && s.by != nil && s.source == store.TypeList }

// least returns the first k of what order would be in order, in no order. Most of
// many are thrown away with one look: LIMIT 0 10 of all there is is common.
func (s *sorting) least(order []*sortItem, k int) []*sortItem {
	if k == 0 || k > len(order)/4 {
		return order // to sort them all costs about as much
	}
	heap := order[:k] // the last of them on top
	for i := k/2 - 1; i >= 0; i-- {
		s.sink(heap, i)
	}
	for _, it := range order[k:] {
		if s.compare(it, heap[0]) < 0 {
			heap[0] = it
			s.sink(heap, 0)
		}
	}
	return heap
}

// sink moves an element of a heap below those that come after it.
func (s *sorting) sink(heap []*sortItem, i int) {
	for child := 2*i + 1; child < len(heap); child = 2*i + 1 {
		if child+1 < len(heap) && s.compare(heap[child], heap[child+1]) < 0 {
			child++
		}
		if s.compare(heap[i], heap[child]) >= 0 {
			return
		}
		heap[i], heap[child] = heap[child], heap[i]
		i = child
	}
}

func (s *sorting) weigh(c *Call, it *sortItem) (ok bool) {
	value := it.element
	if s.by != nil {
		var found bool
		if value, found = s.follow(c, s.by, it.element); !found {
			return true
		}
	}
	if !s.alpha {
		it.weight, ok = sortWeight(value)
		return ok
	}
	if it.text = value; s.by != nil {
		it.text = s.join(value)
	}
	return true
}

// sortWeight reads a number as strtod does: blanks in front do not matter, nor does
// what follows a zero byte, and nothing at all is 0.
func sortWeight(p []byte) (float64, bool) {
	if v, ok := decimal.ParseShort(p); ok {
		return v, true
	}
	if i := bytes.IndexByte(p, 0); i >= 0 {
		p = p[:i]
	}
	if len(p) == 0 {
		return 0, true
	}
	return parseDouble(bytes.TrimLeft(p, " \t\n\v\f\r"))
}

func (s *sorting) compare(a, b *sortItem) int {
	order := s.ascending(a, b)
	if s.desc {
		return -order
	}
	return order
}

// ascending compares two elements. Texts are compared as bytes. What has no weight
// counts as 0, or comes first.
func (s *sorting) ascending(a, b *sortItem) int {
	switch {
	case !s.alpha:
		switch {
		case a.weight > b.weight:
			return 1
		case a.weight < b.weight:
			return -1
		}
	case s.by != nil:
		order := bytes.Compare(a.text, b.text)
		if (a.text == nil) != (b.text == nil) {
			order = 1
			if a.text == nil {
				order = -1
			}
		}
		// The elements of a list have an order already. Those of others get one, or
		// else it would depend on how a machine keeps them.
		if order != 0 || s.source == store.TypeList {
			return order
		}
	}
	return bytes.Compare(a.element, b.element)
}
