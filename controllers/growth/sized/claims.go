package sized

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// OfflineAdvice is the remedy for storage that expands only offline, where the operator cannot spare an instance.
const OfflineAdvice = "the storage expands a volume only while no pod uses it: " +
	"put one instance at a time into spec.fencedInstances until its claim has grown"

// ExpandsOnlyOffline reports whether the storage refuses to expand a volume because a pod uses it. CSI prescribes the
// code FailedPrecondition for that, and Kubernetes shows the code only within a message.
func ExpandsOnlyOffline(claim *corev1.PersistentVolumeClaim) bool {
	smaller := claim.Status.Capacity.Storage().Cmp(*claim.Spec.Resources.Requests.Storage()) < 0
	inUse := slices.ContainsFunc(claim.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
		return c.Type == corev1.PersistentVolumeClaimControllerResizeError && c.Status == corev1.ConditionTrue &&
			strings.Contains(c.Message, "FailedPrecondition")
	})
	return smaller && inUse && !AwaitsMount(claim)
}

// AwaitsMount reports whether the storage has expanded a volume, and the node has yet to expand its file system.
func AwaitsMount(claim *corev1.PersistentVolumeClaim) bool {
	_, awaits := AwaitsMountSince(claim)
	return awaits
}

// AwaitsMountSince is AwaitsMount, and also returns when the wait began.
func AwaitsMountSince(claim *corev1.PersistentVolumeClaim) (since time.Time, awaits bool) {
	for _, c := range claim.Status.Conditions {
		if c.Type == corev1.PersistentVolumeClaimFileSystemResizePending && c.Status == corev1.ConditionTrue {
			return c.LastTransitionTime.Time, true
		}
	}
	return time.Time{}, false
}
