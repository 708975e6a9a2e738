package aof

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// withBacklog is a log with three files of some 1,000 bytes before its base.
func withBacklog(t *testing.T) (*Log, *memFS) {
	m := newMemFS(rand.New(rand.NewPCG(1, 1)))
	l := begun(Where{FS: m, Dir: "/d", Name: "a"})
	t.Cleanup(func() { _ = l.Close() })
	l.SetLimits(1<<20, 1<<20)
	l.Rotate(commit(l, 1000))
	l.Rotate(commit(l, 1000))
	rewrite := l.BeginRewrite(commit(l, 1000))
	if _, err := m.Create(rewrite.Path()); err != nil {
		t.Fatal(err)
	}
	rewrite.End(true, func(error) {})
	synctest.Wait()
	return l, m
}

func TestTheBacklogGoesBeforeAFullDiskStopsTheLog(t *testing.T) {
	for _, full := range []string{"write", "create", "rename"} {
		t.Run(full, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, m := withBacklog(t)
				second := l.window().files[1]
				m.mu.Lock()
				m.fail = func(op string) error {
					if op == full && m.names[l.o.path(l.o.tailName(1))] != nil {
						return syscall.ENOSPC
					}
					return nil
				}
				m.mu.Unlock()
				l.Rotate(commit(l, 10))
				end := commit(l, 10)
				if p := l.Progress(); p.Err != nil || p.Synced != end.Offset || l.First() != second.from+1 {
					t.Errorf("the window begins at %d, want %d; %+v", l.First(), second.from+1, p)
				}
				if _, got, err := replayed(t, l.o.Where); err != nil || got.Offset != end.Offset {
					t.Errorf("replayed to %d, want %d: %v", got.Offset, end.Offset, err)
				}
			})
		})
	}
}

func TestTrimmingLeavesWhatAStartNeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := withBacklog(t)
		l.Rotate(commit(l, 10))
		for _, step := range []struct{ limit, files int }{{9000, 5}, {2000, 3}, {-1, 2}} {
			l.TrimBacklog(int64(step.limit))
			synctest.Wait()
			if files := l.window().files; len(files) != step.files {
				t.Errorf("with a limit of %d there are %v, want %d files", step.limit, files, step.files)
			}
		}
	})
}

// TestANewBaseDoesNotKeepTheDiskFull: the write waited for room, and the end of the rewrite for the write.
func TestANewBaseDoesNotKeepTheDiskFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m := withBacklog(t)
		rewrite := l.BeginRewrite(commit(l, 10))
		synctest.Wait()
		if _, err := m.Create(rewrite.Path()); err != nil {
			t.Fatal(err)
		}
		m.mu.Lock()
		m.fail = func(op string) error {
			if op == "write" && m.names[rewrite.Path()] != nil {
				return syscall.ENOSPC
			}
			return nil
		}
		m.mu.Unlock()
		end := commit(l, 10)
		var outcome error
		rewrite.End(true, func(err error) { outcome = err })
		synctest.Wait()
		if p := l.Progress(); p.Err != nil || outcome == nil {
			t.Errorf("the rewrite: %v; %+v", outcome, p)
		}
		if _, got, err := replayed(t, l.o.Where); err != nil || got.Offset != end.Offset {
			t.Errorf("replayed to %d, want %d: %v", got.Offset, end.Offset, err)
		}
	})
}

// TestAReaderTellsDamageFromATrim: a file that was missing or cut passed for one that had left the window, which
// went on offering it.
func TestAReaderTellsDamageFromATrim(t *testing.T) {
	for name, spoil := range map[string]func(m *memFS, path string){
		"deleted": func(m *memFS, path string) { delete(m.names, path) },
		"emptied": func(m *memFS, path string) { m.names[path].now = nil },
		"cut before a frame": func(m *memFS, path string) {
			m.names[path].now, _, _ = bytes.Cut(m.names[path].now, []byte(frameMark))
		},
		"changed": func(m *memFS, path string) { m.names[path].now[500]++ },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, m := withBacklog(t)
				first := l.First()
				if err := readOnce(l, first, errFull); !errors.Is(err, errFull) || errors.Is(err, ErrUnreadable) {
					t.Errorf("when the receiver refuses: %v", err)
				}
				m.mu.Lock()
				spoil(m, l.o.path(l.o.tailName(1)))
				m.mu.Unlock()
				if err := readOnce(l, first, nil); !errors.Is(err, ErrUnreadable) {
					t.Errorf("in the window: %v", err)
				}
				l.TrimBacklog(0)
				synctest.Wait()
				if err := readOnce(l, first, nil); !errors.Is(err, ErrGone) || errors.Is(err, ErrUnreadable) {
					t.Errorf("after a trim: %v", err)
				}
			})
		})
	}
}

// readOnce reads back from a byte on, for a receiver that gives this answer.
func readOnce(l *Log, next int64, answer error) error {
	past := l.Reader(next)
	defer past.Close()
	return past.More(func([]byte) error { return answer })
}

// TestAFileLeavesTheWindowBeforeTheDisk: a reader that came in between would take it for damage.
func TestAFileLeavesTheWindowBeforeTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m := withBacklog(t)
		before, during := l.First(), int64(0)
		m.mu.Lock()
		m.fail = func(op string) error {
			if op != "remove" {
				return nil
			}
			during = l.First()
			return syscall.EIO
		}
		m.mu.Unlock()
		l.TrimBacklog(0)
		synctest.Wait()
		if during <= before || l.First() != before {
			t.Errorf("the window began at %d, at %d during the removal, and at %d when that had failed", before, during, l.First())
		}
	})
}

// The newest file is not in the window of a start if it is empty, so the backlog is all that the window has.
func TestAStartOnAFullDiskGivesUpAllOfTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before, m := withBacklog(t)
		m = m.crash(false)
		w := before.o.Where
		w.FS = m
		m.failWith(func(op string) error {
			if op == "write" && m.names[w.path(w.tailName(3))] != nil {
				return syscall.ENOSPC
			}
			return nil
		})
		l := resumed(t, w)
		defer l.Close()
		at := commit(l, 10)
		if _, end, err := replayed(t, w); err != nil || end.Offset != at.Offset {
			t.Errorf("replayed to %d, want %d: %v; %+v", end.Offset, at.Offset, err, l.Progress())
		}
	})
}

// resumed goes on with the log that is there. It is for a bubble of synctest.
func resumed(t *testing.T, w Where) *Log {
	t.Helper()
	_, end, err := replayed(t, w)
	if err != nil {
		t.Fatal(err)
	}
	found, _ := w.Find() // replayed has checked that
	l := New(Options{Where: w, Policy: Always, Retry: time.Second, MaxWaiting: 64 << 20}, found)
	l.Continue(end, end.Position, func(error) {})
	synctest.Wait()
	return l
}
