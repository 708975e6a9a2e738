package snapshot

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// BenchmarkWalk reports how long a snapshot keeps the reactor's thread busy. The keyspace has no room
// in the processor's caches.
func BenchmarkWalk(b *testing.B) {
	const keys = 500_000
	for _, compress := range []bool{false, true} {
		b.Run(fmt.Sprintf("compression %v", compress), func(b *testing.B) {
			o, opts := newOwner(b), options()
			opts.Compress = compress
			for i := range keys {
				value := strings.Repeat(fmt.Sprintf("field%d=%d ", i%7, i), 12)
				o.Keyspace.DB(0).SetString(fmt.Appendf(nil, "key:%012d", i), []byte(value), 0)
			}
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			before := threadTime()
			for b.Loop() {
				ended := false
				if _, err := o.Begin(opts, nowhere{}, func(error) { ended = true }); err != nil {
					b.Fatal(err)
				}
				o.until("the snapshot has ended", func() bool { return ended })
			}
			b.ReportMetric(float64(threadTime()-before)/float64(b.N*keys), "cpu-ns/key")
		})
	}
}

// nowhere is a sink that keeps nothing.
type nowhere struct{}

func (nowhere) ReturnTo(func([]byte))   {}
func (nowhere) Take([]byte)             {}
func (nowhere) Full(func()) bool        { return false }
func (nowhere) Finish(done func(error)) { done(nil) }
func (nowhere) Abandon()                {}

// threadTime is how many nanoseconds this thread has spent on a processor.
func threadTime() int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // Linux always has it
	return t.Nano()
}
