package popcount

import "golang.org/x/sys/cpu"

// blockSize is how many bytes the functions in assembly take at a time.
const blockSize = 256

// countBlocks counts the bits of a first part of p, and returns how long that is.
func countBlocks(p []byte) (n, counted int) {
	blocks := len(p) / blockSize
	switch {
	case blocks == 0:
		return 0, 0
	case cpu.X86.HasAVX512VPOPCNTDQ:
		n = countAVX512(&p[0], blocks)
	case cpu.X86.HasAVX2:
		n = countAVX2(&p[0], blocks)
	default:
		return 0, 0
	}
	return n, blocks * blockSize
}

// countAVX512 counts the bits of so many blocks, at least one, from p on. It needs a processor
// that counts the bits of 64 bytes with one instruction.
//
//go:noescape
func countAVX512(p *byte, blocks int) int

// countAVX2 is countAVX512 for all processors since about 2013.
//
//go:noescape
func countAVX2(p *byte, blocks int) int
