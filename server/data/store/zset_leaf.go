package store

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
)

// A leaf is a block with items of a ranking, in order:
//
//	byte   0        kindLeaf
//	byte   1        how many times it is halved: it has leafSize bytes unless it is the only one
//	bytes  2 to  5  the number of the object, as members have it
//	bytes  6 and 7  number of items
//	bytes  8 to 15  the leaf before this one, 0 if there is none
//	bytes 16 to 23  the leaf behind this one
//	bytes 24 to 33  the column of the members: the handles of their blocks
//	bytes 34 to 43  the column of the scores
//	then the items, each with what the two columns store of it
//
// An item is a handle of 5 bytes and a score of 8. But the scores in one leaf are close together,
// most scores are integers or times, whose last bytes as floating-point numbers are 0, and the
// blocks of most sets are near each other. So an item takes 5 bytes in a set of a million members
// with integers as scores. All items of a leaf take the same, so that they can be searched.
type leaf []byte

const (
	// kindLeaf makes compaction treat a leaf like a member, and so ask the object about it.
	kindLeaf = kindMember | 1

	// firstHalved makes the first leaf 128 bytes. One long member is enough for a sorted set to need
	// a leaf, and one field with a time for a large hash.
	firstHalved = 4

	leafSize    = 2048
	leafHalved  = 1
	leafLen     = 6
	leafBack    = 8
	leafNext    = 16
	leafMembers = 24
	leafScores  = leafMembers + columnSize
	leafHead    = leafScores + columnSize
	leafRoom    = leafSize - leafHead // bytes for items
)

// A column says what numbers have in common, so that only the rest of each needs to be stored:
// number n as (n-low)>>shift.
type column struct {
	low   uint64
	shift uint8
	saved uint8 // bits of 64 that are not stored, a multiple of 8
}

const columnSize = 8 + 1 + 1

// columnOf is the narrowest column for numbers between low and high that differ in some bits.
func columnOf(low, high, differ uint64) column {
	c := column{shift: uint8(bits.TrailingZeros64(differ))}
	last := (high - low) >> c.shift
	c.saved = uint8(bits.LeadingZeros64(last)) &^ 7
	// What is left of the range is for lower and for higher numbers, half and half. low may
	// come to lie below 0, since all of this is modulo 2^64.
	free := ^uint64(0)>>c.saved - last
	c.low = low - free/2<<c.shift
	return c
}

// has reports whether the column can store n.
func (c column) has(n uint64) bool {
	n -= c.low
	stored := n >> c.shift
	return stored<<c.shift == n && stored<<c.saved>>c.saved == stored
}

func (c column) width() int { return int(64-c.saved) / 8 }

// get is the number that is stored in the bytes before end. There are at least 8 of them, to read
// all at once.
func (c column) get(b []byte, end int) uint64 {
	return c.low + binary.LittleEndian.Uint64(b[end-8:end])>>c.saved<<c.shift
}

// word is 8 bytes that end with what is stored of n.
func (c column) word(n uint64) uint64 { return (n - c.low) >> c.shift << c.saved }

func readColumn(b []byte) column {
	return column{low: binary.LittleEndian.Uint64(b), shift: b[8], saved: b[9]}
}

func (c column) write(b []byte) {
	binary.LittleEndian.PutUint64(b, c.low)
	b[8], b[9] = c.shift, c.saved
}

// A layout is the two columns of a leaf. With one more field the compiler would not keep it in
// registers.
type layout struct{ members, scores column }

// plainWidth is the width of the zero layout, which suits every item.
const plainWidth = 16

// width is the number of bytes of an item.
func (y layout) width() int { return plainWidth - int(y.members.saved+y.scores.saved)/8 }

// layoutOf is the narrowest layout for some items. There is at least one.
func layoutOf(items []item) layout {
	score, member := math.Float64bits(items[0].score), uint64(items[0].member)
	lowScore, highScore, scores := score, score, uint64(0)
	lowMember, highMember, members := member, member, uint64(0)
	for _, it := range items[1:] {
		s, m := math.Float64bits(it.score), uint64(it.member)
		lowScore, highScore, scores = min(lowScore, s), max(highScore, s), scores|(s^score)
		lowMember, highMember, members = min(lowMember, m), max(highMember, m), members|(m^member)
	}
	return layout{columnOf(lowMember, highMember, members), columnOf(lowScore, highScore, scores)}
}

// narrowed is a layout for some of the items that y has, which is never wider. That of layoutOf may be: a
// column reaches around from the highest numbers to the lowest, as from the bits of -inf to those of 0.
func (y layout) narrowed(items []item) layout {
	if fresh := layoutOf(items); fresh.width() <= y.width() {
		return fresh
	}
	return y
}

// fitLeaf returns how many of the first items fill a leaf, and their layout. There is at least one.
func fitLeaf(items []item) (n int, y layout) {
	// More items never take a narrower layout. So those that fit in any case tell how many may fit
	// at most, and these tell how many do.
	room := func() int { return min(len(items), leafRoom/max(1, y.width())) }
	y = layoutOf(items[:room()])
	y = layoutOf(items[:room()])
	return room(), y
}

func (y layout) has(it item) bool {
	return y.scores.has(math.Float64bits(it.score)) && y.members.has(uint64(it.member))
}

// score, member and item are those at a position of a leaf with the layout.
func (y layout) score(l leaf, i int) float64 {
	return math.Float64frombits(y.scores.get(l, leafHead+(i+1)*y.width()))
}

func (y layout) member(l leaf, i int) handle {
	return handle(y.members.get(l, leafHead+i*y.width()+y.members.width()))
}

func (y layout) item(l leaf, i int) item { return item{y.score(l, i), y.member(l, i)} }

func (y layout) put(l leaf, i int, it item) {
	// Each word overwrites the bytes in front of its number, which the next one puts right.
	at := leafHead + i*y.width()
	front := l[at-8:]
	before := binary.LittleEndian.Uint64(front)
	binary.LittleEndian.PutUint64(front[y.width():], y.scores.word(math.Float64bits(it.score)))
	binary.LittleEndian.PutUint64(front[y.members.width():], y.members.word(uint64(it.member)))
	binary.LittleEndian.PutUint64(front, before)
}

func (l leaf) layout() layout {
	return layout{readColumn(l[leafMembers:]), readColumn(l[leafScores:])}
}

func (l leaf) len() int { return int(binary.LittleEndian.Uint16(l[leafLen:])) }

func (l leaf) setLen(n int) { binary.LittleEndian.PutUint16(l[leafLen:], uint16(n)) }

func (l leaf) link(where int) handle { return handle(binary.LittleEndian.Uint64(l[where:])) }

func (l leaf) setLink(where int, h handle) { binary.LittleEndian.PutUint64(l[where:], uint64(h)) }

// used is the number of bytes that the items take.
func (l leaf) used() int {
	y := l.layout()
	return l.len() * y.width()
}

func (l leaf) item(i int) item {
	y := l.layout()
	return y.item(l, i)
}

func (l leaf) first() item { return l.item(0) }

// insert puts an item at a position, unless there is no room or the layout does not suit it.
func (l leaf) insert(pos int, it item) bool {
	y, n := l.layout(), l.len()
	if leafHead+(n+1)*y.width() > len(l) || !y.has(it) {
		return false
	}
	at := leafHead + pos*y.width()
	copy(l[at+y.width():], l[at:leafHead+n*y.width()])
	y.put(l, pos, it)
	l.setLen(n + 1)
	return true
}

// set replaces the item at a position, unless the layout does not suit the new one.
func (l leaf) set(pos int, it item) bool {
	y := l.layout()
	if !y.has(it) {
		return false
	}
	y.put(l, pos, it)
	return true
}

// cut takes some items out, from a position on.
func (l leaf) cut(pos, count int) {
	y, n := l.layout(), l.len()
	at := leafHead + pos*y.width()
	copy(l[at:], l[at+count*y.width():leafHead+n*y.width()])
	l.setLen(n - count)
}

// fill replaces all items. The layout must suit them.
func (l leaf) fill(items []item, y layout) {
	// From the last number to the first, each may overwrite the bytes in front of it. The very first
	// ones reach into the columns, which are written last for that reason.
	end := leafHead + len(items)*y.width()
	for _, it := range slices.Backward(items) {
		binary.LittleEndian.PutUint64(l[end-8:end], y.scores.word(math.Float64bits(it.score)))
		end -= y.scores.width()
		binary.LittleEndian.PutUint64(l[end-8:end], y.members.word(uint64(it.member)))
		end -= y.members.width()
	}
	y.members.write(l[leafMembers:])
	y.scores.write(l[leafScores:])
	l.setLen(len(items))
}

// read fills a list with the items from a position on.
func (l leaf) read(pos int, items []item) {
	y := l.layout()
	end := leafHead + pos*y.width()
	for i := range items {
		end += y.members.width()
		items[i].member = handle(y.members.get(l, end))
		end += y.scores.width()
		items[i].score = math.Float64frombits(y.scores.get(l, end))
	}
}

// appendTo adds all items to a list.
func (l leaf) appendTo(items []item) []item {
	had := len(items)
	items = slices.Grow(items, l.len())[:had+l.len()]
	l.read(0, items[had:])
	return items
}
