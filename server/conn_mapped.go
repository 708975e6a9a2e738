package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/resp"
)

// A reply buffer that grows on the heap is copied at every step, so it takes more than twice its
// size at that moment, and more with the garbage of earlier steps. The server therefore moves a large
// one once, to a mapping (reply_mappings.go). c.out.Buf remains one slice, so every place in it stays valid.
//
// Unlike the heap, a mapping is gone or another client's when it is released: nobody may keep a part of c.out.Buf
// across a call that sends or discards c's replies.

const (
	// longestOnHeap is the length in bytes from which on a buffer gets a new mapping. A shorter one is still small
	// enough for the spare buffers when it has grown once more.
	longestOnHeap = spareBytes / 2 * 3 / 4
	// mostKept is how many bytes of their pages all mappings keep for later replies.
	mostKept = 64 << 20
	// hugePagesFrom is the size of the smallest container that can spare huge pages for replies.
	hugePagesFrom = 2 << 30
)

// mapsFrom is longestOnHeap, or less in a small container. A growing buffer leaves four times its size as
// garbage, faster than the collector takes it back, and that has ended a full server in 256 MiB.
func (s *Server) mapsFrom() int { return max(s.collector.share(128, longestOnHeap), resp.LargeBuf) }

// mapReplies moves c's replies to a mapping if they are large. Without one they stay on the heap.
func (s *Server) mapReplies(c *conn) {
	if len(c.out.Buf) < resp.LargeBuf || c.inMapping() {
		return
	}
	if s.conns[c.id] != c {
		return // it is closed, or has no socket: nothing would release the mapping
	}
	s.fitMapping(c) // one that the replies have left
	size := s.mappingSize(c)
	if size < 2*int64(len(c.out.Buf)) {
		return
	}
	if m, ok := s.mappings.take(size); ok {
		s.moveReplies(c, m)
		return
	}
	if len(c.out.Buf) < s.mapsFrom() {
		return
	}
	container := s.collector.container
	if m, ok := s.mappings.create(size, container == 0 || container >= hugePagesFrom); ok {
		s.moveReplies(c, m)
		s.boundHeap()
	}
}

// mappingSize is how many bytes a mapping for c spans.
func (s *Server) mappingSize(c *conn) int64 {
	if hard := s.config.OutputLimits[outputClass(c)].Hard; hard > 0 && hard < longestMapping/3 {
		return 3 * hard // what waits, as much that is written (see compactOut), and the string that passes the limit
	}
	return longestMapping
}

func (s *Server) moveReplies(c *conn, m mapping) {
	s.dropped += cap(c.out.Buf)
	s.mappings.users[c] = struct{}{}
	c.flags |= flagMapped
	c.mapping, c.out.Buf = m, append(m.mem[:0], c.out.Buf...)
}

// borrowMapping gives c, which has no buffer, a spare mapping if its last replies were large.
func (s *Server) borrowMapping(c *conn) bool {
	if c.replied < resp.LargeBuf || c.has(flagMapped) || s.conns[c.id] != c {
		return false
	}
	m, ok := s.mappings.take(s.mappingSize(c))
	if ok {
		s.moveReplies(c, m)
	}
	return ok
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
	return c.has(flagMapped) && cap(c.out.Buf) > 0 && &c.out.Buf[:1][0] == &c.mapping.mem[0]
}

// keepPages is called before sent replies leave c's buffer. The client reads what it asks for, so more may follow.
func (s *Server) keepPages(c *conn) {
	if !c.inMapping() {
		return
	}
	most := s.collector.share(32, mostKept)
	if limit := s.clientSizes.limit; limit > 0 { // they count towards it while a client has them
		most = int(min(int64(most), limit/4))
	}
	s.mappings.keep(&c.mapping, len(c.out.Buf), most)
}

// fitMapping gives back the pages of c's mapping, if it has one, that are neither used nor kept: outSize does not
// count them.
func (s *Server) fitMapping(c *conn) {
	if !c.has(flagMapped) {
		return
	}
	if c.inMapping() {
		if used := len(c.out.Buf); used > 0 {
			c.mapping.trim(used)
			return
		}
		c.out.Buf = nil
	}
	s.mappings.put(c.mapping)
	delete(s.mappings.users, c)
	c.flags &^= flagMapped
	c.mapping = mapping{}
}

// ageMapping is fitMapping for the cron. A client that has stopped reading does not keep pages from the others.
func (s *Server) ageMapping(c *conn) {
	if c.has(flagMapped) && s.idle(c) > time.Second {
		s.mappings.keepNothing(&c.mapping)
	}
	s.fitMapping(c)
}

// giveUpKeptPages is for a server that lacks memory for its clients. None may be evicted for pages that it does not use.
func (s *Server) giveUpKeptPages() {
	for c := range s.mappings.users {
		if c.mapping.kept > len(c.out.Buf) {
			s.mappings.keepNothing(&c.mapping)
			s.fitMapping(c)
			s.measure(c)
		}
	}
}

// outSize is how many bytes of memory c's reply buffer takes.
func (c *conn) outSize() int {
	if c.has(flagMapped) {
		return max(len(c.out.Buf), c.mapping.kept)
	}
	return cap(c.out.Buf)
}
