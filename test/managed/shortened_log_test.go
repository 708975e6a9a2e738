package managed

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/disk/check"
)

// TestAnInstanceWhoseLogHasLostWritesDoesNotVote: its last process had noted that nothing was missing, and
// the next ones said so, whatever had happened to the log in between.
func TestAnInstanceWhoseLogHasLostWritesDoesNotVote(t *testing.T) {
	t.Parallel()
	for name, shorten := range map[string]func(file string, content []byte) error{
		"repaired": func(file string, content []byte) error {
			damaged := os.WriteFile(file, bytes.Replace(content, []byte("needle"), []byte("needlE"), 1), 0o600)
			_, err := check.Run(io.Discard, filepath.Dir(file), true)
			return errors.Join(damaged, err)
		},
		"truncated": func(file string, content []byte) error {
			return os.Truncate(file, int64(bytes.Index(content, []byte("needle"))))
		},
		"emptied": func(file string, _ []byte) error { return os.Truncate(file, 0) },
		"zeros":   func(file string, content []byte) error { return os.WriteFile(file, make([]byte, len(content)), 0o600) },
		"removed": func(file string, _ []byte) error { return os.RemoveAll(filepath.Dir(file)) },
	} {
		t.Run(name, func(t *testing.T) {
			c, dir := newCluster(t, longLease), t.TempDir()
			start := func() (*member, *instance.Status) {
				m := c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--appendfsync", "always")
				return m, m.until("the log is loaded", func(st *instance.Status) bool { return st.Loading == nil && st.Log != nil })
			}
			m, _ := start()
			m.promote(1, 1)
			m.Client(t).Must("OK", "SET", "key", "needle")
			m.Stop(t)
			file := filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof")
			content, err := os.ReadFile(file)
			if err := errors.Join(err, shorten(file, content)); err != nil {
				t.Fatal(err)
			}
			for round := range 2 { // the next process does not forget it
				m, st := start()
				if st.Intact || st.CaughtUp {
					t.Errorf("start %d: intact %v, caught up %v", round+1, st.Intact, st.CaughtUp)
				}
				m.Kill()
			}
		})
	}
}
