package rig

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"
)

func TestUsageShowsWhatThisProcessSpends(t *testing.T) {
	const size, busy = 64 << 20, 100 * time.Millisecond
	pid, held := os.Getpid(), bytes.Repeat([]byte{1}, size)
	for name, read := range map[string]func(int) (int64, error){"resident": ResidentBytes, "peak": PeakBytes, "proportional": ProportionalBytes} {
		if got, err := read(pid); err != nil || got < size*9/10 || got > 16*size {
			t.Errorf("%s: %d bytes (%v) while it holds %d", name, got, err, size)
		}
	}
	Until(t, "both readers of CPU time have seen the work", func() error {
		for range 10 {
			bytes.Count(held, []byte{0})
		}
		exact, exactErr := CPUTime(pid)
		user, system, err := CPUTicks(pid)
		coarse := time.Duration(user+system) * 10 * time.Millisecond
		if exact < busy || (coarse-exact).Abs() > exact/4 {
			return errors.Join(fmt.Errorf("%v, and %v in ticks", exact, coarse), exactErr, err)
		}
		return nil
	})
	runtime.KeepAlive(held)
}
