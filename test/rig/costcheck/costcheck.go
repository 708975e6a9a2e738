// Package costcheck fails a test or a fuzz target whose decoder takes memory or time out of proportion to its input.
// It counts the allocations of the whole process, so it is not for parallel tests.
package costcheck

import (
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// What any input may cost: the buffers of a decoder, and a garbage collection on a busy machine.
	baseMemory = 2 << 20
	baseTime   = 200 * time.Millisecond

	// memoryPerByte allows for a few copies, each in a buffer that has grown by append.
	memoryPerByte = 16
	// timePerByte is far above what a decoder needs, also under the race detector, and far below a quadratic one.
	timePerByte = time.Microsecond
)

// Proportional runs decode, and fails t if that allocates or computes more than so many bytes justify. bytes is the size
// of the input, plus what the limits in force allow it to expand to. Only the CPU time of the calling goroutine counts.
func Proportional(t testing.TB, bytes int, decode func()) {
	t.Helper()
	allocated, took := Measure(t, decode)
	if most := baseMemory + memoryPerByte*int64(bytes); allocated > most {
		t.Errorf("%d bytes were allocated, where input and limits of %d bytes justify %d", allocated, bytes, most)
	}
	if most := baseTime + timePerByte*time.Duration(bytes); took > most {
		t.Errorf("it took %v of CPU time, where input and limits of %d bytes justify %v", took, bytes, most)
	}
}

// Measure returns how many bytes of the Go heap f allocates, and the CPU time of its goroutine.
func Measure(t testing.TB, f func()) (allocated int64, took time.Duration) {
	t.Helper()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := threadTime(t)
	f()
	took = threadTime(t) - began
	runtime.ReadMemStats(&after)
	return int64(after.TotalAlloc - before.TotalAlloc), took
}

func threadTime(t testing.TB) time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now); err != nil {
		t.Fatalf("read the CPU time of the thread: %v", err)
	}
	return time.Duration(now.Nano())
}
