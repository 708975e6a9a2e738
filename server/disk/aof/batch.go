package aof

import (
	"hash/crc32"
	"sync"
)

// A batch is commands on their way into one frame. It has no bound: a turn of the reactor may bring
// a hundred large values, and a transaction more. One buffer that grew for them would be copied again and
// again, and leave several times its size as garbage. So a batch is kept in parts, which are used again.
type batch struct {
	first []byte   // headroom bytes for the frame's line, and the first commands. It grows up to partSize
	more  [][]byte // what follows, in parts of partSize. A command may go on from one to the next
}

const (
	// headroom is longer than a frame's line: three offsets, a time, two checksums.
	headroom = 128
	// partSize is as much as shared memory takes at once, so what it can hold is in one part.
	partSize = bufferSize / 2
)

var (
	freeBatches = sync.Pool{New: func() any { return &batch{first: make([]byte, headroom)} }}
	freeParts   = sync.Pool{New: func() any { return new([partSize]byte) }}
)

func newBatch() *batch { return freeBatches.Get().(*batch) }

// release gives b's memory to later batches. Nobody may use b afterwards.
func (b *batch) release() {
	b.empty()
	freeBatches.Put(b)
}

func (b *batch) empty() {
	for _, part := range b.more {
		freeParts.Put((*[partSize]byte)(part[:partSize]))
	}
	b.first, b.more = b.first[:headroom], nil
}

// front is the beginning of the commands: all of them, unless there are more parts.
func (b *batch) front() []byte { return b.first[headroom:] }

// size is the length of the commands in bytes.
func (b *batch) size() int64 {
	n := len(b.front())
	if last := len(b.more) - 1; last >= 0 {
		n += last*partSize + len(b.more[last])
	}
	return int64(n)
}

func (b *batch) append(p []byte) {
	n := min(len(p), partSize-len(b.first))
	b.first = append(b.first, p[:n]...)
	for p = p[n:]; len(p) > 0; p = p[n:] {
		if len(b.more) == 0 || len(b.more[len(b.more)-1]) == partSize {
			b.more = append(b.more, freeParts.Get().(*[partSize]byte)[:0])
		}
		last := &b.more[len(b.more)-1]
		n = min(len(p), partSize-len(*last))
		*last = append(*last, p[:n]...)
	}
}

// take appends the commands of other, which is empty afterwards.
func (b *batch) take(other *batch) {
	b.append(other.front())
	for _, part := range other.more {
		b.append(part)
	}
	other.empty()
}

// sum is the checksum of the commands in a file with that salt.
func (b *batch) sum(salt uint32) uint32 {
	sum := crc32.Update(salt, castagnoli, b.front())
	for _, part := range b.more {
		sum = crc32.Update(sum, castagnoli, part)
	}
	return sum
}

// behind puts a frame's line before the commands. It returns the first part from there on.
func (b *batch) behind(line []byte) []byte {
	first := b.first[headroom-len(line):]
	copy(first, line)
	return first
}
