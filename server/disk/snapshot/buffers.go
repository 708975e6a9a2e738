package snapshot

import (
	"bytes"
	"slices"
	"sync"
)

// buffers are those that a sink has finished with. Without them each snapshot would leave its own size
// as garbage. Any goroutine may use them.
type buffers struct {
	mu     sync.Mutex
	free   [][]byte // the oldest first
	bytes  int      // of their capacities
	closed bool
}

const (
	// leastBuffer is the size below which a piece is not worth it.
	leastBuffer = 8 << 10
	// mostFree is as much as a file has queued when the walk pauses, which comes back before the walk goes on.
	mostFree = fileQueue + compressAtMost
)

// get returns an empty buffer with room for n bytes. It has at most a quarter more, because a sink
// may keep many, and counts only their lengths.
func (b *buffers) get(n int) []byte {
	if p := b.find(n); p != nil {
		return p
	}
	return make([]byte, 0, n+n/16) // the next piece may be a little longer
}

func (b *buffers) find(n int) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, p := range slices.Backward(b.free) {
		if cap(p) >= n && cap(p) <= n+n/4 {
			b.free, b.bytes = slices.Delete(b.free, i, i+1), b.bytes-cap(p)
			return p[:0]
		}
	}
	return nil
}

func (b *buffers) clone(p []byte) []byte {
	if len(p) < leastBuffer {
		return bytes.Clone(p)
	}
	return append(b.get(len(p)), p...)
}

func (b *buffers) exchange(p []byte, n int) []byte {
	b.put(p)
	return b.get(n)
}

// put takes a buffer that nobody reads any more.
func (b *buffers) put(p []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed || cap(p) < leastBuffer || cap(p) > 3*bufferSize {
		return
	}
	b.free, b.bytes = append(b.free, p), b.bytes+cap(p)
	for b.bytes > mostFree {
		b.bytes -= cap(b.free[0])
		b.free = slices.Delete(b.free, 0, 1)
	}
}

// close leaves the buffers to the collector: a sink may outlive its snapshot by far.
func (b *buffers) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.free, b.bytes, b.closed = nil, 0, true
}
