package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

// annotationConfig on a pod is the configuration file that has replaced the mounted one. A restarted server is sent
// it again, whatever has become of the spec or of the operator since.
const annotationConfig = "lockstep.dev/config"

// DeclaredConfig is that file; empty while the mounted one holds.
func DeclaredConfig(pod *corev1.Pod) string { return pod.Annotations[annotationConfig] }

// DeclareConfig records it on a pod.
func DeclareConfig(pod *corev1.Pod, file string) {
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, annotationConfig, file)
}

// LiveConfig is Config for a running pod: it divides the memory limit that the pod really has, in bytes, and has the
// backlog that the operator has grown.
func LiveConfig(c *v1alpha1.LockstepCluster, limit int64) string {
	live := withLimit(c, limit)
	backlog, grown := &live.Spec.Replication.Backlog, c.Status.Backlog
	if backlog.Memory.IsZero() {
		backlog.Memory = *resource.NewQuantity(grown.MemoryBytes, resource.BinarySI)
	}
	if backlog.Disk.IsZero() {
		backlog.Disk = *resource.NewQuantity(grown.DiskBytes, resource.BinarySI)
	}
	return Config(live)
}

// MemoryShares divides a memory limit as the spec asks: the bytes for data, which are 0 without a limit, those of
// the backlog before it has grown, wherever it is kept, and the most that the backlog could have.
func MemoryShares(c *v1alpha1.LockstepCluster, limit int64) (data, backlog, largestBacklog int64) {
	live := withLimit(c, limit)
	plan, _ := planMemory(live)
	return plan.data, live.Spec.BacklogBytes(), live.Spec.BacklogRoom()
}

// withLimit is a shallow copy of the cluster with as much of a pod's memory limit as may be used.
func withLimit(c *v1alpha1.LockstepCluster, limit int64) *v1alpha1.LockstepCluster {
	live := *sized.Base(c)
	limit = sized.Usable(c, limit)
	live.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(limit, resource.BinarySI)}
	return &live
}
