package controllers

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestANewLeaderKeepsWorkersFreeForClustersThatNeedThem: all its workers applied the objects of clusters that were well,
// while a primary without replicas refused writes for lack of a grant.
func TestANewLeaderKeepsWorkersFreeForClustersThatNeedThem(t *testing.T) {
	s := newSceneInMemory(t)
	names := []string{"first", "well", "lonely"}
	for _, name := range names {
		s.create(name, v1alpha1.LockstepClusterSpec{})
	}
	for _, name := range names {
		s.eventually(name+" is healthy", func() (bool, string) {
			return s.get(name).Status.Phase == v1alpha1.PhaseHealthy, describe(s.get(name))
		})
	}
	s.operator.stop()

	var writes atomic.Int64
	held, release := make(chan struct{}), make(chan struct{})
	options, now := s.operator.reconciler.Options, time.Now()
	options.Now = func() time.Time { return now }
	options.Client = hooked(s.client, func(string) error {
		if writes.Add(1) == 1 {
			close(held)
			<-release
		}
		return nil
	})
	r := NewReconciler(options)
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	t.Cleanup(queue.ShutDown)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, part := range []interface{ Start(context.Context) error }{r.Leadership, r.Fleet, r.Leases} {
		running.Go(func() { _ = part.Start(t.Context()) })
	}
	key := func(name string) types.NamespacedName {
		return types.NamespacedName{Namespace: s.namespace, Name: name}
	}
	pass := func(name string) reconcile.Result {
		result, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: key(name)})
		if err != nil {
			t.Errorf("reconcile %s: %v", name, err)
		}
		return result
	}
	for _, name := range names { // as a standby does
		s.eventually("the operator hears "+name, func() (bool, string) {
			obs, _, err := r.observer.observe(t.Context(), s.get(name))
			return err == nil && !dialing(obs), fmt.Sprint(err)
		})
	}

	ended := make(chan struct{})
	running.Go(func() {
		defer close(ended)
		pass("first")
	})
	<-held
	letGo := sync.OnceFunc(func() { close(release) })
	defer letGo()
	if after := pass("well").RequeueAfter; after != lookAgain {
		t.Errorf("a cluster that waits for its turn is retried after %v, want %v", after, lookAgain)
	}
	pass("lonely")
	if n := writes.Load() - 1; n > 0 {
		t.Fatalf("%d writes for clusters that are well, while the first one is not done", n)
	}

	for _, m := range s.get("lonely").Status.Members {
		if m.Name != s.get("lonely").Status.Primary {
			s.kill(m.Name)
		}
	}
	s.eventually("the primary without replicas is granted its lease", func() (bool, string) {
		pass("lonely")
		return !r.Leases.GrantedFrom(key("lonely")).IsZero(), describe(s.get("lonely"))
	})

	_ = r.feed(t.Context(), queue)
	letGo()
	<-ended
	called := false
	for queue.Len() > 0 {
		next, _ := queue.Get()
		called = called || next.Name == "well"
	}
	if !called {
		t.Error("nobody has called the cluster that waits")
	}
	before := writes.Load()
	if pass("well"); writes.Load() == before {
		t.Error("the cluster still waits")
	}
}
