package controllers

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// staleCluster is a cache that still shows a cluster as it once was, and all other objects as they are.
type staleCluster struct {
	client.Client
	shown *v1alpha1.LockstepCluster
}

func (s staleCluster) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	if c, ok := o.(*v1alpha1.LockstepCluster); ok {
		s.shown.DeepCopyInto(c)
		return nil
	}
	return s.Client.Get(ctx, key, o, opts...)
}

// TestADeletedClusterDoesNotTakeItsOrphansBack: after a deletion with --cascade=orphan the caches may show the objects
// without their owner before they show the deletion. Kubernetes would delete whatever got that owner back.
func TestADeletedClusterDoesNotTakeItsOrphansBack(t *testing.T) {
	spec := v1alpha1.LockstepClusterSpec{Storage: v1alpha1.StorageSpec{WhenDeleted: v1alpha1.DeleteClaims}}
	for _, tt := range []struct {
		name       string
		finalizers []string
		again      bool
	}{
		{name: "while it is being deleted", finalizers: []string{metav1.FinalizerOrphanDependents}},
		{name: "when it is gone"},
		{name: "when another one has its name", again: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newSceneInMemory(t)
			s.create("demo", spec)
			s.ready()
			s.operator.stop()
			shown := s.get("demo")
			r := NewReconciler(Options{
				Client: staleCluster{s.client, shown}, Live: s.client, Connect: s.world, Leadership: NewLeadership(0, time.Now),
				Events: storedEvents{s.client}, Metrics: NewMetrics(prometheus.NewRegistry()), Image: "localhost/lockstep:test", Now: time.Now,
			})
			t.Cleanup(r.background.Wait)

			deleted := shown.DeepCopy()
			deleted.Finalizers = tt.finalizers
			if err := s.client.Update(t.Context(), deleted); err != nil {
				t.Fatal(err)
			}
			if err := s.client.Delete(t.Context(), deleted); err != nil {
				t.Fatal(err)
			}
			s.orphan("demo")
			if tt.again {
				s.create("demo", spec)
			}

			_, err := r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(shown)})
			if err != nil {
				t.Errorf("a deletion is no failure: %v", err)
			}
			for _, object := range s.objectsOf("demo") {
				if len(object.GetOwnerReferences()) > 0 {
					t.Errorf("%T %s has an owner again", object, object.GetName())
				}
			}
		})
	}
}
