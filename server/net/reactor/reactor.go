package reactor

import (
	"fmt"
	"syscall"
	"time"
)

// eventsPerTurn is how many events one Wait returns at most.
const eventsPerTurn = 1024

// Reactor watches descriptors and keeps timers.
type Reactor struct {
	// OwnsProcess says that the runtime's other processors suffice for all other goroutines, as they may not beside a second
	// reactor. This one then keeps its processor for as long as there is load.
	OwnsProcess bool

	mail mailbox // shared, under its own lock

	clock     *Clock
	turn      time.Duration // what the clock's Mono was when this turn began
	epoll     int
	rest      *rest
	thread    thread
	events    []Event
	watched   []descriptor // by number
	timers    timerHeap
	immediate bool // the next Wait must not wait
	busy      bool // events follow each other closely

	idle        time.Duration // see Idle
	interrupted time.Duration // how long the turn had taken that Interrupt has ended; 0 after Resume
	pending     []Event       // for Interrupt
}

// descriptor holds the watched events of a descriptor, and their callbacks.
type descriptor struct {
	readable func()
	writable func()
	interest Interest
	added    bool
}

// Interest is a set of events to watch for.
type Interest uint32

// A descriptor is Readable also when there is an end or an error to read. PeerClosed tells of that end without reading:
// the peer of a socket has closed the connection, or at least its own direction.
const (
	Readable   Interest = syscall.EPOLLIN
	Writable   Interest = syscall.EPOLLOUT
	PeerClosed Interest = syscall.EPOLLRDHUP
)

// Event says that something can be done with a descriptor.
type Event syscall.EpollEvent

// Descriptor is the one that the event is about.
func (e Event) Descriptor() int { return int(e.Fd) }

// Readable reports whether there is something to read, including a hang-up of the peer
// and an error of the descriptor, which epoll reports without being asked.
func (e Event) Readable() bool {
	return e.Events&(syscall.EPOLLIN|syscall.EPOLLHUP|syscall.EPOLLERR) != 0
}

// HungUp reports whether the peer has hung up in both directions, or the descriptor has failed.
func (e Event) HungUp() bool { return e.Events&(syscall.EPOLLHUP|syscall.EPOLLERR) != 0 }

// PeerClosed reports whether the peer will send nothing more. What the peer has sent before may still be unread.
func (e Event) PeerClosed() bool { return e.Events&syscall.EPOLLRDHUP != 0 }

// Writable reports whether there is room to write.
func (e Event) Writable() bool { return e.Events&syscall.EPOLLOUT != 0 }

// New returns a reactor that keeps clock up to date. Close it when its loop has ended.
func New(clock *Clock) (*Reactor, error) {
	epoll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create epoll: %w", err)
	}
	r := &Reactor{clock: clock, turn: clock.Mono, epoll: epoll, events: make([]Event, eventsPerTurn)}
	if r.rest, err = newRest(clock, epoll, r.look); err != nil {
		CloseFD(epoll)
		return nil, err
	}
	if r.mail.fd, err = eventFD(); err != nil {
		r.rest.close()
		CloseFD(epoll)
		return nil, fmt.Errorf("create eventfd: %w", err)
	}
	if err := r.Watch(r.mail.fd, r.readMail, nil); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Close drops all functions that are posted later. Watched descriptors stay open.
func (r *Reactor) Close() {
	r.mail.close()
	r.rest.close()
	CloseFD(r.epoll)
}

// Wait returns the next events, and waits for them if necessary. It also returns for a
// timer that is due, and for work that Again has announced. It begins a turn: the clock
// is set. The events are valid until the next Wait.
func (r *Reactor) Wait() []Event {
	began := r.clock.Elapsed()
	n := r.poll()
	r.beginTurn()
	r.idle += r.turn - began
	return r.events[:n]
}

// Idle is how much time Wait has taken in all.
func (r *Reactor) Idle() time.Duration { return r.idle }

// Interrupt is for a turn that takes too long. It begins another one at once, and returns all events that are
// pending. Those of Wait stay valid, and Resume goes back to them. The caller may leave events alone: they come again.
func (r *Reactor) Interrupt() []Event {
	// The kernel puts the events that it has returned last in line. If there were room only for some, the
	// descriptors that come next could lose their place each time, and Wait would never return them.
	if len(r.pending) < len(r.watched) {
		r.pending = make([]Event, cap(r.watched))
	}
	events, began := r.Look(r.pending), r.turn
	r.beginTurn()
	r.interrupted = r.turn - began
	return events
}

// Resume ends the turn of Interrupt, and begins one for the remaining events of Wait. An event
// that both have returned may be out of date, as Call says.
func (r *Reactor) Resume() {
	r.beginTurn()
	r.interrupted = 0
}

func (r *Reactor) beginTurn() {
	r.clock.Update()
	r.turn = r.clock.Mono
}

// TurnBegan is the clock's Mono when this turn began.
func (r *Reactor) TurnBegan() time.Duration { return r.turn }

// poll waits for events. See rawPollWait for why in two steps.
func (r *Reactor) poll() int {
	if r.immediate {
		r.immediate = false
		return r.look()
	}
	if wait := r.untilTimer(); r.busy || wait == 0 {
		short := rawPollWait
		if wait >= 0 && wait < short {
			short = wait
		}
		n, errno := epollWait(r.epoll, r.events, short)
		// A timer or the scheduler may end a wait amid load. A sleep then would restart the runtime's monitor thread, which
		// begins with fifty short naps.
		if n > 0 || wait == 0 || (r.OwnsProcess && r.clock.Elapsed()-r.turn < 2*closely) {
			return n
		}
		r.busy = false
		if errno == 0 && short == wait {
			return 0
		}
		// Nothing came for a while, or the scheduler has interrupted the wait, since it wants the processor.
	}
	began := r.clock.Elapsed()
	n := r.sleep()
	r.busy = n > 0 && r.clock.Elapsed()-began < closely
	return n
}

// closely is how soon after the last turn an event must come to count as load, for which the reactor keeps its
// processor. It does not for timers, and for what comes now and then, such as heartbeats.
const closely = 5 * time.Millisecond

// look finds the events that are there already.
func (r *Reactor) look() int {
	n, _ := epollWait(r.epoll, r.events, 0)
	return n
}

// Again makes the next Wait return at once, because there is work left that no event will
// announce.
func (r *Reactor) Again() { r.immediate = true }

// Look fills events with those that are pending at this moment, and returns the filled
// part. It is for a turn within a turn: the events of Wait stay valid.
func (r *Reactor) Look(events []Event) []Event {
	n, _ := epollWait(r.epoll, events, 0)
	return events[:n]
}

// Call runs the callback for the event's descriptor, unless that was forgotten in this
// turn. Its number may belong to another descriptor since then, so a callback must expect
// that there is nothing to read, and no room to write.
func (r *Reactor) Call(e Event) {
	if d := &r.watched[e.Fd]; d.readable != nil && e.Readable() {
		d.readable()
	}
	// Looked up again: the callback may have made the table grow, or closed the descriptor.
	d := &r.watched[e.Fd]
	if d.writable != nil && e.Events&(syscall.EPOLLOUT|syscall.EPOLLHUP|syscall.EPOLLERR) != 0 {
		d.writable()
	}
}

// Add makes Wait return events of fd, which the caller handles without callbacks. A hang-up is
// reported whatever the interest is. The descriptor must not block. It stays the caller's: call
// Forget before closing it.
func (r *Reactor) Add(fd int, interest Interest) error {
	*r.descriptor(fd) = descriptor{interest: interest, added: true}
	return r.control(syscall.EPOLL_CTL_ADD, fd, interest)
}

// SetInterest changes the watched events of a descriptor that was added.
func (r *Reactor) SetInterest(fd int, interest Interest) error {
	d := &r.watched[fd]
	if d.interest == interest {
		return nil
	}
	d.interest = interest
	return r.control(syscall.EPOLL_CTL_MOD, fd, interest)
}

// Interest returns the watched events of fd.
func (r *Reactor) Interest(fd int) Interest { return r.watched[fd].interest }

// Watch makes Call run readable whenever fd has something to read (or has failed), and
// writable whenever there is room to write; nil means no interest. The descriptor must
// not block and stays the caller's: call Forget before closing it.
func (r *Reactor) Watch(fd int, readable, writable func()) error {
	d := r.descriptor(fd)
	*d = descriptor{readable: readable, writable: writable, added: true}
	d.interest = d.wanted()
	return r.control(syscall.EPOLL_CTL_ADD, fd, d.interest)
}

// SetReadable changes who is called when fd, which is watched, is readable; nil ends it.
func (r *Reactor) SetReadable(fd int, readable func()) error {
	r.watched[fd].readable = readable
	return r.rewatch(fd)
}

// SetWritable changes who is called when fd, which is watched, is writable; nil ends it.
func (r *Reactor) SetWritable(fd int, writable func()) error {
	r.watched[fd].writable = writable
	return r.rewatch(fd)
}

// rewatch asks epoll for the wanted events of fd. If there are none, it removes fd from epoll,
// which would otherwise report a hang-up again and again, so that the loop would never sleep.
func (r *Reactor) rewatch(fd int) error {
	d := &r.watched[fd]
	before := d.interest
	d.interest = d.wanted()
	switch {
	case d.interest == before:
		return nil
	case d.interest == 0:
		return r.control(syscall.EPOLL_CTL_DEL, fd, 0)
	case before == 0:
		return r.control(syscall.EPOLL_CTL_ADD, fd, d.interest)
	}
	return r.control(syscall.EPOLL_CTL_MOD, fd, d.interest)
}

// Forget ends the watching of fd, added or watched. Doing so twice is harmless.
func (r *Reactor) Forget(fd int) {
	d := r.descriptor(fd)
	if !d.added {
		return
	}
	*d = descriptor{}
	_ = r.control(syscall.EPOLL_CTL_DEL, fd, 0) // fails only when it is gone already
}

func (d *descriptor) wanted() Interest {
	var interest Interest
	if d.readable != nil {
		interest |= Readable
	}
	if d.writable != nil {
		interest |= Writable
	}
	return interest
}

func (r *Reactor) descriptor(fd int) *descriptor {
	for fd >= len(r.watched) {
		r.watched = append(r.watched, descriptor{})
	}
	return &r.watched[fd]
}

func (r *Reactor) control(op, fd int, interest Interest) error {
	ev := syscall.EpollEvent{Events: uint32(interest), Fd: int32(fd)}
	if err := syscall.EpollCtl(r.epoll, op, fd, &ev); err != nil {
		return fmt.Errorf("watch descriptor %d: %w", fd, err)
	}
	return nil
}
