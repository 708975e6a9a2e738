package backup

import (
	"errors"
	"net"
	"slices"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
)

// Annotations of an archiver's pod.
const (
	// annotationReplaces names a pod that is outdated although it has the right settings.
	annotationReplaces = "lockstep.dev/replaces"
	// annotationAvoids names the primary's node at its creation. If it runs there all the same, it had no better choice.
	annotationAvoids = "lockstep.dev/avoids-node"
)

// Weights of the nodes to avoid. The scheduler still takes a lost node for a good one, so that weighs most.
const (
	weightSilent  = 100
	weightPrimary = 25
)

// silent reports whether a call has had no reply at all. A refusal comes from a node that runs, whose kubelet
// restarts the archiver.
func silent(err error) bool {
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout() || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}

// successor is the pod to start beside an archiver that is silent, or that would be lost together with the primary;
// nil if it can stay. Kubernetes takes most of a minute to notice a lost node.
func successor(c *v1alpha1.LockstepCluster, wanted, current, primary *corev1.Pod, got answer) *corev1.Pod {
	next, node := placed(wanted, primary), current.Spec.NodeName
	next.Annotations[annotationReplaces] = current.Name
	switch {
	case silent(got.unavailable):
		avoid(next, node, weightSilent)
		return next
	case got.works() && !lifecycle.Paused(c) && c.Status.Failover == nil && node == next.Annotations[annotationAvoids] && node != current.Annotations[annotationAvoids]:
		return next
	}
	return nil
}

// placed is the wanted pod, kept off the node of the primary, which may be nil.
func placed(wanted, primary *corev1.Pod) *corev1.Pod {
	pod := wanted.DeepCopy()
	if primary != nil {
		pod.Annotations[annotationAvoids] = primary.Spec.NodeName
		avoid(pod, primary.Spec.NodeName, weightPrimary)
	}
	return pod
}

// avoid only states a preference: there may be no other node.
func avoid(pod *corev1.Pod, node string, weight int32) {
	if node == "" {
		return
	}
	if pod.Spec.Affinity == nil {
		pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}
	}
	preferred := &pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	*preferred = append(*preferred, corev1.PreferredSchedulingTerm{Weight: weight, Preference: corev1.NodeSelectorTerm{
		MatchFields: []corev1.NodeSelectorRequirement{{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}}},
	}})
}

func replaces(next, pod *corev1.Pod) bool {
	name, ok := next.Annotations[annotationReplaces]
	return ok && name == pod.Name
}

func replaced(pod *corev1.Pod, among []*corev1.Pod) bool {
	return slices.ContainsFunc(among, func(next *corev1.Pod) bool { return next.DeletionTimestamp == nil && replaces(next, pod) })
}
