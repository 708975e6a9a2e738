package aof

import (
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// slowRemoval is a disk that removes files only when its gate is open.
type slowRemoval struct {
	*memFS
	gate chan struct{}
}

func (s slowRemoval) Remove(path string) error {
	<-s.gate
	return s.memFS.Remove(path)
}

// amidRemoval is a log whose new base is in the manifest, while the removal of its first file takes until open is
// called. ended gets the outcome of the rewrite.
func amidRemoval(t *testing.T) (l *Log, m *memFS, open func(), ended chan error) {
	m = newMemFS(rand.New(rand.NewPCG(1, 1)))
	disk := slowRemoval{m, make(chan struct{})}
	l = begun(Where{FS: disk, Dir: "/d", Name: "a"})
	t.Cleanup(func() { _ = l.Close() })
	rewrite := l.BeginRewrite(commit(l, 100_000))
	if _, err := m.Create(rewrite.Path()); err != nil {
		t.Fatal(err)
	}
	ended = make(chan error, 1)
	rewrite.End(true, func(err error) { ended <- err })
	synctest.Wait()
	return l, m, func() {
		close(disk.gate)
		synctest.Wait()
	}, ended
}

// With 2 GB of old files, writes waited for a second after each rewrite.
func TestTheLogGoesOnWhileOldFilesAreRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m, open, ended := amidRemoval(t)
		l.Rotate(commit(l, 1000))
		at := commit(l, 1000)
		time.Sleep(time.Minute)
		if p := l.Progress(); p.Synced != at.Offset || p.Waiting != 0 || p.Removing != time.Minute || p.TailBytes < 102_000 || len(ended) > 0 {
			t.Errorf("the stream is at %d, %d rewrites have ended, and meanwhile: %+v", at.Offset, len(ended), p)
		}
		open()
		if p := l.Progress(); p.Removing != 0 || p.TailBytes > 3000 || len(ended) == 0 || <-ended != nil {
			t.Errorf("afterwards: %+v", p)
		}
		first := l.o.tailName(1)
		if names, _ := m.List("/d"); slices.Contains(names, first) || l.writer.files.lists(first) {
			t.Errorf("%s is still there or listed: %q", first, names)
		}
	})
}

func TestAWriteThatFindsNoRoomWaitsForTheRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m, open, ended := amidRemoval(t)
		m.failWith(func(operation string) error {
			if operation == "write" && m.names[l.o.path(l.o.tailName(1))] != nil {
				return syscall.ENOSPC
			}
			return nil
		})
		at := commit(l, 1000)
		if p := l.Progress(); p.Err != nil || p.Written == at.Offset {
			t.Errorf("meanwhile: %+v", p)
		}
		open()
		if p := l.Progress(); p.Err != nil || p.Synced != at.Offset || len(ended) == 0 {
			t.Errorf("the stream is at %d, %d rewrites have ended, and afterwards: %+v", at.Offset, len(ended), p)
		}
	})
}

func TestTheNextSnapshotWaitsForTheRoomOfARemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _, open, _ := amidRemoval(t)
		next, listed := l.BeginRewrite(commit(l, 1000)), make(chan error, 1)
		go func() { listed <- next.AwaitListed(t.Context()) }()
		if at := commit(l, 1000); len(listed) > 0 || l.Progress().Synced != at.Offset {
			t.Errorf("the snapshot need not wait, or writes do: %+v", l.Progress())
		}
		if open(); len(listed) == 0 || <-listed != nil {
			t.Error("the snapshot may not go on")
		}
	})
}

// The server gives up the lock on the files after Close, and the next one must not find some of them going.
func TestCloseSyncsFirstAndThenWaitsForTheRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m, open, _ := amidRemoval(t)
		l.SetPolicy(Never)
		commit(l, 1000)
		closed := make(chan error, 1)
		go func() { closed <- l.Close() }()
		synctest.Wait()
		if last := m.names[l.o.path(l.o.tailName(2))]; len(closed) > 0 || !strings.Contains(string(last.safe), "vvv") {
			t.Errorf("%d calls have returned, and the disk has %q", len(closed), last.safe)
		}
		if open(); len(closed) == 0 || <-closed != nil {
			t.Error("Close has not succeeded")
		}
	})
}

// A process may be killed between renaming its manifest and syncing the directory. The next one makes room by
// that manifest, and a power loss must not bring back the old one without its files.
func TestAStartRemovesNothingByAManifestThatIsNotSynced(t *testing.T) {
	for seed := range uint64(32) {
		synctest.Test(t, func(t *testing.T) {
			m := newMemFS(rand.New(rand.NewPCG(seed, 1)))
			w := Where{FS: m, Dir: "/d", Name: "a"}
			l := begun(w)
			rewrite := l.BeginRewrite(commit(l, 1000))
			at := commit(l, 1000)
			if err := (&story{fs: m}).save(rewrite.Path(), nil); err != nil {
				t.Fatal(err)
			}
			m.failWith(func(operation string) error {
				m.dead = operation == "rename"
				return nil
			})
			rewrite.End(true, func(error) {})
			_ = l.Close() // it can only end its goroutine

			m = m.crash(false)
			w.FS = m
			m.failWrites(0)
			l = resumed(t, w)
			if names, _ := m.List(w.Dir); slices.Contains(names, w.tailName(1)) {
				t.Errorf("the start has made no room: %q", names)
			}

			w.FS = m.crash(true)
			_ = l.Close()
			if _, end, err := replayed(t, w); err != nil || end.Offset != at.Offset {
				t.Errorf("seed %d: replayed to %d, want %d: %v", seed, end.Offset, at.Offset, err)
			}
		})
	}
}
