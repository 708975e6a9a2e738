package decide

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// What follows from replicas that lag: writers wait, and a failover could lose more.

var lagReasons = []string{v1alpha1.ReasonReplicasLag, v1alpha1.ReasonReplicasStale, v1alpha1.ReasonLinkTooSlow}

// laggingReplicas names the replicas that lack writes of instance.LagsAfter ago. They stay listed until their lag has halved.
func (rp report) laggingReplicas() (names []string) {
	primary, limit := rp.primary.View.Status, instance.LagsAfter
	if slices.Contains(lagReasons, replicationReason(rp.status)) {
		limit /= 2
	}
	allLag := primary.Recency != nil && primary.Recency.UnreplicatedMillis >= limit.Milliseconds()
	for _, m := range rp.obs.Members {
		if !m.Wanted || m.Name == rp.status.Primary || !rp.facts.ready(m) {
			continue
		}
		lags := slices.ContainsFunc(primary.Replicas, func(r instance.Replica) bool {
			return r.InstanceID == m.View.Status.InstanceID && r.LagMillis >= limit.Milliseconds()
		})
		if lags || (allLag && !primary.Pacing.PerReplica) {
			names = append(names, m.Name)
		}
	}
	return names
}

// replicationReason is the stored reason of the condition ReplicationHealthy; empty when there is none.
func replicationReason(status *v1alpha1.LockstepClusterStatus) string {
	if was := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReplicationHealthy); was != nil {
		return was.Reason
	}
	return ""
}

// replicasLagUnpaced reports whether all replicas are too far behind for a switchover, and the primary cannot help them,
// because it follows an origin.
func (rp report) replicasLagUnpaced() bool {
	return !rp.primary.View.Status.Pacing.Supported && slices.ContainsFunc(rp.obs.Members, rp.facts.canSucceed)
}

// heldBackInWords says that the acting primary holds its writers back, for which replicas, and what helps.
func (rp report) heldBackInWords() string {
	st := rp.primary.View.Status
	stuck := st.Sync != nil && st.Sync.Stuck
	names := strings.Join(rp.awaitedReplicas(), ", ")
	switch {
	case names == "": // the replicas have caught up since the primary last judged them
		return rp.status.Primary + " holds writes back until enough replicas have acknowledged them"
	case stuck:
		return fmt.Sprintf("%s refuses writes, because these replicas are not acknowledging any: %s; "+
			"check the network between them and the primary",
			rp.status.Primary, names)
	case st.Pacing.Successor != "":
		return fmt.Sprintf("%s is throttling writes until %s has caught up for a switchover, a drain or an update",
			rp.status.Primary, names)
	}
	return fmt.Sprintf("to meet spec.durability, %s throttles or blocks writes until these replicas catch up: %s; "+
		"give them more bandwidth or CPU, write less, or relax spec.durability", rp.status.Primary, names)
}

// awaitedReplicas names the replicas for which the acting primary holds its writers back.
func (rp report) awaitedReplicas() (names []string) {
	primary := rp.primary.View.Status
	for _, m := range rp.obs.Members {
		if m.Name == rp.status.Primary || (!m.Voter && !m.Wanted) {
			continue
		}
		var link instance.Replica // stays without an offset if the replica is disconnected
		if st := m.View.Status; st != nil {
			link.InstanceID = st.InstanceID
		}
		if listed := linkIn(primary, link.InstanceID); listed != nil {
			link = *listed
		}
		unknown := link.InstanceID == "" && primary.Pacing.Successor == ""
		if unknown || primary.HoldsWritersFor(link) {
			names = append(names, m.Name)
		}
	}
	return names
}
