package sets

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// release deletes a shard that has no slots, or no set. The finalizer goes last, so that no step is left out.
// empty says that the shard is known to have no data.
func (r *Controller) release(ctx context.Context, c *v1alpha1.LockstepCluster, empty bool) error {
	if c.DeletionTimestamp == nil {
		// The deletion triggers the next reconcile.
		return failed("delete shard", c.Name, client.IgnoreNotFound(r.Client.Delete(ctx, c.DeepCopy(), client.Preconditions{UID: &c.UID})))
	}
	if err := r.deleteClaims(ctx, c, empty); err != nil {
		return err
	}
	return r.unprotect(ctx, c)
}

// deleteClaims carries out storage.whenDeleted, since a protected shard does not own its claims. Those of an empty shard
// go in any case: they cost money, and the next set of this name would start a shard on them.
func (r *Controller) deleteClaims(ctx context.Context, c *v1alpha1.LockstepCluster, empty bool) error {
	if !empty && c.Spec.Storage.WhenDeleted != v1alpha1.DeleteClaims {
		return nil
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := r.Client.List(ctx, claims, r.Of(c)); err != nil {
		return fmt.Errorf("list volume claims of %s: %w", c.Name, err)
	}
	for _, claim := range claims.Items {
		// What a shard has found on a volume is not its own to delete before the set has accepted it.
		found := !empty && c.AwaitsFirstSlots() && !desired.MadeFor(c, &claim)
		if found || !desired.Replaceable(&claim) {
			continue
		}
		if err := r.Client.Delete(ctx, &claim, client.Preconditions{UID: &claim.UID}); client.IgnoreNotFound(err) != nil {
			return failed("delete volume claim", claim.Name, err)
		}
	}
	return nil
}

func (r *Controller) unprotect(ctx context.Context, c *v1alpha1.LockstepCluster) error {
	r.setOf.Delete(client.ObjectKeyFromObject(c))
	next := c.DeepCopy()
	if c.SlotFloor() == 0 { // its adoption is called off
		delete(next.Labels, v1alpha1.LabelShardSet)
		delete(next.Annotations, v1alpha1.AnnotationAdopting)
	} else if !controllerutil.RemoveFinalizer(next, v1alpha1.FinalizerSlots) {
		return nil
	}
	return client.IgnoreNotFound(r.patch(ctx, c, next))
}

// releaseAbandoned lets the shards of a deleted set go once Kubernetes has deleted them. Those that it has orphaned
// run on without the finalizer, and a new set of that name continues with them.
func (r *Controller) releaseAbandoned(ctx context.Context, key client.ObjectKey) error {
	shards := &v1alpha1.LockstepClusterList{}
	if err := r.Client.List(ctx, shards, client.InNamespace(key.Namespace), client.MatchingLabels{v1alpha1.LabelShardSet: key.Name}); err != nil {
		return fmt.Errorf("list shards: %w", err)
	}
	// After the list, and not from the cache, which may show a shard before its set.
	set := &v1alpha1.LockstepShardSet{}
	if err := r.Live.Get(ctx, key, set); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get shard set: %w", err)
	}
	var failures []error
	for _, c := range shards.Items {
		switch owner := metav1.GetControllerOf(&c); {
		case set.UID != "" && set.DeletionTimestamp == nil && (owner == nil || owner.UID == set.UID):
		case controllerutil.ContainsFinalizer(set, metav1.FinalizerOrphanDependents):
		case owner != nil && c.DeletionTimestamp != nil:
			failures = append(failures, r.release(ctx, &c, false))
		case owner == nil:
			failures = append(failures, r.unprotect(ctx, &c))
		}
	}
	return errors.Join(failures...)
}
