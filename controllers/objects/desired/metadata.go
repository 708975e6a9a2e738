package desired

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// ManagedBy is the operator's name in labels. It does not touch EndpointSlices
// without this label.
const ManagedBy = "lockstep-operator"

const (
	labelName      = "app.kubernetes.io/name"
	labelInstance  = "app.kubernetes.io/instance"
	labelComponent = "app.kubernetes.io/component"
	labelManagedBy = "app.kubernetes.io/managed-by"
)

// Components, as app.kubernetes.io/component.
const (
	ComponentServer        = "server"
	ComponentConfiguration = "configuration"
	ComponentCertificates  = "certificates"
	ComponentCredentials   = "credentials"
)

// Labels of every object that belongs to the cluster.
func Labels(c *v1alpha1.LockstepCluster, component string) map[string]string {
	return map[string]string{
		labelName:             "lockstep",
		labelInstance:         c.Name,
		labelComponent:        component,
		labelManagedBy:        ManagedBy,
		v1alpha1.LabelCluster: c.Name,
	}
}

// PodLabels select the cluster's pods, whatever their role.
func PodLabels(c *v1alpha1.LockstepCluster) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: c.Name, labelComponent: ComponentServer}
}

// Selector is PodLabels in the form that the scale sub-resource shows.
func Selector(c *v1alpha1.LockstepCluster) string {
	return labels.SelectorFromSet(PodLabels(c)).String()
}

// object is the metadata of an object that the cluster owns: Kubernetes deletes it
// with the cluster.
func object(c *v1alpha1.LockstepCluster, name, component string) metav1.ObjectMeta {
	meta := ownObject(c, name, component)
	inherit(&meta, c.Spec.InheritedMetadata)
	return meta
}

// ownObject is the same without inherited metadata.
func ownObject(c *v1alpha1.LockstepCluster, name, component string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name:            name,
		Namespace:       c.Namespace,
		Labels:          Labels(c, component),
		OwnerReferences: []metav1.OwnerReference{Owner(c)},
	}
}

// Owner is the reference from an object to its cluster.
func Owner(c *v1alpha1.LockstepCluster) metav1.OwnerReference {
	return *metav1.NewControllerRef(c, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
}

// Owns reports whether an object is the cluster's own. Besides those that it controls, these are objects that the
// operator has made for a cluster of this name and that have no owner any more: tools that restore a backup leave the
// owners out, and a deletion with --cascade=orphan removes them.
func Owns(c *v1alpha1.LockstepCluster, object metav1.Object) bool {
	if owner := metav1.GetControllerOf(object); owner != nil {
		return owner.UID == c.UID
	}
	has := object.GetLabels()
	return has[labelManagedBy] == ManagedBy && has[v1alpha1.LabelCluster] == c.Name && object.GetDeletionTimestamp() == nil
}

func with[M ~map[K]V, K comparable, V any](base, more M) M {
	if len(base) == 0 {
		return maps.Clone(more)
	}
	merged := maps.Clone(base)
	maps.Copy(merged, more)
	return merged
}
