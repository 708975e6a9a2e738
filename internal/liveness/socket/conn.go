package socket

import (
	"errors"
	"net"
	"os"
	"sync"
	"time"
)

// Conn is a connection that can report its peer's silence. It owns the read deadline of the wrapped connection.
type Conn struct {
	net.Conn // must implement syscall.Conn

	mu    sync.Mutex // guards what follows
	watch *watch     // nil: reads wait for ever
}

type watch struct {
	timeout   time.Duration
	onSilence func()
	deadline  time.Time // zero until the first write: the peer cannot answer a request that has not been sent
}

// Watch calls onSilence once if a Read finds nothing for the timeout. Each Write and each Read restarts the timeout, which
// first begins with the next Write. The Read goes on waiting after onSilence. Watch replaces any earlier watch.
func (c *Conn) Watch(timeout time.Duration, onSilence func()) (stop func()) {
	w := &watch{timeout: timeout, onSilence: onSilence}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.setWatch(w)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.watch == w { // the next request may be using the connection already
			c.setWatch(nil)
		}
	}
}

// Write implements net.Conn.
func (c *Conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.watch != nil {
		c.restartTimeout()
	}
	return n, err
}

// Read implements net.Conn.
func (c *Conn) Read(b []byte) (int, error) {
	c.mu.Lock()
	if c.watch != nil && !c.watch.deadline.IsZero() {
		c.restartTimeout()
	}
	c.mu.Unlock()
	for {
		n, err := c.Conn.Read(b)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			n, err = c.readAfterDeadline(b)
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
	}
}

// readAfterDeadline reads what the socket has, and reports silence if the socket has nothing.
func (c *Conn) readAfterDeadline(b []byte) (int, error) {
	c.mu.Lock()
	w := c.watch
	// A write or a new watch may have moved the deadline since it expired.
	expired := w != nil && !w.deadline.IsZero() && !time.Now().Before(w.deadline)
	n, err := readArrived(c.Conn, b)
	silent := expired && errors.Is(err, os.ErrDeadlineExceeded)
	if silent {
		c.setWatch(nil)
	}
	c.mu.Unlock()
	if silent {
		w.onSilence()
	}
	return n, err
}

// The caller of the next two methods holds the mutex. Setting a deadline fails only on a closed socket, which Read reports.

func (c *Conn) setWatch(w *watch) {
	c.watch = w
	_ = c.SetReadDeadline(time.Time{})
}

func (c *Conn) restartTimeout() {
	c.watch.deadline = time.Now().Add(c.watch.timeout)
	_ = c.SetReadDeadline(c.watch.deadline)
}
