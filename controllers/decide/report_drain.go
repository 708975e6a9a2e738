package decide

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// drainable returns the condition Drainable, for an instance on a cordoned node that cannot be spared.
func (rp report) drainable(held Member) metav1.Condition {
	why := "there is no settled primary; the condition PrimaryAvailable says why"
	if rp.facts.primaryActs() && rp.status.Failover == nil && !leaving(rp.primary) {
		var remedies []string
		rd := redundancyOf(rp.facts)
		for _, m := range rd.awaitedInsteadOf(held) {
			remedies = append(remedies, standInWords(rd, m))
		}
		why = "too few other instances can hold the writes: " + strings.Join(remedies, "; ")
	}
	return condition(v1alpha1.ConditionDrainable, false, v1alpha1.ReasonInstanceNeeded,
		"the node %s cannot be drained yet, and the eviction of %s is refused, because %s. "+
			"To drain it anyway, which may stop writes: kubectl delete pod %s -n %s",
		held.Pod.Node, held.Name, why, held.Name, rp.cluster.Namespace)
}

// standInWords says what a replica lacks to stand in for another instance.
func standInWords(rd redundancy, m Member) string {
	switch {
	case m.Pod.Unschedulable != "":
		return m.Name + " has no node, so uncordon the node of its volume or add a node"
	case m.Pod.NodeLost:
		return m.Name + " waits for its node " + m.Pod.Node + " to be ready"
	case !hasLivePod(m) || leaving(m):
		return m.Name + " has to start again"
	case rd.receives(m):
		return m.Name + " has to catch up"
	}
	return m.Name + " has to be a healthy, connected replica again, and status.members has its state"
}

func namesOf(members []Member) (names []string) {
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names
}
