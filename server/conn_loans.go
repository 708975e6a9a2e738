package server

import (
	"syscall"

	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/store"
)

// The server sends large values from where they lie in the keyspace: c.out.Loans are the parts
// of the replies that are not in c.out.Buf. Buf always has a line end behind each of them, so Buf
// is not empty while there is a loan.

// partsPerWrite is how many pieces one system call writes at most. The kernel allows
// 1,024; a pipeline's replies rarely have more than this, and the rest comes next.
const partsPerWrite = 128

// writeWithLoans writes as much of c's output as its socket takes, up to the end of a reply in Buf.
func (s *Server) writeWithLoans(c *conn, end int) (written int, errno syscall.Errno) {
	if c.tls != nil {
		return s.encryptWithLoans(c, end)
	}
	parts := s.parts[:0]
	add := func(p []byte) {
		if len(p) > 0 {
			parts = append(parts, syscall.Iovec{Base: &p[0], Len: uint64(len(p))})
		}
	}
	from := c.sent
	for i := range c.out.Loans {
		l := &c.out.Loans[i]
		if len(parts) > partsPerWrite-2 || l.At >= end {
			break
		}
		add(c.out.Buf[from:l.At])
		add(l.Data)
		from = l.At
	}
	if len(parts) < partsPerWrite {
		add(c.out.Buf[from:min(nextLoan(c, from), end)])
	}
	written, errno = reactor.SendParts(c.fd, parts)
	clear(parts)
	s.parts = parts
	if errno == 0 {
		s.sent(c, written)
	}
	return written, errno
}

// nextLoan is where in Buf the first loan behind from belongs, or the end of Buf.
func nextLoan(c *conn, from int) int {
	for i := range c.out.Loans {
		if at := c.out.Loans[i].At; at > from {
			return at
		}
	}
	return len(c.out.Buf)
}

// encryptWithLoans is writeWithLoans for an encrypted connection, which accepts one piece after
// the other. It leaves the last ones pending.
func (s *Server) encryptWithLoans(c *conn, end int) (written int, errno syscall.Errno) {
	for c.sent < end {
		p := c.out.Buf[c.sent:end]
		if len(c.out.Loans) > 0 {
			if next := &c.out.Loans[0]; next.At > c.sent {
				p = c.out.Buf[c.sent:min(next.At, end)]
			} else {
				p = next.Data
			}
		}
		n, errno := c.tls.link.Gather(c.tls, p)
		written += n
		s.sent(c, n)
		if errno == syscall.EAGAIN && written > 0 {
			return written, 0
		}
		if errno != 0 || n < len(p) {
			return written, errno
		}
	}
	return written, 0
}

// sent accounts for n written bytes of c's replies, and returns to the keyspace the loans that
// were sent completely.
func (s *Server) sent(c *conn, n int) {
	done := 0
	for ; done < len(c.out.Loans); done++ {
		l := &c.out.Loans[done]
		if before := l.At - c.sent; n < before {
			break
		} else {
			n -= before
			c.sent = l.At
		}
		if n < len(l.Data) {
			l.Data = l.Data[n:]
			n = 0
			break
		}
		n -= len(l.Data)
		if c.kept > 0 {
			c.kept = max(0, c.kept-s.keyspace.KeptFor(store.LoanID(l.ID)))
		}
		s.keyspace.Return(store.LoanID(l.ID))
	}
	c.sent += n
	c.forgetLoans(0, done)
}

// forgetLoans takes returned loans off the list.
func (c *conn) forgetLoans(from, to int) {
	if from == 0 && len(c.out.Loans)-to > partsPerWrite {
		// A long list stays where it is: it takes many writes, and each would move all of it.
		clear(c.out.Loans[:to])
		c.out.Loans = c.out.Loans[to:]
		return
	}
	left := append(c.out.Loans[:from], c.out.Loans[to:]...)
	clear(c.out.Loans[len(left):])
	c.out.Loans = left
	if len(left) > 0 {
		return
	}
	c.kept = 0
	if cap(left) > partsPerWrite {
		c.out.Loans = nil
	}
}

// cutReplies removes what was appended to c's replies after a mark.
func (s *Server) cutReplies(c *conn, mark int) {
	c.out.Buf = c.out.Buf[:mark]
	first := len(c.out.Loans)
	for ; first > 0 && c.out.Loans[first-1].At >= mark; first-- {
		s.keyspace.Return(store.LoanID(c.out.Loans[first-1].ID))
	}
	if first < len(c.out.Loans) {
		c.forgetLoans(first, len(c.out.Loans))
	}
}

// dropReplies discards all replies that wait for c.
func (s *Server) dropReplies(c *conn) {
	s.cutReplies(c, 0)
	c.out.Buf, c.sent = nil, 0
	s.fitMapping(c)
}

// weighLoans computes how much memory is in use only because c has not yet read values whose
// keys have since been changed or deleted, or that never had a key, as messages.
func (s *Server) weighLoans(c *conn) {
	c.kept = 0
	for i, l := range c.out.Loans {
		if i == 0 || l.ID != c.out.Loans[i-1].ID { // the values of a stream's node follow each other, and share it
			c.kept += s.keyspace.KeptFor(store.LoanID(l.ID))
		}
	}
}

// weighEvery is by how many bytes the memory that loans keep may grow before boundLoans looks whose it is.
const weighEvery = 1 << 20

// weighShare lets that memory grow by a 16th of what a client keeps already, if that is more. Weighing
// visits all of its loans, so fixed steps would take quadratic time. A client with a limit of 160 MiB
// can thus exceed it by 10 MiB.
const weighShare = 16

// boundLoans holds a client to its output limit that reads large values and changes them by turns. Each
// of its short requests then leaves an old value behind, and the cron would come too late.
func (s *Server) boundLoans(c *conn) {
	kept := s.keyspace.Kept()
	c.weighedAt = min(c.weighedAt, kept)
	if kept-c.weighedAt >= max(weighEvery, c.kept/weighShare) {
		c.weighedAt = kept
		s.weighLoans(c)
		s.checkOutputLimit(c)
	}
}
