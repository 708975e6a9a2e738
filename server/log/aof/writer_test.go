package aof

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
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
