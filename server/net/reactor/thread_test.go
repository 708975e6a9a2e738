package reactor

import (
	"syscall"
	"testing"
	"time"
)

// TestTheTimeOfTheLoopOnlyGrows, although it may wake up on another thread each time. Monitoring takes it for a counter.
func TestTheTimeOfTheLoopOnlyGrows(t *testing.T) {
	r := newReactor(t)
	start := Usage(syscall.RUSAGE_SELF)
	defer r.LockThread()()
	var last CPUTime
	// The kernel may add to a running thread's time only at its ticks, which short turns can all miss.
	for turns := 0; turns < 50 || last == (CPUTime{}) && turns < 5000; turns++ {
		for began := time.Now(); time.Since(began) < 200*time.Microsecond; { // the loop's work
		}
		go GiveWay() // ends a thread, often the one that the loop has just left
		r.After(time.Millisecond, func() {})
		turn(r)
		now := r.CPU()
		if now.User < last.User || now.System < last.System {
			t.Fatalf("the time has gone back from %v to %v", last, now)
		}
		last = now
	}
	if last == (CPUTime{}) {
		t.Errorf("the loop has used no time, and the process %v", Usage(syscall.RUSAGE_SELF).minus(start))
	}
}
