package reactor

import (
	"errors"
	"syscall"
	"testing"
	"time"
)

// The kernel visited the sockets of all clients whenever the reactor fell asleep, because that added its epoll to the gate.
func TestTheEpollStaysInTheGateBetweenSleeps(t *testing.T) {
	r := newReactor(t)
	r.rest.until(r.clock.Elapsed() + time.Millisecond)
	r.Post(func() {})
	if n, _ := epollWait(r.rest.gate, r.events, 0); n > 1 { // one may be the alarm
		t.Error("the gate reports events of a reactor that is awake")
	}
	err := syscall.EpollCtl(r.rest.gate, syscall.EPOLL_CTL_ADD, r.epoll, &syscall.EpollEvent{})
	if !errors.Is(err, syscall.EEXIST) {
		t.Errorf("adding the epoll to the gate: %v, want it to be there already", err)
	}
}

// Linux never failed this. On gVisor the second sleep had no end.
func TestEachSleepEndsByItsTimeOrByAnEvent(t *testing.T) {
	r := newReactor(t)
	for range 3 {
		if n := r.rest.until(r.clock.Elapsed() + time.Millisecond); n != 0 {
			t.Fatalf("%d events although nothing has happened", n)
		}
	}
	for range 3 {
		time.AfterFunc(time.Millisecond, func() { r.Post(func() {}) })
		if n := r.rest.until(-1); n != 1 {
			t.Fatalf("%d events after a post", n)
		}
		r.Call(r.events[0])
	}
}
