package rdb

import "golang.org/x/sys/cpu"

// foldSize is how many bytes fold takes at a time.
const foldSize = 64

// foldFactors move the two halves of 16 bytes on by a block: x^(512+64) and x^512. Each is one
// power less, because a product of 127 bits that is read as 128 has gained one.
var foldFactors = [2]uint64{timesX(1<<63, 8*foldSize+63), timesX(1<<63, 8*foldSize-1)}

// sumBlocks continues sum over a first part of p.
func sumBlocks(sum uint64, p []byte) (_ uint64, rest []byte) {
	blocks := len(p) / foldSize
	if blocks < 2 || !cpu.X86.HasPCLMULQDQ {
		return sum, p
	}
	var folded [foldSize]byte
	fold(&folded, sum, &p[0], blocks, &foldFactors)
	return sumWords(0, folded[:]), p[blocks*foldSize:]
}

// fold makes of a sum and two or more blocks one block that has the same checksum.
//
//go:noescape
func fold(dst *[foldSize]byte, sum uint64, p *byte, blocks int, factors *[2]uint64)
