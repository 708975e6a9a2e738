package owned

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// terminatingPause is how long nothing is created for an owner after the API server has said that its namespace is
// being deleted.
const terminatingPause = 30 * time.Second

// SpareTerminating returns a client that creates no objects in a namespace that is being deleted. The pods may go
// some time before their LockstepCluster does, and each reconcile would try to replace them.
//
// It remembers the refusal by the UID of the object's owner. A new namespace may get the name of the old one, but
// not its owners.
func SpareTerminating(kube client.Client, now func() time.Time) client.Client {
	return &sparingClient{Client: kube, now: now, refused: map[types.UID]time.Time{}}
}

type sparingClient struct {
	client.Client
	now func() time.Time

	mu      sync.Mutex              // guards what follows
	refused map[types.UID]time.Time // when the API server last refused, by the owner
}

func (c *sparingClient) Create(ctx context.Context, object client.Object, options ...client.CreateOption) error {
	return c.unlessTerminating(object, func() error { return c.Client.Create(ctx, object, options...) })
}

// Apply creates an object that does not exist.
func (c *sparingClient) Apply(ctx context.Context, object runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	write := func() error { return c.Client.Apply(ctx, object, options...) }
	if described, ok := object.(metav1.Object); ok {
		return c.unlessTerminating(described, write)
	}
	return write()
}

func (c *sparingClient) unlessTerminating(object metav1.Object, write func() error) error {
	owner := madeFor(object)
	c.mu.Lock()
	refusedAt, known := c.refused[owner]
	c.mu.Unlock()
	if known && c.now().Sub(refusedAt) < terminatingPause {
		return terminating(object.GetNamespace())
	}
	err := write()
	if owner == "" || !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.refused, func(_ types.UID, at time.Time) bool { return c.now().Sub(at) >= terminatingPause })
	c.refused[owner] = c.now()
	return terminating(object.GetNamespace())
}

// madeFor is the UID of the cluster or set that an object is for; empty when it names none. A volume claim that is to
// outlive its cluster has no owner reference.
func madeFor(object metav1.Object) types.UID {
	if controller := metav1.GetControllerOf(object); controller != nil {
		return controller.UID
	}
	return types.UID(object.GetAnnotations()[v1alpha1.AnnotationMadeFor])
}

// terminating is the API server's refusal without the name of an object, since it stands for all of them.
func terminating(namespace string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Reason: metav1.StatusReasonForbidden,
		Message: fmt.Sprintf("namespace %s is being terminated", namespace),
		Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}},
	}}
}
