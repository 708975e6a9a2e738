package reactor

import (
	"runtime"
	"syscall"
	"time"
)

// backgroundNice has the kernel give a thread a tenth of the time of another one that wants to run.
const backgroundNice = 10

// GiveWay is called by a goroutine that works for long without waiting, such as one that compresses, checks, writes
// or reads back large files, and holds until the goroutine ends. Where there are fewer processors than threads
// that want to run, as in most pods, the reactor goes first, and clients with it. Otherwise the kernel would
// even interrupt the reactor for a thread that has just woken up, for up to a millisecond.
func GiveWay() {
	runtime.LockOSThread() // for good: the thread could not go back, so it ends with the goroutine
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, backgroundNice)
}

// Nap is time.Sleep for a goroutine that gives way, and for less than a millisecond, to which the runtime of an
// idle process would round up. The kernel adds some 50 µs, and a signal may end the nap early.
func Nap(d time.Duration) {
	t := syscall.NsecToTimespec(int64(d))
	_ = syscall.Nanosleep(&t, nil)
}
