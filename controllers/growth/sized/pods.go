package sized

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A pod's memory limit does not show who has chosen it: admission and other autoscalers change limits too. These
// annotations record the operator's part, in bytes.
const (
	// annotationRequestedLimit is the limit that the operator has requested for the cluster's present data.
	annotationRequestedLimit = "lockstep.dev/requested-memory-limit"
	// annotationLoadLimit is a higher limit that the pod was created with, in order to load the data on an old claim.
	annotationLoadLimit = "lockstep.dev/load-memory-limit"
)

// RequestedLimit is the limit that the operator has requested for a pod. It is 0 for a pod that has simply got the spec's
// limit, and for a pod of release 0.5.0.
func RequestedLimit(pod *corev1.Pod) int64 { return annotatedBytes(pod, annotationRequestedLimit) }

// SetRequestedLimit records the result of RequestedLimit.
func SetRequestedLimit(pod *corev1.Pod, limit int64) {
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, annotationRequestedLimit, strconv.FormatInt(limit, 10))
}

// LoadLimit is the limit that a pod has got in order to load an old claim, or 0.
func LoadLimit(pod *corev1.Pod) int64 { return annotatedBytes(pod, annotationLoadLimit) }

// SetLoadLimit records the result of LoadLimit.
func SetLoadLimit(pod *corev1.Pod, limit int64) {
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, annotationLoadLimit, strconv.FormatInt(limit, 10))
}

// ForgetLimits removes both records from a pod.
func ForgetLimits(pod *corev1.Pod) {
	delete(pod.Annotations, annotationRequestedLimit)
	delete(pod.Annotations, annotationLoadLimit)
}

// WithoutLoadLimit is the part of a pod's limit that maxmemory may follow. Memory for loading an old claim does not count:
// as a primary, the instance would otherwise take more data than its replicas can hold.
func WithoutLoadLimit(c *v1alpha1.LockstepCluster, pod *corev1.Pod, limit int64) int64 {
	if LoadLimit(pod) == 0 {
		return limit
	}
	return min(limit, InForce(c).Spec.Resources.Limits.Memory().Value())
}

func annotatedBytes(pod *corev1.Pod, key string) int64 {
	bytes, err := strconv.ParseInt(pod.Annotations[key], 10, 64)
	if err != nil {
		return 0
	}
	return max(bytes, 0)
}
