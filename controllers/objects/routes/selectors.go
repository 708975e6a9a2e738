package routes

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// The services that clients use have no selector, because an instance's role decides where they
// lead. If a person or a tool gives them one, applying them again does not take it off. Kubernetes
// then leads clients to every pod that it selects, beside those that the operator has chosen, and
// goes on with that when the selector is gone.

// kubernetesControllers make EndpointSlices in Kubernetes itself: one for services with a selector,
// the other from Endpoints. Others, such as those that connect several Kubernetes clusters, do so
// because somebody wants it.
var kubernetesControllers = map[string]bool{
	"endpointslice-controller.k8s.io":          true,
	"endpointslicemirroring-controller.k8s.io": true,
}

// DropSelectors takes selectors off the services that clients use, and removes what Kubernetes has
// made of them.
func (k Keeper) DropSelectors(ctx context.Context) error {
	var failures []error
	for _, service := range []string{desired.ReadWriteName(k.Cluster.Name), desired.ReadOnlyName(k.Cluster.Name), desired.ReadName(k.Cluster.Name)} {
		if err := k.guardService(ctx, service); err != nil {
			failures = append(failures, fmt.Errorf("remove the selector of Service %s: %w", service, err))
		}
	}
	return errors.Join(failures...)
}

func (k Keeper) guardService(ctx context.Context, name string) error {
	service := &corev1.Service{}
	if err := k.Client.Get(ctx, client.ObjectKey{Namespace: k.Cluster.Namespace, Name: name}, service); err != nil {
		return client.IgnoreNotFound(err)
	}
	if !desired.Owns(k.Cluster, service) {
		return nil
	}
	selects := len(service.Spec.Selector) > 0
	if selects {
		without := service.DeepCopy()
		without.Spec.Selector = nil
		if err := k.Client.Patch(ctx, without, client.MergeFrom(service)); err != nil {
			return err
		}
		k.Warn("SelectorRemoved", "RouteClients", "removed the selector of Service %s, because it sends clients to instances of any role; remove it from the manifest or tool that sets it", name)
	}
	foreign, err := k.foreignSlices(ctx, name)
	if err != nil || !selects && len(foreign) == 0 {
		return err
	}
	// The Endpoints first: of those, Kubernetes would make slices again.
	failures := []error{k.remove(ctx, &metav1.PartialObjectMetadata{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Endpoints"}, ObjectMeta: metav1.ObjectMeta{Namespace: k.Cluster.Namespace, Name: name},
	})}
	for _, slice := range foreign {
		failures = append(failures, k.remove(ctx, slice))
	}
	return errors.Join(failures...)
}

// foreignSlices are those that Kubernetes has made for a service. They have its labels, so the
// caches hold them.
func (k Keeper) foreignSlices(ctx context.Context, service string) ([]*discoveryv1.EndpointSlice, error) {
	list := &discoveryv1.EndpointSliceList{}
	if err := k.Client.List(ctx, list, scope.Of(k.Cluster), client.MatchingLabels{discoveryv1.LabelServiceName: service}); err != nil {
		return nil, err
	}
	var foreign []*discoveryv1.EndpointSlice
	for i := range list.Items {
		if slice := &list.Items[i]; kubernetesControllers[slice.Labels[discoveryv1.LabelManagedBy]] {
			foreign = append(foreign, slice)
		}
	}
	return foreign, nil
}

func (k Keeper) remove(ctx context.Context, object client.Object) error {
	return client.IgnoreNotFound(k.Client.Delete(ctx, object))
}
