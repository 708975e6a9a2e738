package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/net/wire"
)

// A client that leaves Nagle's algorithm on holds back the end of a request until the beginning is
// acknowledged. Linux holds that acknowledgement back for the reply to carry it. So a request that is
// written in parts takes 40 ms, and TLS writes every request above 16 KiB in parts.
//
// The server acknowledges at once for a client that has stalled in this way. It does not for the
// others, since they would pay a system call and a packet for each part.

// nagleStall is the silence within a request that gives such a client away. Linux delays an
// acknowledgement by 40 ms at least, and the server may have read the beginning a little late.
const nagleStall = 30 * time.Millisecond

// amidRequest reports whether c has sent something that the server has not executed yet.
func (c *conn) amidRequest() bool { return len(c.in) > 0 || c.arriving.under() }

// noticeNagle is called before the server reads from c. It also marks a client whose request the server itself has
// left waiting, which costs that client a system call now and then.
func (s *Server) noticeNagle(c *conn) {
	if c.amidRequest() && s.clock.Mono-c.lastUsed >= nagleStall && !c.has(flagUnix) {
		c.nagles = true
	}
}

// askForRest is called when the server has executed what it has read from c.
func (c *conn) askForRest() {
	if c.nagles && c.amidRequest() {
		c.acknowledge()
	}
}

// acknowledge tells c's kernel that its bytes have arrived, unless a reply is about to do that.
func (c *conn) acknowledge() {
	if !c.has(flagClosed) && !c.session.Pending() {
		wire.AcknowledgeNow(c.FD)
	}
}
