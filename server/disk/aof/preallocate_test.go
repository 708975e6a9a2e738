package aof

import (
	"errors"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"
)

// begun is a new log. It and commit are for a bubble of synctest.
func begun(w Where) *Log {
	l := New(Options{Where: w, Policy: Always, Retry: time.Second, MaxWaiting: 64 << 20}, nil)
	l.Restart("", origin(), func(error) {})
	synctest.Wait()
	return l
}

// commit writes a value of some size, and returns the position behind it.
func commit(l *Log, size int) Position {
	l.Append(set("k", strings.Repeat("v", size)))
	l.Commit()
	synctest.Wait()
	return Position{History: origin().History, Offset: l.end}
}

func TestOnlyTheNewestFileHasBlocksAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMemFS(rand.New(rand.NewPCG(1, 1)))
		w := Where{FS: m, Dir: "/d", Name: "a"}
		l := begun(w)
		ahead := func(when string, least, most int64) {
			t.Helper()
			synctest.Wait()
			if got, told := m.preallocated(), l.Progress().PreallocatedBytes; got < least || got > most || told != got {
				t.Errorf("%s: %d bytes ahead, and the log says %d; want %d to %d", when, got, told, least, most)
			}
		}
		ahead("before the first write", 0, 0)
		for range 8 {
			commit(l, 700<<10)
			ahead("while it writes", preallocation/2, preallocation)
		}
		l.Rotate(commit(l, 1))
		ahead("after a rotation", 0, 0)

		commit(l, 1)
		m = m.crash(false)
		_ = l.Close() // it can only end its goroutine
		w.FS = m
		_, end, replayErr := replayed(t, w)
		found, err := w.Find()
		if err := errors.Join(replayErr, err); err != nil || m.preallocated() == 0 {
			t.Fatalf("a kill leaves %d bytes ahead: %v", m.preallocated(), err)
		}
		l = New(Options{Where: w, MaxWaiting: 64 << 20}, found)
		l.Continue(end, end.Position, func(error) {})
		ahead("after a kill and a start", 0, 0)

		commit(l, 1)
		l.Abandon()
		ahead("when the log is given up", 0, 0)

		l.Restart("", origin(), func(error) {})
		commit(l, 1)
		if err := l.Close(); err != nil {
			t.Error(err)
		}
		ahead("at the end", 0, 0)
	})
}

func TestTheLogWorksWithoutPreallocation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, attempts := newMemFS(rand.New(rand.NewPCG(1, 1))), 0
		m.fail = func(op string) error {
			if op != "allocate" {
				return nil
			}
			attempts++
			return errors.ErrUnsupported
		}
		l := begun(Where{FS: m, Dir: "/d", Name: "a"})
		for range 12 {
			at := commit(l, preallocation/16)
			if p := l.Progress(); p.Err != nil || p.Synced != at.Offset || p.PreallocatedBytes != 0 {
				t.Errorf("at offset %d: %+v", at.Offset, p)
			}
		}
		if err := l.Close(); err != nil || attempts != 2 {
			t.Errorf("%d attempts, want 2: %v", attempts, err)
		}
	})
}

func TestBlocksAheadOnTheRealDisk(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	path := t.TempDir() + "/file"
	has := func(when string, blocks bool) {
		t.Helper()
		var st unix.Stat_t
		must(unix.Stat(path, &st))
		if st.Size != 4 || st.Blocks*512 >= preallocation != blocks {
			t.Errorf("%s: %d bytes in %d blocks", when, st.Size, st.Blocks)
		}
	}
	f, err := Disk{}.Create(path)
	must(err)
	defer f.Close()
	if err = f.Allocate(0, preallocation); errors.Is(err, errors.ErrUnsupported) {
		t.Skip("not applicable: the log does not preallocate on this file system")
	}
	must(err)
	_, err = f.Write([]byte("data"))
	must(errors.Join(err, os.Link(path, path+".backup"), Disk{}.Trim(path)))
	has("with a second name", true)
	must(errors.Join(os.Remove(path+".backup"), Disk{}.Trim(path)))
	has("with one name", false)
}
