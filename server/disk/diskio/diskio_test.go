package diskio

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"
)

const second = time.Second

func TestWhatCountsAsProgress(t *testing.T) {
	succeed := func() error { return nil }
	for name, row := range map[string]struct {
		meanwhile func(m *Meter, sectors *uint64)
		hung      bool
	}{
		"nothing":                     {func(*Meter, *uint64) {}, true},
		"a write to the page cache":   {func(m *Meter, _ *uint64) { _ = m.Buffer(succeed) }, true},
		"a change of files":           {func(m *Meter, _ *uint64) { _ = m.Change(succeed) }, true},
		"a sync that fails":           {func(m *Meter, _ *uint64) { _ = m.Write(func() error { return unix.EIO }) }, true},
		"a sync of another file":      {func(m *Meter, _ *uint64) { _ = m.Write(succeed) }, false},
		"the device completes writes": {func(_ *Meter, sectors *uint64) { *sectors++ }, false},
	} {
		now, sectors := time.Hour, uint64(7)
		m := NewMeter(func() time.Duration { return now }, func() (uint64, bool) { return sectors, true })
		var seen Waits
		_ = m.Write(func() error {
			for range 10 {
				now += second
				row.meanwhile(m, &sectors)
				seen = m.Observe(0, 0)
			}
			return nil
		})
		if hung := seen.SinceProgress == 0 || seen.SinceProgress >= 5*second; hung != row.hung || seen.Writing != 10*second {
			t.Errorf("%s: hung is %v by %+v", name, hung, seen)
		}
		if own := seen.SinceOwnProgress > 0; own != (name == "a sync of another file") {
			t.Errorf("%s: the process's own progress is %v old", name, seen.SinceOwnProgress)
		}
		if after := m.Observe(0, 0); after.Writing != 0 {
			t.Errorf("%s: a write that has ended waits for %v", name, after.Writing)
		}
	}
}

// TestAWriteOutKeepsTheQueueShort: a snapshot filled the queue of a slow disk, and the AOF's sync waited 18 s behind it.
func TestAWriteOutKeepsTheQueueShort(t *testing.T) {
	for _, perSecond := range []int64{1e6, 5e6, 125e6, 2e9} {
		synctest.Test(t, func(t *testing.T) {
			const size = 100 << 20
			takes := func(bytes int64) time.Duration { return time.Duration(bytes * int64(second) / perSecond) }
			began, given, longest := time.Now(), int64(0), time.Duration(0)
			w := NewWriteOut(0, 0, nil)
			w.syncRange = func(offset, length int64, flags int) error {
				if flags == unix.SYNC_FILE_RANGE_WRITE {
					given += length
					longest = max(longest, takes(given)-time.Since(began))
				} else {
					time.Sleep(takes(offset+length) - time.Since(began))
				}
				return nil
			}
			for w.Due(size) {
				if err := w.Step(size); err != nil {
					t.Fatal(err)
				}
			}
			if longest > max(4*longStep, takes(3*leastPiece)) || size-given >= mostPiece {
				t.Errorf("at %d B/s the queue was %v long, and the disk got %d bytes", perSecond, longest, given)
			}
			if fast := takes(mostPiece) < shortStep; fast && w.piece != mostPiece {
				t.Errorf("at %d B/s a piece has only %d bytes", perSecond, w.piece)
			}
		})
	}
}

func TestAWriteOutReportsOnlyErrorsOfTheDisk(t *testing.T) {
	for errno, reported := range map[unix.Errno]bool{unix.EIO: true, unix.ENOSPC: true, unix.ENOSYS: false, unix.EPERM: false} {
		w := NewWriteOut(0, 0, nil)
		w.syncRange = func(int64, int64, int) error { return errno }
		if err := w.Step(mostPiece); (err != nil) != reported {
			t.Errorf("%v is reported as %v", errno, err)
		}
	}
}

func TestAWorkingFileSystemShowsNoCause(t *testing.T) {
	dir := t.TempDir()
	found := Examine(dir)
	if left, err := os.ReadDir(dir); found.ShutDown || found.NoInodes || found.FreeBytes <= 0 || len(left) > 0 || err != nil {
		t.Errorf("found %+v, and left %v: %v", found, left, err)
	}
}
