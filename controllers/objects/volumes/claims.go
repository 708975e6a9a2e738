package volumes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Keeper changes the claims of one cluster, for one reconcile.
type Keeper struct {
	*scope.Scope
	Claims   map[string]Known // the result of Find
	Size     *growth.Plan
	Refusals *growth.Refusals
}

// Ensure makes the volume claims of the wanted instances, adopts those that exist
// already, and lets them grow.
func (k Keeper) Ensure(ctx context.Context) error {
	if k.Cluster.Spec.Storage.Ephemeral {
		return nil
	}
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(k.Claims)) {
		m, _ := k.Obs.Member(name)
		switch known := k.Claims[name]; {
		case errors.Is(known.Err, errNotAsked): // the next reconcile asks
		case known.Err != nil:
			failures = append(failures, fmt.Errorf("get volume claim of %s: %w", name, known.Err))
		case known.Claim != nil:
			failures = append(failures, k.updateClaim(ctx, name, m.Wanted, known.Claim))
		case m.Wanted, m.Voter && m.Pod.State == decide.PodPending: // an election may wait for that pod
			failures = append(failures, k.createClaim(ctx, name))
		}
	}
	return errors.Join(failures...)
}

func (k Keeper) updateClaim(ctx context.Context, instance string, wanted bool, have *corev1.PersistentVolumeClaim) error {
	if have.DeletionTimestamp != nil {
		return nil // the next reconcile after it is gone makes a new one
	}
	if next := desired.Adopted(k.Accepted(), instance, have); next != nil {
		if metav1.IsControlledBy(next, k.Cluster) && !metav1.IsControlledBy(have, k.Cluster) {
			if err := k.Writer().MayAdopt(ctx); err != nil {
				return fmt.Errorf("adopt volume claim %s: %w", have.Name, err)
			}
		}
		if err := k.Client.Patch(ctx, next, client.MergeFrom(have)); err != nil {
			return fmt.Errorf("adopt volume claim %s: %w", have.Name, err)
		}
		if have.Labels[v1alpha1.LabelInstance] == "" {
			k.NoteOf(instance, "ClaimAdopted", "AdoptClaim", "%s uses the existing volume claim %s; its data is examined before the first primary is chosen", instance, have.Name)
		}
		have = next
	}
	have, err := k.recordMemoryLimit(ctx, instance, have)
	if err != nil {
		return err
	}
	if wanted && have.Spec.VolumeName == "" {
		if desired.ClassChanged(k.Cluster, have) && desired.BeginsEmpty(have) {
			return k.deleteClaim(ctx, have, client.Preconditions{ResourceVersion: &have.ResourceVersion}) // unless it has got a volume since
		}
		if replaced, err := k.replaceUnbound(ctx, instance, have); replaced || err != nil {
			return err
		}
		if m, _ := k.Obs.Member(instance); m.Pod.Unschedulable != "" {
			k.checkClass(ctx, have.Spec.StorageClassName)
			if have.Spec.StorageClassName == nil { // Kubernetes fills in the default class, also later
				k.Problem(v1alpha1.ReasonStorageClassMissing, "the volume claims have no storage class, because none is the default: "+
					"make one of those that kubectl get storageclass lists the default, or set spec.storage.className")
			}
		}
	}
	if wrong := desired.AsksForAnother(k.withSize(have.Spec.Resources.Requests.Storage().Value()), have); wrong != "" && wanted {
		k.Problem(v1alpha1.ReasonVolumesPending, "the volume claim %s is from an earlier cluster or spec, and has no volume; "+
			"it asks for %s: delete it, and the operator creates a new one: kubectl delete pvc --namespace %s %s",
			have.Name, wrong, have.Namespace, have.Name)
	}
	if !wanted || desired.ClassChanged(k.Cluster, have) {
		return nil
	}
	return k.growClaim(ctx, instance, have)
}

// checkClass reports a storage class that does not exist as a problem. It returns whether the class is known to
// exist; nil stands for the default one.
func (k Keeper) checkClass(ctx context.Context, name *string) bool {
	if name == nil || *name == "" {
		return true
	}
	err := k.Live.Get(ctx, client.ObjectKey{Name: *name}, &storagev1.StorageClass{})
	switch {
	case apierrors.IsNotFound(err):
		k.Problem(v1alpha1.ReasonStorageClassMissing, "there is no storage class %q: set spec.storage.className to one that kubectl get storageclass lists", *name)
	case owned.Refused(err):
		k.Problem(v1alpha1.ReasonRequestsFail, "get storage class: %v", err)
	}
	return err == nil
}
