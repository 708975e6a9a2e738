package volumes

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/growth/headroom"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

const (
	// annotationPreferredSize on a claim is the size that the operator preferred when it created the claim. The request
	// itself does not tell: a quota may have lowered it, and admission may have raised it.
	annotationPreferredSize = "lockstep.dev/preferred-size"

	// quotaDelay lets the quota controller notice that an instance's previous claim is gone.
	quotaDelay = 10 * time.Second
)

// newSizes are the sizes that a new claim may request. None is below the size that the spec calls for.
func (k Keeper) newSizes(instance string) sizing.VolumeSizes {
	beforeGrowth := *k.Accepted()
	beforeGrowth.Status.Size.ReachedBytes = 0
	bySpec := desired.Claim(&beforeGrowth, instance).Spec.Resources.Requests.Storage().Value()
	sizes := k.Size.NewVolume()
	return sizing.VolumeSizes{Min: max(sizes.Min, bySpec), NextStep: max(sizes.NextStep, bySpec), Preferred: max(sizes.Preferred, bySpec)}
}

// newClaim is an instance's claim with a size in bytes.
func (k Keeper) newClaim(instance string, bytes int64) *corev1.PersistentVolumeClaim {
	claim := desired.Claim(k.Accepted(), instance)
	if requests := claim.Spec.Resources.Requests; bytes != requests.Storage().Value() { // otherwise the spec's spelling stays
		requests[corev1.ResourceStorage] = sized.Quantity(bytes)
	}
	return claim
}

// createClaim creates the largest claim that is to be had, from the smallest that holds the data up to the preferred size.
func (k Keeper) createClaim(ctx context.Context, instance string) error {
	sizes := k.newSizes(instance)
	if k.Cluster.ShardSet() != "" && sizes.Min < sizes.Preferred { // all shards create their claims at the same time
		_, endTurn, err := k.Size.ReadQuotasInTurn(ctx, k.Live)
		if err != nil {
			return fmt.Errorf("size the volume claim of %s: %w", instance, err)
		}
		defer endTurn()
	}
	allowed, err := k.allowedSize(ctx, instance, sizes)
	if err != nil {
		return fmt.Errorf("size the volume claim of %s: %w", instance, err)
	}
	request := growth.ToCreateClaim(k.Cluster, instance)
	if allowed.Cause != "" && allowed.Bytes < k.largestVolume() {
		// The smallest volume bounds the whole cluster, perhaps for good, so a passing refusal must not decide its size.
		if refusal := k.Refusals.Note(request, allowed.Cause, k.Now()); k.Now().Sub(refusal.First) < quotaDelay {
			return nil
		}
	}
	claim := k.newClaim(instance, allowed.Bytes)
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, annotationPreferredSize, spell(sizes.Preferred))
	switch err := k.Client.Create(ctx, claim); {
	case err == nil:
		k.Refusals.Forget(request)
	case owned.Refused(err):
		k.Problem(v1alpha1.ReasonObjectRefused, "the API server refuses the volume claim of %s: %v", instance, err)
	case !apierrors.IsAlreadyExists(err): // if it exists, the next reconcile finds it
		return fmt.Errorf("create volume claim of %s: %w", instance, err)
	}
	return nil
}

// allowedSize is the size for a new claim, and the API server's reason for allowing no more.
func (k Keeper) allowedSize(ctx context.Context, instance string, sizes sizing.VolumeSizes) (headroom.Bound, error) {
	if sizes.Min == sizes.Preferred {
		return headroom.Bound{Bytes: sizes.Min}, nil
	}
	class := k.Cluster.Spec.Storage.ClassName
	dryRun := func(bytes int64) error {
		claim := k.newClaim(instance, bytes)
		err := k.Client.Create(ctx, claim, client.DryRunAll)
		if err == nil {
			class = claim.Spec.StorageClassName // admission has filled in the default class, which may have a quota of its own
		}
		return client.IgnoreAlreadyExists(err)
	}
	admitted, err := headroom.Search(headroom.Range{Low: sizes.Min, High: sizes.Preferred, Unit: gibibyte}, dryRun)
	if err != nil {
		return headroom.None, err
	}
	share, err := k.withinQuota(ctx, class, sizes)
	if err != nil {
		return headroom.None, err
	}
	static, err := k.staticSize(ctx, class, sizes.Min)
	allowed := headroom.Lower(headroom.Lower(share, admitted), static)
	if allowed.Bytes < min(admitted.Bytes, sizes.Preferred) && owned.Refused(dryRun(max(allowed.Bytes, sizes.Min))) {
		allowed.Bytes = min(admitted.Bytes, sizes.Preferred) // a LimitRange may also set a minimum
	}
	allowed.Bytes = max(allowed.Bytes, sizes.Min)
	return allowed, err
}

// largestVolume is the size of the cluster's largest volume in bytes, or 0 if no claim is bound.
func (k Keeper) largestVolume() (largest int64) {
	for _, m := range k.Obs.Members {
		largest = max(largest, k.Size.Instance(m.Name).Volume.GrantedBytes)
	}
	return largest
}

// replaceUnbound deletes an empty claim without a volume if it should request another size, and reports whether it has.
// Kubernetes cannot change the size of such a claim. The next reconcile creates the new one.
func (k Keeper) replaceUnbound(ctx context.Context, instance string, claim *corev1.PersistentVolumeClaim) (bool, error) {
	m, _ := k.Obs.Member(instance)
	unused := m.Pod.State == decide.PodMissing || m.Pod.State == decide.PodPending
	if !desired.BeginsEmpty(claim) || claim.Status.Phase == corev1.ClaimBound || !unused {
		return false, nil
	}
	sizes, requested := k.newSizes(instance), claim.Spec.Resources.Requests.Storage().Value()
	preferredThen, annotated := claim.Annotations[annotationPreferredSize]
	if !annotated {
		preferredThen = spell(requested)
	}
	why := fmt.Sprintf("the cluster now needs %s", spell(sizes.Preferred))
	if preferredThen == spell(sizes.Preferred) && requested >= k.Cluster.Spec.Storage.Size.Value() {
		if requested <= sizes.Min {
			return false, nil
		}
		static, err := k.staticSize(ctx, claim.Spec.StorageClassName, sizes.Min)
		if err != nil || static.Bytes >= requested {
			return false, err
		}
		// A LimitRange may set a minimum. A quota still counts the present claim.
		err = k.Client.Create(ctx, k.newClaim(instance, static.Bytes), client.DryRunAll)
		if owned.Refused(err) && !owned.ExceedsQuota(err) {
			return false, nil
		}
		why = fmt.Sprintf("the available volumes have only %s, which holds the data", spell(static.Bytes))
	}
	// The precondition spares a claim that has been bound meanwhile.
	if err := k.deleteClaim(ctx, claim, client.Preconditions{ResourceVersion: &claim.ResourceVersion}); err != nil {
		return false, err
	}
	k.NoteOf(instance, "ClaimReplaced", "ReplaceClaim", "the empty volume claim of %s, which requests %s, is replaced: %s",
		instance, spell(requested), why)
	return true, nil
}

func spell(bytes int64) string { return new(sized.Quantity(bytes)).String() }
