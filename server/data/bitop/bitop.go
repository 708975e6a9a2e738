// Package bitop combines long strings bit by bit. Where the processor can, it takes 128 bytes at
// a time, with instructions that Go's compiler does not use.
package bitop

import (
	"crypto/subtle"
	"encoding/binary"
)

// And sets dst[i] = a[i] & b[i] for all of b, which is as long as a and no longer than dst. dst may
// be a or b, but must not overlap them otherwise.
func And(dst, a, b []byte) {
	dst, a = dst[:len(b)], a[:len(b)]
	n := andBlocks(dst, a, b)
	for ; n+8 <= len(b); n += 8 {
		binary.LittleEndian.PutUint64(dst[n:], binary.LittleEndian.Uint64(a[n:])&binary.LittleEndian.Uint64(b[n:]))
	}
	for ; n < len(b); n++ {
		dst[n] = a[n] & b[n]
	}
}

// Or is And for a[i] | b[i].
func Or(dst, a, b []byte) {
	dst, a = dst[:len(b)], a[:len(b)]
	n := orBlocks(dst, a, b)
	for ; n+8 <= len(b); n += 8 {
		binary.LittleEndian.PutUint64(dst[n:], binary.LittleEndian.Uint64(a[n:])|binary.LittleEndian.Uint64(b[n:]))
	}
	for ; n < len(b); n++ {
		dst[n] = a[n] | b[n]
	}
}

// Xor is And for a[i] ^ b[i].
func Xor(dst, a, b []byte) {
	dst, a = dst[:len(b)], a[:len(b)]
	n := xorBlocks(dst, a, b)
	subtle.XORBytes(dst[n:], a[n:], b[n:]) // on amd64 it takes only 16 bytes at a time
}
