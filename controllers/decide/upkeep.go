package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// upkeep keeps a cluster in shape around its primary: who follows, who votes, how many replicas hold a write, and which pod or
// volume is created or deleted. The promise is that none of this costs the last copy of the data (G10), or weakens what an election
// relies on. upkeep uses facts and dataSource, and never changes who is the primary.
//
// Invariants:
//   - No instance is told to follow before the primary's history is stored, or while a full resync would wipe outside data.
//   - The status never lists more voters, or promises more holders of a write, than the primary counts.
//   - Voters change one at a time, and one decision deletes at most one pod.
//   - A replica's volume goes only under an acting primary.
//   - No method builds text.
type upkeep struct {
	*input
	facts  facts
	source dataSource
}

func newUpkeep(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) upkeep {
	source := newDataSource(c, obs, now)
	return upkeep{source.input, source.facts, source}
}

// leaseAssignment says whose lease the operator is to renew; nil for nobody's. The committed primary keeps the assignment even while
// the operator suspects a failure. That is safe, because each renewal needs a newer report, which a silent primary does not send.
func (uk upkeep) leaseAssignment() *LeaseAssignment {
	st := uk.primary.View.Status
	holdsRole := uk.assigned && st != nil && uk.facts.isPrimaryOfEpoch(st)
	if !holdsRole || uk.superseded || st.Writes == instance.WritesFenced {
		return nil
	}
	a := &LeaseAssignment{Name: uk.primary.Name, BootID: st.BootID, Epoch: uk.epoch, Duration: uk.lease}
	if st.Lease != nil { // the primary uses the reported duration until an order brings a longer duration
		a.Duration = min(a.Duration, time.Duration(st.Lease.DurationMillis)*time.Millisecond)
		a.OnDemand = st.Lease.Members == int(uk.cluster.Spec.Instances) && st.Lease.DurationMillis == uk.lease.Milliseconds()
	}
	return a
}

// nextToReseed returns a pod that has to be replaced for a restore, because only the init container of a new pod can restore: the
// pod of the restore target, or a pod that still attempts a restore that was canceled.
func (uk upkeep) nextToReseed() *PodDeletion {
	for _, m := range uk.obs.Members {
		hasWrongSeed := hasPod(m) && m.Pod.Seed.ID != desired.HealingSeed(uk.cluster, m.Name)
		if !hasWrongSeed || m.Pod.Deleting || m.Name == uk.status.Primary {
			continue
		}
		filled := m.Pod.Seed.Result != nil && m.Pod.Seed.Result.Outcome.Succeeded()
		unstarted := m.Pod.State == PodPending && !filled && !m.heard()
		beginsRestore := uk.source.isRestoreTarget(m) && (unstarted || uk.mayStopForRestore(m))
		cancelsRestore := desired.IsHealingSeed(m.Pod.Seed.ID) && unstarted
		if beginsRestore || cancelsRestore {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRestore}
		}
	}
	return nil
}

// mayStopForRestore reports whether the restore target's running server may be stopped. The server must be empty, or have stale data
// that outlives the pod and that the restore will set aside.
func (uk upkeep) mayStopForRestore(m Member) bool {
	if !uk.facts.isUp(m) {
		return false
	}
	if !hasContent(m.View.Status) {
		return true
	}
	return uk.status.Recovery.SetsAside && m.Claim.HasVolume() && uk.source.foundStale(m)
}
