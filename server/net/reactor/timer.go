package reactor

import (
	"container/heap"
	"time"
)

// Timer runs a function on the reactor once, later.
type Timer struct {
	at    time.Duration // on clock.Mono
	fn    func()
	index int // in the heap; -1 when it has run or was stopped
	heap  *timerHeap
}

// Stop prevents the timer from running. Stopping it twice, after it ran, or a
// nil timer is harmless.
func (t *Timer) Stop() {
	if t != nil && t.index >= 0 {
		heap.Remove(t.heap, t.index)
	}
}

// After runs fn on the reactor, d from now or as soon after that as the reactor
// turns. Only the reactor may call it.
func (r *Reactor) After(d time.Duration, fn func()) *Timer { return r.at(r.clock.Elapsed()+d, fn) }

func (r *Reactor) at(when time.Duration, fn func()) *Timer {
	t := &Timer{at: when, fn: fn, heap: &r.timers}
	heap.Push(&r.timers, t)
	return t
}

// Next runs fn on the reactor once, at the next multiple of d on the clock. So what is done
// periodically falls together, and wakes up a server less often that has nothing else to do.
func (r *Reactor) Next(d time.Duration, fn func()) *Timer {
	return r.at((r.clock.Elapsed()/d+1)*d, fn)
}

// Every runs fn at all multiples of d on the clock, until the returned function is called.
func (r *Reactor) Every(d time.Duration, fn func()) (stop func()) {
	var t *Timer
	stopped := false
	var run func()
	run = func() {
		fn()
		if !stopped {
			t = r.Next(d, run)
		}
	}
	t = r.Next(d, run)
	return func() { stopped = true; t.Stop() }
}

// TimerDue reports whether RunTimer has anything to run in this turn.
func (r *Reactor) TimerDue() bool { return len(r.timers) > 0 && r.timers[0].at <= r.turn }

// RunTimer runs the next timer that was due when this turn began, and reports whether
// there was one. A timer that a timer sets for now waits for the next turn, so that calling
// RunTimer until it returns false comes to an end.
func (r *Reactor) RunTimer() bool {
	if !r.TimerDue() {
		return false
	}
	heap.Pop(&r.timers).(*Timer).fn()
	return true
}

// untilTimer is how long the reactor may sleep; -1 for ever.
func (r *Reactor) untilTimer() time.Duration {
	at := r.nextTimer()
	if at < 0 {
		return -1
	}
	return max(0, at-r.clock.Elapsed())
}

// nextTimer is when the next timer is due, on the clock; -1 when there is none.
func (r *Reactor) nextTimer() time.Duration {
	if len(r.timers) == 0 {
		return -1
	}
	return max(0, r.timers[0].at) // one that was set for a time before the clock began is due
}

type timerHeap []*Timer

func (h timerHeap) Len() int           { return len(h) }
func (h timerHeap) Less(i, j int) bool { return h[i].at < h[j].at }
func (h timerHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *timerHeap) Push(x any) {
	t := x.(*Timer)
	t.index = len(*h)
	*h = append(*h, t)
}

func (h *timerHeap) Pop() any {
	old := *h
	t := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	t.index = -1
	return t
}
