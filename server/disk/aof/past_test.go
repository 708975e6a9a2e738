package aof

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"
)

// TestWhatASnapshotReplacesCanStillBeReadBack: replicas that were away for long continue from it. The
// window keeps what it is told to, whole files at a time, also through a restart.
func TestWhatASnapshotReplacesCanStillBeReadBack(t *testing.T) {
	w := Where{FS: Disk{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	o := Options{Where: w, Policy: Never, Retry: time.Millisecond, MaxWaiting: 1 << 20, Keep: 3000}
	l := New(o, nil)
	position := origin()
	var stream []byte
	done := make(chan error, 1)
	wait := func(what string) {
		t.Helper()
		if err := <-done; err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	l.Restart("", position, func(err error) { done <- err })
	wait("begin")
	write := func(n int) {
		for i := range n {
			c := set("key", fmt.Sprint(i))
			l.Append(c)
			l.Commit()
			stream, position.Offset = append(stream, c...), position.Offset+int64(len(c))
		}
	}
	check := func(when string, least int64) {
		t.Helper()
		first := l.First()
		if first == 0 || position.Offset-first+1 < least {
			t.Fatalf("%s: the window is from byte %d to %d, want %d bytes", when, first, position.Offset, least)
		}
		past := l.Reader(first)
		defer past.Close()
		next := first
		for next <= position.Offset {
			if err := past.More(func(p []byte) error {
				if at := next - origin().Offset - 1; string(stream[at:at+int64(len(p))]) != string(p) {
					t.Fatalf("%s: byte %d is another one", when, next)
				}
				next += int64(len(p))
				return nil
			}); err != nil {
				t.Fatalf("%s: from byte %d on: %v", when, next, err)
			}
		}
		if err := l.Reader(first - 1).More(func([]byte) error { return nil }); !errors.Is(err, ErrGone) {
			t.Errorf("%s: the byte before the window: %v", when, err)
		}
	}
	for range 20 {
		write(10)
		l.Rotate(position)
	}
	check("before any snapshot", int64(len(stream)))

	rewrite := l.BeginRewrite(position)
	write(10)
	if err := os.WriteFile(rewrite.Path(), nil, 0o644); err != nil { // a base without data
		t.Fatal(err)
	}
	rewrite.End(true, func(err error) { done <- err })
	wait("rewrite")
	check("behind a snapshot", 1000) // the files have more than the stream
	if names, _ := w.FS.List(w.Dir); len(names) > 14 {
		t.Errorf("too much is kept: %v", names)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	found, err := w.Find()
	if err != nil {
		t.Fatal(err)
	}
	end, err := found.Replay(0, func(Piece) error { return nil })
	if err != nil || end.Offset != position.Offset {
		t.Fatalf("replayed to %+v, want offset %d: %v", end, position.Offset, err)
	}
	l = New(o, found)
	l.Continue(end, position, func(err error) { done <- err })
	wait("go on")
	write(3)
	check("after a restart", 1000)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestAReaderIsToldWhenAFileGoesAsItBegins: the log's writer deletes files while others read. A
// replica that needs one gets a full copy then, and nobody reports a disk that fails.
func TestAReaderIsToldWhenAFileGoesAsItBegins(t *testing.T) {
	w := Where{FS: Disk{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	l := New(Options{Where: w, Policy: Never, Retry: time.Millisecond, MaxWaiting: 1 << 20, Keep: 3000}, nil)
	defer l.Close()
	begun := make(chan error, 1)
	l.Restart("", origin(), func(err error) { begun <- err })
	if err := <-begun; err != nil {
		t.Fatal(err)
	}
	past := l.Reader(l.First())
	defer past.Close()
	seen := l.window()
	if err := os.Remove(w.path(seen.files[0].name)); err != nil {
		t.Fatal(err)
	}
	if err := past.open(seen); !errors.Is(err, ErrGone) {
		t.Errorf("the error is %v", err)
	}
}
