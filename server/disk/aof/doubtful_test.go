package aof

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
)

// forgetful is a disk whose cache has lost bytes by the time at which they are to be written again.
type forgetful struct {
	Disk
	loses    bool
	from, to int64
}

func (d *forgetful) WriteAgain(path string, from, to int64) error {
	d.from, d.to = from, to
	if d.loses {
		content, _ := os.ReadFile(path) // otherwise the test finds no error
		clear(content[to-4:])
		_ = os.WriteFile(path, content, 0o644)
	}
	return d.Disk.WriteAgain(path, from, to)
}

// TestAStartWritesAgainWhatMayNotBeOnTheDisk: after a failed sync the next process read the last write from the page
// cache, and the AOF went on behind a hole.
func TestAStartWritesAgainWhatMayNotBeOnTheDisk(t *testing.T) {
	for _, row := range []struct {
		name          string
		sealed, loses bool
		first         string // of what is written again
	}{
		{"after a kill", false, false, "fourth"},
		{"after an orderly end", true, false, sealMark},
		{"the cache has dropped the end meanwhile", false, true, "fourth"},
	} {
		t.Run(row.name, func(t *testing.T) {
			w := written(t, set("k", "first"), set("k", "second"), set("k", "third"), set("k", "fourth"), set("k", "fifth"))
			path := w.path(w.tailName(1))
			var before []byte
			edit(t, path, func(content []byte) []byte {
				before = content
				if !row.sealed {
					before = content[:bytes.LastIndex(content, []byte(sealMark))]
				}
				return before
			})
			disk := &forgetful{loses: row.loses}
			w.FS = disk
			_, end, err := replayed(t, w)
			found, _ := w.Find() // replayed has checked that
			if err != nil {
				t.Fatal(err)
			}
			l, continued := New(Options{Where: w, Policy: Always, MaxWaiting: 1 << 20}, found), make(chan error, 1)
			defer l.Close()
			l.Continue(end, end.Position, func(err error) { continued <- err })
			if err := <-continued; errors.Is(err, errEndChanged) != row.loses || (err != nil) != row.loses {
				t.Fatalf("the AOF goes on with %v", err)
			}
			again := string(before[disk.from:disk.to])
			if disk.to != int64(len(before)) || !strings.Contains(again, row.first) || strings.Contains(again, "third") {
				t.Errorf("written again: %q", again)
			}
			if after, err := os.ReadFile(path); !row.loses && !bytes.Equal(after, before) {
				t.Errorf("the file has changed: %v", err)
			}
		})
	}
}
