package volumes

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// DryRun reports whether an instance could get another volume, before it loses the present one.
func (k Keeper) DryRun(ctx context.Context, instance string) bool {
	if k.Cluster.Spec.Storage.Ephemeral {
		return true
	}
	if !k.checkClass(ctx, k.Cluster.Spec.Storage.ClassName) {
		return false
	}
	accepts := func(bytes int64) (bool, error) {
		err := k.Client.Create(ctx, k.newClaim(instance, bytes), client.DryRunAll)
		return err == nil || apierrors.IsAlreadyExists(err) || owned.ExceedsQuota(err), err // see pods.Keeper.DryRun
	}
	sizes := k.newSizes(instance)
	accepted, err := accepts(sizes.Preferred)
	if !accepted && sizes.Min < sizes.Preferred {
		accepted, err = accepts(sizes.Min)
	}
	if !accepted && owned.Refused(err) {
		k.Problem(v1alpha1.ReasonObjectRefused,
			"the operator cannot replace the volume of %s, because the API server would refuse the new claim; "+
				"change spec.storage, or the policy that refuses the claim: %s", instance, owned.RefusalInWords(err))
	}
	return accepted
}

// Discard deletes the claim of a replica that is rebuilt. The failover driver says when.
func (k Keeper) Discard(ctx context.Context, instance string) error {
	claim := k.Claims[instance].Claim
	if !desired.Replaceable(claim) {
		return nil
	}
	return k.deleteClaim(ctx, claim, client.Preconditions{UID: &claim.UID})
}

func (k Keeper) deleteClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim, unchanged client.Preconditions) error {
	if err := k.Client.Delete(ctx, claim, unchanged); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete volume claim %s: %w", claim.Name, err)
	}
	return nil
}
