package desired

import (
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Evictions is what the cluster's disruption budget has to allow.
type Evictions struct {
	// Blocked is status.evictionsBlocked. Without it, any one instance may go.
	Blocked bool
	// Except names the instance that may go although evictions are blocked; empty when there is none.
	Except string
	// Surplus is how many pods still run beyond the instances of the spec and the voters. Kubernetes counts those pods as healthy too.
	Surplus int32
}

// DisruptionBudget is the budget by the status alone.
func DisruptionBudget(c *v1alpha1.LockstepCluster) *policyv1.PodDisruptionBudget {
	return Evictions{Blocked: c.Status.EvictionsBlocked}.Budget(c)
}

// Budget lets a drain take one instance at a time.
//
// It sets how many must stay, because a budget of how many may go works only where
// the disruption controller can find the cluster's scale. A cluster of one instance
// can be drained: a budget of one would block the drain for ever. A voter
// that is scaled away counts until it has left: the writes may need it.
//
// While the cluster cannot spare any one of its instances, all must stay, and the one pod that may go is left out of the selector.
// A second budget for that pod is not possible: the two would not change at the same moment, and the API server answers with an
// error for a pod that two budgets select.
func (e Evictions) Budget(c *v1alpha1.LockstepCluster) *policyv1.PodDisruptionBudget {
	stay := intstr.FromInt32(max(c.Spec.Instances, int32(len(c.Status.Voters)), 1) + e.Surplus - 1)
	if e.Blocked {
		stay.IntVal++
	}
	selector := &metav1.LabelSelector{MatchLabels: PodLabels(c)}
	if e.Except != "" {
		selector.MatchExpressions = []metav1.LabelSelectorRequirement{
			{Key: v1alpha1.LabelInstance, Operator: metav1.LabelSelectorOpNotIn, Values: []string{e.Except}},
		}
	}
	// An instance that is not ready may hold the only copy of its data, as a primary does that runs one slow script.
	unhealthy := policyv1.IfHealthyBudget
	if stay.IntVal == 0 {
		unhealthy = policyv1.AlwaysAllow // the API server would never evict the only instance while it is not ready
	}
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: object(c, BudgetName(c.Name), ComponentServer),
		Spec:       policyv1.PodDisruptionBudgetSpec{MinAvailable: &stay, Selector: selector, UnhealthyPodEvictionPolicy: &unhealthy},
	}
}
