package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The primary leaves a node that is about to be drained, or whose loss would end failovers. It moves only to a node that is
// strictly better, so it never moves back and forth.

const (
	// placementRest is how long a move that nobody has asked for rests after each failure in a row, up to longestPlacementRest.
	// Each attempt may pause or throttle the writers.
	placementRest        = 2 * time.Second
	longestPlacementRest = time.Minute
	// catchUpPatience is how long a replica that has just started may lag before writes are throttled for it.
	catchUpPatience = 10 * time.Second
)

// tooManyBeside returns the voters in the same place as an instance, if as the primary's replicas they alone could keep its lease
// alive (see revocation) or be the only holders of an acknowledged write; otherwise nil. The scheduler only prefers
// separate nodes, and does not move a pod back after a drain.
func (rd redundancy) tooManyBeside(primary Member, place func(Pod) string) (names []string) {
	for _, m := range rd.obs.Members {
		if m.Voter && m.Name != primary.Name && place(m.Pod) != "" && place(m.Pod) == place(primary.Pod) {
			names = append(names, m.Name)
		}
	}
	if holders := rd.status.PromisedReplicas(); len(names) >= len(rd.status.Voters)/2 || (holders > 0 && len(names) >= holders) {
		return names
	}
	return nil
}

func nodeOf(p Pod) string { return p.Node }

func (rd redundancy) isCrowded(m Member) bool { return rd.tooManyBeside(m, nodeOf) != nil }

// wouldNotStay reports whether an instance, as the primary, would move to another node at once.
func (rd redundancy) wouldNotStay(m Member) bool {
	return m.Pod.NodeCordoned && !rd.facts.disputed() && slices.ContainsFunc(rd.obs.Members, func(other Member) bool {
		return other.Wanted && !other.Pod.NodeCordoned && rd.facts.ready(other)
	})
}

// betterNode returns the move that takes the primary to a better node; the target is empty if no such move is due.
func (el election) betterNode() (target string, reason v1alpha1.FailoverReason) {
	rd, last := redundancyOf(el.facts), el.status.LastFailover
	leavesCordon := el.primary.Pod.NodeCordoned
	if (!leavesCordon && !rd.isCrowded(el.primary)) || el.facts.disputed() || el.optionalMoveRests() {
		return "", ""
	}
	isFit := func(m Member) bool {
		isSound := rd.receives(m) && m.View.Status.DiskError == "" && !el.failedAsPrimary(m) && !changesServedData(el.status.Consistency, m)
		return isSound && !m.Pod.NodeCordoned && !m.Pod.NodeLost
	}
	if leavesCordon {
		return el.bestTargetOf(isFit), v1alpha1.FailoverNodeDrain
	}
	// A shared node is no emergency. So nothing is throttled for this move, and the choice of a person or of a shard set stands.
	wasChosen := last != nil && last.Reason == v1alpha1.FailoverSwitchover
	isUnsettled := slices.ContainsFunc(el.obs.Members, func(m Member) bool {
		return counts(m) && (m.Pod.Outdated || leaving(m) || !el.facts.ready(m))
	})
	if wasChosen || isUnsettled || !el.facts.automatic() || el.life.Paused {
		return "", ""
	}
	return el.bestTargetOf(func(m Member) bool {
		return isFit(m) && !rd.isCrowded(m) && rd.keepsUp(m)
	}), v1alpha1.FailoverNodeShared
}

// optionalMoveRests reports whether a move or a catch-up that nobody has asked the operator for has failed a short while ago.
func (el election) optionalMoveRests() bool {
	f := el.obs.Handover
	if f == nil || instance.CodeOf(f.Err) == instance.CodeCatchingUp {
		return false
	}
	return el.now.Sub(f.At) < min(time.Duration(f.Failures)*placementRest, longestPlacementRest)
}

// catchUpStep throttles the writers for a replica whose lag holds up a drain or the rolling update, or leaves the primary
// alone. Under steady writes that lag might never end.
func (el election) catchUpStep() (Step, bool) {
	rd := redundancyOf(el.facts)
	if !el.primary.View.Status.Pacing.PerReplica || el.optionalMoveRests() || el.life.Paused {
		return Step{}, false
	}
	waiting, reason := rd.heldOnCordonedNode(), v1alpha1.FailoverNodeDrain
	if len(waiting) == 0 {
		waiting, reason = el.heldInUpdate(), v1alpha1.FailoverRollingUpdate
	}
	for _, goes := range waiting {
		lacking, awaited := rd.shortfall(goes)
		if step, due := el.catchUpNearest(awaited, lacking, reason); due {
			return step, true
		}
	}
	if target := el.status.SyncTarget; el.facts.adapts() && target != nil && target.Replicas == 0 && el.facts.wantedSync() > 0 {
		if sound := el.facts.soundReplicas(); !slices.ContainsFunc(sound, func(m Member) bool { return rd.receives(m) && rd.keepsUp(m) }) {
			return el.catchUpNearest(sound, 1, "") // no move is planned
		}
	}
	return Step{}, false
}

// catchUpNearest throttles the writers for one of some replicas, if that can make so many of them catch up.
func (el election) catchUpNearest(awaited []Member, lacking int, reason v1alpha1.FailoverReason) (Step, bool) {
	rd := redundancyOf(el.facts)
	lagging := slices.DeleteFunc(awaited, func(m Member) bool { return !rd.receives(m) || el.mayCatchUpUnaided(m) })
	if lacking == 0 || len(lagging) < lacking {
		return Step{}, false
	}
	isPaced := func(m Member) int { return oneIf(m.Name == el.facts.catchingUp()) } // another target would begin the pacing anew
	nearest := slices.MinFunc(lagging, func(a, b Member) int {
		return cmp.Or(isPaced(b)-isPaced(a), cmp.Compare(rd.lagTime(a), rd.lagTime(b)))
	})
	step := el.handover(PlannedMove{Epoch: el.epoch, Target: nearest.Name, Reason: reason, Since: el.now})
	step.OnlyCatchUp = step.Acts()
	return step, true
}

// mayCatchUpUnaided reports whether a replica that has just started, and receives the stream, may catch up within catchUpPatience.
// The replica cannot if even its peak speed would not fetch in that time what it lacks already.
func (el election) mayCatchUpUnaided(m Member) bool {
	hasJustStarted := el.now.Sub(m.View.BootHeardAt) < catchUpPatience
	speed := m.View.Peak.Highest()
	isTooSlow := speed != nil && *speed > 0 && float64(*el.facts.lagOf(m)) > *speed*catchUpPatience.Seconds()
	return hasJustStarted && !isTooSlow
}

// heldInUpdate returns the outdated replicas, if only lag keeps the update from replacing one of them.
func (el election) heldInUpdate() (outdated []Member) {
	for _, m := range el.obs.Members {
		isOutdatedReplica := m.Wanted && m.Pod.Outdated && m.Name != el.status.Primary
		if leaving(m) || (isOutdatedReplica && redundancyOf(el.facts).canSpare(m)) {
			return nil
		}
		if isOutdatedReplica {
			outdated = append(outdated, m)
		}
	}
	if !el.facts.allReady() || el.facts.usersHoldUpdate() {
		return nil
	}
	return outdated
}
