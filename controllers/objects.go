package controllers

import (
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// ensureObjects makes everything that the pods need before they are made. If one
// object is refused or fails, it still makes the rest.
func (p *pass) ensureObjects(ctx context.Context) error {
	failures := []error{p.certificates().Ensure(ctx)} // first, because NAME-app has the CA
	failures = append(failures, p.users().Ensure(ctx))
	p.certificates().AskInstances(ctx)
	if lifecycle.Paused(p.Cluster) || p.NeverAccepted() {
		return errors.Join(failures...)
	}
	c := p.Accepted()
	failures = append(failures, p.ensureNetworkPolicy(ctx))
	if c.Spec.Services.Sentinel == nil {
		failures = append(failures, p.dropUnwanted(ctx, &corev1.Service{}, desired.SentinelName(c.Name)))
	}
	objects := p.observer.wanted.Objects(p.Scope)
	evictions := decide.AllowedEvictions(p.Cluster, p.Obs, p.Now())
	for _, object := range objects.WithBudget(c, evictions) {
		failures = append(failures, p.Apply(ctx, object))
	}
	failures = append(failures, p.routes().DropSelectors(ctx), p.volumes().Ensure(ctx), p.dropOldConfigs(ctx, objects.ConfigMap))
	return errors.Join(failures...)
}

// ensureNetworkPolicy creates the policy that the spec asks for, and deletes one that it no longer does.
func (p *pass) ensureNetworkPolicy(ctx context.Context) error {
	if p.Cluster.Spec.NetworkPolicy != nil {
		namespace, _, _ := strings.Cut(p.Installation, "/")
		return p.Apply(ctx, desired.NetworkPolicy(p.Accepted(), namespace))
	}
	return p.dropUnwanted(ctx, &networkingv1.NetworkPolicy{}, desired.HeadlessName(p.Cluster.Name))
}

// dropUnwanted deletes an object of this cluster that the spec no longer asks for, if it exists.
func (p *pass) dropUnwanted(ctx context.Context, old client.Object, name string) error {
	err := p.Client.Get(ctx, client.ObjectKey{Namespace: p.Cluster.Namespace, Name: name}, old)
	if err == nil && desired.Owns(p.Cluster, old) {
		err = p.Client.Delete(ctx, old)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %T %s: %w", old, name, err)
	}
	return nil
}

// dropOldConfigs deletes configurations that no pod uses any more. New pods always
// get the present one.
func (p *pass) dropOldConfigs(ctx context.Context, present string) error {
	used := map[string]bool{present: true}
	for _, pod := range p.Pods {
		for _, v := range pod.Spec.Volumes {
			if v.ConfigMap != nil {
				used[v.ConfigMap.Name] = true
			}
		}
	}
	list := &corev1.ConfigMapList{}
	labels := client.MatchingLabels(desired.Labels(p.Cluster, desired.ComponentConfiguration))
	if err := p.Client.List(ctx, list, scope.Of(p.Cluster), labels); err != nil {
		return fmt.Errorf("list config maps: %w", err)
	}
	for i := range list.Items {
		old := &list.Items[i]
		if used[old.Name] || !metav1.IsControlledBy(old, p.Cluster) {
			continue
		}
		if err := p.Client.Delete(ctx, old); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete config map %s: %w", old.Name, err)
		}
		p.Applied.Forget("ConfigMap", old.Name) // the spec may ask for it again
	}
	return nil
}
