package wire

import (
	"syscall"
)

// The server sends large values from where they lie in the keyspace: o.Loans are the parts
// of the replies that are not in o.Buf. Buf always has a line end behind each of them, so Buf
// is not empty while there is a loan.

// partsPerWrite is how many pieces one system call writes at most. The kernel allows
// 1,024; a pipeline's replies rarely have more than this, and the rest comes next.
const partsPerWrite = 128

// writeWithLoans writes as much of o's output as its socket takes, as far as it is released.
func (p *Pool) writeWithLoans(k *Socket, o *Output) (written int, errno syscall.Errno) {
	if k.tls != nil {
		return p.encryptWithLoans(k, o)
	}
	from, end := o.sent, o.released
	for i := range o.Loans {
		l := &o.Loans[i]
		if len(p.parts) > partsPerWrite-2 || l.At >= end {
			break
		}
		p.gather(o.Buf[from:l.At])
		p.gather(l.Data)
		from = l.At
	}
	if len(p.parts) < partsPerWrite {
		p.gather(o.Buf[from:min(nextLoan(o, from), end)])
	}
	written, errno = p.writeGathered(k)
	if errno == 0 {
		p.sent(o, written)
	}
	return written, errno
}

// nextLoan is where in Buf the first loan behind from belongs, or the end of Buf.
func nextLoan(o *Output, from int) int {
	for i := range o.Loans {
		if at := o.Loans[i].At; at > from {
			return at
		}
	}
	return len(o.Buf)
}

// encryptWithLoans is writeWithLoans for an encrypted connection, which accepts one piece after
// the other. It leaves the last ones pending.
func (p *Pool) encryptWithLoans(k *Socket, o *Output) (written int, errno syscall.Errno) {
	for end := o.released; o.sent < end; {
		part := o.Buf[o.sent:end]
		if len(o.Loans) > 0 {
			if next := &o.Loans[0]; next.At > o.sent {
				part = o.Buf[o.sent:min(next.At, end)]
			} else {
				part = next.Data
			}
		}
		n, errno := k.tls.link.Gather(k.tls, part)
		written += n
		p.sent(o, n)
		if errno == syscall.EAGAIN && written > 0 {
			return written, 0
		}
		if errno != 0 || n < len(part) {
			return written, errno
		}
	}
	return written, 0
}

// sent accounts for n written bytes of o's replies, and returns to the keyspace the loans that
// were sent completely.
func (p *Pool) sent(o *Output, n int) {
	done := 0
	for ; done < len(o.Loans); done++ {
		l := &o.Loans[done]
		before := l.At - o.sent
		if n < before {
			break
		}
		n -= before
		o.sent = l.At
		if n < len(l.Data) {
			l.Data = l.Data[n:]
			n = 0
			break
		}
		n -= len(l.Data)
		o.Kept = max(0, o.Kept-p.endLoan(l))
	}
	o.sent += n
	o.forgetLoans(0, done)
}

// forgetLoans takes returned loans off the list.
func (o *Output) forgetLoans(from, to int) {
	if from == 0 && len(o.Loans)-to > partsPerWrite {
		// A long list stays where it is: it takes many writes, and each would move all of it.
		clear(o.Loans[:to])
		o.Loans = o.Loans[to:]
		return
	}
	left := append(o.Loans[:from], o.Loans[to:]...)
	clear(o.Loans[len(left):])
	o.Loans = left
	if len(left) > 0 {
		return
	}
	o.Kept = 0
	if cap(left) > partsPerWrite {
		o.Loans = nil
	}
}

// Cut removes what was appended to o's replies after a mark.
func (p *Pool) Cut(o *Output, mark int) {
	o.Buf = o.Buf[:mark]
	first := len(o.Loans)
	for ; first > 0 && o.Loans[first-1].At >= mark; first-- {
		p.endLoan(&o.Loans[first-1])
	}
	if first < len(o.Loans) {
		o.forgetLoans(first, len(o.Loans))
	}
}
