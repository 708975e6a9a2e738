package server

import "slices"

// Buffers that are too large for every connection to keep one are shared: the server is done with most
// requests and replies before the next connection needs room for its own. A new buffer costs more
// than to fill it, since the kernel has to provide its pages and the collector to take them back.

const (
	spareBuffers = 16
	spareBytes   = 8 << 20 // of all of them together
)

// spares are the free buffers, the oldest first.
type spares struct {
	list  [][]byte
	bytes int
}

// put adds a buffer. It returns how many bytes are garbage now, because there are too many.
func (p *spares) put(buf []byte) (garbage int) {
	if cap(buf) <= keepIn || cap(buf) > spareBytes/2 {
		return cap(buf)
	}
	p.list, p.bytes = append(p.list, buf[:0]), p.bytes+cap(buf)
	for len(p.list) > spareBuffers || p.bytes > spareBytes {
		garbage += p.dropOldest()
	}
	return garbage
}

// take removes the newest buffer with room for least to most bytes; nil if there is none.
func (p *spares) take(least, most int) []byte {
	for i, buf := range slices.Backward(p.list) {
		if least <= cap(buf) && cap(buf) <= most {
			return p.remove(i)
		}
	}
	return nil
}

// dropOldest lets one buffer go, if there is any, and returns its size. The cron calls it, so that
// buffers that are no longer needed go away.
func (p *spares) dropOldest() (garbage int) {
	if len(p.list) == 0 {
		return 0
	}
	return cap(p.remove(0))
}

func (p *spares) remove(i int) []byte {
	buf := p.list[i]
	p.list, p.bytes = slices.Delete(p.list, i, i+1), p.bytes-cap(buf)
	return buf
}

// spareBuffer keeps a buffer for the next connection that needs one. Nothing may refer to it any more.
func (s *Server) spareBuffer(buf []byte) { s.dropped += s.spare.put(buf) }

// releaseOut takes c's reply buffer away, in which nothing waits.
func (s *Server) releaseOut(c *conn) {
	if c.inMapping() {
		s.keepPages(c)
	} else {
		s.spareBuffer(c.out.Buf)
	}
	c.out.Buf = nil
	s.fitMapping(c)
}

// withRoom returns the bytes of a scratch buffer with room for n more, in a spare one if they are many.
func (s *Server) withRoom(buf []byte, n int) []byte {
	size := len(buf) + n
	if size <= max(cap(buf), keepOut) {
		return buf
	}
	grown := s.spare.take(size, spareBytes)
	if grown == nil {
		grown = make([]byte, 0, size+size/4)
	}
	return append(grown, buf...)
}

// emptyScratch empties a scratch buffer for its next use. One that has become large is shared instead.
func (s *Server) emptyScratch(buf []byte) []byte {
	if cap(buf) > keepOut {
		s.spareBuffer(buf)
		return nil
	}
	return buf[:0]
}

// roomForReplies gives c a spare buffer, if one suits it and it has none of its own. A buffer counts
// towards maxmemory-clients, so it suits only a client whose last replies would fill a good part of it.
func (s *Server) roomForReplies(c *conn) (borrowed bool) {
	if c.out.Buf != nil {
		return false
	}
	c.out.Buf = s.spare.take(max(keepOut+1, c.replied), 8*c.replied)
	return c.out.Buf != nil || s.borrowMapping(c)
}
