package aof

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// Before each new file the writer waited for a sync of up to 64 MiB, and so did one write in a hundred.
func TestMuchIsSyncedBeforeItsTime(t *testing.T) {
	for _, policy := range []Policy{EverySecond, Never} {
		synctest.Test(t, func(t *testing.T) {
			l := begun(Where{FS: newMemFS(rand.New(rand.NewPCG(1, 1))), Dir: "/d", Name: "a"})
			defer l.Close()
			l.SetPolicy(policy)
			commit(l, 1) // the sync of this second
			before := l.Progress().Synced
			if commit(l, syncBytes/2); l.Progress().Synced != before {
				t.Errorf("policy %d: synced too early: %+v", policy, l.Progress())
			}
			if at := commit(l, syncBytes/2); l.Progress().Synced != at.Offset || l.Progress().DelayedSyncs != 0 {
				t.Errorf("policy %d: the stream is at %d: %+v", policy, at.Offset, l.Progress())
			}
		})
	}
}

// heldSyncs is a disk whose syncs cover what was written before they began, and return when the test lets them.
type heldSyncs struct {
	FS
	slow    *atomic.Bool
	returns chan struct{}
}

func (d heldSyncs) Create(path string) (File, error) {
	f, err := d.FS.Create(path)
	return heldFile{f, d}, err
}

type heldFile struct {
	File
	disk heldSyncs
}

func (f heldFile) Sync() error {
	err := f.File.Sync()
	if f.disk.slow.Load() {
		<-f.disk.returns
	}
	return err
}

// WAITAOF and the operator believe Synced, and nothing that counts as synced is synced again.
func TestAWriteDuringABackgroundSyncNeedsTheNextSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := heldSyncs{FS: newMemFS(rand.New(rand.NewPCG(1, 1))), slow: &atomic.Bool{}, returns: make(chan struct{})}
		l := begun(Where{FS: disk, Dir: "/d", Name: "a"})
		defer l.Close()
		defer close(disk.returns)
		l.SetPolicy(EverySecond)
		disk.slow.Store(true)
		before := commit(l, 1)
		time.Sleep(2 * syncPeriod)
		during := commit(l, 1)
		for _, want := range []Position{before, during} {
			disk.returns <- struct{}{}
			time.Sleep(2 * syncPeriod)
			if synced := l.Progress().Synced; synced != want.Offset {
				t.Fatalf("the log counts as synced through offset %d, want %d", synced, want.Offset)
			}
		}
	})
}
