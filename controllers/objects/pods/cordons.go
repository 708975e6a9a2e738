package pods

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// drainTaints are the keys of the taints that announce a drain or the end of a machine. Other NoSchedule taints come and go
// under running pods, as Cilium's does at each restart of its agent.
var drainTaints = []string{
	"ToBeDeletedByClusterAutoscaler",
	"karpenter.sh/disrupted",
	"karpenter.sh/disruption",
	"cloud.google.com/impending-node-termination",
	"aws-node-termination-handler/spot-itn",
	"aws-node-termination-handler/scheduled-maintenance",
	"aws-node-termination-handler/asg-lifecycle-termination",
	"aws-node-termination-handler/rebalance-recommendation",
}

// NodeCordoned reports whether the pod will have to leave its node. Autoscalers do not cordon a node that they are about to
// drain, but taint it. Kubernetes' own taints are about something else, such as a node that is unreachable.
func NodeCordoned(c *v1alpha1.LockstepCluster, node *corev1.Node, pod *corev1.Pod) bool {
	return node.Spec.Unschedulable || isPreempted(node) || slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		evicts := taint.Effect == corev1.TaintEffectNoExecute && !strings.HasPrefix(taint.Key, "node.kubernetes.io/")
		announces := slices.Contains(drainTaints, taint.Key) || slices.Contains(c.Spec.Scheduling.DrainTaints, taint.Key)
		return (evicts || announces) && !isTolerated(taint, pod)
	})
}

// isPreempted reports whether AKS has announced the end of a spot node.
func isPreempted(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(condition corev1.NodeCondition) bool {
		return condition.Type == "PreemptionScheduled" && condition.Status == corev1.ConditionTrue
	})
}

func isTolerated(taint corev1.Taint, pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Tolerations, func(t corev1.Toleration) bool { return tolerates(t, taint) })
}

func tolerates(t corev1.Toleration, taint corev1.Taint) bool {
	comparesValues := t.Operator == "" || t.Operator == corev1.TolerationOpEqual
	valueFits := !comparesValues || t.Value == taint.Value
	return (t.Key == "" || t.Key == taint.Key) && (t.Effect == "" || t.Effect == taint.Effect) && valueFits
}
