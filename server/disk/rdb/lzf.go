package rdb

import "slices"

// lzfMaxRatio: three bytes of compressed data stand for at most 264 bytes.
const lzfMaxRatio = 264 / 3

// appendLZF appends to dst the n bytes that src stands for. It reports false
// when src does not stand for exactly n bytes; dst is then of no use.
//
// The format is a sequence of two things. A control byte below 32 is followed by
// one more literal byte than it says. Any other control byte is a copy of
// earlier output: its three top bits are the length less two (7: one more byte
// adds to the length), its five low bits and the byte that follows are the
// distance less one.
func appendLZF(dst, src []byte, n int) ([]byte, bool) {
	dst = slices.Grow(dst, n)[:len(dst)+n]
	return dst, expand(dst[len(dst)-n:], 0, src)
}

// lzfFront finds the whole literals and copies at the front of src that stand for want bytes or a few
// more, or for as many as there are. It returns how long they are, and what they stand for.
func lzfFront(src []byte, want int) (packed, n int) {
	for n < want && packed+1 < len(src) {
		control := int(src[packed])
		size, length := 2, control>>5+2
		if control < 32 {
			size, length = control+2, control+1
		} else if control>>5 == 7 {
			size, length = 3, length+int(src[packed+1])
		}
		if packed+size > len(src) {
			break
		}
		packed, n = packed+size, n+length
	}
	return packed, n
}

// lzfStandsFor reports whether expand would succeed for n bytes, without producing any.
func lzfStandsFor(src []byte, n int64) bool {
	var written int64
	for len(src) > 0 {
		packed, length := lzfFront(src, 1)
		if packed == 0 {
			return false
		}
		if isCopy := src[0] >= 32; isCopy && int64(src[0]&31)<<8+int64(src[packed-1]) >= written {
			return false // it begins before the output does
		}
		src, written = src[packed:], written+int64(length)
	}
	return written == n
}

// expand reports whether src stands for exactly as many bytes as out has behind the written ones, and
// puts them there.
func expand(out []byte, written int, src []byte) bool {
	read := 0
	for read+1 < len(src) { // nothing is shorter than two bytes
		control := int(src[read])
		read++
		if control < 32 {
			length := control + 1
			switch room := min(len(src)-read, len(out)-written); {
			case length <= lzfShort && room >= lzfShort:
				moveShort(out, written, src, read)
			case length <= room:
				copy(out[written:], src[read:read+length])
			default:
				return false
			}
			read, written = read+length, written+length
			continue
		}
		length := control>>5 + 2
		if control>>5 == 7 {
			length += int(src[read])
			if read++; read == len(src) {
				return false
			}
		}
		from, end := written-(control&31)<<8-int(src[read])-1, written+length
		read++
		if from < 0 || end > len(out) {
			return false
		}
		if length <= min(lzfShort, written-from) && written+lzfShort <= len(out) {
			moveShort(out, written, out, from)
			written = end
		}
		// A copy may overlap what it produces: that is how runs are written. Each round copies
		// what is there, which is twice as much as in the round before.
		for written < end {
			written += copy(out[written:end], out[from:written])
		}
	}
	return read == len(src) && written == len(out)
}
