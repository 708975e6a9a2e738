package store

import "math/bits"

// A volatileIndex lists the entries of a database that have an expiry time, so
// that some can be drawn at random however rare they are. An entry knows its
// place in the list; the last one moves into the gap when one leaves.
type volatileIndex struct {
	arena    *arena
	segments []segment
	count    int
	room     int // places that may have pages: count or more, and a multiple of dropIndexes
	unswept  int // places that the present sweep has yet to pass

	sweptAt int64  // when the present or the last sweep began, in Unix milliseconds
	horizon uint64 // how far ahead a hint may be for the present sweep to believe it
}

const (
	indexWidth     = 8 // bytes of a cell, a handle and a hint (volatile_sweep.go); a power of two, so that none straddles a segment
	segmentIndexes = chunkSize / indexWidth
	dropIndexes    = spanSize / indexWidth
)

func (v *volatileIndex) cell(i uint32) []byte {
	return v.segments[i/segmentIndexes].mem[i%segmentIndexes*indexWidth:]
}

func (v *volatileIndex) get(i uint32) handle { return v.place(i).handle() }

// set leaves the hint as it is.
func (v *volatileIndex) set(i uint32, h handle) { v.place(i).setHandle(h) }

func (v *volatileIndex) place(i uint32) place { return place{to: (*[handleBytes]byte)(v.cell(i))} }

// add appends h and returns its place. The caller sets the hint.
func (v *volatileIndex) add(h handle) uint32 {
	if v.count == v.room {
		v.grow()
	}
	i := uint32(v.count)
	v.count++
	v.set(i, h)
	return i
}

// grow makes room for dropIndexes more places.
func (v *volatileIndex) grow() {
	if v.room == len(v.segments)*segmentIndexes {
		mem, region := v.arena.takeChunk(len(v.segments) > 0)
		v.segments = append(v.segments, segment{mem: mem, region: region})
	}
	v.room += dropIndexes
}

// remove takes the entry at place i out; another one may move there, and is told
// so.
func (v *volatileIndex) remove(i uint32) {
	v.count--
	last := uint32(v.count)
	if i != last {
		copy(v.cell(i)[:indexWidth], v.cell(last)[:indexWidth])
		setIndex(v.arena.block(v.get(last)), i)
	}
	// Some room stays. Otherwise a key that comes and goes at a border, such as the only lock of a
	// database, would cost system calls and a new page each time.
	if v.room-v.count == 2*dropIndexes {
		v.trim()
	}
}

// trim gives the pages of the last dropIndexes places back.
func (v *volatileIndex) trim() {
	v.room -= dropIndexes
	s := &v.segments[len(v.segments)-1]
	at := v.room % segmentIndexes * indexWidth
	dropPages(s.mem[at : at+spanSize])
	if at == 0 {
		v.arena.returnChunk(s.mem, s.region)
		v.segments = v.segments[:len(v.segments)-1]
	}
}

// release gives everything back; the entries are not told.
func (v *volatileIndex) release() {
	for _, s := range v.segments {
		dropPages(s.mem)
		v.arena.returnChunk(s.mem, s.region)
	}
	v.segments, v.count, v.room = nil, 0, 0
}

func (v *volatileIndex) bytes() int { return v.count * indexWidth }

// sample calls f for n different entries, or all if there are fewer, and returns
// how many that were. From a random place it goes on in equal, random steps
// that have no divisor in common with the length: so every entry has the same
// chance, no two are the same, and neighbours (which tend to expire together)
// are not preferred.
func (v *volatileIndex) sample(r uint64, n int, f func(handle)) int {
	if v.count == 0 || n <= 0 {
		return 0
	}
	length := uint64(v.count)
	at, _ := bits.Mul64(mix(r), length)
	step := mix(r+golden)%length | 1
	for gcd(step, length) != 1 {
		step++
	}
	n = min(n, v.count)
	// The processor fetches the places of a whole batch at the same time, and then its entries.
	var batch [PrefetchBatch]handle
	for left := n; left > 0; left -= len(batch) {
		drawn := batch[:min(left, len(batch))]
		for i := range drawn {
			drawn[i] = v.get(uint32(at))
			at = (at + step) % length
		}
		var seen byte
		for _, h := range drawn {
			seen += v.arena.block(h)[0]
		}
		v.arena.fetched = seen
		for _, h := range drawn {
			f(h)
		}
	}
	return n
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
