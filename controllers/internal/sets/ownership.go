package sets

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var errSetDeleted = errors.New("the set has been deleted")

// mayWrite refuses an existing object that is neither the set's, nor left over from a set of its name.
func (p *pass) mayWrite(ctx context.Context, kind string, object client.Object) error {
	if !metav1.IsControlledBy(object, p.set) && (metav1.GetControllerOf(object) != nil || object.GetLabels()[v1alpha1.LabelShardSet] != p.set.Name) {
		return notOwned(kind, object.GetName())
	}
	return p.mayOwn(ctx, object)
}

// mayOwn asks the API server before the set becomes an object's owner. After a deletion with --cascade=orphan the
// caches may show the orphan before they show the deletion, and Kubernetes would delete it if it got its owner back.
func (p *pass) mayOwn(ctx context.Context, object client.Object) error {
	if metav1.IsControlledBy(object, p.set) {
		return nil
	}
	live := &v1alpha1.LockstepShardSet{}
	if err := p.Live.Get(ctx, p.key(p.set.Name), live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get shard set: %w", err)
	}
	if live.UID != p.set.UID || live.DeletionTimestamp != nil {
		return errSetDeleted
	}
	return nil
}
