package wire

import (
	"slices"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Output is a client's unsent replies. Commands append to the Writer.
//
// Invariant: sent <= released <= len(Buf). Buf may lie in a mapping, which is gone or another client's
// afterwards: nobody may keep a part of it across a call that sends or discards replies.
type Output struct {
	resp.Writer
	// HardLimit returns the client's output limit in bytes, or 0. While it is nil, the replies stay on the heap.
	HardLimit func() int64
	// Kept is how many bytes are in use only for its loans, when they were last weighed.
	Kept int

	sent         int // of Buf, like the next two
	released     int
	marks        []int  // see Advance
	withdrawable []span // of the replies that are not released, in order
	weighedAt    int    // what all loans kept when LoansHaveGrown last weighed
	mapping      buffer // where Buf was moved when it became large; zero: nowhere
}

// Sent is how many bytes at the front of Buf are written.
func (o *Output) Sent() int { return o.sent }

// Unsent is how many are not.
func (o *Output) Unsent() int { return len(o.Buf) - o.sent }

// Held is how many of the unsent bytes are not released.
func (o *Output) Held() int { return len(o.Buf) - o.released }

// Release lets all replies so far leave.
func (o *Output) Release() {
	o.released, o.marks, o.withdrawable = len(o.Buf), o.marks[:0], o.withdrawable[:0]
}

// Advance lets the replies before so many marks leave, removes these marks, and adds one behind the last reply.
func (o *Output) Advance(passed int) {
	if passed > 0 {
		o.released = max(o.released, o.marks[passed-1])
	}
	o.marks = append(slices.Delete(o.marks, 0, passed), len(o.Buf))
	o.withdrawable = slices.DeleteFunc(o.withdrawable, func(s span) bool { return s.from < o.released })
}

// Size is how many bytes of memory the buffer takes.
func (o *Output) Size() int {
	if o.HasMapping() {
		return max(len(o.Buf), o.mapping.kept)
	}
	return cap(o.Buf)
}

// Send writes the released replies, and returns how many bytes of them the socket has taken. EAGAIN says that
// it has no room for the rest.
func (p *Pool) Send(k *Socket, o *Output) (n int, errno syscall.Errno) {
	switch {
	case o.sent == o.released:
	case len(o.Loans) > 0:
		n, errno = p.writeWithLoans(k, o)
	default:
		if n, errno = k.Write(o.Buf[o.sent:o.released]); errno == 0 {
			o.sent += n
		}
	}
	switch {
	case errno != 0:
		n = 0
	case o.sent < o.released:
		errno = syscall.EAGAIN
	case k.tls != nil:
		errno = k.tls.link.Flush(k.tls)
	}
	p.compact(o)
	return n, errno
}

// compact removes the written part. Otherwise the buffer of a client that always has replies under way would
// grow for ever. It waits until half of it is written, so that it moves each byte only once on average.
func (p *Pool) compact(o *Output) {
	switch gone := o.sent; {
	case gone == len(o.Buf):
		o.sent, o.released = 0, 0
		clear(o.marks) // they keep their number, by which Advance finds the later ones
		if cap(o.Buf) > KeepOut {
			p.Reclaim(o)
		} else {
			o.Buf = o.Buf[:0]
		}
	case gone > 0 && gone >= len(o.Buf)/2:
		p.keepPages(o)
		o.Buf = o.Buf[:copy(o.Buf, o.Buf[gone:])]
		for i := range o.Loans {
			o.Loans[i].At -= gone
		}
		for i, s := range o.withdrawable {
			o.withdrawable[i] = span{s.from - gone, s.to - gone}
		}
		for i, mark := range o.marks {
			o.marks[i] = max(0, mark-gone)
		}
		o.sent, o.released = 0, o.released-gone
		p.Fit(o)
	}
}

// Discard removes all replies.
func (p *Pool) Discard(o *Output) {
	p.Cut(o, 0)
	o.Buf, o.sent, o.released, o.withdrawable = nil, 0, 0, nil
	clear(o.marks)
	p.Fit(o)
}
