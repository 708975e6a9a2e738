package instance

import (
	"context"
	"errors"
	"net/http/httptrace"
	"os"
	"time"
)

// An instance is silent when nothing arrives, and not when the caller has no processor to read it. A timer
// cannot tell one from the other. With one, an operator on a busy node would end all its streams, and
// the handshakes of the new ones would keep it busier still.

// patience is how long reads of a socket wait, and who is told when that was in vain.
type patience struct {
	silence time.Duration
	ended   func()
}

// untilSilence returns a context for the last request of a connection. It ends with the cause errSilence when there is
// no connection after so long, or nothing has arrived on it for so long.
func untilSilence(parent context.Context, silence time.Duration) (ctx context.Context, release func()) {
	ctx, stop := context.WithCancelCause(parent)
	p := &patience{silence, func() { stop(errSilence) }}
	connecting := time.AfterFunc(silence, p.ended)
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { connecting.Reset(silence) }, // again, if an idle connection turns out to be closed
		GotConn: func(got httptrace.GotConnInfo) {
			connecting.Stop()
			got.Conn.(endingConn).socket.setPatience(p)
		},
	}
	return httptrace.WithClientTrace(ctx, trace), func() {
		connecting.Stop()
		stop(nil)
	}
}

// setPatience bounds all reads, also one that waits already.
func (c *socketConn) setPatience(p *patience) {
	c.patience.Store(p)
	_ = c.SetReadDeadline(time.Now().Add(p.silence)) // if the socket is closed, reads say so
}

// readPatiently is Read within the socket's patience.
func (c *socketConn) readPatiently(b []byte) (int, error) {
	if p := c.patience.Load(); p != nil {
		c.setPatience(p)
	}
	n, err := c.Conn.Read(b)
	p := c.patience.Load()
	if p == nil || !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	// A read whose deadline has passed fails without looking at the socket. This process may be
	// paused beyond any deadline, so the last look has none.
	if n, err = readArrived(c.Conn, b); errors.Is(err, os.ErrDeadlineExceeded) {
		p.ended()
	}
	return n, err
}
