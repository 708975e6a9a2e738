package backup

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/podmemory"
)

// addDrillMemory gives a drill's pod the memory that earlier attempts of the same drill have lacked.
func (r *Controller) addDrillMemory(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	for range r.doublingsOf(c) {
		podmemory.Double(&pod.Spec.Containers[0])
	}
}

// retryWithMoreMemory reports whether a drill that has ended is repeated in a larger pod instead of being reported.
// The archive can hold more data than the cluster's present limit does, which is no fault of the backup.
func (r *Controller) retryWithMoreMemory(c *v1alpha1.LockstepCluster, ended *corev1.Pod) bool {
	key, limit := client.ObjectKeyFromObject(c), ended.Spec.Containers[0].Resources.Limits.Memory()
	exit := containerOf(ended, desired.ComponentDrill).State.Terminated
	if exit != nil && exit.Reason == "OOMKilled" && !limit.IsZero() {
		// The count follows from the pod, so that a pod which is seen twice counts once.
		larger := desired.DrillPod(c, r.Pods).Spec.Containers[0]
		for doublings := 1; doublings <= podmemory.MaxDoublings; doublings++ {
			podmemory.Double(&larger)
			if larger.Resources.Limits.Memory().Cmp(*limit) > 0 {
				r.drillDoublings.Store(key, doublings)
				return true
			}
		}
	}
	r.drillDoublings.Delete(key)
	return false
}

func (r *Controller) doublingsOf(c *v1alpha1.LockstepCluster) int {
	stored, _ := r.drillDoublings.Load(client.ObjectKeyFromObject(c))
	doublings, _ := stored.(int)
	return doublings
}
