package volumes

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/owned"
	"github.com/lockstep-db/lockstep/controllers/internal/scope"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
)

// withSize is a shallow copy of the cluster whose spec states a size in bytes, unless it states a larger one.
func (k Keeper) withSize(bytes int64) *v1alpha1.LockstepCluster {
	c := *k.Cluster
	if bytes > c.Spec.Storage.Size.Value() {
		c.Spec.Storage.Size = sized.Quantity(bytes)
	}
	return &c
}

// newClaim is the claim to create for an instance. It is no smaller than the volumes of the others, whose data it has to hold.
func (k Keeper) newClaim(instance string) *corev1.PersistentVolumeClaim {
	claim := desired.Claim(k.Accepted(), instance)
	size := k.Size.VolumeSize(0)
	for name, other := range Existing(k.Claims) {
		asked, has := other.Spec.Resources.Requests.Storage().Value(), other.Status.Capacity.Storage().Value()
		switch {
		case !k.Cluster.Spec.Storage.Size.IsZero():
			size = max(size, min(asked, has)) // a request that is not met may be the mistake that the spec has corrected
		case name != instance:
			size = max(size, asked)
		}
	}
	if requests := claim.Spec.Resources.Requests; size > requests.Storage().Value() {
		requests[corev1.ResourceStorage] = sized.Quantity(size)
	}
	return claim
}

// largestNewSize is the most that a claim without a volume has reason to ask for; 0 when the spec states no size.
func (k Keeper) largestNewSize(instance string) int64 {
	if k.Cluster.Spec.Storage.Size.IsZero() {
		return 0
	}
	return k.newClaim(instance).Spec.Resources.Requests.Storage().Value()
}

// growClaim asks for a larger volume when the spec or the memory does. Only a size that the spec states stalls the
// cluster if the storage does not give it; the conditions CanGrow and StorageReady report the others.
func (k Keeper) growClaim(ctx context.Context, instance string, have *corev1.PersistentVolumeClaim) error {
	stated, has := k.Cluster.Spec.Storage.Size, have.Status.Capacity[corev1.ResourceStorage]
	lacksStated := stated.Cmp(has) > 0
	forMemory := k.Size.VolumeSize(cmp.Or(has.Value(), have.Spec.Resources.Requests.Storage().Value()))
	grown := desired.GrowTo(k.withSize(forMemory), have, k.Now())
	if grown == nil {
		k.Refusals.Forget(have)
		if lacksStated {
			k.reportFailure(instance, have)
		}
		return nil
	}
	if !lacksStated && !k.Refusals.Due(have, k.Now()) {
		return nil
	}
	size := grown.Spec.Resources.Requests[corev1.ResourceStorage]
	switch err := k.Client.Update(ctx, grown); {
	case err == nil:
		k.Refusals.Forget(have)
		if size.Cmp(*have.Spec.Resources.Requests.Storage()) > 0 {
			k.NoteOf(instance, "VolumeGrowing", "GrowVolume", "the volume of %s grows from %v to %v", instance, &has, &size)
		}
	case owned.Refused(err):
		// Before 1.32 Kubernetes also lets no claim ask for less. That is no problem if the volume has what the spec asks for.
		k.Refusals.Note(have, scope.Shortened(owned.RefusalInWords(err)), k.Now())
		if lacksStated {
			k.Problem(v1alpha1.ReasonVolumesCannotGrow, "the volume of %s cannot grow to %v; set spec.storage.size back to what it was, "+
				"unless its storage class can be made to expand volumes: %v", instance, &size, err)
		}
	case !apierrors.IsConflict(err):
		return fmt.Errorf("grow volume claim %s: %w", grown.Name, err)
	}
	return nil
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

// noteMemory records on a claim the memory limit that its data may need, where the spec does not say so. The claim
// outlives the status. It returns the claim as it is now.
func (k Keeper) noteMemory(ctx context.Context, have *corev1.PersistentVolumeClaim) (*corev1.PersistentVolumeClaim, error) {
	size, note := k.Cluster.Status.Size, ""
	if limit := cmp.Or(size.ReachedBytes, size.TargetBytes); limit > 0 {
		note = new(sized.Quantity(limit)).String()
	}
	// A size that is not stored may come from this very note.
	if have.Annotations[v1alpha1.AnnotationMemoryLimit] == note || size.TargetBytes != k.Size.Size.TargetBytes {
		return have, nil
	}
	next := have.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, v1alpha1.AnnotationMemoryLimit, note)
	if note == "" {
		delete(next.Annotations, v1alpha1.AnnotationMemoryLimit)
	}
	if err := k.Client.Patch(ctx, next, client.MergeFrom(have)); err != nil {
		return nil, fmt.Errorf("note the memory limit on volume claim %s: %w", have.Name, err)
	}
	return next, nil
}
