package desired

import (
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// DisruptionBudget lets a drain take one instance at a time.
//
// It sets how many must stay, because a budget of how many may go works only where
// the disruption controller can find the cluster's scale. A cluster of one instance
// can be drained: a budget of one would block the drain for ever. A voter
// that is scaled away counts until it has left: the writes may need it.
//
// While the cluster cannot spare any one of its instances, all must stay. The operator then leaves one pod that can be spared
// out of the selector.
func DisruptionBudget(c *v1alpha1.LockstepCluster) *policyv1.PodDisruptionBudget {
	stay := intstr.FromInt32(max(c.Spec.Instances, int32(len(c.Status.Voters)), 1) - 1)
	if c.Status.EvictionsBlocked {
		stay.IntVal++
	}
	// An instance that is not ready may hold the only copy of its data, as a primary does that runs one slow script.
	unhealthy := policyv1.IfHealthyBudget
	if stay.IntVal == 0 {
		unhealthy = policyv1.AlwaysAllow // the API server would never evict the only instance while it is not ready
	}
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: object(c, BudgetName(c.Name), ComponentServer),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable:               &stay,
			Selector:                   &metav1.LabelSelector{MatchLabels: PodLabels(c)},
			UnhealthyPodEvictionPolicy: &unhealthy,
		},
	}
}
