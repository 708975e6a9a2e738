package rdb

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// compressor compresses strings in the format that appendLZF reads. The zero value is ready to
// use.
type compressor struct {
	// last has four bytes in the upper half of each number, by their hash, and in the lower half where
	// they were seen last. Places count from base, which grows with every string: what others have left
	// behind is too far away.
	last [1 << lzfHashBits]uint64
	base uint32
}

const (
	lzfHashBits    = 13 // 64 KiB; with half of that, text becomes 2 to 6 % longer, and no faster
	lzfHashFactor  = 2654435761
	lzfMaxDistance = 1 << 13
	lzfMaxCopy     = 264
	lzfMaxLiterals = 32

	// lzfWord bytes are read at once, so no copy begins closer than that to the end.
	lzfWord = 8
	// lzfShort bytes are moved at once where fewer are needed, which is faster than to count them.
	lzfShort = 16
)

// append compresses src behind dst into less than limit bytes, or reports that it
// cannot.
func (c *compressor) append(dst, src []byte, limit int) ([]byte, bool) {
	if uint64(c.base)+uint64(len(src))+lzfMaxDistance+1 > 1<<32-1 {
		clear(c.last[:])
		c.base = 0
	}
	c.base += lzfMaxDistance + 1
	dst = slices.Grow(dst, lzfRoom(len(src)))
	out := dst[len(dst):cap(dst)]
	written, read := c.compress(out, src)
	c.base += uint32(len(src))
	if written+len(src)-read >= limit {
		return dst, false
	}
	written += putLiterals(out[written:], src[read:])
	return dst[:len(dst)+written], written < limit
}

// lzfRoom is how many bytes of its output the compressor may touch for a string of n bytes: those of n
// literals, and a whole run more, which it moves where it needs a part.
func lzfRoom(n int) int { return n + n/lzfMaxLiterals + 1 + lzfMaxLiterals }

// compressPortable writes src to out, up to the end of the last copy that it finds. Copies have four
// bytes at least: the format has those of three, too, but between literals they save nothing.
//
// Inlined into append it runs out of registers, and takes a tenth longer.
//
//go:noinline
func (c *compressor) compressPortable(out, src []byte) (written, read int) {
	src, out = slices.Clip(src), slices.Clip(out)
	for {
		// The search takes most of the time. As a loop of its own it has few variables to keep.
		i, back := read, uint64(0)
		for ; ; i++ {
			if i > len(src)-lzfWord {
				return written, read
			}
			if back = c.note(binary.LittleEndian.Uint32(src[i:i+4]), i); back <= lzfMaxDistance {
				break
			}
			// The longer nothing repeats, the longer the steps, so that random bytes cost little.
			// They start over every 1024 bytes: what follows may be of another kind.
			if i > read+32 { // a branch, so that the usual step need not wait for this sum
				i += (i - read) >> 5 & 31
			}
		}
		word, distance := wordAt(src, i), int(back)
		// Of the places within the copy only the second is remembered, whose bytes are at hand.
		c.note(uint32(word>>8), i+1)
		differ := word ^ wordAt(src, i-distance)
		n := bits.TrailingZeros64(differ) / 8
		if differ == 0 {
			n = commonLength(src[i:min(len(src), i+lzfMaxCopy)], src[i-distance:])
		}
		if literals := i - read; literals > lzfShort || read+lzfShort > len(src) {
			written += putLiterals(out[written:], src[read:i])
		} else if literals > 0 {
			out[written] = byte(literals - 1)
			moveShort(out, written+1, src, read)
			written += 1 + literals
		}
		written = putCopy(out, written, distance, n)
		read = i + n
	}
}

// note remembers that four bytes are at i, and returns how far back they were. If it knows only other
// bytes with their hash, that is 2^32 or more, since places only grow: so one comparison tells a match.
func (c *compressor) note(four uint32, i int) (distance uint64) {
	slot, here := &c.last[four*lzfHashFactor>>(32-lzfHashBits)], uint64(four)<<32|uint64(c.base+uint32(i))
	distance, *slot = here-*slot, here
	return distance
}

func wordAt(p []byte, i int) uint64 { return binary.LittleEndian.Uint64(p[i : i+lzfWord : i+lzfWord]) }

func moveShort(dst []byte, to int, src []byte, from int) {
	short := [lzfShort]byte(src[from : from+lzfShort : from+lzfShort])
	*(*[lzfShort]byte)(dst[to : to+lzfShort : to+lzfShort]) = short
}

// commonLength is how many bytes a and the longer b begin with alike, which is a word at least.
func commonLength(a, b []byte) int {
	n := lzfWord
	for ; n+lzfWord <= len(a); n += lzfWord {
		if differ := wordAt(a, n) ^ wordAt(b, n); differ != 0 {
			return n + bits.TrailingZeros64(differ)/8
		}
	}
	n = len(a) - lzfWord
	return n + bits.TrailingZeros64(wordAt(a, n)^wordAt(b, n))/8
}

func putLiterals(out, p []byte) (written int) {
	for len(p) > 0 {
		n := min(len(p), lzfMaxLiterals)
		out[written] = byte(n - 1)
		written += 1 + copy(out[written+1:], p[:n])
		p = p[n:]
	}
	return written
}

func putCopy(out []byte, at, distance, n int) (end int) {
	distance--
	n -= 2
	out[at] = byte(min(n, 7)<<5 | distance>>8)
	if n >= 7 {
		at++
		out[at] = byte(n - 7)
	}
	out[at+1] = byte(distance)
	return at + 2
}
