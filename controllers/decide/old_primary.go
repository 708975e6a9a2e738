package decide

import (
	"strconv"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// In two cases an election waits for the old primary without a limit, for as long as its volume exists and no person accepts
// the loss: a planned move must lose nothing (G9), and no failover loses writes unless it lets writes resume (G15).

// needsOldPrimary returns why the best candidate has to wait for the old primary or for a person; nil when it need not.
func (el election) needsOldPrimary(b Ballot, best Candidate) waitReason {
	old := el.facts.oldPrimary()
	m, _ := el.obs.Member(old.Name)
	nothingAtStake := el.facts.keepsQuorum() || el.hasEverything(b, best) // in mode Quorum, no missing write was acknowledged
	if nothingAtStake || el.personHasChosen(b, best) || !el.dataMayReturn(m, b.assess(m, true).Standing) {
		return nil
	}
	if end := el.lastWriteOfRole(m); end != nil {
		if *end <= best.Offset {
			return nil
		}
		if isPlanned(el.status.Failover.Reason) && m.Claim != ClaimDeleted {
			return waitMoveWouldLose{best.Name, *end - best.Offset}
		}
	}
	if needed := el.replicasForWrites(); el.possibleReplicas(best.Name) < needed {
		return waitSuccessorAlone{best.Name, needed}
	}
	return nil
}

// isPlanned reports whether somebody has asked Kubernetes or the operator for a change of primary, and so can wait for it. A
// server that gets SIGTERM although its pod is not deleted, as when its node shuts down, follows the rules of a crash.
func isPlanned(reason v1alpha1.FailoverReason) bool {
	switch reason {
	case v1alpha1.FailoverNodeDrain, v1alpha1.FailoverPodDeleted, v1alpha1.FailoverSwitchover,
		v1alpha1.FailoverRollingUpdate, v1alpha1.FailoverScaleDown, v1alpha1.FailoverInstanceFenced:
		return true
	default:
		return false
	}
}

// lastWriteOfRole returns the offset of the old primary's last write, if the primary has given its role up in order. The result
// is nil otherwise. The cluster's status has the offset for an operator that has never heard that primary.
func (el election) lastWriteOfRole(m Member) *int64 {
	old, f := el.facts.oldPrimary(), el.status.Failover
	if last := lastStatusOf(m.View, old.BootID); old.gaveUp(View{Status: last}) {
		return last.LastWriteOffset()
	}
	// The two offsets are equal only if the role had ended when they were stored.
	isFinal := f.FromOffset != nil && f.FromOffsetLimit != nil && *f.FromOffset == *f.FromOffsetLimit
	if old.Ended == EndedRole && isFinal {
		return f.FromOffset
	}
	return nil
}

// dataMayReturn reports whether the old primary is no candidate yet, but may become one with its data.
func (el election) dataMayReturn(m Member, standing Standing) bool {
	switch standing {
	case StandingUnheard, StandingUnfenced, StandingBusy, StandingStopping, StandingNoOffset:
	default:
		return false // the old primary has answered, and the election has judged its data
	}
	wentWithPod := m.Claim == ClaimEphemeral && el.status.Failover.FromEnded != ""
	return !wentWithPod && !el.source.primaryVolumeIsLost()
}

// personHasChosen reports whether a person wants the best candidate now, whatever another instance may still bring.
func (el election) personHasChosen(b Ballot, best Candidate) bool {
	return el.facts.lossAccepted(el.facts.oldPrimary()) || (b.OnlyTarget && best.Name == el.facts.switchoverTarget())
}

// replicasForWrites is how many replicas a new primary needs before it accepts a write.
func (el election) replicasForWrites() int {
	needed, err := strconv.Atoi(string(el.cluster.Spec.Config["min-replicas-to-write"]))
	if err != nil {
		needed = 0 // the directive is not set, or the operator refuses the spec
	}
	if el.facts.keepsPromise() {
		needed = max(needed, el.status.PromisedReplicas())
	}
	return needed
}

// possibleReplicas counts the instances that could follow a successor without the old primary's return.
func (el election) possibleReplicas(successor string) int {
	n := 0
	for _, m := range el.obs.Members {
		n += oneIf(m.Name != successor && m.Name != el.facts.oldPrimary().Name && m.heard())
	}
	return n
}
