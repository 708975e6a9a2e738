package decide

import (
	"cmp"
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The status may be older than the instances: it was restored from a backup of etcd, or by a tool that
// restores it with the resource. The primary and the history that it names have had successors then.

// overtakenBy is the name of an instance beside which the stored epoch cannot be used: it knows a higher one, or
// has a role in the one for which the status still seeks a primary. It is empty when there is none.
func (fs facts) overtakenBy() string {
	electing := fs.status.Failover.Electing()
	for _, m := range fs.obs.Members {
		if st := m.View.Status; st != nil && (st.Epoch > fs.epoch || (electing && st.RoleEpoch == fs.epoch)) {
			return m.Name
		}
	}
	return ""
}

// statusIsOld reports whether an instance proves that the cluster has gone on after the status: it has a role from a
// later epoch than the old primary's, or an epoch that the status does not know. That epoch proves something only on
// a volume that is known to be this cluster's.
func (fs facts) statusIsOld() bool {
	old := fs.oldPrimary()
	return old.Name != "" && slices.ContainsFunc(fs.obs.Members, func(m Member) bool {
		st := m.View.Status
		return st != nil && (st.RoleEpoch > old.Epoch ||
			(st.Epoch > fs.epoch && st.ClusterUID != "" && st.ClusterUID == cmp.Or(fs.ownUID(), string(fs.cluster.UID))))
	})
}

// missedPromotion reports whether there may have been a primary after the last one that the status knows. Besides
// statusIsOld, a history that goes on from the stored one shows that. But while the cluster moves in, the origin begins
// histories, too, and so does a cluster that was made from a copy of this one.
func (fs facts) missedPromotion() bool {
	old, stored := fs.oldPrimary(), lineageOf(fs.status)
	forgotten := fs.status.Failover.Electing() && stored.ID == "" && stored.Previous == "" // by forgetLineage
	missedCompletion := !fs.followsOrigin() && stored.isFollowedUnstored(fs.obs.Members)
	return old.Name != "" && (forgotten || missedCompletion || fs.statusIsOld() || slices.ContainsFunc(fs.obs.Members, func(m Member) bool {
		st := m.View.Status
		return st != nil && st.Epoch > old.Epoch && !fs.followsOrigin() && stored.ID != "" &&
			st.History.SecondReplicationID == stored.ID && !fs.ofAnotherCluster(st)
	}))
}

// isFollowedUnstored reports whether a replica has the history of a primary whose ID the status lacks. No instance is told to follow
// before that ID is stored, so the status is from a backup, and the primary need not have the most data.
func (l Lineage) isFollowedUnstored(members []Member) bool {
	for _, m := range members {
		primary := m.View.Status
		if primary == nil || l.standingOf(primary.InstanceID, primary.History, 0) != StandingNewest {
			continue
		}
		return slices.ContainsFunc(members, func(other Member) bool {
			st := other.View.Status
			return st != nil && st.InstanceID != primary.InstanceID && st.History.ReplicationID == primary.History.ReplicationID
		})
	}
	return false
}

// forgetLineage stores with an election that the history in the status is not the one to continue. The signs of that
// do not last: the election overtakes the epochs, and an instance that restarts forgets its role.
func forgetLineage(status *v1alpha1.LockstepClusterStatus) {
	status.ReplicationID, status.PreviousReplicationID, status.PreviousValidThrough = "", "", nil
}

// HadPrimary reports whether a primary was ever committed, so that the cluster has data of its own.
func HadPrimary(status *v1alpha1.LockstepClusterStatus) bool {
	return status.ReplicationID != "" || status.PreviousReplicationID != "" || status.Failover.Electing() && status.Failover.From != ""
}
