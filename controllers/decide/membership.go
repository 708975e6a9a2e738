package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// terms returns the terms that the acting primary's lease should have.
//
// The stored list of voters must never be longer than the one that the primary
// uses: an election that counts a majority of 3 while the primary is content with 2
// could end while the primary still has its lease. So the primary learns of an
// addition before it is stored, and of a removal after it is stored.
//
// That also holds when an operator stops half-way: an addition that the primary has
// learned of is taken back only when the spec no longer wants the instance. An
// operator that is still about to store it then finds a newer version of the
// cluster, and fails.
func (uk upkeep) terms() Terms {
	members := max(1, len(uk.status.Voters))
	told := uk.primary.View.Status.Lease
	if uk.newVoter() != "" || (uk.voterMissing() && told != nil && told.Members > members) {
		members++
	}
	return Terms{Members: members, Duration: uk.lease, Sync: uk.syncTerms()}
}

// voterMissing reports whether an instance that is wanted does not vote yet.
func (uk upkeep) voterMissing() bool {
	return slices.ContainsFunc(uk.obs.Members, func(m Member) bool { return m.Wanted && !m.Voter })
}

// newVoter is the next instance to join the voters: one that is wanted and linked,
// so that it can do its part at once.
func (uk upkeep) newVoter() string {
	if uk.status.Failover != nil || !uk.facts.primaryActs() {
		return ""
	}
	for _, m := range uk.obs.Members {
		serves := m.Name == uk.status.Primary || uk.facts.linked(m)
		if m.Wanted && !m.Voter && serves && m.View.Status.Offset != nil {
			return m.Name
		}
	}
	return ""
}

// surplusVoter is the instance that leaves the voters now; empty when there is none.
func (uk upkeep) surplusVoter() string {
	if m, ok := uk.facts.nextToLeave(); ok && !uk.quorumNeeds(m) {
		return m.Name
	}
	return ""
}

// planVoters changes the voters by one instance at a time.
func (uk upkeep) planVoters(d *Decision) {
	lease := uk.primary.View.Status.Lease
	if lease == nil {
		return
	}
	uk.planSyncTarget(d)
	if d.Promise == nil {
		uk.planPromise(d)
	}
	if d.Promise != nil {
		return
	}
	stored := storedLease(uk.status)
	if stored < uk.lease {
		d.LeaseLimit = &uk.lease
	}
	if name := uk.surplusVoter(); name != "" && uk.remainingVotersHoldAll() && !uk.facts.primaryLeaves() {
		d.Voters = slices.DeleteFunc(slices.Clone(uk.status.Voters), func(v string) bool { return v == name })
		return
	}
	want := uk.terms()
	if name := uk.newVoter(); name != "" {
		// Tell the primary in any case: an earlier order could still undo the terms
		// that it has reported.
		d.Terms = &want
		d.Voters = append(slices.Clone(uk.status.Voters), name)
		slices.Sort(d.Voters)
		return
	}
	if stored > uk.lease {
		d.LeaseLimit = &uk.lease // and tell the primary in any case, for the same reason
	}
	if lease.Members != want.Members || lease.DurationMillis != want.Duration.Milliseconds() || uk.primary.View.LeaseTold != 0 ||
		stored > uk.lease || !uk.primaryKeepsTo(want.Sync) {
		d.Terms = &want
	}
}

func (uk upkeep) missingPods() []string {
	var names []string
	for _, m := range uk.obs.Members {
		// While the process of a pod that was deleted by force is heard, a new one would
		// run beside it, on the same volume.
		if uk.hasToRun(m) && m.Pod.State == PodMissing && !m.Pod.Deleting && uk.facts.intent(m) == lifecycle.Run {
			names = append(names, m.Name)
		}
	}
	return names
}

// hasToRun reports whether an instance needs a pod: the spec asks for it, or an earlier cluster has left its
// volume, and the first primary is chosen by what is on all of them. After that it is scaled away.
// So is a voter that the spec no longer asks for: it can leave only under an acting primary, and the election
// of one may depend on it, as may the writes.
func (uk upkeep) hasToRun(m Member) bool {
	return m.Wanted || uk.source.isRestoreTarget(m) || (desired.BeforeFirstPrimary(uk.cluster) && m.Claim == ClaimBound) ||
		(m.Voter && (!uk.facts.primaryActs() || uk.quorumNeeds(m)))
}

// PodToDelete is Decision.DeletePod even while a step is due. An election that waits has one due every
// fenceRetry, and may wait for just this repair.
func PodToDelete(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) *PodDeletion {
	return newUpkeep(c, obs, now).podToDelete()
}

// podToDelete returns one pod at most, so that the effect of a deletion is seen
// before the next.
func (uk upkeep) podToDelete() *PodDeletion {
	if next := uk.nextPodToGo(); next != nil && !uk.destroysDisputedData(next) {
		return next
	}
	return nil
}

func (uk upkeep) nextPodToGo() *PodDeletion {
	if uk.life.Paused {
		return nil
	}
	if next := uk.nextToStop(); next != nil || uk.life.StopsAll() {
		return next
	}
	if next := uk.nextToReseed(); next != nil {
		return next
	}
	for _, m := range uk.obs.Members {
		if m.Pod.State == PodEnded && !m.Pod.Deleting && !m.Pod.Rejected {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteEnded}
		}
	}
	if next := uk.nextBackedOff(); next != nil {
		return next
	}
	if uk.facts.primaryLeaves() {
		return nil
	}
	if next := uk.nextToRemount(); next != nil {
		return next
	}
	if name := uk.surplusPod(); name != "" {
		m, _ := uk.obs.Member(name)
		return &PodDeletion{m.Name, m.Pod.UID, DeleteSurplus}
	}
	if next := uk.nextToRebuild(); next != nil {
		return next
	}
	if next := uk.nextOutdated(); next != nil {
		return next
	}
	return uk.nextToSpread()
}

// successorFails reports whether an instance would get another kind of pod than it has, and one that does not start
// here, or that waits for its turn after another cluster. The kubelet at least tries the present one again.
func (uk upkeep) successorFails(m Member) bool {
	if m.Pod.Outdated {
		return uk.specFailsFor(m)
	}
	return m.Pod.Upgrade
}

// surplusPod is the unwanted instance with the highest ordinal, once it has lost
// its vote and the primary knows. It is never the primary, which hands over first.
func (uk upkeep) surplusPod() string {
	if !uk.facts.primaryActs() || uk.status.Failover != nil {
		return ""
	}
	lease := uk.primary.View.Status.Lease
	if lease == nil || lease.Members > uk.terms().Members {
		return ""
	}
	for _, m := range slices.Backward(uk.obs.Members) {
		switch {
		case m.Wanted || m.Pod.State == PodMissing || m.Pod.State == PodUnknown:
			continue
		case m.Voter || m.Name == uk.status.Primary:
			return ""
		case lingers(m) || m.Pod.Deleting && m.Pod.State == PodEnded:
			continue // it may stay for ever, and the next one would count in the disruption budget meanwhile
		case m.Pod.Deleting:
			return ""
		}
		return m.Name
	}
	return ""
}

// destroysDisputedData reports whether an update or a fence would take a disputed copy along with its pod.
func (uk upkeep) destroysDisputedData(deletion *PodDeletion) bool {
	m, _ := uk.obs.Member(deletion.Name)
	goesWithPod := (m.Claim == ClaimEphemeral || m.Claim == ClaimDeleted) && m.Pod.State == PodRunning
	return goesWithPod && (deletion.Reason == DeleteOutdated || deletion.Reason == DeleteStopped) && uk.facts.disputed()
}
