// Package popcount counts the bits of long strings. Where the processor can, it counts those
// of 32 or 64 bytes at a time, with instructions that Go's compiler does not use.
package popcount

import (
	"encoding/binary"
	"math/bits"
)

// Count returns how many bits of p are set.
func Count(p []byte) int {
	n, counted := countBlocks(p)
	p = p[counted:]
	for ; len(p) >= 32; p = p[32:] {
		n += bits.OnesCount64(binary.LittleEndian.Uint64(p)) +
			bits.OnesCount64(binary.LittleEndian.Uint64(p[8:])) +
			bits.OnesCount64(binary.LittleEndian.Uint64(p[16:])) +
			bits.OnesCount64(binary.LittleEndian.Uint64(p[24:]))
	}
	for ; len(p) >= 8; p = p[8:] {
		n += bits.OnesCount64(binary.LittleEndian.Uint64(p))
	}
	for _, b := range p {
		n += bits.OnesCount8(b)
	}
	return n
}
