package rdb

import "encoding/binary"

// The checksum is CRC-64 with the Jones polynomial, without inversions before and after. hash/crc64
// can compute it, but with this polynomial it builds its tables anew in every call, or goes byte
// by byte.

// jones is the polynomial without its x^64. As in a checksum, the highest bit stands for x^0.
const jones = 0x95AC9329AC4BC9B5

// timesX multiplies by x^n, modulo the polynomial.
func timesX(v uint64, n int) uint64 {
	for range n {
		v = v>>1 ^ v&1*jones
	}
	return v
}

// byteSums has at [n][b] the checksum of the byte b with n zero bytes behind it.
var byteSums = func() (t [8][256]uint64) {
	for b := range 256 {
		sum := uint64(b)
		for n := range t {
			sum = timesX(sum, 8)
			t[n][b] = sum
		}
	}
	return t
}()

// Checksum continues sum over p. Begin with 0.
func Checksum(sum uint64, p []byte) uint64 { return sumWords(sumBlocks(sum, p)) }

// sumWords is Checksum on any processor.
func sumWords(sum uint64, p []byte) uint64 {
	t := &byteSums
	for ; len(p) >= 8; p = p[8:] {
		w := sum ^ binary.LittleEndian.Uint64(p)
		sum = t[7][byte(w)] ^ t[6][byte(w>>8)] ^ t[5][byte(w>>16)] ^ t[4][byte(w>>24)] ^
			t[3][byte(w>>32)] ^ t[2][byte(w>>40)] ^ t[1][byte(w>>48)] ^ t[0][w>>56]
	}
	for _, b := range p {
		sum = t[0][byte(sum)^b] ^ sum>>8
	}
	return sum
}
