package streampoll

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A connection is a stream after so many reads in a row that were short, without a write in between.
const streamReads, shortRead = 5, 256

// conn begins as the runtime's connection. To leave the runtime's poller, it closes that and goes on with a copy of the
// descriptor. It never goes back. Read is for one goroutine at a time.
type conn struct {
	net.Conn // a *net.TCPConn; closed once the connection is polled
	poller   *Poller

	ready chan struct{} // something may have happened to a polled connection
	ended atomic.Bool   // the peer has closed or reset it, so no read has to wait

	mu         sync.Mutex // guards what follows
	shortReads int
	counted    bool // among the poller's streams
	fd         int  // -1 while it is not polled
	closed     bool
	more       bool // the last read has filled its buffer
	deadline   time.Time
	expiry     *time.Timer // calls wake at the deadline
}

func (c *conn) wake() { signal(c.ready) }

func (c *conn) end() {
	c.ended.Store(true)
	c.wake()
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) {
	c.mu.Lock()
	polled, waits := c.fd >= 0, !c.more && !c.closed && !c.ended.Load() && !c.expired()
	c.mu.Unlock()
	if !polled {
		n, err := c.Conn.Read(b)
		if err == nil {
			c.noteRead(n)
		}
		return n, err
	}
	for ; ; waits = true {
		if waits {
			<-c.ready
		}
		if n, err := c.readArrived(b); !errors.Is(err, syscall.EAGAIN) {
			return n, err
		}
	}
}

func (c *conn) expired() bool { return !c.deadline.IsZero() && !time.Now().Before(c.deadline) }

func (c *conn) readArrived(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closed:
		return 0, net.ErrClosed
	case c.expired():
		return 0, os.ErrDeadlineExceeded
	}
	n, err := receive(c.fd, b)
	c.more = n == len(b)
	switch {
	case err != nil:
		return 0, os.NewSyscallError("read", err)
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return n, nil
}

func (c *conn) noteRead(n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shortReads++
	if n > shortRead {
		c.shortReads = 0
	}
	if c.shortReads < streamReads || c.closed {
		return
	}
	if !c.counted {
		c.counted = true
		c.poller.streams.Add(1)
	}
	if c.poller.streams.Load() >= leastStreams && c.beginPolling() != nil {
		c.shortReads = 0 // the connection works as before, and tries again later
	}
}

// beginPolling is called with the mutex.
func (c *conn) beginPolling() error {
	raw, err := c.Conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	var fd int
	closed := raw.Control(func(original uintptr) { fd, err = unix.FcntlInt(original, unix.F_DUPFD_CLOEXEC, 0) })
	if err := errors.Join(closed, err); err != nil {
		return err
	}
	c.ready = make(chan struct{}, 1)
	if err := c.poller.add(c, fd); err != nil {
		c.poller.remove(fd)
		return errors.Join(err, unix.Close(fd))
	}
	c.fd, c.expiry = fd, time.AfterFunc(0, c.wake)
	c.armExpiry()
	_ = c.Conn.Close() // the socket lives on
	return nil
}

// Write implements net.Conn. On a stream only TLS writes, a few bytes into an empty socket, so a polled one never waits.
func (c *conn) Write(b []byte) (int, error) {
	c.mu.Lock()
	c.shortReads = 0
	if c.fd < 0 || c.closed {
		c.mu.Unlock()
		return c.Conn.Write(b)
	}
	defer c.mu.Unlock()
	n, err := unix.SendmsgN(c.fd, b, nil, nil, unix.MSG_NOSIGNAL)
	if err == nil && n < len(b) {
		return n, io.ErrShortWrite
	}
	return n, os.NewSyscallError("write", err)
}

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fd >= 0 {
		return nil
	}
	return c.Conn.SetWriteDeadline(t)
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = t
	if c.fd < 0 || c.closed {
		return c.Conn.SetReadDeadline(t)
	}
	c.armExpiry()
	return nil
}

func (c *conn) armExpiry() {
	if c.deadline.IsZero() {
		c.expiry.Stop()
		return
	}
	c.expiry.Reset(time.Until(c.deadline))
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return net.ErrClosed
	}
	c.closed = true
	if c.counted {
		c.poller.streams.Add(-1)
	}
	if c.fd < 0 {
		return c.Conn.Close()
	}
	c.expiry.Stop()
	c.wake()
	c.poller.remove(c.fd)
	return unix.Close(c.fd)
}

// SyscallConn implements syscall.Conn, for a last look at the socket after a deadline.
func (c *conn) SyscallConn() (syscall.RawConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fd < 0 {
		return c.Conn.(*net.TCPConn).SyscallConn()
	}
	return polledSocket{c}, nil
}

// polledSocket is a syscall.RawConn that cannot wait.
type polledSocket struct{ c *conn }

func (s polledSocket) Control(f func(fd uintptr)) error {
	s.c.mu.Lock()
	defer s.c.mu.Unlock()
	if s.c.closed {
		return net.ErrClosed
	}
	f(uintptr(s.c.fd))
	return nil
}

func (polledSocket) Read(func(uintptr) bool) error  { return errors.ErrUnsupported }
func (polledSocket) Write(func(uintptr) bool) error { return errors.ErrUnsupported }
