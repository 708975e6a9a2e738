// Package owned writes the objects that belong to a cluster or to a shard set. It alone decides whether an object that
// exists may be written: see Writer.MayWrite. What belongs to somebody else is left alone, and reported as *NotOurs.
//
// A Writer is for one reconcile, and what it remembers is in the owner's Applied.
package owned

import (
	"context"
	"errors"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ErrOwnerDeleted says that the owner has been deleted, and the cache does not show that yet.
var ErrOwnerDeleted = errors.New("the owner has been deleted")

// errRetentionChanged keeps a pass with an old spec from giving a claim an owner that the user has just taken from it.
var errRetentionChanged = errors.New("spec.storage.whenDeleted has changed meanwhile")

// NotOurs says that an object with a name that the owner needs exists, and belongs to somebody else.
type NotOurs struct {
	Kind   string
	Object client.Object
}

func (e *NotOurs) Error() string {
	return fmt.Sprintf("%s %s exists and has another owner", e.Kind, e.Object.GetName())
}

// Owner is a cluster or a set.
type Owner interface {
	object() client.Object
	// owns reports whether an object is the owner's, or is left over from an owner of its name.
	owns(client.Object) bool
	// mark gives an object the inherited metadata, and makes the owner its controller.
	mark(*metav1.ObjectMeta)
	// confirm asks the API server whether the owner still exists as it was read.
	confirm(ctx context.Context, live client.Reader) error
}

// Writer writes one owner's objects.
type Writer struct {
	Client  client.Client // reads from caches
	Live    client.Reader // reads from the API server
	Owner   Owner
	Applied Applied
}

// Check returns *NotOurs for an object that belongs to somebody else.
func (w Writer) Check(kind string, object client.Object) error {
	if !w.Owner.owns(object) {
		return &NotOurs{Kind: kind, Object: object}
	}
	return nil
}

// MayWrite returns nil if an object that exists may be written, with the owner as its controller.
func (w Writer) MayWrite(ctx context.Context, kind string, object client.Object) error {
	if err := w.Check(kind, object); err != nil {
		return err
	}
	if metav1.IsControlledBy(object, w.Owner.object()) {
		return nil
	}
	if err := w.MayAdopt(ctx); err != nil {
		return fmt.Errorf("adopt %s %s: %w", kind, object.GetName(), err)
	}
	return nil
}

// MayAdopt asks the API server whether the owner may become the controller of an object that exists. After a deletion
// with --cascade=orphan the caches may show the object without its owner before they show the deletion, and Kubernetes
// would delete an object that got this owner back. The answer holds only for objects that were read before it.
func (w Writer) MayAdopt(ctx context.Context) error { return w.Owner.confirm(ctx, w.Live) }

// SameMetadata reports whether two objects have the same labels and annotations.
func SameMetadata(a, b client.Object) bool {
	return maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}
