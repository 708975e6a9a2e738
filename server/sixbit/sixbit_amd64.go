package sixbit

import "golang.org/x/sys/cpu"

// blockSize is how many numbers the functions in assembly take at a time.
const blockSize = 32

// raiseBlocks is Raise, or reports that the processor cannot do it this way.
func raiseBlocks(numbers, packed []byte) bool {
	if len(numbers) < blockSize || !cpu.X86.HasAVX2 {
		return false
	}
	raiseAVX2(&numbers[0], &packed[0], len(numbers)/blockSize)
	return true
}

// packBlocks is the same for Pack.
func packBlocks(packed, numbers []byte) bool {
	if len(numbers) < blockSize || !cpu.X86.HasAVX2 {
		return false
	}
	packAVX2(&packed[0], &numbers[0], len(numbers)/blockSize)
	return true
}

//go:noescape
func raiseAVX2(numbers, packed *byte, blocks int)

//go:noescape
func packAVX2(packed, numbers *byte, blocks int)
