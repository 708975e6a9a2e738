package lz

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

const (
	tableBits = 14
	// tagBits more of the hash are kept in each entry. At everyday rates the window is not in the processor's caches, and
	// they spare a look at it for nearly every entry that is no match.
	tagBits = 8
	tagMask = 1<<tagBits - 1
	// hashedBytes is longer than minMatch, since shorter matches save little and displace longer ones.
	hashedBytes = 6
	// After 1<<skipShift bytes without a match the search takes longer steps, so that random data passes quickly.
	skipShift = 4
)

// Encoder makes blocks. Its zero value is ready.
type Encoder struct {
	history
	// table has where each hash was last seen, as an index of buf plus base, above the tag. Old entries do no harm, even
	// after that has wrapped around: each is compared with the bytes.
	table *[1 << tableBits]uint32
	base  uint32
}

// Reset begins a new stream.
func (e *Encoder) Reset() { e.end = 0 }

func load(b []byte, at int) uint64 { return binary.LittleEndian.Uint64(b[at : at+8]) }

// hash is the index of an entry, above its tag.
func hash(word uint64) uint32 {
	const multiplier = 0x9E3779B97F4A7C15 // 2⁶⁴ divided by the golden ratio
	return uint32((word << (64 - 8*hashedBytes)) * multiplier >> (64 - tableBits - tagBits))
}

// Append adds to dst the block for some parts, which have at most MaxBlock bytes together.
func (e *Encoder) Append(dst []byte, parts [][]byte) []byte {
	if e.table == nil {
		e.table = new([1 << tableBits]uint32)
	}
	e.base += uint32(e.reserve())
	literals := e.end // the first byte that is not encoded yet
	for _, p := range parts {
		e.end += copy(e.buf[e.end:], p)
	}
	buf, end, table, base, n := e.buf, e.end, e.table, e.base, len(dst)
	dst = slices.Grow(dst, MaxEncoded(end-literals)+slack)
	dst = dst[:cap(dst)]
	for at := literals; at+8 <= end; {
		word := load(buf, at)
		h := hash(word)
		entry, seen := &table[h>>tagBits], (base+uint32(at))<<tagBits|h&tagMask
		distance := int(bits.RotateLeft32(seen-*entry, -tagBits)) // beyond any window if the tags differ
		*entry = seen
		if uint(distance-1) >= uint(min(at, window)) || uint32(load(buf, at-distance)) != uint32(word) {
			at += 1 + (at-literals)>>skipShift
			continue
		}
		next := matchEnd(buf, at+minMatch, distance, end)
		for at > literals && at > distance && buf[at-1] == buf[at-1-distance] {
			at--
		}
		n = putLiterals(dst, n, buf[literals:at], next-at-minMatch)
		n = putMatch(dst, n, distance, next-at-minMatch)
		h = hash(load(buf, next-2)) // what follows a match often follows it again
		table[h>>tagBits] = (base+uint32(next-2))<<tagBits | h&tagMask
		at, literals = next, next
	}
	return dst[:putLiterals(dst, n, buf[literals:end], 0)]
}

// matchEnd returns the first index from at on whose byte differs from the one at a distance, or else end.
func matchEnd(buf []byte, at, distance, end int) int {
	for ; at < end; at += 8 {
		if difference := load(buf, at) ^ load(buf, at-distance); difference != 0 {
			return min(end, at+bits.TrailingZeros64(difference)/8)
		}
	}
	return end
}

// putLiterals begins a sequence at dst[n], and returns the next index. Both slices have slack.
func putLiterals(dst []byte, n int, literals []byte, matchLength int) int {
	dst[n] = byte(min(len(literals), extended)<<4 | min(matchLength, extended))
	n++
	if len(literals) < extended {
		*(*[16]byte)(dst[n:]) = [16]byte(literals[:16])
		return n + len(literals)
	}
	n += binary.PutUvarint(dst[n:], uint64(len(literals)-extended))
	return n + copy(dst[n:], literals)
}

func putMatch(dst []byte, n, distance, length int) int {
	far := 0
	if distance >= nearDistance {
		far = 1
	}
	binary.LittleEndian.PutUint32(dst[n:], uint32(distance<<1|far))
	n += 2 + far
	if length >= extended {
		n += binary.PutUvarint(dst[n:], uint64(length-extended))
	}
	return n
}
