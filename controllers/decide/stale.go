package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A stale replica does not replace a primary that may be coming back with its volume. The election waits for a limited
// time, and needs no person. instance.StaleAfter defines how far behind a stale replica is.

// podStartGrace replaces restartGrace while Kubernetes restarts the old primary. The time covers the kubelet's
// back-off of 10, 20 or 40 s, and the start of a new pod.
const podStartGrace = 45 * time.Second

// staleBelow is the offset below which an instance is stale; 0 when the offset is unknown. bootID names the primary's process. The
// cluster's status stores the offset for an operator that has never heard the primary.
func staleBelow(status *v1alpha1.LockstepClusterStatus, primary View, bootID string) int64 {
	if st := lastStatusOf(primary, bootID); st != nil && st.Recency != nil {
		return max(status.StaleBelowOffset, st.Recency.StaleBelowOffset)
	}
	return status.StaleBelowOffset
}

// staleToStore returns status.staleBelowOffset under an acting primary, whose recency may be nil.
func staleToStore(stored int64, recency *instance.Recency) int64 {
	switch {
	case recency.ReplicasAreStale():
		return recency.StaleBelowOffset
	case recency != nil && recency.UnreplicatedIsOlder:
		// The primary has inherited these writes, and counts their age only from its promotion.
		return max(stored, recency.StaleBelowOffset)
	}
	return 0
}

// awaitOldPrimary returns the step that waits for the old primary, if the best candidate is stale. The second result is false when the
// election is not to wait.
func (el election) awaitOldPrimary(b Ballot, best Candidate) (Step, bool) {
	old := el.facts.oldPrimary()
	m, _ := el.obs.Member(old.Name)
	threshold := staleBelow(el.status, m.View, old.BootID)
	personHasChosen := el.personHasChosen(b, best)
	switch {
	case best.Standing != StandingSame && best.Standing != StandingBefore, best.Offset >= threshold:
		return Step{}, false
	case personHasChosen, el.facts.keepsQuorum(): // in mode Quorum, no missing write was acknowledged
		return Step{}, false
	}
	until := el.mayReturnUntil(m, b.assess(m, true).Standing)
	if !until.After(el.now) {
		return Step{}, false
	}
	if known := el.status.Failover.FromOffset; known != nil {
		threshold = max(threshold, *known)
	}
	return Step{Kind: StepWait, Why: WhyRestart, Until: until, reason: waitStaleCandidate{best.Name, threshold - best.Offset}}, true
}

// mayReturnUntil returns until when the old primary may still become a candidate with its data; zero when waiting is pointless.
func (el election) mayReturnUntil(m Member, standing Standing) time.Time {
	cannotRun := m.Pod.NodeLost || el.facts.mustStop(m) || m.View.Loads > mostLoads
	if !el.dataMayReturn(m, standing) || cannotRun {
		return time.Time{}
	}
	grace := restartGrace
	restarts := el.status.Failover.FromEnded != "" || m.Pod.State != PodRunning || m.Pod.Deleting
	if m.Pod.CrashLoops || (restarts && !el.facts.stuck(m)) {
		grace = podStartGrace
	}
	loaded, lostAt := el.loadsUntil(m, standing), el.status.Failover.StartedAt.Time
	if lostAt.After(el.now.Add(restartGrace)) {
		return loaded // the operator that began the election has a clock that is far ahead
	}
	return later(loaded, lostAt.Add(grace))
}
