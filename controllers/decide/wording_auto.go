package decide

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// wayToAuto continues the message of a plain Async cluster that has replicas, which would keep its writes in mode Auto.
func (wd wording) wayToAuto() string {
	if wd.facts.singleInstance() || wd.facts.followsOrigin() {
		return ""
	}
	return ", and a failover can lose it. To lose none, at the price of a round trip to a replica for each write: " +
		wd.durabilityCommand(`{"mode":"Auto"}`)
}

// autoSatisfied is the condition QuorumSatisfied in mode Auto.
func (wd wording) autoSatisfied() metav1.Condition {
	const kind = v1alpha1.ConditionQuorumSatisfied
	have, want := int(wd.status.SyncReplicas), int(wd.cluster.Spec.Instances)/2
	switch target := wd.status.SyncTarget; {
	case want == 0:
		return condition(kind, true, v1alpha1.ReasonQuorumNotAsked,
			"the cluster has one instance, so a write is acknowledged when that has it")
	case !wd.facts.primaryActs():
		return condition(kind, false, v1alpha1.ReasonNoPrimary, "there is no primary; the condition PrimaryAvailable says why")
	case have == 0 && (target == nil || target.Replicas > 0):
		return condition(kind, false, v1alpha1.ReasonPrimaryAlone, "earlier writes have yet to reach a replica of %s", wd.status.Primary)
	case have == 0:
		keeps := "its volume"
		if wd.cluster.Spec.Storage.Ephemeral {
			keeps = "its memory"
		}
		return condition(kind, false, v1alpha1.ReasonPrimaryAlone,
			"no replica has kept up with %s since %s, so only %s has the new writes; the condition ReplicationHealthy says why",
			wd.status.Primary, target.Since.UTC().Format(time.RFC3339), keeps)
	case have < want:
		return condition(kind, false, v1alpha1.ReasonTooFewReplicas,
			"each acknowledged write is on %s and on %d of its replicas instead of %d, because no more are in reach",
			wd.status.Primary, have, want)
	}
	return wd.writesHeld(have)
}

func (wd wording) writesHeld(replicas int) metav1.Condition {
	return condition(v1alpha1.ConditionQuorumSatisfied, true, v1alpha1.ReasonWritesHeld,
		"each acknowledged write is on %s and on at least %d of its replicas", wd.status.Primary, replicas)
}
