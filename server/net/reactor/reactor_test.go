package reactor

import (
	"slices"
	"syscall"
	"testing"
	"time"
)

func newReactor(t *testing.T) *Reactor {
	t.Helper()
	clock := NewClock()
	r, err := New(&clock)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

// turn waits for something to do, does it, and returns how many events that were.
func turn(r *Reactor) int {
	events := r.Wait()
	for _, event := range events {
		r.Call(event)
	}
	for r.RunTimer() {
	}
	return len(events)
}

// look is a turn that does not wait.
func look(r *Reactor) int {
	r.Again()
	return turn(r)
}

// socket is one end of a connection.
type socket struct{ fd int }

func (s *socket) close() {
	CloseFD(s.fd)
	s.fd = -1
}

func socketPair(t *testing.T) (ours, theirs *socket) {
	t.Helper()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	ours, theirs = &socket{fds[0]}, &socket{fds[1]}
	t.Cleanup(ours.close)
	t.Cleanup(theirs.close)
	return ours, theirs
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Each row is what happens to one socket, and who is called in the turn that follows.
func TestWhoIsCalled(t *testing.T) {
	type scene struct {
		r            *Reactor
		ours, theirs *socket
		note         func(string) func()
	}
	for _, row := range []struct {
		name string
		do   func(s scene) error
		want []string
	}{
		{"nothing has come", func(s scene) error {
			return s.r.Watch(s.ours.fd, s.note("read"), nil)
		}, nil},
		{"something has come", func(s scene) error {
			Send(s.theirs.fd, []byte("x"))
			return s.r.Watch(s.ours.fd, s.note("read"), nil)
		}, []string{"read"}},
		{"something has come and there is room", func(s scene) error {
			Send(s.theirs.fd, []byte("x"))
			return s.r.Watch(s.ours.fd, s.note("read"), s.note("write"))
		}, []string{"read", "write"}},
		{"the peer has hung up", func(s scene) error {
			s.theirs.close()
			return s.r.Watch(s.ours.fd, s.note("read"), nil)
		}, []string{"read"}},
		{"there is room, and nobody asks any more", func(s scene) error {
			if err := s.r.Watch(s.ours.fd, s.note("read"), s.note("write")); err != nil {
				return err
			}
			return s.r.SetWritable(s.ours.fd, nil)
		}, nil},
		{"reading closes the socket", func(s scene) error {
			Send(s.theirs.fd, []byte("x"))
			return s.r.Watch(s.ours.fd, func() {
				s.note("read")()
				s.r.Forget(s.ours.fd)
				s.ours.close()
			}, s.note("write"))
		}, []string{"read"}},
		{"reading watches a descriptor with a much higher number", func(s scene) error {
			Send(s.theirs.fd, []byte("x"))
			return s.r.Watch(s.ours.fd, func() {
				s.note("read")()
				s.r.descriptor(5000)
			}, s.note("write"))
		}, []string{"read", "write"}},
		{"it was forgotten twice", func(s scene) error {
			Send(s.theirs.fd, []byte("x"))
			err := s.r.Watch(s.ours.fd, s.note("read"), nil)
			s.r.Forget(s.ours.fd)
			s.r.Forget(s.ours.fd)
			return err
		}, nil},
	} {
		t.Run(row.name, func(t *testing.T) {
			var called []string
			s := scene{r: newReactor(t), note: func(name string) func() { return func() { called = append(called, name) } }}
			s.ours, s.theirs = socketPair(t)
			check(t, row.do(s))
			if look(s.r); !slices.Equal(called, row.want) {
				t.Errorf("called %q, want %q", called, row.want)
			}
		})
	}
}

// Whichever of two sockets is read first closes both: the event of the other is in the same
// turn, and whoever took it would read from a socket that is gone.
func TestASocketThatAnothersCallbackHasClosedIsNotRead(t *testing.T) {
	r := newReactor(t)
	var ends []*socket
	reads := 0
	for range 2 {
		ours, theirs := socketPair(t)
		ends = append(ends, ours)
		Send(theirs.fd, []byte("x"))
		check(t, r.Watch(ours.fd, func() {
			reads++
			for _, end := range ends {
				r.Forget(end.fd)
				end.close()
			}
		}, nil))
	}
	if events := look(r); events != 2 || reads != 1 {
		t.Errorf("%d events and %d reads, want 2 and 1", events, reads)
	}
}

// A replica does not read from its primary while it loads a snapshot. When the primary
// died meanwhile, the loop turned without a pause until the load had ended.
func TestAHangUpThatNobodyWaitsForDoesNotWakeTheLoop(t *testing.T) {
	r := newReactor(t)
	ours, theirs := socketPair(t)
	heard := 0
	readable := func() { heard++ }
	check(t, r.Watch(ours.fd, readable, nil))
	check(t, r.SetReadable(ours.fd, nil))
	theirs.close()
	if n := look(r); n != 0 {
		t.Errorf("%d events, and nobody to take them", n)
	}
	check(t, r.SetReadable(ours.fd, readable))
	if look(r); heard != 1 {
		t.Errorf("reading again, the hang-up was heard %d times, want once", heard)
	}
}

// A client that is not read from, because it has to wait, is closed when it hangs up.
func TestAHangUpIsReportedToWhoLooksAfterADescriptorWithoutCallbacks(t *testing.T) {
	r := newReactor(t)
	ours, theirs := socketPair(t)
	check(t, r.Add(ours.fd, Readable|Writable))
	check(t, r.SetInterest(ours.fd, 0))
	if n := look(r); n != 0 {
		t.Errorf("%d events without interest", n)
	}
	theirs.close()
	events := r.Wait()
	if len(events) != 1 || events[0].Descriptor() != ours.fd || !events[0].Readable() || events[0].Writable() {
		t.Errorf("got %+v, want that %d can be read", events, ours.fd)
	}
}

// A script that takes long has the server look at its clients in the middle of a turn.
func TestLookingWithinATurnLeavesItsEventsAlone(t *testing.T) {
	r := newReactor(t)
	first, peer := socketPair(t)
	check(t, r.Add(first.fd, Readable))
	Send(peer.fd, []byte("x"))
	events := r.Wait()
	r.Forget(first.fd)
	second, peer := socketPair(t)
	check(t, r.Add(second.fd, Readable))
	Send(peer.fd, []byte("x"))
	var buf [4]Event
	if inner := r.Look(buf[:]); len(inner) != 1 || inner[0].Descriptor() != second.fd {
		t.Errorf("within the turn: %+v, want one of %d", inner, second.fd)
	}
	if len(events) != 1 || events[0].Descriptor() != first.fd {
		t.Errorf("after it: %+v, want one of %d", events, first.fd)
	}
}

// TestAnInterruptedTurnCostsNobodyItsPlace: were there room only for as many events as Wait returns, then of twice
// as many busy descriptors Interrupt would always get the one half, and Wait the other.
func TestAnInterruptedTurnCostsNobodyItsPlace(t *testing.T) {
	const perTurn = 4
	r := newReactor(t)
	r.events = r.events[:perTurn]
	for range 2 * perTurn {
		busy, peer := socketPair(t)
		check(t, r.Add(busy.fd, Readable))
		Send(peer.fd, []byte("x"))
	}
	served := map[int]bool{}
	for range 2 {
		events := r.Wait()
		if pending := r.Interrupt(); len(pending) != 2*perTurn {
			t.Errorf("%d events are pending, want %d", len(pending), 2*perTurn)
		}
		r.Resume()
		for _, e := range events {
			served[e.Descriptor()] = true
		}
	}
	if len(served) != 2*perTurn {
		t.Errorf("two turns have served %d descriptors, want %d", len(served), 2*perTurn)
	}
}

func TestWorkThatCanWaitGetsItsShareOfAnInterruptedTurn(t *testing.T) {
	r := newReactor(t)
	r.turn -= sharePart * LongestSlice
	r.Interrupt()
	if slice, rest := r.Share(time.Millisecond); slice != LongestSlice || rest != 0 {
		t.Errorf("a slice of %v, and a rest of %v", slice, rest)
	}
}

func TestTheClockStandsStillWithinATurn(t *testing.T) {
	r := newReactor(t)
	r.After(2*time.Millisecond, func() {})
	before := r.clock.Mono
	turn(r)
	if now := r.clock.Mono; now < before+2*time.Millisecond || now != r.TurnBegan() {
		t.Errorf("began at %v, 2 ms later it is %v, and the turn began at %v", before, now, r.TurnBegan())
	}
}
