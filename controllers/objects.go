package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// ensureObjects makes everything that the pods need before they are made. If one
// object is refused or fails, it still makes the rest.
func (p *pass) ensureObjects(ctx context.Context) error {
	failures := []error{p.ensureCertificates(ctx), p.ensureClientCertificate(ctx), p.ensureUsers(ctx)}
	p.lookAtCertificates(ctx)
	if lifecycle.Paused(p.c) || p.neverAccepted() {
		return errors.Join(failures...)
	}
	c := p.accepted()
	failures = append(failures, p.ensureNetworkPolicy(ctx))
	if c.Spec.Services.Sentinel == nil {
		failures = append(failures, p.dropUnwanted(ctx, &corev1.Service{}, desired.SentinelName(c.Name)))
	}
	objects := []client.Object{desired.ServiceAccount(c), desired.ConfigMap(c), desired.DisruptionBudget(c)}
	for _, service := range desired.Services(c) {
		objects = append(objects, service)
	}
	for _, object := range objects {
		failures = append(failures, p.apply(ctx, object))
	}
	return errors.Join(append(failures, p.guardServices(ctx), p.ensureClaims(ctx), p.dropOldConfigs(ctx))...)
}

// ensureNetworkPolicy creates the policy that the spec asks for, and deletes one that it no longer does.
func (p *pass) ensureNetworkPolicy(ctx context.Context) error {
	if p.c.Spec.NetworkPolicy != nil {
		namespace, _, _ := strings.Cut(p.Installation, "/")
		return p.apply(ctx, desired.NetworkPolicy(p.accepted(), namespace))
	}
	return p.dropUnwanted(ctx, &networkingv1.NetworkPolicy{}, desired.HeadlessName(p.c.Name))
}

// dropUnwanted deletes an object of this cluster that the spec no longer asks for, if it exists.
func (p *pass) dropUnwanted(ctx context.Context, old client.Object, name string) error {
	err := p.Client.Get(ctx, client.ObjectKey{Namespace: p.c.Namespace, Name: name}, old)
	if err == nil && desired.Owns(p.c, old) {
		err = p.Client.Delete(ctx, old)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %T %s: %w", old, name, err)
	}
	return nil
}

// dropOldConfigs deletes configurations that no pod uses any more. New pods always
// get the present one.
func (p *pass) dropOldConfigs(ctx context.Context) error {
	used := map[string]bool{desired.ConfigMap(p.accepted()).Name: true}
	for _, pod := range p.objects.pods {
		for _, v := range pod.Spec.Volumes {
			if v.ConfigMap != nil {
				used[v.ConfigMap.Name] = true
			}
		}
	}
	list := &corev1.ConfigMapList{}
	labels := client.MatchingLabels(desired.Labels(p.c, desired.ComponentConfiguration))
	if err := p.Client.List(ctx, list, of(p.c), labels); err != nil {
		return fmt.Errorf("list config maps: %w", err)
	}
	for i := range list.Items {
		old := &list.Items[i]
		if used[old.Name] || !metav1.IsControlledBy(old, p.c) {
			continue
		}
		if err := p.Client.Delete(ctx, old); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete config map %s: %w", old.Name, err)
		}
		delete(p.memory.applied, "ConfigMap/"+old.Name) // the spec may ask for it again
	}
	return nil
}

// ensureClaims makes the volume claims of the wanted instances, adopts those that exist
// already, and lets them grow.
func (p *pass) ensureClaims(ctx context.Context) error {
	if p.c.Spec.Storage.Ephemeral {
		return nil
	}
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(p.objects.claims)) {
		m, _ := p.obs.Member(name)
		switch known := p.objects.claims[name]; {
		case errors.Is(known.err, errNotAsked): // the next reconcile asks
		case known.err != nil:
			failures = append(failures, fmt.Errorf("get volume claim of %s: %w", name, known.err))
		case known.claim != nil:
			failures = append(failures, p.updateClaim(ctx, name, m.Wanted, known.claim))
		case m.Wanted, m.Voter && m.Pod.State == decide.PodPending: // an election may wait for that pod
			failures = append(failures, p.createClaim(ctx, name))
		}
	}
	return errors.Join(failures...)
}

func (p *pass) createClaim(ctx context.Context, instance string) error {
	err := p.Client.Create(ctx, p.newClaim(instance))
	switch {
	case refusedForGood(err):
		p.problem(v1alpha1.ReasonObjectRefused, "the API server refuses the volume claim of %s: %v", instance, err)
	case err != nil && !apierrors.IsAlreadyExists(err): // if it exists, the next reconcile finds it
		return fmt.Errorf("create volume claim of %s: %w", instance, err)
	}
	return nil
}

func (p *pass) updateClaim(ctx context.Context, instance string, wanted bool, have *corev1.PersistentVolumeClaim) error {
	if have.DeletionTimestamp != nil {
		return nil // the next reconcile after it is gone makes a new one
	}
	if next := desired.Adopted(p.accepted(), instance, have); next != nil {
		if metav1.IsControlledBy(next, p.c) && !metav1.IsControlledBy(have, p.c) {
			if err := p.mayAdopt(ctx); err != nil {
				return fmt.Errorf("adopt volume claim %s: %w", have.Name, err)
			}
		}
		if err := p.Client.Patch(ctx, next, client.MergeFrom(have)); err != nil {
			return fmt.Errorf("adopt volume claim %s: %w", have.Name, err)
		}
		if have.Labels[v1alpha1.LabelInstance] == "" {
			p.noteOf(instance, "ClaimAdopted", "AdoptClaim", "%s uses the volume claim %s that was there before it; what is on it is looked into before a first primary is chosen", instance, have.Name)
		}
		have = next
	}
	if wanted && have.Spec.VolumeName == "" {
		if desired.ClassChanged(p.c, have) && desired.BeginsEmpty(have) {
			return p.deleteClaim(ctx, have, client.Preconditions{ResourceVersion: &have.ResourceVersion}) // unless it has got a volume since
		}
		if m, _ := p.obs.Member(instance); m.Pod.Unschedulable != "" {
			p.checkClass(ctx, have.Spec.StorageClassName)
		}
	}
	if wrong := desired.AsksForAnother(p.c, have); wrong != "" && wanted {
		p.problem(v1alpha1.ReasonVolumesPending, "the volume claim %s is from an earlier cluster and has no volume; it asks for %s: delete it, and the operator makes another: kubectl delete pvc --namespace %s %s",
			have.Name, wrong, have.Namespace, have.Name)
	}
	if !wanted || desired.ClassChanged(p.c, have) {
		return nil
	}
	return p.growClaim(ctx, instance, have)
}

// growClaim asks for a larger volume when the spec does, and says so when the storage does not give it.
func (p *pass) growClaim(ctx context.Context, instance string, have *corev1.PersistentVolumeClaim) error {
	size, has := p.c.Spec.Storage.Size, have.Status.Capacity[corev1.ResourceStorage]
	grown := desired.GrowTo(p.c, have, p.Now())
	if grown == nil {
		if why := desired.FailsToGrow(have, p.Now()); why != "" && size.Cmp(has) > 0 {
			p.problem(v1alpha1.ReasonVolumesCannotGrow, "the volume of %s has %v and does not grow to %v; if it never will, set spec.storage.size to what the storage can give: %s", instance, &has, &size, shortened(why))
		}
		return nil
	}
	err := p.Client.Update(ctx, grown)
	if refusedForGood(err) && size.Cmp(has) <= 0 {
		return nil // before 1.32 Kubernetes lets no claim ask for less, but the volume has what the spec asks for
	}
	if refusedForGood(err) {
		p.problem(v1alpha1.ReasonVolumesCannotGrow, "the volume of %s cannot grow to %v; set spec.storage.size back to what it was, unless its storage class can be made to expand volumes: %v", instance, &size, err)
	} else if err != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("grow volume claim %s: %w", grown.Name, err)
	}
	return nil
}
