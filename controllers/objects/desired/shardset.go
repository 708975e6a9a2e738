package desired

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// AsCluster is a set as the builders of Secrets and Services see it: to applications it looks like one cluster.
// What they return has to go through GiveToSet.
func AsCluster(set *v1alpha1.LockstepShardSet) *v1alpha1.LockstepCluster {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: set.Namespace, Name: set.Name}}
	c.Spec = templateFor(set, c)
	return c
}

// GiveToSet makes an object the set's own. The label of the cluster stays without a value, since the caches select by it.
func GiveToSet(set *v1alpha1.LockstepShardSet, meta *metav1.ObjectMeta) {
	ownedBySet(set, meta)
	meta.Labels[v1alpha1.LabelCluster] = ""
}

func ownedBySet(set *v1alpha1.LockstepShardSet, meta *metav1.ObjectMeta) {
	metav1.SetMetaDataLabel(meta, v1alpha1.LabelShardSet, set.Name)
	if !metav1.IsControlledBy(meta, set) {
		others := slices.DeleteFunc(meta.OwnerReferences, func(r metav1.OwnerReference) bool { return r.Controller != nil && *r.Controller })
		meta.OwnerReferences = append(others, *metav1.NewControllerRef(set, v1alpha1.GroupVersion.WithKind(v1alpha1.ShardSetKind)))
	}
}

// SeedService leads to the primaries of all shards.
func SeedService(set *v1alpha1.LockstepShardSet) *corev1.Service {
	service := ReadWriteService(AsCluster(set))
	GiveToSet(set, &service.ObjectMeta)
	return service
}

// SetSelector selects the primaries of a set, in the form that the scale subresource shows. An autoscaler multiplies
// its ratio by the number of selected pods, and takes the result for a number of shards.
func SetSelector(set *v1alpha1.LockstepShardSet) string {
	primaries := setPodLabels(set.Name)
	primaries[v1alpha1.LabelRole] = v1alpha1.RoleLabelPrimary
	return labels.SelectorFromSet(primaries).String()
}

func setPodLabels(set string) map[string]string {
	return map[string]string{v1alpha1.LabelShardSet: set, labelComponent: ComponentServer}
}

// MadeByOperator reports whether the operator has created an object, for whichever cluster or set.
func MadeByOperator(object metav1.Object) bool {
	return object.GetLabels()[labelManagedBy] == ManagedBy
}
