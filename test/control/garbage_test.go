package control

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The stand-in for Kubernetes' garbage collector, which a bare API server lacks.

// ownedKinds are what clusters and sets own.
var ownedKinds = []schema.GroupVersionKind{
	v1alpha1.GroupVersion.WithKind(v1alpha1.Kind),
	{Version: "v1", Kind: "Pod"}, {Version: "v1", Kind: "PersistentVolumeClaim"}, {Version: "v1", Kind: "Secret"},
	{Version: "v1", Kind: "ConfigMap"}, {Version: "v1", Kind: "Service"}, {Version: "v1", Kind: "ServiceAccount"},
	{Group: "discovery.k8s.io", Version: "v1", Kind: "EndpointSlice"}, {Group: "policy", Version: "v1", Kind: "PodDisruptionBudget"},
	{Group: "networking.k8s.io", Version: "v1", Kind: "NetworkPolicy"},
}

func (c *cluster) list(list client.ObjectList, options ...client.ListOption) {
	c.t.Helper()
	c.succeeds(stage.client.List(c.t.Context(), list, append(options, client.InNamespace(c.namespace))...))
}

func (c *cluster) eachOwned(visit func(object *metav1.PartialObjectMetadata, owner *metav1.OwnerReference)) {
	for _, kind := range ownedKinds {
		var list metav1.PartialObjectMetadataList
		list.SetGroupVersionKind(kind)
		c.list(&list)
		for _, object := range list.Items {
			if owner := metav1.GetControllerOf(&object); owner != nil {
				object.SetGroupVersionKind(kind)
				visit(&object, owner)
			}
		}
	}
}

// collectGarbage deletes the objects whose owner is gone, and reports whether it has deleted all that it found.
// The owners in living are known to exist.
func (c *cluster) collectGarbage(living map[types.UID]bool) (complete bool) {
	complete = true
	c.eachOwned(func(object *metav1.PartialObjectMetadata, owner *metav1.OwnerReference) {
		if living[owner.UID] || object.DeletionTimestamp != nil {
			return
		}
		// The owner may be newer than the last look.
		present := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: owner.APIVersion, Kind: owner.Kind}}
		key := client.ObjectKey{Namespace: c.namespace, Name: owner.Name}
		c.succeeds(client.IgnoreNotFound(stage.client.Get(c.t.Context(), key, present)))
		if present.UID == owner.UID {
			return
		}
		err := stage.client.Delete(c.t.Context(), object, client.Preconditions{ResourceVersion: &object.ResourceVersion})
		if apierrors.IsConflict(err) {
			complete = false
			return
		}
		c.succeeds(client.IgnoreNotFound(err))
	})
	return complete
}
