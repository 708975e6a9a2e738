// Package lz is a codec for a stream that is flushed after every few hundred bytes. A block refers to the blocks before
// it, and has no tables of its own, so a flush costs nothing. Go's libraries offer either the one or the other.
//
// One goroutine owns an Encoder or a Decoder. Both must see the same blocks in the same order since their last Reset.
//
// A block is a list of sequences. The last one ends after its literals.
//
//	1 byte     high four bits: the number of literals; low four bits: the length of the match, less minMatch
//	uvarint    added to the number of literals, if that is 15
//	bytes      the literals
//	2 or 3     little-endian: twice the distance of the match, plus 1 if there are three bytes
//	uvarint    added to the length of the match, if its four bits are 15
//
// On JSON values of 900 bytes that are flushed one by one, this codec leaves 0.34 of the bytes. S2 and LZ4 leave 0.8, S2 with a
// dictionary 0.47, and zstd 0.27 in four times the time. In frames of 16 to 64 KiB, S2 leaves a tenth to a fifth more than
// this codec, in two thirds of the time.
package lz

const (
	// MaxBlock is the most bytes that one block may stand for.
	MaxBlock = 64 << 10
	// window is how far back a match may be. More does not stay in the processor's cache.
	window = 256 << 10

	minMatch = 4
	// extended is the value of four bits that a uvarint follows.
	extended = 15
	// nearDistance is the first one that takes three bytes.
	nearDistance = 1 << 15
	// slack lets short copies move 16 bytes, whatever their length.
	slack = 32
)

// MaxEncoded is the most bytes that a block of n bytes takes. A sequence with a match takes no more than it stands
// for, except for the length of its literals.
func MaxEncoded(n int) int { return n + n/extended + 8 }

// history is the last bytes of the stream, with room for the next block behind them.
type history struct {
	buf []byte
	end int // of the stream in buf
}

// reserve makes room for a block, and returns by how many bytes the stream has moved down in buf.
func (h *history) reserve() (moved int) {
	if h.buf == nil {
		h.buf = make([]byte, 2*window+MaxBlock+slack)
	}
	if h.end <= 2*window {
		return 0
	}
	moved = h.end - window
	h.end = copy(h.buf, h.buf[moved:h.end])
	return moved
}
