package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// upkeep keeps a cluster in shape around its primary: who follows, who votes, how many hold a write, and which pod or volume is
// made or goes. It promises that none of this costs the last copy of the data (G10), or weakens what an election relies on. It
// uses facts and dataSource, and never changes who is the primary.
//
// Invariants:
//   - No instance is told to follow before the primary's history is stored, or while a full resync would wipe outside data.
//   - The status never lists more voters, or promises more holders of a write, than the primary counts.
//   - Voters change one at a time, and one decision deletes at most one pod.
//   - A replica's volume goes only under an acting primary.
//   - It builds no text.
type upkeep struct {
	*input
	facts  facts
	source dataSource
}

func newUpkeep(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) upkeep {
	source := newDataSource(c, obs, now)
	return upkeep{source.input, source.facts, source}
}

// leaseAssignment names the acting primary, even while its loss is suspected. Each
// renewal needs a newer status from it, so a silent primary gets none.
func (uk upkeep) leaseAssignment() *LeaseAssignment {
	st := uk.primary.View.Status
	if !uk.assigned || uk.superseded || st == nil || !uk.facts.isPrimaryOfEpoch(st) || st.Writes == instance.WritesFenced {
		return nil
	}
	a := &LeaseAssignment{Name: uk.primary.Name, BootID: st.BootID, Epoch: uk.epoch, Duration: uk.lease}
	if st.Lease != nil { // until it learns of a longer one, it uses this
		a.Duration = min(a.Duration, time.Duration(st.Lease.DurationMillis)*time.Millisecond)
		a.OnDemand = st.Lease.Members == int(uk.cluster.Spec.Instances) && st.Lease.DurationMillis == uk.lease.Milliseconds()
	}
	return a
}

// nextToReseed is a pod that is to restore and does not, or still tries a restore that is not wanted any more.
func (uk upkeep) nextToReseed() *PodDeletion {
	for _, m := range uk.obs.Members {
		if !hasPod(m) || m.Pod.Deleting || m.Pod.Seed.ID == desired.HealingSeed(uk.cluster, m.Name) || m.Name == uk.status.Primary {
			continue
		}
		filled := m.Pod.Seed.Result != nil && m.Pod.Seed.Result.Outcome.Succeeded()
		unstarted := m.Pod.State == PodPending && !filled && !m.heard()
		if (uk.source.isRestoreTarget(m) && (unstarted || uk.mayStopForRestore(m))) || (desired.IsHealingSeed(m.Pod.Seed.ID) && unstarted) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRestore}
		}
	}
	return nil
}

// mayStopForRestore reports whether the running server of the instance that is to restore may be stopped for that.
func (uk upkeep) mayStopForRestore(m Member) bool {
	if !uk.facts.isUp(m) {
		return false
	}
	return !hasContent(m.View.Status) || (uk.status.Recovery.SetsAside && m.Claim.HasVolume() && uk.source.foundStale(m))
}
