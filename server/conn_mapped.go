package server

import (
	"os"
	"syscall"

	"github.com/lockstep-db/lockstep/server/resp"
)

// A reply buffer that grows on the heap is copied at every step, so it takes more than twice its
// size at that moment, and more with the garbage of earlier steps. The server therefore moves a large
// one once, to a mapping that is far longer than needed, of which only the written pages take memory.
// c.out.Buf remains one slice, so every place in it stays valid.
//
// Unlike the heap, a mapping is gone when it is released: nobody may keep a part of c.out.Buf
// across a call that sends or discards c's replies.

const (
	// longestMapping is for clients without a limit. A buffer that outgrows its mapping goes on
	// growing on the heap.
	longestMapping = 8 << 30
	// allMappings leaves most addresses to the data also on machines that have only 512 GiB of them.
	allMappings = 64 << 30
	// longestOnHeap is the length in bytes from which on a buffer moves. A shorter one mostly grows into pages
	// that the heap has already, which costs less than fresh ones elsewhere.
	longestOnHeap = 16 << 20
)

// mapsFrom is longestOnHeap, or less in a small container. On its way to 16 MiB a buffer leaves four times as
// much garbage, faster than the collector takes it back, and that has ended a full server in 256 MiB.
func (s *Server) mapsFrom() int {
	if container := s.collector.container; container > 0 {
		return int(min(max(container/128, resp.LargeBuf), longestOnHeap))
	}
	return longestOnHeap
}

// roomForMappings is how many bytes the mappings of all clients may span. There is no room where
// untouched pages count towards a limit, because the data would lack them.
func roomForMappings() int64 {
	const strict, unlimited = 2, ^uint64(0)
	if firstNumber(os.DirFS("/"), "proc/sys/vm/overcommit_memory") == strict {
		return 0
	}
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} {
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) != nil || limit.Cur != unlimited {
			return 0
		}
	}
	return allMappings
}

// mapReplies moves c's replies to a mapping if they are large. Without one they stay on the heap.
func (s *Server) mapReplies(c *conn) {
	if len(c.out.Buf) < s.mapsFrom() || c.inMapping() {
		return
	}
	if s.conns[c.id] != c {
		return // it is closed, or has no socket: nothing would release the mapping
	}
	s.fitMapping(c) // one that the replies have left
	size := int64(longestMapping)
	if hard := s.config.OutputLimits[outputClass(c)].Hard; hard > 0 && hard < size/3 {
		size = 3 * hard // what waits, as much that is written (see compactOut), and the string that passes the limit
	}
	if size > s.mappingRoom || size < 2*int64(len(c.out.Buf)) {
		return
	}
	mem, err := syscall.Mmap(-1, 0, int(size), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_NORESERVE)
	if err != nil {
		return
	}
	// The reactor waits while the kernel takes pages back: 100 ms for a GiB of small ones, a tenth for huge ones.
	// But each client would then hold up to 2 MiB that nobody counts, which a small container cannot spare.
	pages := syscall.MADV_HUGEPAGE
	if s.mapsFrom() < longestOnHeap {
		pages = syscall.MADV_NOHUGEPAGE
	}
	_ = syscall.Madvise(mem, pages) // a kernel without them refuses, which is fine
	s.mappingRoom -= size
	s.dropped += cap(c.out.Buf)
	c.flags |= flagMapped
	c.mapping, c.out.Buf = mem, append(mem[:0], c.out.Buf...)
	s.boundHeap()
}

// mapBeforeGrowth is mapReplies between two replies or messages, for those that the writer appends
// without asking for room. While the buffer has room, the copy may never be needed.
func (s *Server) mapBeforeGrowth(c *conn) {
	if cap(c.out.Buf)-len(c.out.Buf) < keepOut {
		s.mapReplies(c)
	}
}

// inMapping reports whether c's replies are in its mapping. A command may have replaced the buffer.
func (c *conn) inMapping() bool {
	return c.has(flagMapped) && cap(c.out.Buf) > 0 && &c.out.Buf[:1][0] == &c.mapping[0]
}

// fitMapping gives back what c's replies do not use of its mapping, if it has one: outSize does not
// count that part.
func (s *Server) fitMapping(c *conn) {
	if !c.has(flagMapped) {
		return
	}
	if c.inMapping() {
		if used := len(c.out.Buf); used > 0 {
			page := os.Getpagesize()
			unused := c.mapping[min((used+page-1)/page*page, len(c.mapping)):]
			_ = syscall.Madvise(unused, syscall.MADV_DONTNEED) // locked pages stay until the mapping goes
			return
		}
		c.out.Buf = nil
	}
	if err := syscall.Munmap(c.mapping); err != nil {
		s.log.Warningf("Releasing the reply buffer of a client: %v", err)
	}
	s.mappingRoom += int64(len(c.mapping))
	c.flags &^= flagMapped
	c.mapping = nil
}

// outSize is how many bytes of memory c's reply buffer takes.
func (c *conn) outSize() int {
	if c.has(flagMapped) {
		return len(c.out.Buf)
	}
	return cap(c.out.Buf)
}

// mappedReplies is how many bytes of replies are outside the heap.
func (s *Server) mappedReplies() (n int64) {
	for _, c := range s.conns {
		if c.inMapping() {
			n += int64(len(c.out.Buf))
		}
	}
	return n
}
