package socket

import (
	"errors"
	"net"
	"os"
	"sync"
	"time"
)

// Conn is a connection that can report its peer's silence. Conn owns the read deadline of the wrapped connection.
type Conn struct {
	net.Conn // must implement syscall.Conn

	mu    sync.Mutex // guards what follows
	watch *watch     // nil: reads wait for ever
}

// watch is the state of one call of Conn.Watch.
type watch struct {
	timeout   time.Duration // how long a Read may find nothing
	onSilence func()        // called at most once, without the mutex
	deadline  time.Time     // zero until the first write: the peer cannot answer a request that has not been sent
}

// Watch calls onSilence once if a Read finds nothing for the timeout. The timeout first begins with the next Write, and
// each later Write and Read restarts the timeout. The Read goes on waiting after onSilence. Watch replaces any earlier
// watch. stop ends this watch, but not a later one.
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

// Write implements net.Conn. Under a watch, Write starts the timeout for the peer's answer.
func (c *Conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.watch != nil {
		c.restartTimeout()
	}
	return n, err
}

// Read implements net.Conn. An expired deadline is never returned as an error: Read looks at the socket once more, reports
// silence to the watch if the socket is empty, and goes on waiting.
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

// readAfterDeadline reads the bytes that have already arrived, without blocking. If no bytes have arrived and the watch's
// deadline has passed, the function ends the watch and calls onSilence.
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

// setWatch replaces the watch, and clears the read deadline. nil means no watch. The caller holds the mutex.
func (c *Conn) setWatch(w *watch) {
	c.watch = w
	_ = c.SetReadDeadline(time.Time{}) // fails only on a closed socket, which Read reports
}

// restartTimeout moves the deadline of the watch and of reads to one timeout from now. The caller holds the mutex.
func (c *Conn) restartTimeout() {
	c.watch.deadline = time.Now().Add(c.watch.timeout)
	_ = c.SetReadDeadline(c.watch.deadline) // fails only on a closed socket, which Read reports
}
