package controllers

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// TestNothingIsMadeInANamespaceThatIsBeingDeleted: the pods are gone before the LockstepCluster.
func TestNothingIsMadeInANamespaceThatIsBeingDeleted(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.operator.stop()
	var refused atomic.Int32
	s.operator = s.startOperator(func(what string) error {
		if strings.HasPrefix(what, "status") {
			return nil
		}
		refused.Add(1)
		err := apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "demo-3", fmt.Errorf("namespace %s is being terminated", s.namespace))
		err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
		return err
	})
	if err := s.client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-3"}}); err != nil {
		t.Fatal(err)
	}
	s.eventuallyCluster("the status says that a pod is refused", func(c *v1alpha1.LockstepCluster) bool {
		return strings.Contains(describe(c), "refuses the pod of demo-3")
	})
	for _, instances := range []int32{4, 5, 4} {
		c := s.get("demo")
		changed := c.DeepCopy()
		changed.Spec.Instances = instances
		if err := s.client.Patch(t.Context(), changed, client.MergeFrom(c)); err != nil {
			t.Fatal(err)
		}
		s.eventuallyCluster("the change has been seen", func(c *v1alpha1.LockstepCluster) bool { return c.Status.ObservedGeneration == c.Generation })
	}
	if n := refused.Load(); n != 1 {
		t.Errorf("the operator has tried %d times to make something, want 1", n)
	}
}
