package sim

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/link"
)

var errRefused = errors.New("connection refused")

// socket is one end of a connection between two servers. The bytes arrive late, but in their
// order, and those that were lost are sent again, as with TCP.
type socket struct {
	on    thread // whose end it is
	peer  *socket
	world *world

	dialed bool          // it is the end of the server that follows
	readAt time.Duration // when a slow replica last read

	in       []byte // arrived and not read
	over     bool   // the other end is closed, and said so
	readable func()
	told     bool // readable is going to be called

	out    []byte // on the way to the peer
	fin    bool   // and then the end
	moving bool
	closed bool
}

// dial connects two servers, and calls then on the thread of the first. A server that cannot
// be reached is tried again each second.
func (t thread) dial(address string, then func(link.Socket, error)) (cancel func()) {
	w, cancelled := t.world, false
	answer := func(k *socket, err error) {
		t.run(func() {
			switch {
			case cancelled && k != nil:
				k.Close()
			case cancelled:
			case err != nil:
				then(nil, err)
			default:
				then(k, nil)
			}
		})
	}
	var try func()
	try = func() {
		to := w.serverAt(address)
		switch {
		case cancelled || !t.lives():
		case !w.reachable(t.name, to.name):
			w.after(time.Second, try)
		case !to.alive:
			answer(nil, errRefused)
		default:
			near, far := &socket{on: t, world: w, dialed: true}, &socket{on: to.thread(), world: w}
			near.peer, far.peer = far, near
			t.sockets = append(t.sockets, near)
			to.sockets = append(to.sockets, far)
			to.accept(far)
			answer(near, nil)
		}
	}
	w.after(w.delay(), try)
	return func() { cancelled = true }
}

// Read implements link.Socket.
func (k *socket) Read(p []byte) (int, syscall.Errno) {
	if len(k.in) == 0 && !k.over {
		return 0, syscall.EAGAIN
	}
	if k.pause() > 0 {
		k.tell()
		return 0, syscall.EAGAIN
	}
	n := copy(k.room(p), k.in)
	k.in = k.in[n:]
	k.tell()
	return n, 0
}

// Write implements link.Socket. There is always room.
func (k *socket) Write(p []byte) (int, syscall.Errno) {
	if k.over {
		return 0, syscall.EPIPE
	}
	k.out = append(k.out, p...)
	k.move()
	return len(p), 0
}

// Pending implements link.Socket.
func (k *socket) Pending() int { return 0 }

// SetReadable implements link.Socket.
func (k *socket) SetReadable(f func()) error {
	k.readable = f
	k.tell()
	return nil
}

// SetWritable implements link.Socket.
func (k *socket) SetWritable(func()) error { return nil }

// Close implements link.Socket. The kernel still sends what was written.
func (k *socket) Close() {
	if !k.closed {
		k.closed, k.readable = true, nil
		k.on.sockets = slices.DeleteFunc(k.on.sockets, func(other *socket) bool { return other == k })
		k.fin = true
		k.move()
	}
}

// move brings what was written to the other end.
func (k *socket) move() {
	if k.moving || len(k.out) == 0 && !k.fin {
		return
	}
	k.moving = true
	k.world.after(max(k.world.travel(), k.slowDelivery()), k.arrive)
}

// travel is how long bytes are under way. A segment that is lost holds up all that follow it,
// so that this is rarer than messages that take long.
func (w *world) travel() time.Duration {
	switch {
	case w.smooth:
	case w.rng.IntN(1000) == 0:
		return w.upTo(1500 * time.Millisecond)
	case w.chance(5):
		return w.upTo(60 * time.Millisecond)
	}
	return 200*time.Microsecond + w.upTo(3*time.Millisecond)
}

func (k *socket) arrive() {
	if !k.world.reachable(k.on.name, k.peer.on.name) {
		k.world.after(100*time.Millisecond, k.arrive) // it is sent again
		return
	}
	if k.trickle() {
		return
	}
	k.peer.in = append(k.peer.in, k.out...)
	k.peer.over = k.peer.over || k.fin
	k.out, k.fin, k.moving = nil, false, false
	k.peer.tell()
}

// tell has the owner read soon, if there is something to read.
func (k *socket) tell() {
	if k.told || k.readable == nil || len(k.in) == 0 && !k.over {
		return
	}
	k.told = true
	k.world.after(k.pause(), func() {
		k.on.run(func() {
			k.told = false
			if k.readable != nil {
				k.readable()
			}
		})
	})
}

// reset ends the connection at both ends, as a firewall does.
func (k *socket) reset() {
	for _, end := range []*socket{k, k.peer} {
		end.over, end.in, end.out = true, nil, nil
		end.tell()
	}
}
