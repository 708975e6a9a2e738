package decide

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The report on modes Auto and Quorum.

// scalingBackHelps advises undoing a scale-down when writes are blocked, and the departing voter no longer counts towards the
// quorum; empty otherwise. After a change of the spec the voter can safely count again, because a write of the status that would
// still remove the voter then fails with a conflict.
func (rp report) scalingBackHelps(in *instance.Sync) string {
	leaver, ok := rp.facts.nextToLeave()
	if !ok || !leftOut(leaver, in) {
		return ""
	}
	return fmt.Sprintf("; %s is being removed by a scale-down, and no longer counts towards the quorum: "+
		"to have it count again, set spec.instances back to %d", leaver.Name, leaver.Ordinal)
}

// shrinkingWaits says which replicas have to connect before a scale-down can remove the next voter; empty when nothing is awaited.
func (rp report) shrinkingWaits() string {
	leaver, ok := rp.facts.nextToLeave()
	if !ok || !rp.upkeep.quorumNeeds(leaver) {
		return ""
	}
	var awaited []string
	for _, m := range rp.obs.Members {
		if m.Wanted && m.Name != rp.status.Primary && !rp.facts.linked(m) {
			awaited = append(awaited, m.Name)
		}
	}
	return fmt.Sprintf("%s is not removed until %d of the other replicas can acknowledge writes; disconnected from %s: %s",
		leaver.Name, rp.facts.wantedSync(), rp.status.Primary, strings.Join(awaited, ", "))
}

// connectedForQuorum counts the connected replicas whose acknowledgements the primary's quorum takes. primary.Sync must be set.
func connectedForQuorum(primary *instance.Status) (connected int) {
	for _, r := range primary.Replicas {
		connected += oneIf(r.State == instance.FeedOnline && slices.Contains(primary.Sync.Instances, r.InstanceID))
	}
	return connected
}

// quorumSatisfied returns the condition QuorumSatisfied: whether acknowledged writes are on as many replicas as the spec asks for.
func (rp report) quorumSatisfied() metav1.Condition {
	const kind = v1alpha1.ConditionQuorumSatisfied
	want, mode := rp.facts.wantedSync(), rp.cluster.Spec.Durability.ResolvedMode()
	if mode != v1alpha1.DurabilityAsync && rp.facts.followsOrigin() {
		return condition(kind, true, v1alpha1.ReasonQuorumNotAsked,
			"durability.mode %s begins with the cutover or the promotion: until then the source acknowledges the writes", mode)
	}
	if mode == v1alpha1.DurabilityAuto {
		return rp.words.autoSatisfied()
	}
	if bound := rp.facts.wantedPromise().maxLoss; bound > 0 {
		return condition(kind, true, v1alpha1.ReasonQuorumNotAsked,
			"a write is acknowledged when the primary has it; writes wait while the replicas lag by durability.maxLoss (%v)", bound)
	}
	if want == 0 && rp.cluster.Spec.Durability.MinSyncReplicas != nil {
		return condition(kind, false, v1alpha1.ReasonQuorumNotAsked,
			"durability.minSyncReplicas has no effect, and writes wait for no replica: "+
				"set durability.mode to Quorum or durability.maxLoss, or remove it")
	}
	if want == 0 {
		return condition(kind, true, v1alpha1.ReasonQuorumNotAsked,
			"durability.mode is Async: a write is acknowledged when the primary has it%s", rp.words.wayToAuto())
	}
	if !rp.facts.primaryActs() {
		return condition(kind, false, v1alpha1.ReasonNoPrimary, "there is no primary; the condition PrimaryAvailable says why")
	}
	in := rp.primary.View.Status.Sync
	if in == nil {
		return condition(kind, false, v1alpha1.ReasonQuorumUnsupported,
			"%s does not wait for replicas: it still replicates from a server outside the cluster",
			rp.status.Primary)
	}
	linked := connectedForQuorum(rp.primary.View.Status)
	switch asked := rp.cluster.Spec.Durability.MinSyncReplicas; {
	case in.Replicas > 0 && linked < in.Replicas:
		return condition(kind, false, v1alpha1.ReasonTooFewReplicas,
			"writes are blocked: %s has %d of the %d connected replicas that the quorum needs%s",
			rp.status.Primary, linked, in.Replicas, rp.scalingBackHelps(in))
	case asked != nil && int(*asked) > want:
		return condition(kind, false, v1alpha1.ReasonTooFewReplicas,
			"minSyncReplicas is %d, but only %d of the replicas have joined: "+
				"until more join, a write is acknowledged once it is on %d of them", *asked, len(rp.status.Voters)-1, in.Replicas)
	case int(rp.status.SyncReplicas) < want || in.Replicas < want:
		return condition(kind, false, v1alpha1.ReasonQuorumBegins,
			"quorum mode is starting: earlier writes have yet to reach %d of the replicas", want)
	}
	return rp.words.writesHeld(want)
}
