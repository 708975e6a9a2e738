package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// newClaim is the claim to create for an instance. Without a size in the spec it is no smaller than those of the
// others, whose data it has to hold.
func (p *pass) newClaim(instance string) *corev1.PersistentVolumeClaim {
	claim := desired.Claim(p.accepted(), instance)
	if !p.c.Spec.Storage.Size.IsZero() {
		return claim
	}
	requests := claim.Spec.Resources.Requests
	for _, other := range p.objects.claims {
		if other.claim != nil && other.claim.Spec.Resources.Requests.Storage().Cmp(*requests.Storage()) > 0 {
			requests[corev1.ResourceStorage] = *other.claim.Spec.Resources.Requests.Storage()
		}
	}
	return claim
}

// checkClass reports a storage class that does not exist as a problem. It returns whether the class is known to
// exist; nil stands for the default one.
func (p *pass) checkClass(ctx context.Context, name *string) bool {
	if name == nil || *name == "" {
		return true
	}
	err := p.Live.Get(ctx, client.ObjectKey{Name: *name}, &storagev1.StorageClass{})
	switch {
	case apierrors.IsNotFound(err):
		p.problem(v1alpha1.ReasonStorageClassMissing, "there is no storage class %q: set spec.storage.className to one that kubectl get storageclass lists", *name)
	case refusedForGood(err):
		p.problem(v1alpha1.ReasonRequestsFail, "get storage class: %v", err)
	}
	return err == nil
}

// rehearseClaim reports whether an instance could get another volume, before it loses the present one.
func (p *pass) rehearseClaim(ctx context.Context, instance string) bool {
	if p.c.Spec.Storage.Ephemeral {
		return true
	}
	if !p.checkClass(ctx, p.c.Spec.Storage.ClassName) {
		return false
	}
	err := p.Client.Create(ctx, p.newClaim(instance), client.DryRunAll)
	accepted := err == nil || apierrors.IsAlreadyExists(err) || exceedsQuota(err) // see rehearsePod
	if !accepted && refusedForGood(err) {
		p.problem(v1alpha1.ReasonObjectRefused, "%s keeps its volume, because the API server would refuse the next claim: %s", instance, refusalInWords(err))
	}
	return accepted
}

// discardVolume deletes the claim of a replica whose pod was just deleted. In that order the replica cannot be
// promoted with a claim that is about to go, and an operator that stops in between only has to begin again.
func (p *pass) discardVolume(ctx context.Context, instance string) error {
	if claim := p.objects.claims[instance].claim; desired.Replaceable(claim) {
		if err := p.deleteClaim(ctx, claim, client.Preconditions{UID: &claim.UID}); err != nil {
			return err
		}
	}
	if p.c.Annotations[v1alpha1.AnnotationResync] != instance {
		return nil
	}
	p.noteOf(instance, "ResyncStarted", "Resync", "%s begins again with an empty volume", instance)
	return p.dropAnnotation(ctx, v1alpha1.AnnotationResync)
}

func (p *pass) deleteClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim, unchanged client.Preconditions) error {
	if err := p.Client.Delete(ctx, claim, unchanged); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete volume claim %s: %w", claim.Name, err)
	}
	return nil
}

func (p *pass) refuseResync(ctx context.Context, why string) error {
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationResync); err != nil {
		return err
	}
	p.warn("ResyncRefused", "Resync", "%s", why)
	return nil
}
