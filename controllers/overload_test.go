package controllers

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Deferred upkeep was retried every 250 ms instead of every 30 s, which kept a throttled operator from its failovers.
func TestDeferredUpkeepIsWokenAndNotRetried(t *testing.T) {
	c, obs := wellCluster()
	c.Status.Phase = v1alpha1.PhaseHealthy
	p, other := passOver(c, obs), types.NamespacedName{Name: "other"}
	p.Decision = decide.Decide(c, obs, testNow)
	p.Fleet.Track(p.Key, []Target{{Name: "demo-1"}})
	p.Fleet.Note(p.Key, "demo-1", func(v *decide.View) { *v = obs.Members[0].View })
	p.schedule.NoteFailover(other, true, p.Now())
	if p.beginUpkeep() || p.again() != lookAgain {
		t.Fatalf("during another cluster's failover the upkeep runs, or is retried after %v", p.again())
	}
	p.schedule.NoteFailover(other, false, p.Now())
	if next := p.schedule.EndReconcile(other, p.Now()); len(next) != 1 || next[0] != p.Key {
		t.Errorf("after the failover %v are woken, want %v", next, p.Key)
	}
}

// Each cluster's passwords are due every 30 s, so a long queue for the upkeep had all clusters retried once a second.
func TestOverdueUpkeepIsNotRetriedWhileItWaits(t *testing.T) {
	c, obs := wellCluster()
	c.Status.Phase = v1alpha1.PhaseHealthy
	p := passOver(c, obs)
	p.Decision = decide.Decide(c, obs, testNow)
	users := p.users()
	users.Store = func(context.Context, *v1alpha1.LockstepCluster) error { return nil }
	if err := users.Ensure(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.Scope.Now = func() time.Time { return p.memory.users.Due().Add(time.Minute) }
	if after := p.again(); after != lookAgain {
		t.Errorf("a waiting upkeep is retried after %v, want %v", after, lookAgain)
	}
	p.keptUp = true
	if after := p.again(); after != time.Second {
		t.Errorf("an upkeep that has left the passwords overdue is retried after %v, want a second", after)
	}
}

func TestOnlyUpkeepThatNobodyWaitsForIsRoutine(t *testing.T) {
	for name, row := range map[string]struct {
		change  func(p *pass)
		routine bool
	}{
		"all is well":                       {func(*pass) {}, true},
		"it hibernates":                     {func(p *pass) { p.Cluster.Status.Phase = v1alpha1.PhaseHibernated }, true},
		"the status says Degraded":          {func(p *pass) { p.Cluster.Status.Phase = v1alpha1.PhaseDegraded }, false},
		"a pod is gone, and not yet missed": {func(p *pass) { p.Obs.Members[2].Pod = decide.Pod{} }, false},
		"the spec was edited":               {func(p *pass) { p.Cluster.Generation++ }, false},
		"the memory grows":                  {func(p *pass) { p.objects.size.Growing = true }, false},
	} {
		c, obs := wellCluster()
		c.Status.Phase = v1alpha1.PhaseHealthy
		primary := obs.Members[0].View.Status
		for _, m := range obs.Members[1:] {
			acknowledging := instance.Replica{InstanceID: m.View.Status.InstanceID, LastAckAgeMillis: new(int64)}
			primary.Replicas = append(primary.Replicas, acknowledging)
		}
		p := passOver(c, obs)
		row.change(p)
		if got := isRoutine(p.Cluster, p.Obs, p.objects.size, testNow); got != row.routine {
			t.Errorf("%s: routine is %v", name, got)
		}
	}
}

func TestAReconcileWaitsForAnOverdueStatus(t *testing.T) {
	listened(t, func(t *testing.T, f *Fleet, _ *fakeWorld, _ *fakeInstance, _ *atomic.Int64) {
		began := time.Now()
		f.awaitVerdicts(t.Context(), testKey, began)
		if waited := time.Since(began); waited != 0 {
			t.Errorf("it has waited %v for an instance that is heard", waited)
		}
		s := f.lock(testKey)
		s.clusters[testKey]["demo-1"].View.HeardAt = began.Add(-time.Minute)
		s.mu.Unlock()
		f.awaitVerdicts(t.Context(), testKey, began)
		if waited := time.Since(began); view(f).HeardAt.Before(began) || waited > instance.WatchInterval {
			t.Errorf("it has returned after %v, want right after the next status", waited)
		}
	})
}

func TestAStarvedOperatorSendsNoProbes(t *testing.T) {
	listened(t, func(t *testing.T, f *Fleet, w *fakeWorld, i *fakeInstance, _ *atomic.Int64) {
		f.starved = func() bool { return true }
		w.change(func() { i.role = instance.RolePrimary })
		synctest.Wait()
		w.change(func() { i.frozen = true })
		time.Sleep(990 * time.Millisecond)
		synctest.Wait()
		if at := view(f).ConfirmedAt; !at.IsZero() {
			t.Errorf("a probe has timed out at %v", at)
		}
	})
}
