package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// CachedObjects limits the manager's caches to objects that carry the label of a
// cluster: a Kubernetes cluster may hold many thousands of others. Objects that
// must not be overlooked for lack of a label are read from the API server itself.
// Of nodes, of which there may be thousands as well, the caches hold only what is read. They leave out who has
// written which field, which is a large part of every small object, and nobody reads it.
func CachedObjects() (map[client.Object]cache.ByObject, error) {
	ours, err := labels.Parse(v1alpha1.LabelCluster)
	if err != nil {
		return nil, fmt.Errorf("select own objects: %w", err)
	}
	only := cache.ByObject{Label: ours, Transform: cache.TransformStripManagedFields()}
	return map[client.Object]cache.ByObject{
		&v1alpha1.LockstepCluster{}:     {Transform: cache.TransformStripManagedFields()},
		&corev1.Pod{}:                   only,
		&corev1.PersistentVolumeClaim{}: only,
		&corev1.ConfigMap{}:             only,
		&corev1.Service{}:               only,
		&corev1.ServiceAccount{}:        only,
		&discoveryv1.EndpointSlice{}:    only,
		&policyv1.PodDisruptionBudget{}: only,
		&networkingv1.NetworkPolicy{}:   only,
		&corev1.Node{}:                  {Transform: withoutDetails},
	}, nil
}

// indexed are the kinds that have scope.ClusterIndex.
var indexed = []client.Object{&corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &corev1.ConfigMap{}, &discoveryv1.EndpointSlice{}}

func clusterOf(o client.Object) []string { return []string{o.GetLabels()[v1alpha1.LabelCluster]} }

func addIndexes(ctx context.Context, caches client.FieldIndexer) error {
	for _, kind := range indexed {
		if err := caches.IndexField(ctx, kind, scope.ClusterIndex, clusterOf); err != nil {
			return fmt.Errorf("index %T by cluster: %w", kind, err)
		}
	}
	return nil
}

// withoutDetails keeps of a node its labels, its size, and whether it is ready and takes pods. The list of the images on it alone has tens of
// kilobytes.
func withoutDetails(object any) (any, error) {
	node, ok := object.(*corev1.Node)
	if !ok {
		return object, nil // the last known state of a deleted one
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: node.Name, UID: node.UID, ResourceVersion: node.ResourceVersion, Labels: node.Labels},
		Spec:       corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints},
		Status:     corev1.NodeStatus{Conditions: node.Status.Conditions, Allocatable: node.Status.Allocatable},
	}, nil
}
