package desired

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

const (
	// annotationResources on a pod names the resources that the operator has last asked for. Those of the pod itself
	// do not tell: a LimitRange adds to them, and an autoscaler may change them.
	annotationResources = "lockstep.dev/resources"
	// annotationResizeRefused names those that the API server has refused to give it in place.
	annotationResizeRefused = "lockstep.dev/resize-refused"
)

// resources are the spec's, with a small request for CPU and for memory where it says nothing about them. Without
// requests the server is the first to be starved or killed on a busy node.
func resources(c *v1alpha1.LockstepCluster) corev1.ResourceRequirements {
	c = sized.Base(c)
	r := *c.Spec.Resources.DeepCopy()
	requests := corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("100m"),
		corev1.ResourceMemory: *resource.NewQuantity(64<<20+c.Spec.BacklogBytes(), resource.BinarySI),
	}
	maps.Copy(requests, r.Limits) // as Kubernetes does when it creates a pod, but not when it resizes one
	maps.Copy(requests, r.Requests)
	r.Requests = requests
	return r
}

// StatedResources are the spec's as they stand, or the default requests if it has none at all.
func StatedResources(c *v1alpha1.LockstepCluster) corev1.ResourceRequirements {
	if r := sized.Base(c).Spec.Resources; len(r.Requests) > 0 || len(r.Limits) > 0 || len(r.Claims) > 0 {
		return r
	}
	return resources(c)
}

// resourcesHash has two parts: which resources there are, and how much of each. With autoscaling the memory is only a
// minimum, which a third part says, so that a pod that has grown differs from the spec once autoscaling is removed.
func resourcesHash(c *v1alpha1.LockstepCluster) string {
	hash := resourceNames(c) + "-" + revision(&corev1.Pod{Spec: corev1.PodSpec{Resources: new(resources(c))}})
	if sized.Autoscales(c) {
		return hash + "-minimum"
	}
	return hash
}

func resourceNames(c *v1alpha1.LockstepCluster) string {
	r := resources(c)
	return hash(fmt.Sprint(slices.Sorted(maps.Keys(r.Requests)), slices.Sorted(maps.Keys(r.Limits))))
}

// ResourcesChanged reports whether the spec's resources are other ones than the operator has asked for a pod.
func ResourcesChanged(c *v1alpha1.LockstepCluster, pod *corev1.Pod) bool {
	return pod.Annotations[annotationResources] != resourcesHash(c)
}

// Resizable reports whether to try a resize in place: only amounts have changed, and the memory limit is no lower.
// The kubelet counts the page cache against a lower one, and the primary would evict keys before any instance had
// shown that the data fits.
func Resizable(c *v1alpha1.LockstepCluster, pod *corev1.Pod) bool {
	limit, limited := resourcesFor(c, pod).Limits[corev1.ResourceMemory]
	return strings.HasPrefix(pod.Annotations[annotationResources], resourceNames(c)) && (!limited || limit.Value() >= MemoryLimit(pod))
}

// resourcesFor are the resources to give a running pod. One that autoscales keeps the memory limit that it has asked for.
func resourcesFor(c *v1alpha1.LockstepCluster, pod *corev1.Pod) corev1.ResourceRequirements {
	if !sized.Autoscales(c) {
		return resources(c)
	}
	return sized.WithMemory(c, resources(c), Server(pod).Resources.Limits.Memory().Value())
}

// Resized is a pod with the spec's resources, and with those that others have added.
func Resized(c *v1alpha1.LockstepCluster, pod *corev1.Pod) *corev1.Pod {
	next, want := pod.DeepCopy(), resourcesFor(c, pod)
	have := &Server(next).Resources
	have.Requests, have.Limits = with(have.Requests, want.Requests), with(have.Limits, want.Limits)
	return next
}

// NoteResize records on a pod whether the API server has accepted the spec's resources for it.
func NoteResize(c *v1alpha1.LockstepCluster, pod *corev1.Pod, accepted bool) {
	key := annotationResizeRefused
	if accepted {
		key = annotationResources
	}
	if accepted && !sized.Autoscales(c) {
		sized.ForgetLimits(pod) // the pod has the spec's limit now
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, key, resourcesHash(c))
}

// ResizeRefused reports whether it has refused them.
func ResizeRefused(c *v1alpha1.LockstepCluster, pod *corev1.Pod) bool {
	return pod.Annotations[annotationResizeRefused] == resourcesHash(c)
}

// MemoryLimit is the limit that a pod's server has to keep below, in bytes; 0 when there is none. During a resize
// it is the lower of the two.
func MemoryLimit(pod *corev1.Pod) int64 {
	const page = 64 << 10 // the kernel rounds a limit down to whole pages, which are this large at most
	limit := Server(pod).Resources.Limits.Memory().Value()
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name != ContainerName || s.Resources == nil {
			continue
		}
		if actual := s.Resources.Limits.Memory().Value(); actual > 0 && actual < limit-page {
			return actual
		}
	}
	return limit
}
