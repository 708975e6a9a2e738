package reactor

import (
	"runtime"
	"syscall"
	"time"
)

// The reactor's goroutine is locked to a thread while it works, and not while it rests. The runtime
// can wake a locked goroutine only by way of a second thread, and wakes a third when it falls asleep.
// For a server with few requests that is more work than the requests.

// CPUTime is time that was spent on a processor.
type CPUTime struct{ User, System time.Duration }

func (t CPUTime) plus(o CPUTime) CPUTime  { return CPUTime{t.User + o.User, t.System + o.System} }
func (t CPUTime) minus(o CPUTime) CPUTime { return CPUTime{t.User - o.User, t.System - o.System} }

// Usage is the time of syscall.RUSAGE_SELF, RUSAGE_CHILDREN or RUSAGE_THREAD so far.
func Usage(who int) CPUTime {
	var use syscall.Rusage
	_ = syscall.Getrusage(who, &use) // fails only for others than these
	return CPUTime{time.Duration(use.Utime.Nano()), time.Duration(use.Stime.Nano())}
}

// thread is the one that the reactor has at present.
type thread struct {
	locked bool
	// base is the reactor's time on earlier threads, less what this one had used before.
	base CPUTime
}

func (t *thread) lock() {
	runtime.LockOSThread()
	t.locked, t.base = true, t.base.minus(Usage(syscall.RUSAGE_THREAD))
}

func (t *thread) unlock() {
	t.locked, t.base = false, t.base.plus(Usage(syscall.RUSAGE_THREAD))
	runtime.UnlockOSThread()
}

// LockThread locks the calling goroutine, which runs the loop, to a thread until unlock is called. After a Wait it may be
// another thread, unless the caller has called runtime.LockOSThread as well.
func (r *Reactor) LockThread() (unlock func()) {
	r.thread.lock()
	return r.thread.unlock
}

// CPU is the time that the loop has worked since LockThread, on whichever threads.
func (r *Reactor) CPU() CPUTime { return r.thread.base.plus(Usage(syscall.RUSAGE_THREAD)) }

// sleep rests until the next event or timer, and returns the number of events.
func (r *Reactor) sleep() int {
	if r.thread.locked {
		r.thread.unlock()
		defer r.thread.lock()
	}
	return r.rest.until(r.nextTimer())
}
