package wire

import (
	"slices"
	"syscall"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

const (
	// KeepOut is how much of a reply buffer a connection keeps between replies, unless it is idle. It has room
	// for 16 replies of 1 KiB, so that a pipeline of them does not need a new buffer every time.
	KeepOut = 64 << 10
	// KeepIn is the same for received bytes.
	KeepIn = 32 << 10

	spareBuffers = 16      // on the heap
	spareBytes   = 8 << 20 // of those together
	// spareTicks is for how many calls of Tick a spare buffer waits for a client.
	spareTicks = 10
)

// Memory is the process around a Pool.
type Memory interface {
	// Limits returns those of the container and of maxmemory-clients, in bytes; 0: there is none.
	Limits() (container, clients int64)
	// Dropped counts bytes that the Pool has left to the garbage collector.
	Dropped(bytes int)
	// Mapped is called when there is one more mapping, for which the heap has to leave room.
	Mapped()
}

// Pool has the buffers that are too large for every connection to keep one. The server is done with most requests and
// replies before the next connection needs room for its own, and a new buffer costs more than to fill it: the kernel has
// to provide its pages, and the collector to take them back.
type Pool struct {
	memory   Memory
	keyspace *store.Keyspace // lends large values
	parts    []syscall.Iovec // scratch of one write
	retained retainedValues

	spare             []buffer // without a client, the oldest first
	onHeap, heapBytes int      // how many of them are on the heap, and their size

	room   int64                // bytes that further mappings may span
	kept   int                  // the sum of buffer.kept
	mapped map[*Output]struct{} // those that have a mapping
}

// buffer is on the heap, or a mapping. That is far longer than its replies, and only its written pages take memory.
type buffer struct {
	mem    []byte
	mapped bool
	kept   int // of a mapping: so many bytes at its beginning keep their pages for later replies
	aged   int // for so many ticks it has been spare
}

// NewPool returns an empty Pool.
func NewPool(memory Memory, keyspace *store.Keyspace) *Pool {
	return &Pool{memory: memory, keyspace: keyspace, room: roomForMappings(), mapped: map[*Output]struct{}{},
		retained: retainedValues{byID: map[uint64]retainedValue{}}}
}

// Put keeps a buffer of the heap for whoever needs one next. Nothing may refer to it any more.
func (p *Pool) Put(buf []byte) {
	if cap(buf) <= KeepIn || cap(buf) > spareBytes/2 {
		p.memory.Dropped(cap(buf))
		return
	}
	p.spare, p.onHeap, p.heapBytes = append(p.spare, buffer{mem: buf[:0]}), p.onHeap+1, p.heapBytes+cap(buf)
	for p.onHeap > spareBuffers || p.heapBytes > spareBytes {
		p.freeOldest(false)
	}
}

// Take returns an empty buffer of the heap with room for least to most bytes; nil if none is spare.
func (p *Pool) Take(least, most int) []byte { return p.take(false, least, most).mem }

// take removes the newest that fits, which is the likeliest to be in the processor's caches.
func (p *Pool) take(mapped bool, least, most int) buffer {
	for i := len(p.spare) - 1; i >= 0; i-- {
		if b := &p.spare[i]; b.mapped == mapped && least <= cap(b.mem) && cap(b.mem) <= most {
			return p.remove(i)
		}
	}
	return buffer{}
}

func (p *Pool) remove(i int) buffer {
	b := p.spare[i]
	if p.spare, b.aged = slices.Delete(p.spare, i, i+1), 0; !b.mapped {
		p.onHeap, p.heapBytes = p.onHeap-1, p.heapBytes-cap(b.mem)
	}
	return b
}

// freeOldest lets one spare buffer of a kind go, and reports whether there was any.
func (p *Pool) freeOldest(mapped bool) bool {
	i := slices.IndexFunc(p.spare, func(b buffer) bool { return b.mapped == mapped })
	if i >= 0 {
		p.free(p.remove(i))
	}
	return i >= 0
}

func (p *Pool) free(b buffer) {
	if !b.mapped {
		p.memory.Dropped(cap(b.mem))
		return
	}
	_ = syscall.Munmap(b.mem) // it fails only for what is no mapping
	p.room, p.kept = p.room+int64(len(b.mem)), p.kept-b.kept
}

// Tick is called periodically, so that buffers go which are no longer needed.
func (p *Pool) Tick() {
	for i := range p.spare {
		p.spare[i].aged++
	}
	for len(p.spare) > 0 && p.spare[0].aged >= spareTicks {
		p.free(p.remove(0))
	}
}

// Close lets all spare buffers go.
func (p *Pool) Close() {
	for len(p.spare) > 0 {
		p.free(p.remove(0))
	}
}

// Grow returns the bytes of a scratch buffer with room for n more, in a spare one if they are many.
func (p *Pool) Grow(buf []byte, n int) []byte {
	size := len(buf) + n
	if size <= max(cap(buf), KeepOut) {
		return buf
	}
	grown := p.Take(size, spareBytes)
	if grown == nil {
		grown = make([]byte, 0, size+size/4)
	}
	return append(grown, buf...)
}

// Empty empties a scratch buffer for its next use. One that has become large is shared instead.
func (p *Pool) Empty(buf []byte) []byte {
	if cap(buf) > KeepOut {
		p.Put(buf)
		return nil
	}
	return buf[:0]
}

// Lend gives o a spare buffer, if it has none of its own. A buffer counts towards maxmemory-clients, so it
// suits only a client whose replies, of about expected bytes, would fill a good part of it.
func (p *Pool) Lend(o *Output, expected int) (lent bool) {
	if o.Buf != nil {
		return false
	}
	o.Buf = p.Take(max(KeepOut+1, expected), 8*expected)
	return o.Buf != nil || expected >= resp.LargeBuf && !o.HasMapping() && o.HardLimit != nil && p.moveToSpare(o)
}

// Reclaim takes o's buffer away, in which nothing waits.
func (p *Pool) Reclaim(o *Output) {
	if o.InMapping() {
		p.keepPages(o)
	} else {
		p.Put(o.Buf)
	}
	o.Buf = nil
	p.Fit(o)
}
