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

// countBlocks is the same for Histogram.
func countBlocks(seen *[64]int, numbers []byte) bool {
	if !cpu.X86.HasAVX2 {
		return false
	}
	const pieceSize = 128 * blockSize
	for at := 0; at < len(numbers); at += pieceSize {
		piece := numbers[at:min(at+pieceSize, len(numbers))]
		for first, left := 0, len(piece); left > 0; first += 4 {
			for i, n := range countAVX2(&piece[0], len(piece)/blockSize, first) {
				seen[first+i] += n
				left -= n
			}
		}
	}
	return true
}

//go:noescape
func raiseAVX2(numbers, packed *byte, blocks int)

//go:noescape
func packAVX2(packed, numbers *byte, blocks int)

// countAVX2 counts the numbers that are first, and each of the next three values. It counts in bytes, so it
// takes 255 blocks at most.
//
//go:noescape
func countAVX2(numbers *byte, blocks, first int) (seen [4]int)
