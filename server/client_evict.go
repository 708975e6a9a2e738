package server

import (
	"cmp"
	"math/bits"
	"runtime/debug"
	"slices"

	"github.com/lockstep-db/lockstep/server/net/wire"
)

// Client eviction (maxmemory-clients): while all clients together occupy more
// memory than the limit, the server disconnects the largest. It updates the size of
// a client where it changes, and only while there is a limit.

// clientSizes holds the limit, and the total size of the clients that count towards
// it, as last measured.
type clientSizes struct {
	limit   int64      // bytes; 0: none, and clients are not measured
	total   int64      // without the values that several clients may share: see used
	buffers *wire.Pool // counts those values

	// Of the present event-loop iteration: see delivered.
	garbage   int64 // bytes of reply buffers that deliveries have outgrown
	tight     bool  // so reply buffers leave the heap
	unevicted int64 // the total after the last eviction
}

// used is what counts against the limit. A message or value that many clients have yet to read is in it once.
func (z *clientSizes) used() int64 { return z.total + int64(z.buffers.Retained()) }

// outgrew notes that a buffer on the heap has grown from one capacity to another, in bytes. Such a buffer leaves four
// times its growth as garbage, and that of an evicted client stays until the next collection too.
func (z *clientSizes) outgrew(from, to int) {
	const garbagePerGrowth = 4
	z.garbage += garbagePerGrowth * int64(max(0, to-from))
}

// farAbove reports whether eviction cannot wait for the end of the batch, before which thousands of
// clients may have their turn. Each eviction sorts all clients, so it must not follow every one of them.
func (z *clientSizes) farAbove() bool { return z.used() > z.limit+z.limit/8 }

// applyClientLimit makes maxmemory-clients effective, which may be a share of
// maxmemory.
func (s *Server) applyClientLimit() {
	limit := s.config.ClientMemoryLimit()
	if limit == s.clientSizes.limit {
		return
	}
	s.clientSizes = clientSizes{limit: limit, buffers: s.buffers}
	s.tuneListeners() // see mostUnsent
	for _, c := range s.conns {
		c.measured = 0
		s.measure(c)
	}
}

// measure updates the size of c.
func (s *Server) measure(c *conn) {
	if s.clientSizes.limit == 0 || c.flags&(flagClosed|flagPrimary|flagReplica) != 0 {
		return
	}
	now := int64(c.memory() - c.out.Kept)
	if c.has(flagCloseNow) {
		now = 0 // no other client is evicted for memory that is about to be free
	}
	s.clientSizes.total += now - c.measured
	c.measured = now
}

// affords measures c before executing its requests, while their arguments still
// occupy memory, and reports whether it is still connected.
func (s *Server) affords(c *conn) bool {
	s.measure(c)
	if s.clientSizes.used() > s.clientSizes.limit {
		s.evictClients()
	}
	return !c.has(flagClosed)
}

// stopMeasuring removes a connection that is gone or has become a replica.
func (s *Server) stopMeasuring(c *conn) {
	s.clientSizes.total -= c.measured
	c.measured = 0
}

// evictClients runs at the end of a batch, and before further requests when the limit is far exceeded
// or a request grows beyond it.
func (s *Server) evictClients() {
	z := &s.clientSizes
	z.garbage, z.tight, z.unevicted = 0, false, 0
	for _, session := range s.core.Submitted() {
		if c := clientOf(session); !c.has(flagClosed) {
			s.measure(c)
		}
	}
	if s.clientSizes.used() <= s.clientSizes.limit {
		return
	}
	s.giveUpKeptPages()
	s.evictLargest(nil, s.closeConn)
}

// leastMapped is the length in bytes from which on a page is no waste for a client's messages.
const leastMapped = 4 << 10

// delivered is called when the request of another client has added to c's output, whose buffer had room for so many
// bytes before. One short request can reach thousands of clients, so the limit cannot wait for its end.
func (s *Server) delivered(c *conn, hadRoom int) {
	z := &s.clientSizes
	if z.limit == 0 {
		return
	}
	if !c.out.InMapping() { // a mapping leaves no garbage
		room := cap(c.out.Buf)
		z.outgrew(hadRoom, room)
		if z.tight && len(c.out.Buf) >= leastMapped && s.buffers.MapEarly(&c.out) {
			z.garbage += int64(room)
		}
	}
	if z.garbage > z.limit/8 && (z.tight || (z.garbage > z.limit/2 && z.used()+z.garbage > z.limit)) {
		z.garbage, z.tight = 0, true
		debug.FreeOSMemory()
	}
	s.measure(c)
	if z.used() > max(z.limit, z.unevicted)+z.limit/16 {
		s.evictLargest(s.executing.client, s.closeSoon)
		z.unevicted = z.used() // clients that may not be evicted must not cause a sort for each message
	}
}

// closeSoon frees c's replies, and leaves the rest to the end of the iteration: the running request may be walking a
// list that c is in.
func (s *Server) closeSoon(c *conn) {
	c.flags |= flagCloseNow
	s.buffers.Discard(&c.out)
	if c.blocked != nil {
		c.blocked.pushes = nil
	}
	s.stopMeasuring(c)
	s.wantWrite(c)
}

// evictLargest evicts clients until the others are within the limit. running may be nil.
func (s *Server) evictLargest(running *conn, disconnect func(*conn)) {
	limit := s.clientSizes.limit
	for _, c := range s.evictable() {
		if s.clientSizes.used() <= limit {
			return
		}
		if c == running || (s.scripts.run != nil && s.scripts.run.c == c) {
			// The rest of its request needs what closing would free. Its turn comes after the request or the slow
			// script, and no smaller client goes in its place.
			limit += c.measured + int64(c.out.Kept)
			continue
		}
		s.log.Noticef("Evicting client: %s", s.clientLine(c))
		s.stats.EvictedClients++
		disconnect(c)
	}
}

// evictable returns the clients that may be evicted, the largest first. It compares only the
// power of two of their sizes, so that a client cannot escape by being a few bytes smaller; among
// those of one power the oldest goes first.
func (s *Server) evictable() []*conn {
	const unevictable = flagNoEvict | flagPrimary | flagReplica | flagCloseNow
	all := slices.DeleteFunc(s.byID(), func(c *conn) bool { return c.flags&unevictable != 0 })
	slices.SortStableFunc(all, func(a, b *conn) int { return cmp.Compare(memoryClass(b), memoryClass(a)) })
	return all
}

// memoryClass counts shared values in full: those that have most left to read have to go before the values are freed.
func memoryClass(c *conn) int { return bits.Len64(uint64(c.measured) + uint64(c.out.Kept)) }
