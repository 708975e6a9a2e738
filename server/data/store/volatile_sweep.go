package store

import "encoding/binary"

// Samples do not find a few expired keys among many that live long. So a sweep goes through the whole
// volatileIndex, again and again. It seldom needs an entry: beside the handle each cell has a hint, a time before
// which the key does not expire. A key whose life is extended mostly keeps its hint until the sweep corrects it.

const (
	// A hint is a time in units of 128 ms, modulo 2²⁴: it comes round every 25 days.
	hintShift = 7
	hintMask  = 1<<(64-handleBits) - 1
	// The sweep believes only hints that are at most hintHorizon ahead, 2.3 hours; others may be of another round.
	// So it looks at every key that often.
	hintHorizon   = 1 << 16
	horizonMillis = hintHorizon << hintShift
)

// setHint says that the entry at place i expires at a time in Unix milliseconds, or later. A time that is long past
// is moved up, because its hint could pass for one of the present round.
func (v *volatileIndex) setHint(i uint32, expireAt int64) {
	hint, cell := max(expireAt, v.sweptAt-horizonMillis)>>hintShift, v.cell(i)
	binary.LittleEndian.PutUint16(cell[handleBytes:], uint16(hint))
	cell[handleBytes+2] = byte(hint >> 16)
}

// retime keeps the hint at place i true when the expiry time changes; was is 0 if there was none.
//
// An extension leaves the cell alone, which saves a cache miss.
func (v *volatileIndex) retime(i uint32, was, is int64) {
	if was == 0 || is < was {
		v.setHint(i, is)
	}
}

// beginSweep believes no hint after a long pause, as on a replica that is promoted: the hints may have come round meanwhile.
func (v *volatileIndex) beginSweep(now int64) {
	v.horizon = hintHorizon
	if now-v.sweptAt > horizonMillis {
		v.horizon = 0
	}
	v.unswept, v.sweptAt = v.count, now
}

// sweep passes up to n places, and calls expired for the entries that are. See DB.SweepVolatile.
//
// It goes from the last place to the first. So an entry that moves into a gap has been passed already, or still will be.
func (v *volatileIndex) sweep(now int64, n int, expired func(handle)) (passed int, ended bool) {
	if v.unswept == 0 {
		v.beginSweep(now)
	}
	v.unswept = min(v.unswept, v.count)
	if v.unswept == 0 {
		return 0, true
	}
	first := max(v.unswept-n, (v.unswept-1)/segmentIndexes*segmentIndexes) // of one segment
	cells := v.cell(uint32(first))[:(v.unswept-first)*indexWidth]
	var batch [PrefetchBatch]uint32
	doubtful, next, horizon := batch[:0], uint64(now>>hintShift+1), v.horizon
	for len(cells) >= indexWidth && len(doubtful) < len(batch) {
		last := len(cells) - indexWidth
		if hint := binary.LittleEndian.Uint64(cells[last:]) >> handleBits; (hint-next)&hintMask >= horizon {
			doubtful = append(doubtful, uint32(first+last/indexWidth))
		}
		cells = cells[:last]
	}
	passed = v.unswept - first - len(cells)/indexWidth
	v.unswept -= passed

	var seen byte
	for _, i := range doubtful { // the processor fetches all of them at the same time
		seen += v.arena.block(v.get(i))[0]
	}
	v.arena.fetched = seen
	for _, i := range doubtful {
		h := v.get(i)
		if at := expiryOf(v.arena.block(h)); now > at {
			expired(h)
		} else {
			v.setHint(i, min(at, now+horizonMillis))
		}
	}
	return passed, v.unswept == 0
}
