package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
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
func (s situation) terms() Terms {
	members := max(1, len(s.status.Voters))
	told := s.primary.View.Status.Lease
	if s.newVoter() != "" || s.voterMissing() && told != nil && told.Members > members {
		members++
	}
	return Terms{Members: members, Duration: s.lease, Sync: s.syncTerms()}
}

// voterMissing reports whether an instance that is wanted does not vote yet.
func (s situation) voterMissing() bool {
	return slices.ContainsFunc(s.obs.Members, func(m Member) bool { return m.Wanted && !m.Voter })
}

// newVoter is the next instance to join the voters: one that is wanted and linked,
// so that it can do its part at once.
func (s situation) newVoter() string {
	if s.status.Failover != nil || !s.acting() {
		return ""
	}
	for _, m := range s.obs.Members {
		serves := m.Name == s.status.Primary || s.linked(m)
		if m.Wanted && !m.Voter && serves && m.View.Status.Offset != nil {
			return m.Name
		}
	}
	return ""
}

// nextToLeave is the next instance to leave the voters, now or later.
func (s situation) nextToLeave() (Member, bool) {
	for _, m := range slices.Backward(s.obs.Members) {
		if m.Voter && !m.Wanted && m.Name != s.status.Primary {
			return m, true
		}
	}
	return Member{}, false
}

// surplusVoter is the instance that leaves the voters now; empty when there is none.
func (s situation) surplusVoter() string {
	if m, ok := s.nextToLeave(); ok && !s.writesNeed(m) {
		return m.Name
	}
	return ""
}

// planVoters changes the voters by one instance at a time.
func (s situation) planVoters(d *Decision) {
	lease := s.primary.View.Status.Lease
	if lease == nil {
		return
	}
	if s.planPromise(d); d.SyncReplicas != nil {
		return
	}
	stored := storedLease(s.status)
	if stored < s.lease {
		d.LeaseLimit = &s.lease
	}
	if name := s.surplusVoter(); name != "" && s.heldWithout() && !s.primaryLeaves() {
		d.Voters = slices.DeleteFunc(slices.Clone(s.status.Voters), func(v string) bool { return v == name })
		return
	}
	want := s.terms()
	if name := s.newVoter(); name != "" {
		// Tell the primary in any case: an earlier order could still undo the terms
		// that it has reported.
		d.Terms = &want
		d.Voters = append(slices.Clone(s.status.Voters), name)
		slices.Sort(d.Voters)
		return
	}
	if stored > s.lease {
		d.LeaseLimit = &s.lease // and tell the primary in any case, for the same reason
	}
	if lease.Members != want.Members || lease.DurationMillis != want.Duration.Milliseconds() || s.primary.View.LeaseTold != 0 ||
		stored > s.lease || !s.keeps(want.Sync) {
		d.Terms = &want
	}
}

// planMembership says which pods have to be made and which one has to go.
func (s situation) planMembership(d *Decision) {
	d.CreatePods = s.missingPods()
	d.DropSwitchover = s.answerSwitchover()
	d.DropCutover = s.answerCutover()
	d.DropAcceptedLoss = s.lossAverted(d.Step)
	d.RefuseResync = s.resyncRefusal()
	d.DeletePod = s.podToDelete()
}

func (s situation) missingPods() []string {
	var names []string
	for _, m := range s.obs.Members {
		// While the process of a pod that was deleted by force is heard, a new one would
		// run beside it, on the same volume.
		if s.hasToRun(m) && m.Pod.State == PodMissing && !m.Pod.Deleting && s.intent(m) == lifecycle.Run {
			names = append(names, m.Name)
		}
	}
	return names
}

// hasToRun reports whether an instance needs a pod: the spec asks for it, or an earlier cluster has left its
// volume, and the first primary is chosen by what is on all of them. After that it is scaled away.
// So is a voter that the spec no longer asks for: it can leave only under an acting primary, and the election
// of one may depend on it, as may the writes.
func (s situation) hasToRun(m Member) bool {
	return m.Wanted || s.restores(m) || desired.BeforeFirstPrimary(s.cluster) && m.Claim == ClaimBound || m.Voter && (!s.acting() || s.writesNeed(m))
}

// PodToDelete is Decision.DeletePod even while a step is due. An election that waits has one due every
// fenceRetry, and may wait for just this repair.
func PodToDelete(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) *PodDeletion {
	return newSituation(c, obs, now).podToDelete()
}

// podToDelete returns one pod at most, so that the effect of a deletion is seen
// before the next.
func (s situation) podToDelete() *PodDeletion {
	if next := s.nextPodToGo(); next != nil && !s.destroysDisputedData(next) {
		return next
	}
	return nil
}

func (s situation) nextPodToGo() *PodDeletion {
	if s.life.Paused {
		return nil
	}
	if next := s.nextToStop(); next != nil || s.life.StopsAll() {
		return next
	}
	if next := s.nextToReseed(); next != nil {
		return next
	}
	for _, m := range s.obs.Members {
		if m.Pod.State == PodEnded && !m.Pod.Deleting && !m.Pod.Rejected {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteEnded}
		}
	}
	for _, m := range s.obs.Members {
		if !s.acting() && s.hasToRun(m) && m.Pod.BackedOff && !m.Pod.Deleting && m.Claim.HasVolume() && !s.successorFails(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteBackedOff}
		}
	}
	if s.primaryLeaves() {
		return nil
	}
	if name := s.surplusPod(); name != "" {
		m, _ := s.obs.Member(name)
		return &PodDeletion{m.Name, m.Pod.UID, DeleteSurplus}
	}
	if next := s.nextToRebuild(); next != nil {
		return next
	}
	return s.nextOutdated()
}

// successorFails reports whether an instance would get another kind of pod than it has, and one that does not start
// here, or that waits for its turn after another cluster. The kubelet at least tries the present one again.
func (s situation) successorFails(m Member) bool {
	if m.Pod.Outdated {
		return s.specFailsFor(m)
	}
	return m.Pod.Upgrade
}

// primaryLeaves reports whether the primary still acts, but is about to end. The others then keep their
// pods and their votes: any of them may hold the last copy of the data in a moment.
func (s situation) primaryLeaves() bool { return s.acting() && leaving(s.primary) }

// surplusPod is the unwanted instance with the highest ordinal, once it has lost
// its vote and the primary knows. It is never the primary, which hands over first.
func (s situation) surplusPod() string {
	if !s.acting() || s.status.Failover != nil {
		return ""
	}
	lease := s.primary.View.Status.Lease
	if lease == nil || lease.Members > s.terms().Members {
		return ""
	}
	for _, m := range slices.Backward(s.obs.Members) {
		switch {
		case m.Wanted || m.Pod.State == PodMissing || m.Pod.State == PodUnknown:
			continue
		case m.Voter || m.Name == s.status.Primary:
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
