package server

import "time"

// census is what the connections occupy, in bytes. To take it, the server visits each of them.
type census struct {
	besideReplies int64
	replies       int64         // without what is lent to them
	requests      int64         // a part of besideReplies: see requestMemory
	mostIn        int           // the largest buffer for requests of any client that is not a replica
	mostOut       int           // the same for replies
	until         time.Duration // on clock.Mono: how long these figures may be used again
}

// Some client libraries send INFO on every new connection. If each of these visited all the others, 10,000 clients
// that return after a failover would keep the server busy for many seconds.
const (
	exactCensus = 1000                   // so many connections take some tens of microseconds
	censusLasts = 100 * time.Millisecond // with more of them; the figures of Redis are up to a second old
)

// takeCensus returns the present figures, or recent ones if there are many connections.
func (s *Server) takeCensus() census {
	if len(s.conns) > exactCensus && s.clock.Mono < s.census.until {
		return s.census
	}
	n := census{until: s.clock.Mono + censusLasts}
	for _, c := range s.conns {
		n.besideReplies += int64(c.memoryBesideReplies())
		n.replies += int64(c.replyMemory() - c.out.Kept)
		n.requests += int64(c.requestMemory())
		if !c.has(flagReplica) {
			n.mostIn, n.mostOut = max(n.mostIn, cap(c.in)), max(n.mostOut, c.out.Size())
		}
	}
	s.census = n
	return n
}
