package desired

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// growsWithin is how long a volume may take to grow before somebody has to do something about it. Most take seconds.
const growsWithin = 5 * time.Minute

// GrowTo returns the update that makes a claim as large as the spec asks for; nil when it is large enough, or has no
// volume that could grow. The update notes when the size was asked for, also if somebody else has asked for it.
//
// A volume never shrinks. But one that has failed to grow can be asked to grow less far, so that a size which the
// storage cannot give is not asked for until the end of days. The API server accepts only what is more than the volume
// has. So whoever goes back to the present size gets one byte more, which the storage may round up.
func GrowTo(c *v1alpha1.LockstepCluster, claim *corev1.PersistentVolumeClaim, now time.Time) *corev1.PersistentVolumeClaim {
	asked, has := claim.Spec.Resources.Requests[corev1.ResourceStorage], claim.Status.Capacity[corev1.ResourceStorage]
	size := c.Spec.Storage.Size
	if size.IsZero() {
		return nil // the caller states the size that the memory asks for
	}
	if size.Cmp(asked) < 0 && FailsToGrow(claim, now) != "" {
		if least := *resource.NewQuantity(has.Value()+1, resource.BinarySI); size.Cmp(least) < 0 {
			size = least
		}
	} else if size.Cmp(asked) < 0 {
		return nil
	}
	_, noted := askedSince(claim)
	if claim.Spec.VolumeName == "" || size.Cmp(asked) == 0 && (noted || !unanswered(claim)) {
		return nil
	}
	grown := claim.DeepCopy()
	grown.Spec.Resources.Requests[corev1.ResourceStorage] = size
	metav1.SetMetaDataAnnotation(&grown.ObjectMeta, v1alpha1.AnnotationGrowth, size.String()+since+now.UTC().Format(time.RFC3339))
	return grown
}

// since stands between the size and the time in v1alpha1.AnnotationGrowth.
const since = " since "

// askedSince is since when a claim has asked for its present size; noted is false when the operator has not noted that.
func askedSince(claim *corev1.PersistentVolumeClaim) (at time.Time, noted bool) {
	text, when, _ := strings.Cut(claim.Annotations[v1alpha1.AnnotationGrowth], since)
	size, err := resource.ParseQuantity(text)
	if err != nil || size.Cmp(claim.Spec.Resources.Requests[corev1.ResourceStorage]) != 0 {
		return time.Time{}, false
	}
	at, err = time.Parse(time.RFC3339, when)
	return at, err == nil
}

// unanswered reports whether a claim asks for more than its volume has, and the storage has said nothing about it.
func unanswered(claim *corev1.PersistentVolumeClaim) bool {
	asked, has := claim.Spec.Resources.Requests[corev1.ResourceStorage], claim.Status.Capacity[corev1.ResourceStorage]
	return !has.IsZero() && has.Cmp(asked) < 0 && !slices.ContainsFunc([]corev1.PersistentVolumeClaimConditionType{
		corev1.PersistentVolumeClaimResizing, corev1.PersistentVolumeClaimFileSystemResizePending,
		corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError,
	}, func(kind corev1.PersistentVolumeClaimConditionType) bool { return claimCondition(claim, kind) != nil })
}

// FailsToGrow returns why the volume of a claim does not get the size that the claim asks for; empty when it has that
// size, or is on the way to it.
func FailsToGrow(claim *corev1.PersistentVolumeClaim, now time.Time) string {
	asked, has := claim.Spec.Resources.Requests[corev1.ResourceStorage], claim.Status.Capacity[corev1.ResourceStorage]
	if has.IsZero() || has.Cmp(asked) >= 0 {
		return ""
	}
	for _, kind := range []corev1.PersistentVolumeClaimConditionType{corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError} {
		if failed := claimCondition(claim, kind); failed != nil {
			return failed.Message
		}
	}
	switch claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage] {
	case corev1.PersistentVolumeClaimControllerResizeInfeasible, corev1.PersistentVolumeClaimNodeResizeInfeasible:
		return "the storage cannot give it that size"
	}
	for _, kind := range []corev1.PersistentVolumeClaimConditionType{corev1.PersistentVolumeClaimResizing, corev1.PersistentVolumeClaimFileSystemResizePending} {
		if begun := claimCondition(claim, kind); begun != nil && now.Sub(begun.LastTransitionTime.Time) >= 2*growsWithin {
			return fmt.Sprintf("it takes longer than %v, and the events of the claim may say why: kubectl describe pvc --namespace %s %s", 2*growsWithin, claim.Namespace, claim.Name)
		}
	}
	if at, noted := askedSince(claim); noted && unanswered(claim) && now.Sub(at) >= growsWithin {
		return fmt.Sprintf("the storage has not begun within %v, so its driver may have no resizer: kubectl describe pvc --namespace %s %s", growsWithin, claim.Namespace, claim.Name)
	}
	return ""
}

// GrowsWithNewPod reports whether the volume of a claim is larger already, and its file system waits for a new pod:
// some storage cannot do that while the volume is mounted. A pod that began later has not helped, and is left alone.
func GrowsWithNewPod(claim *corev1.PersistentVolumeClaim, pod *corev1.Pod, now time.Time) bool {
	if claim == nil {
		return false
	}
	waits := claimCondition(claim, corev1.PersistentVolumeClaimFileSystemResizePending)
	return waits != nil && now.Sub(waits.LastTransitionTime.Time) >= growsWithin && pod.CreationTimestamp.Before(&waits.LastTransitionTime)
}

// claimCondition is the condition of a claim if it is true; nil otherwise.
func claimCondition(claim *corev1.PersistentVolumeClaim, kind corev1.PersistentVolumeClaimConditionType) *corev1.PersistentVolumeClaimCondition {
	for i := range claim.Status.Conditions {
		if one := &claim.Status.Conditions[i]; one.Type == kind && one.Status == corev1.ConditionTrue {
			return one
		}
	}
	return nil
}
