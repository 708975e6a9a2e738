package snapshot

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// On a slow disk, a rewrite's syncs held up the AOF's until the server refused writes.
func TestAFilePausesForLateWorkButNotForEver(t *testing.T) {
	const never = time.Hour
	for _, row := range []struct {
		name                           string
		bytes                          int
		lateFrom, lateUntil, abandonAt time.Duration
		want                           time.Duration
		err                            error
	}{
		{"nothing is late", 1 << 20, never, never, never, time.Second, nil},
		{"before it writes pieces", 1 << 20, 0, 7 * time.Second, never, 8 * time.Second, nil},
		{"before its sync", 10, 0, 7 * time.Second, never, 8 * time.Second, nil},
		{"before it takes its name", 10, time.Second / 2, 7 * time.Second, never, 7 * time.Second, nil},
		{"the work never catches up", 1 << 20, 0, never, never, longestPause + time.Second, nil},
		{"the file is abandoned meanwhile", 10, 0, never, 3 * time.Second, 3 * time.Second, errAbandoned},
	} {
		path := filepath.Join(t.TempDir(), "dump.rdb")
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var w *File
			isLate := func() bool {
				late := row.lateFrom <= time.Since(began) && time.Since(began) < row.lateUntil
				if givenToDisk := w.out.Behind(w.written) < int64(row.bytes); late && row.lateFrom == 0 && givenToDisk {
					t.Fatalf("%s: the file has used the disk", row.name)
				}
				return late
			}
			w = newFile(FileOptions{Path: path, Adopt: true, PauseWhile: isLate, Before: func() error {
				time.Sleep(time.Second)
				return nil
			}}, nil)
			defer time.AfterFunc(row.abandonAt, w.Abandon).Stop()
			if err := w.open(); err != nil {
				t.Fatal(err)
			}
			w.put(make([]byte, row.bytes))
			err := w.close()
			_, missing := os.Stat(path)
			took := time.Since(began)
			if !errors.Is(err, row.err) || (took-row.want).Abs() > yieldLook || (missing == nil) != (err == nil) {
				t.Errorf("%s: the result is %v after %v, want %v after %v; the file: %v", row.name, err, took, row.err, row.want, missing)
			}
		})
	}
}
