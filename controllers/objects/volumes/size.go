package volumes

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

const gibibyte = 1 << 30

// withSize is a shallow copy of the cluster whose spec states a size in bytes, unless it states a larger one.
func (k Keeper) withSize(bytes int64) *v1alpha1.LockstepCluster {
	c := *k.Cluster
	if bytes > c.Spec.Storage.Size.Value() {
		c.Spec.Storage.Size = sized.Quantity(bytes)
	}
	return &c
}

// withinQuota lowers the preferred size of a claim to its share of the namespace's quotas, and returns the quota that
// has lowered it. Space beyond the next step is only a convenience, so the cluster or its set takes at most half of what
// others leave: further clusters, shards and instances must still get their claims.
func (k Keeper) withinQuota(ctx context.Context, class *string, sizes sizing.VolumeSizes) (headroom.Bound, error) {
	quotas, err := headroom.ReadQuotas(ctx, k.Live, k.Cluster.Namespace)
	if err != nil {
		return headroom.None, err
	}
	demand, err := k.Size.StorageDemand(ctx, k.Live, quotas, class)
	if err != nil {
		return headroom.None, err
	}
	share := quotas.Share(demand, sizes.Preferred, gibibyte)

	// The smallest volume bounds the data, so every claim follows the largest one.
	needed := max(sizes.NextStep, slices.Max(append(demand.Present, 0)))
	demand.Charge = func(size int64) int64 { return 2 * size } // so the result is the same for the first claim and for the last
	halfShare := quotas.Share(demand, sizes.Preferred, gibibyte)
	return headroom.Bound{Bytes: min(sizes.Preferred, share.Bytes, max(needed, halfShare.Bytes)), Cause: share.Cause}, nil
}

// growClaim requests a larger volume when the spec or the memory calls for one. Only a size that the spec states stalls
// the cluster if the storage does not provide it. The conditions CanGrow and StorageReady report the other sizes.
func (k Keeper) growClaim(ctx context.Context, instance string, have *corev1.PersistentVolumeClaim) error {
	request, capacity := growth.ToGrow(have), have.Status.Capacity.Storage()
	lacksStated := k.Cluster.Spec.Storage.Size.Cmp(*capacity) > 0
	if !lacksStated && !k.Refusals.Due(request, k.Now()) {
		return nil
	}
	forMemory, err := k.sizeForMemory(ctx, have)
	if err != nil {
		return err
	}
	grown := desired.GrowTo(k.withSize(forMemory.Bytes), have, k.Now())
	if grown == nil {
		if forMemory.Cause != "" {
			k.Refusals.Note(request, forMemory.Cause, k.Now())
		} else {
			k.Refusals.Forget(request)
		}
		if lacksStated {
			k.reportFailure(instance, have)
		}
		return nil
	}
	size := grown.Spec.Resources.Requests[corev1.ResourceStorage]
	switch err := k.Client.Update(ctx, grown); {
	case err == nil:
		k.Refusals.Forget(request)
		if size.Cmp(*have.Spec.Resources.Requests.Storage()) > 0 {
			k.NoteOf(instance, "VolumeGrowing", "GrowVolume", "the volume of %s grows from %v to %v", instance, capacity, &size)
		}
	case owned.Refused(err):
		// Before 1.32 Kubernetes also lets no claim ask for less. That is no problem if the volume has what the spec asks for.
		k.Refusals.Note(request, owned.RefusalInWords(err), k.Now())
		if lacksStated {
			k.Problem(v1alpha1.ReasonVolumesCannotGrow, "the volume of %s cannot grow to %v; set spec.storage.size back to what it was, "+
				"or remove the cause of this refusal: %v", instance, &size, err)
		}
	case !apierrors.IsConflict(err):
		return fmt.Errorf("grow volume claim %s: %w", grown.Name, err)
	}
	return nil
}

// sizeForMemory is the size that a claim should request for the memory's sake, or 0 if its volume is large enough.
// The result has a cause if the API server allows less than the next step needs.
func (k Keeper) sizeForMemory(ctx context.Context, claim *corev1.PersistentVolumeClaim) (headroom.Bound, error) {
	requested, capacity := claim.Spec.Resources.Requests.Storage().Value(), claim.Status.Capacity.Storage().Value()
	sizes := k.Size.ExpandedVolume(capacity)
	switch {
	case capacity == 0 || sizes.Preferred == 0:
		return headroom.Bound{}, nil
	case growth.ExpansionFailure(claim, k.Now()) != "":
		return headroom.Bound{Bytes: min(requested, sizes.NextStep)}, nil // the storage may be able to provide less
	case requested >= sizes.NextStep:
		return headroom.Bound{Bytes: requested}, nil
	}
	share, err := k.withinQuota(ctx, claim.Spec.StorageClassName, sizes)
	if err != nil {
		return headroom.Bound{}, err
	}
	candidates := headroom.Range{Low: requested, High: share.Bytes, Unit: gibibyte}
	admitted, err := headroom.Search(candidates, growth.DryRunExpansion(ctx, k.Client, claim))
	if err != nil {
		return headroom.Bound{}, fmt.Errorf("dry-run the expansion of volume claim %s: %w", claim.Name, err)
	}
	allowed := headroom.Lower(share, admitted)
	allowed.Bytes = max(allowed.Bytes, requested)
	if allowed.Bytes >= sizes.NextStep {
		allowed.Cause = ""
	}
	return allowed, nil
}

// reportFailure says why a volume does not get the size that the spec states, if it is not on its way there.
func (k Keeper) reportFailure(instance string, claim *corev1.PersistentVolumeClaim) {
	problem := fmt.Sprintf("the volume of %s has %v and does not grow to %v",
		instance, claim.Status.Capacity.Storage(), &k.Cluster.Spec.Storage.Size)
	switch why := desired.FailsToGrow(claim, k.Now()); {
	case sized.ExpandsOnlyOffline(claim):
		if !k.Size.ExpandsOffline {
			k.Problem(v1alpha1.ReasonVolumesCannotGrow, "%s; %s", problem, sized.OfflineAdvice)
		}
	case why != "":
		k.Problem(v1alpha1.ReasonVolumesCannotGrow,
			"%s; if it never will, set spec.storage.size to what the storage can give: %s", problem, scope.Shortened(why))
	}
}

// recordMemoryLimit records on a claim the memory limit that the claim's data needs, and returns the claim as it is now.
func (k Keeper) recordMemoryLimit(
	ctx context.Context, instance string, have *corev1.PersistentVolumeClaim,
) (*corev1.PersistentVolumeClaim, error) {
	i := k.Size.Instance(instance)
	limit := k.Size.LimitToRecord(i)
	// A size that is not stored yet may have been derived from this very record.
	if limit == i.Volume.RecordedLimit || k.Cluster.Status.Size.TargetBytes != k.Size.Size.TargetBytes {
		return have, nil
	}
	next := have.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationMemoryLimit, new(sized.Quantity(limit)).String())
	if limit == 0 {
		delete(next.Annotations, v1alpha1.AnnotationMemoryLimit)
	}
	if err := k.Client.Patch(ctx, next, client.MergeFrom(have)); err != nil {
		return nil, fmt.Errorf("record the memory limit on volume claim %s: %w", have.Name, err)
	}
	return next, nil
}
