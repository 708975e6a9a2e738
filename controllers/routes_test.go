package controllers

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// slowWorld is one in which the operator waits for the certificates, as it does when it starts with hundreds of clusters.
type slowWorld struct {
	*fakeWorld
	read chan struct{} // closed when it has them
}

func (w slowWorld) Instance(ctx context.Context, cluster types.NamespacedName, ip string) (Instance, error) {
	select {
	case <-w.read:
		return w.fakeWorld.Instance(ctx, cluster, ip)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// TestAnOperatorThatStartsDoesNotTakeUntriedInstancesForLost: it led all readers to the primary, and reported healthy
// clusters as degraded or unavailable.
func TestAnOperatorThatStartsDoesNotTakeUntriedInstancesForLost(t *testing.T) {
	s := newSceneInMemory(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.eventuallyRouted("demo-ro", "demo-2", "demo-3")
	s.operator.stop()

	world, options := slowWorld{s.world, make(chan struct{})}, s.operator.reconciler.Options
	options.Connect = world
	r := NewReconciler(options)
	var listening sync.WaitGroup
	listening.Go(func() { _ = r.Fleet.Start(t.Context()) })
	t.Cleanup(listening.Wait)
	pass := func() {
		if _, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: types.NamespacedName{Namespace: s.namespace, Name: "demo"}}); err != nil {
			t.Fatal(err)
		}
	}
	pass()
	if c, readers := s.get("demo"), s.routed("demo-ro"); !isReady(c) || len(readers) != 2 {
		t.Errorf("readers are led to %v; %s", readers, describe(c))
	}

	s.kill("demo-3")
	close(world.read)
	s.eventually("readers leave the replica that does not answer", func() (bool, string) {
		pass()
		readers := s.routed("demo-ro")
		return slices.Equal(readers, []string{"demo-2"}), fmt.Sprint(readers)
	})
}

// A former primary closes all connections after 3 s, and had readers by then.
func TestReadersAvoidAPrimaryThatHasJustHandedOver(t *testing.T) {
	t.Parallel()
	s := newSceneInMemory(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	requested := time.Now()
	s.requestSwitchover("demo-3")
	s.eventuallyRouted("demo-ro", "demo-1", "demo-2")
	const closesAfter = 3 * time.Second
	if since := time.Since(requested); since < closesAfter {
		t.Errorf("readers are led to the former primary %v after the switchover", since)
	}
}

func TestAClusterIsNotReadyUntilItsWritersHaveARoute(t *testing.T) {
	s := newSceneInMemory(t)
	s.operator.stop()
	var admitted atomic.Bool
	s.operator = s.startOperator(func(what string) error {
		if what == "apply EndpointSlice" && !admitted.Load() {
			return apierrors.NewBadRequest("may not be in the loopback range")
		}
		return nil
	})
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.eventuallyCondition(v1alpha1.ConditionReady, "False", v1alpha1.ReasonNoRoute, "demo-rw")
	admitted.Store(true)
	s.ready()
}

// The clients of that Service reached the new, empty cluster.
func TestAServiceOfSomebodyElseGetsNoEndpoints(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	foreign := func(name string) *corev1.Service {
		return &corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name},
			Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Name: "redis", Port: 6379}}},
		}
	}
	s.succeeds(s.client.Create(t.Context(), foreign("demo-rw")))
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.eventuallyRouted("demo-ro", "demo-2", "demo-3")
	s.eventuallyCondition(v1alpha1.ConditionReady, "False", v1alpha1.ReasonNoRoute, "demo-rw")
	s.eventuallyCondition(v1alpha1.ConditionReconciling, "True", v1alpha1.ReasonObjectNotOwned, "Service demo-rw")
	if writers := s.routed("demo-rw"); len(writers) > 0 {
		t.Errorf("the foreign Service leads to %v", writers)
	}

	// The same for one that takes the place of the cluster's own.
	s.operator.stop()
	s.succeeds(s.client.Delete(t.Context(), foreign("demo-ro")))
	s.succeeds(s.client.Create(t.Context(), foreign("demo-ro")))
	s.succeeds(s.client.Delete(t.Context(), foreign("demo-rw")))
	s.operator = s.startOperator(nil)
	s.eventuallyRouted("demo-ro")
	s.eventuallyRouted("demo-rw", "demo-1")
}
