// Package sixbit works on numbers of six bits, the registers of a HyperLogLog, many at a time.
// They are either a byte each, or packed: four in three bytes, the lowest bits first. Their number
// is a multiple of 32. The package has no state.
package sixbit

import (
	"bytes"
	"encoding/binary"
)

// Raise makes each number at least as high as its counterpart in packed.
func Raise(numbers, packed []byte) {
	if packed = packed[:len(numbers)/4*3]; !raiseBlocks(numbers, packed) {
		raiseWords(numbers, packed)
	}
}

// Pack writes the numbers to packed.
func Pack(packed, numbers []byte) {
	if packed = packed[:len(numbers)/4*3]; !packBlocks(packed, numbers) {
		packWords(packed, numbers)
	}
}

func raiseWords(numbers, packed []byte) {
	for ; len(numbers) >= 8 && len(packed) >= 6; numbers, packed = numbers[8:], packed[6:] {
		w := uint64(binary.LittleEndian.Uint32(packed)) | uint64(binary.LittleEndian.Uint32(packed[2:])>>8)<<32
		w = w&0x00000fff00000fff | w<<4&0x0fff00000fff0000
		w = w&0x003f003f003f003f | w<<2&0x3f003f003f003f00
		const highs = 0x8080808080808080
		// A byte keeps its high bit where the old number is not the lower one.
		excess := (binary.LittleEndian.Uint64(numbers) | highs) - w
		kept := excess & highs
		binary.LittleEndian.PutUint64(numbers, w+excess&(kept-kept>>7))
	}
}

func packWords(packed, numbers []byte) {
	for ; len(numbers) >= 8 && len(packed) >= 6; numbers, packed = numbers[8:], packed[6:] {
		w := binary.LittleEndian.Uint64(numbers)
		w = w&0x003f003f003f003f | w&0x3f003f003f003f00>>2
		w = w&0x00000fff00000fff | w&0x0fff00000fff0000>>4
		binary.LittleEndian.PutUint32(packed, uint32(w|w>>32<<24))
		binary.LittleEndian.PutUint16(packed[4:], uint16(w>>40))
	}
}

// Histogram counts the numbers by value. It makes a pass for each value up to the highest, some 20
// of them, or for each four: with vector instructions, that is faster than one pass that counts byte by byte.
func Histogram(numbers []byte) (seen [64]int) {
	if !countBlocks(&seen, numbers) {
		countValues(&seen, numbers)
	}
	return seen
}

func countValues(seen *[64]int, numbers []byte) {
	for value, left := 0, len(numbers); left > 0; value++ {
		seen[value] = bytes.Count(numbers, []byte{byte(value)})
		left -= seen[value]
	}
}
