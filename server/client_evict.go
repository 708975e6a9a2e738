package server

import (
	"cmp"
	"math/bits"
	"slices"
)

// Client eviction (maxmemory-clients): while all clients together occupy more
// memory than the limit, the server disconnects the largest. It updates the size of
// a client where it changes, and only while there is a limit.

// clientSizes holds the limit, and the total size of the clients that count towards
// it, as last measured.
type clientSizes struct {
	limit int64 // bytes; 0: none, and clients are not measured
	total int64
}

// farAbove reports whether eviction cannot wait for the end of the batch, before which thousands of
// clients may have their turn. Each eviction sorts all clients, so it must not follow every one of them.
func (z *clientSizes) farAbove() bool { return z.total > z.limit+z.limit/8 }

// applyClientLimit makes maxmemory-clients effective, which may be a share of
// maxmemory.
func (s *Server) applyClientLimit() {
	limit := s.config.ClientMemoryLimit()
	if limit == s.clientSizes.limit {
		return
	}
	s.clientSizes = clientSizes{limit: limit}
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
	now := int64(c.memory())
	s.clientSizes.total += now - c.measured
	c.measured = now
}

// affords measures c before executing its requests, while their arguments still
// occupy memory, and reports whether it is still connected.
func (s *Server) affords(c *conn) bool {
	s.measure(c)
	if s.clientSizes.total > s.clientSizes.limit {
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
	for _, session := range s.core.Submitted() {
		if c := clientOf(session); !c.has(flagClosed) {
			s.measure(c)
		}
	}
	if s.clientSizes.total <= s.clientSizes.limit {
		return
	}
	s.giveUpKeptPages()
	limit := s.clientSizes.limit
	for _, c := range s.evictable() {
		if s.clientSizes.total <= limit {
			return
		}
		if run := s.scripts.run; run != nil && run.c == c {
			// The rest of its transaction needs what closing would free. Its turn comes after the slow
			// script, and no smaller client goes in its place.
			limit += c.measured
			continue
		}
		s.log.Noticef("Evicting client: %s", s.clientLine(c))
		s.stats.EvictedClients++
		s.closeConn(c)
	}
}

// evictable returns the clients that may be evicted, the largest first. It compares only the
// power of two of their sizes, so that a client cannot escape by being a few bytes smaller; among
// those of one power the oldest goes first.
func (s *Server) evictable() []*conn {
	all := slices.DeleteFunc(s.byID(), func(c *conn) bool { return c.flags&(flagNoEvict|flagPrimary|flagReplica) != 0 })
	slices.SortStableFunc(all, func(a, b *conn) int { return cmp.Compare(memoryClass(b), memoryClass(a)) })
	return all
}

func memoryClass(c *conn) int { return bits.Len64(uint64(c.measured)) }
