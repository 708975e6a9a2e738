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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// TestReadersStayWithAReplicaThatHasOnlyJustLostItsLink: the primary was killed, and the operator does not know yet.
func TestReadersStayWithAReplicaThatHasOnlyJustLostItsLink(t *testing.T) {
	_, obs := wellCluster()
	change := func(f func(*decide.Member)) decide.Member {
		m := obs.Members[1]
		f(&m)
		return m
	}
	as := change(func(*decide.Member) {})
	lost := testNow.Add(time.Hour)
	for _, tt := range []struct {
		name string
		m    decide.Member
		at   time.Time
		want bool
	}{
		{"its link is lost", as, lost, true},
		{"its link does not come back", as, lost.Add(lostLinkKept), false},
		{"it has ended", change(func(m *decide.Member) { m.View.LostAt = m.View.HeardAt.Add(time.Millisecond) }), lost, false},
		{"it is another process, which may know nothing yet", change(func(m *decide.Member) { m.View.Status = &instance.Status{BootID: "new"} }), lost, false},
		{"its pod is being deleted", change(func(m *decide.Member) { m.Pod.Deleting = true }), lost, false},
	} {
		replicas := readable{}
		if replicas.keeps(as, false, testNow) {
			t.Errorf("%s: readers were led there before it served", tt.name)
		}
		if !replicas.keeps(as, true, testNow) {
			t.Errorf("%s: readers were not led there while it served", tt.name)
		}
		replicas.keeps(as, false, lost)
		if got := replicas.keeps(tt.m, false, tt.at); got != tt.want {
			t.Errorf("%s: readers are led there: %t, want %t", tt.name, got, tt.want)
		}
	}
}

// TestClientsOfEitherFamilyAreLedToThePrimary: a Service may have addresses of both.
func TestClientsOfEitherFamilyAreLedToThePrimary(t *testing.T) {
	c, obs := wellCluster()
	pod := &corev1.Pod{Status: corev1.PodStatus{PodIP: "10.0.0.1", PodIPs: []corev1.PodIP{{IP: "10.0.0.1"}, {IP: "fd00::1"}}}}
	p := &pass{c: c, obs: obs, objects: objects{pods: map[string]*corev1.Pod{"demo-1": pod}}}
	routes := desired.Route([]desired.Backend{p.backend(obs.Members[0], true, false)})
	for _, slice := range desired.EndpointSlices(c, "demo-rw", []corev1.IPFamily{corev1.IPv4Protocol, corev1.IPv6Protocol}, routes.ReadWrite) {
		if len(slice.Endpoints) != 1 {
			t.Errorf("%s leads to %d instances, want 1", slice.Name, len(slice.Endpoints))
		}
	}
}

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
