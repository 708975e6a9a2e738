// Package precise sleeps for parts of a millisecond, which the runtime's timers round up.
package precise

import (
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Sleeping calls use with a function that sleeps until a time. It takes the thread of the calling goroutine for good.
func Sleeping(use func(sleepUntil func(time.Time))) {
	runtime.LockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0) // otherwise a sleep takes 50 µs longer
	// A thread that sleeps in the kernel keeps its processor from other goroutines, for up to 10 ms.
	addProcessors(1)
	defer addProcessors(-1)
	use(func(due time.Time) {
		for left := time.Until(due); left > 0; left = time.Until(due) {
			_ = unix.Nanosleep(new(unix.NsecToTimespec(int64(left))), nil) // a signal ends it early
		}
	})
}

var processors sync.Mutex

func addProcessors(n int) {
	processors.Lock()
	defer processors.Unlock()
	runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + n)
}
