package desired

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

// Claim is an instance's volume claim; nil when the cluster's storage is
// ephemeral. An instance keeps its data when its pod is replaced, and by default also
// when the cluster is deleted.
//
// It does not have the label app.kubernetes.io/instance: Argo CD takes an object without an owner
// for its own if that label names one of its applications, and deletes it because it is not in Git.
func Claim(c *v1alpha1.LockstepCluster, instance string) *corev1.PersistentVolumeClaim {
	if c.Spec.Storage.Ephemeral {
		return nil
	}
	meta := object(c, ClaimName(instance), ComponentServer)
	meta.Labels[v1alpha1.LabelInstance] = instance
	delete(meta.Labels, labelInstance)
	meta.Annotations = with(meta.Annotations, map[string]string{v1alpha1.AnnotationMadeFor: string(c.UID), annotationClass: className(c.Spec.Storage.ClassName)})
	labelShard(c, &meta)
	if !ownsClaims(c) {
		meta.OwnerReferences = nil
	}
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: meta,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: c.Spec.Storage.ClassName,
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: claimSize(c)},
			},
		},
	}
}

// ownsClaims reports whether Kubernetes is to delete the claims with the cluster. A deletion in the foreground would take
// those of a shard in spite of its finalizer, so its set deletes them instead.
func ownsClaims(c *v1alpha1.LockstepCluster) bool {
	return c.Spec.Storage.WhenDeleted == v1alpha1.DeleteClaims && !c.Protected()
}

// claimSize is the spec's, or else large enough to hold the data three times.
func claimSize(c *v1alpha1.LockstepCluster) resource.Quantity {
	const gi, most = 1 << 30, 1 << 60 // more would overflow
	size := c.Spec.VolumeSize()
	plan, _ := planMemory(sized.InForce(c))
	need := 3*min(plan.data, most) + min(c.Spec.Replication.Backlog.Disk.Value(), most)
	if !c.Spec.Storage.Size.IsZero() || c.Spec.Storage.Ephemeral || need <= size.Value() {
		return size
	}
	return *resource.NewQuantity((need+gi-1)/gi*gi, resource.BinarySI)
}

// LargestEphemeralSnapshot is the size in bytes of the snapshots that ephemeral storage has room
// for. It is at least the memory limit: all instances save the same data, so the kubelet would
// evict all of them if a user raised only that limit, and the data would be gone.
func LargestEphemeralSnapshot(c *v1alpha1.LockstepCluster) int64 {
	c = sized.Base(c)
	size := c.Spec.VolumeSize()
	return max(size.Value(), c.Spec.Resources.Limits.Memory().Value())
}

// made reports whether the operator has made a claim. A claim that it has only adopted
// lacks this label.
func made(claim *corev1.PersistentVolumeClaim) bool { return claim.Labels[labelManagedBy] == ManagedBy }

// BeginsEmpty reports whether the volume that a claim will get is empty. A claim that
// the operator did not make, or that is filled from a snapshot, may bring data. So may one
// with a selector: a tool such as Velero restores the claim with the operator's labels, and has
// it wait for the volume that it is still filling.
func BeginsEmpty(claim *corev1.PersistentVolumeClaim) bool {
	return made(claim) && claim.Spec.DataSource == nil && claim.Spec.DataSourceRef == nil && claim.Spec.Selector == nil
}

// Adopted returns the update that makes an existing claim the instance's; nil when
// it already is. The claim gets the labels by which the operator finds it.
// Kubernetes deletes it with the cluster only if the operator has made it, its data
// is the cluster's, and the spec asks for that.
func Adopted(c *v1alpha1.LockstepCluster, instance string, claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolumeClaim {
	next := claim.DeepCopy()
	if next.Labels == nil {
		next.Labels = map[string]string{}
	}
	next.Labels[v1alpha1.LabelCluster], next.Labels[v1alpha1.LabelInstance] = c.Name, instance
	if made(claim) {
		delete(next.Labels, labelInstance) // earlier versions of the operator had set it
		if _, noted := next.Annotations[annotationClass]; !noted {
			metav1.SetMetaDataAnnotation(&next.ObjectMeta, annotationClass, className(c.Spec.Storage.ClassName))
		}
	}
	inherit(&next.ObjectMeta, c.Spec.InheritedMetadata)
	labelShard(c, &next.ObjectMeta)
	owned := metav1.IsControlledBy(claim, c)
	// A cluster that is deleted before it has gone on with the data on a claim must not take that data along.
	ofShard := next.Labels[v1alpha1.LabelShardSet] != "" && c.ShardSet() == ""
	itsData := owned || MadeFor(c, claim) || (!BeforeFirstPrimary(c) && !ofShard)
	switch wanted := made(claim) && ownsClaims(c) && itsData; {
	case wanted && metav1.GetControllerOf(claim) == nil:
		next.OwnerReferences = append(next.OwnerReferences, Owner(c))
	case !wanted && owned:
		next.OwnerReferences = slices.DeleteFunc(next.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID })
	}
	if equality.Semantic.DeepEqual(claim.ObjectMeta, next.ObjectMeta) {
		return nil
	}
	return next
}

// annotationClass on a claim is spec.storage.className when the operator created or first saw it. Only a change of
// the spec moves data: a claim may have another class because it was restored, or by a webhook.
const annotationClass = "lockstep.dev/storage-class"

func className(name *string) string {
	if name == nil {
		return ""
	}
	return *name
}

// Replaceable reports whether the operator may delete a claim to give its instance another one.
func Replaceable(claim *corev1.PersistentVolumeClaim) bool { return claim != nil && made(claim) }

// ClassChanged reports whether a claim has to be replaced because the spec names another storage class now. A
// class that was taken out of the spec counts only for a claim without a volume: it may be the default one.
func ClassChanged(c *v1alpha1.LockstepCluster, claim *corev1.PersistentVolumeClaim) bool {
	if !Replaceable(claim) {
		return false
	}
	want := className(c.Spec.Storage.ClassName)
	was, noted := claim.Annotations[annotationClass]
	return noted && was != want && className(claim.Spec.StorageClassName) != want && (want != "" || claim.Spec.VolumeName == "")
}

// MadeFor reports whether the operator has made a claim for this very cluster, and not for an earlier one of its
// name. Its volume was empty then.
func MadeFor(c *v1alpha1.LockstepCluster, claim *corev1.PersistentVolumeClaim) bool {
	return BeginsEmpty(claim) && c.UID != "" && claim.Annotations[v1alpha1.AnnotationMadeFor] == string(c.UID)
}

// AsksForAnother returns in which way a claim asks for another volume than the spec does, if it has none yet; empty
// when it does not. Such a claim is left from a cluster that was created with a mistake, and may never get a volume.
func AsksForAnother(c *v1alpha1.LockstepCluster, claim *corev1.PersistentVolumeClaim) string {
	if !BeginsEmpty(claim) || claim.Spec.VolumeName != "" {
		return ""
	}
	if class, want := claim.Spec.StorageClassName, c.Spec.Storage.ClassName; class != nil && want != nil && *class != *want {
		return fmt.Sprintf("the storage class %q, and spec.storage for %q", *class, *want)
	}
	if size := claim.Spec.Resources.Requests[corev1.ResourceStorage]; !c.Spec.Storage.Size.IsZero() && size.Cmp(c.Spec.Storage.Size) > 0 {
		return fmt.Sprintf("%v, and spec.storage for %v", &size, &c.Spec.Storage.Size)
	}
	return ""
}
