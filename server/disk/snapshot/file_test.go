package snapshot

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestAnAbandonedSnapshotNeverTakesTheName: while the disk was busy with the last
// bytes of a save, a newer snapshot got the file's name, at a shutdown or from the
// primary; then the older one replaced it.
func TestAnAbandonedSnapshotNeverTakesTheName(t *testing.T) {
	for _, row := range []struct {
		name      string
		abandoned bool
		holds     string
		err       error
	}{
		{"a save that goes on replaces the file", false, "old data set", nil},
		{"a save that was given up leaves the newer file alone", true, "newer", errAbandoned},
	} {
		t.Run(row.name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "dump.rdb")
			w := newFile(FileOptions{Path: path, Adopt: true}, nil)
			w.open()
			w.put([]byte("old data set"))
			if err := os.WriteFile(path, []byte("newer"), 0o600); err != nil {
				t.Fatal(err)
			}
			if row.abandoned {
				w.Abandon() // its goroutine has seen the end of the queue before
			}
			if err := w.close(); !errors.Is(err, row.err) {
				t.Errorf("closing: %v, want %v", err, row.err)
			}
			if got, err := os.ReadFile(path); err != nil || !strings.HasPrefix(string(got), row.holds) {
				t.Errorf("the file holds %q (%v), want %q", got, err, row.holds)
			}
			if left, _ := filepath.Glob(path + ".*"); len(left) > 0 {
				t.Errorf("left over: %v", left)
			}
		})
	}
}
