package server

import (
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/batching"
)

// primarySocket is the connection to the primary. A client gets one read in a turn. That is not enough for
// the primary, which sends the writes of all its clients: a replica with many readers would fall further and
// further behind. So while more is waiting, the primary gets as much time as others have had since its last
// turn, up to longestTurn.
type primarySocket struct {
	*peerSocket
	read   func()        // reads once; nil: nobody wants to
	filled bool          // the last read has taken all that it had room for, so more is probably waiting
	leftAt time.Duration // when the reactor turned to others after such a read

	batch batching.Reader // begins anew with the stream
}

// Read implements link.Socket.
func (p *primarySocket) Read(buf []byte) (int, syscall.Errno) {
	n, errno := p.peerSocket.Read(buf)
	p.filled = errno == 0 && (n == len(buf) || p.Filled())
	p.batch.Received(max(0, n))
	return n, errno
}

// SetReadable implements link.Socket.
func (p *primarySocket) SetReadable(f func()) error {
	if p.read, p.filled = f, false; f == nil {
		return p.peerSocket.SetReadable(nil)
	}
	return p.peerSocket.SetReadable(p.readable)
}

// Close implements link.Socket.
func (p *primarySocket) Close() {
	p.filled = false
	p.peerSocket.Close()
}

func (p *primarySocket) readable() {
	clock, until := &p.s.clock, time.Duration(0)
	if p.filled {
		now := clock.Elapsed()
		until = now + min(now-p.leftAt, longestTurn)
	}
	for {
		if p.read(); !p.filled || p.s.stopped {
			return
		}
		if p.leftAt = clock.Elapsed(); p.leftAt >= until {
			return
		}
	}
}
