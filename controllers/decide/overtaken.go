package decide

import (
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The status may be older than the instances: it was restored from a backup of etcd, or by a tool that
// restores it with the resource. The primary and the history that it names have had successors then.

// overtakenBy is the name of an instance beside which the stored epoch cannot be used: it knows a higher one, or
// has a role in the one for which the status still seeks a primary. It is empty when there is none.
func (s situation) overtakenBy() string {
	electing := s.status.Failover.Electing()
	for _, m := range s.obs.Members {
		if st := m.View.Status; st != nil && (st.Epoch > s.epoch || electing && st.RoleEpoch == s.epoch) {
			return m.Name
		}
	}
	return ""
}

// overtake takes an epoch above all that instances know. A cluster that moves in leaves that to a person, because the
// cutover may be among what the status has missed. It need not if its primary still acts and has had no successor.
func (s situation) overtake() Step {
	if s.movesIn() && s.originSpec() != nil && (!s.acting() || s.missedPromotion()) {
		return Step{Kind: StepWait, Why: WhyHoldsData, Message: fmt.Sprintf(
			"%s knows more than the status, as after that was restored from a backup, and may hold writes that moving in from %s would overwrite: remove spec.bootstrap to go on with what the instances have, or delete the cluster and its volume claims and create it again",
			s.overtakenBy(), s.status.Bootstrap.From)}
	}
	return s.elect(v1alpha1.FailoverEpochConflict, "", s.now)
}

// missedPromotion reports whether there was a primary after the last one that the status knows: an instance has a
// role from a later epoch, or a history that goes on from the stored one. A higher epoch alone proves nothing,
// because the volume may be from another cluster. And while the cluster moves in, the origin begins histories, too.
// So does a cluster that was made from a copy of this one.
func (s situation) missedPromotion() bool {
	old := s.old()
	return old.Name != "" && slices.ContainsFunc(s.obs.Members, func(m Member) bool {
		st := m.View.Status
		if st == nil || st.Epoch <= old.Epoch || s.ofAnotherCluster(st) {
			return false
		}
		return st.RoleEpoch > old.Epoch || !s.movesIn() && s.lineage.ID != "" && st.History.SecondReplicationID == s.lineage.ID
	})
}
