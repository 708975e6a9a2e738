package reactor

import "sync"

// mailbox carries functions from other goroutines to the reactor.
type mailbox struct {
	mu     sync.Mutex
	fns    []func()
	closed bool
	fd     int // an eventfd, readable while fns is not empty
}

// Post runs fn on the reactor soon, after everything that was posted before. Any goroutine may
// call it; it does not wait. After the reactor was closed, it drops fn and returns false. Closing also
// drops what has not run by then.
func (r *Reactor) Post(fn func()) bool {
	m := &r.mail
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return false
	}
	m.fns = append(m.fns, fn)
	if len(m.fns) == 1 {
		one := [8]byte{1}
		write(m.fd, one[:]) // cannot fail: the counter is at 0 or 1
	}
	return true
}

func (r *Reactor) readMail() {
	var drain [8]byte
	read(r.mail.fd, drain[:])
	r.mail.mu.Lock()
	fns := r.mail.fns
	r.mail.fns = nil
	r.mail.mu.Unlock()
	for _, fn := range fns {
		fn()
	}
}

func (m *mailbox) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closed = true
	m.fns = nil
	CloseFD(m.fd)
}
