package bitop

import "golang.org/x/sys/cpu"

// blockSize is how many bytes the functions in assembly take at a time.
const blockSize = 128

// andBlocks combines a first part of the strings, and returns how long that is.
func andBlocks(dst, a, b []byte) int {
	blocks := len(b) / blockSize
	if blocks == 0 || !cpu.X86.HasAVX2 {
		return 0
	}
	andAVX2(&dst[0], &a[0], &b[0], blocks)
	return blocks * blockSize
}

// orBlocks is andBlocks for Or.
func orBlocks(dst, a, b []byte) int {
	blocks := len(b) / blockSize
	if blocks == 0 || !cpu.X86.HasAVX2 {
		return 0
	}
	orAVX2(&dst[0], &a[0], &b[0], blocks)
	return blocks * blockSize
}

// xorBlocks is andBlocks for Xor.
func xorBlocks(dst, a, b []byte) int {
	blocks := len(b) / blockSize
	if blocks == 0 || !cpu.X86.HasAVX2 {
		return 0
	}
	xorAVX2(&dst[0], &a[0], &b[0], blocks)
	return blocks * blockSize
}

// andAVX2 combines so many blocks, at least one.
//
//go:noescape
func andAVX2(dst, a, b *byte, blocks int)

//go:noescape
func orAVX2(dst, a, b *byte, blocks int)

//go:noescape
func xorAVX2(dst, a, b *byte, blocks int)
