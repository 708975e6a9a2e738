package controllers

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// TestAFenceThatNobodyAwaitsOutlivesItsPass: the pass stores its next step while the request is under way.
func TestAFenceThatNobodyAwaitsOutlivesItsPass(t *testing.T) {
	listened(t, func(t *testing.T, f *Fleet, w *fakeWorld, i *fakeInstance, _ *atomic.Int64) {
		r := &Reconciler{Options: Options{Now: time.Now}, Fleet: f}
		for epoch := uint64(2); epoch < 100; epoch++ {
			c, obs := wellCluster()
			obs.Members[0].View.LostAt = testNow
			p := &pass{Reconciler: r, key: testKey, c: c, obs: obs, memory: &memory{}}
			p.fence(t.Context(), decide.Step{Kind: decide.StepFence, Epoch: epoch, Names: []string{"demo-1"}})
			p.c = nil
			synctest.Wait()
			w.look(func() {
				if i.epoch != epoch {
					t.Fatalf("the instance has epoch %d, want %d", i.epoch, epoch)
				}
			})
		}
	})
}
