package persist

import (
	"testing"
	"time"
)

// TestWritesWaitForASnapshotThatFillsTheMemory: SETBIT on many large strings during a snapshot handed
// over their old values faster than the disk took them, and the kernel ended the server.
func TestWritesWaitForASnapshotThatFillsTheMemory(t *testing.T) {
	q := snapshotQueue{limit: 100}
	for _, look := range []struct {
		why     string
		waiting int64
		after   time.Duration // since the disk had last taken something
		holds   bool
		hangs   bool
	}{
		{"little waits for the disk", 90, 0, false, false},
		{"too much waits", 150, time.Minute, true, false},
		{"the disk has taken some, but not half", 60, 4 * time.Second, true, false},
		{"the disk has taken half", 50, time.Second, false, false},
		{"clients have written on", 120, time.Millisecond, true, false},
		{"the disk is slow", 119, 4 * time.Second, true, false},
		{"the disk hangs", 119, 5 * time.Second, true, true},
		{"the snapshot was given up", 0, time.Second, false, false},
		{"too much of another one waits", 150, time.Second, true, false},
	} {
		if hangs := q.look(look.waiting, q.movedAt+look.after); q.holds != look.holds || hangs != look.hangs {
			t.Errorf("%s: writes wait: %v, want %v; in vain: %v, want %v", look.why, q.holds, look.holds, hangs, look.hangs)
		}
	}
}
