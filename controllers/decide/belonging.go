package decide

import (
	"cmp"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A copy of a whole volume brings an epoch along, so it looks like a member that has been away. To tell the two apart,
// each volume carries the UID of its cluster. docs/decisions.md says what that does not protect.
//
// The first election gives the resource's UID to every volume. After that the UID goes with the data: a new primary keeps the one
// that it has, and a replica gets its primary's. So nothing changes when a tool restores the resource under a new UID.
// A volume with another UID is fenced like any other, and so holds up no failover. Epochs of two clusters are not compared.
// A missing UID differs from none.
//
// An administrator is asked in vain if a cluster is deleted during its first election and created again, since its volumes then
// have two UIDs. Deleting the claim that the condition Stalled names ends that.

// differ reports whether two UIDs are known to be those of different clusters.
func differ(a, z string) bool { return a != "" && z != "" && a != z }

// ownUID is the UID on the volumes that hold the cluster's data; empty when none is known. It is not that of the
// resource after a tool has restored that with its status.
func (fs facts) ownUID() string {
	old, stored := fs.oldPrimary(), lineageOf(fs.status)
	var within, beyond string
	for _, m := range fs.obs.Members {
		switch st := m.View.Status; {
		case st == nil || st.ClusterUID == "":
		case st.BootID == old.BootID:
			return st.ClusterUID
		case st.Offset == nil:
		case stored.standingOf(st.InstanceID, st.History, *st.Offset).Eligible():
			within = cmp.Or(within, st.ClusterUID)
		case stored.standingOf(st.InstanceID, st.History, *st.Offset) == StandingDiverged:
			beyond = cmp.Or(beyond, st.ClusterUID) // less sure: the cluster from which this one was copied has such data, too
		}
	}
	return cmp.Or(within, beyond)
}

// provenUID is the cluster's UID by a witness that no copy from another cluster can be: the process of the last primary,
// or a voter that has the resource's UID. It is empty when there is none. Without that process, ownUID goes by
// histories, and the snapshot from which the cluster was made has the right one.
func (fs facts) provenUID() string {
	old := fs.oldPrimary()
	m, _ := fs.obs.Member(old.Name)
	for _, st := range []*instance.Status{m.View.Status, m.View.LastBoot} {
		if st != nil && st.BootID == old.BootID {
			return st.ClusterUID
		}
	}
	for _, m := range fs.obs.Members {
		if st := m.View.Status; m.Voter && st != nil && st.ClusterUID == string(fs.cluster.UID) {
			return st.ClusterUID
		}
	}
	return ""
}

// ofAnotherCluster reports whether an instance has the volume of another cluster, or of an earlier one of this name.
func (fs facts) ofAnotherCluster(st *instance.Status) bool {
	return differ(st.ClusterUID, fs.ownUID())
}

// PromotionUID is the UID for the committed primary: the one that its data has, or else the resource's.
func PromotionUID(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) string {
	return cmp.Or(newFacts(c, obs, now).ownUID(), string(c.UID))
}

// FenceUID is the UID for a fence. The first election gives the resource's to every volume, because it has compared
// the data on all of them. Later ones name none: they also fence volumes that nobody has decided about.
func FenceUID(c *v1alpha1.LockstepCluster) string {
	if f := c.Status.Failover; f.Electing() && f.From == "" {
		return string(c.UID)
	}
	return ""
}

// awaitsUID reports whether the first election has yet to make an instance's volume its own. Another request than the
// fence may have brought the epoch there.
func (fs facts) awaitsUID(m Member) bool {
	return m.View.Status != nil && differ(m.View.Status.ClusterUID, FenceUID(fs.cluster))
}
