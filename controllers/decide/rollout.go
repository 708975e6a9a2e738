package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The order of a rolling update: replicas first, one at a time and each back in
// step before the next; then the primary hands over; then its pod is replaced as
// that of any replica. Any instance that is not ready holds the update up, so that
// a mistake in the spec stops at one instance. That includes instances that are
// lost meanwhile: they come back by themselves if their pods are left alone. Only a
// pod that cannot come back by itself is replaced out of turn, so that a corrected
// spec repairs what the mistake had broken.

// listenFirst is how long the operator must have listened to an instance before it
// replaces the pod for not being ready: an operator that has just started has heard
// none yet, and one on a busy machine hears late.
const listenFirst = 10 * time.Second

// nextOutdated is the next pod to replace; nil while there is none, or while
// something has to come back first.
func (uk upkeep) nextOutdated() *PodDeletion {
	if i := slices.IndexFunc(uk.obs.Members, uk.outdatedBeforeItRan); i >= 0 {
		return &PodDeletion{uk.obs.Members[i].Name, uk.obs.Members[i].Pod.UID, DeleteOutdated}
	}
	// needed are outdated as well, and have to run although the spec does not ask for them. They are only repaired.
	var outdated, updated, needed []Member
	oneLingers := false
	for _, m := range uk.obs.Members {
		switch {
		case !m.Wanted:
			if uk.hasToRun(m) && m.Pod.Outdated && !m.Pod.Deleting {
				needed = append(needed, m)
			}
		case lingers(m):
			oneLingers = true
		case m.Pod.Deleting || (uk.facts.ready(m) && leaving(m)) || m.Pod.State == PodMissing || m.Pod.State == PodUnknown:
			return nil
		case m.Pod.Outdated:
			outdated = append(outdated, m)
		default:
			updated = append(updated, m)
		}
	}
	for _, m := range slices.Concat(outdated, needed) {
		if uk.mayRepair(m) && !uk.specFailsFor(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	notReady := func(m Member) bool { return !uk.facts.ready(m) }
	if oneLingers || uk.status.Failover != nil || slices.ContainsFunc(updated, notReady) {
		return uk.outdatedWithoutPrimary(slices.Concat(outdated, needed))
	}
	return uk.nextInTurn(outdated)
}

// outdatedBeforeItRan reports whether an outdated pod is stuck before its first container has run. It waits for no
// other pod: nothing is lost with it, and an election may lack only this instance.
func (uk upkeep) outdatedBeforeItRan(m Member) bool {
	return uk.hasToRun(m) && m.Pod.Outdated && !m.Pod.Deleting && m.Pod.State == PodPending && uk.facts.stuck(m)
}

// lingers reports whether a deleted pod stays for as long as its node is silent, or a finalizer keeps it, which may be for ever.
func lingers(m Member) bool { return m.Pod.Deleting && (m.Pod.NodeLost || m.Pod.Kept) }

// specFailsFor reports whether the successor of an outdated pod may not start, because a pod that the spec asks for is
// stuck. That another one runs proves little: it may have taken the last node with room. But if it is older than the
// outdated pod, the spec was taken back to one that has worked, and the outdated pod is the mistake.
func (uk upkeep) specFailsFor(outdated Member) bool {
	fails := false
	for _, m := range uk.obs.Members {
		switch {
		case !m.Wanted || m.Pod.Outdated || m.Pod.Deleting:
		case uk.facts.stuck(m):
			fails = true
		case uk.facts.isUp(m) && !m.Pod.Upgrade && m.Pod.CreatedAt.Before(outdated.Pod.CreatedAt):
			return false
		}
	}
	return fails
}

// nextInTurn is the next pod to replace when all new pods are ready.
func (uk upkeep) nextInTurn(outdated []Member) *PodDeletion {
	for _, m := range outdated {
		// It has to be replaced anyway, and serves no clients while it is not ready.
		if m.Name != uk.status.Primary && !uk.facts.ready(m) && uk.facts.primaryActs() && uk.facts.listenedLongEnough(m) &&
			!uk.mayBeReconnecting(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	if !uk.facts.allReady() {
		return uk.outdatedWithoutPrimary(outdated)
	}
	if uk.rulesUntried() || uk.facts.usersHoldUpdate() {
		return nil
	}
	for _, m := range outdated {
		if (m.Name != uk.status.Primary && uk.othersStandIn(m)) || (uk.facts.singleInstance() && m.Claim != ClaimDeleted) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	return nil
}

// rulesUntried reports whether the primary still has earlier users, so that a mistake in the present
// ones would not show yet. One that cannot store them names no version, and is not waited for: the
// update may bring the larger volume.
func (uk upkeep) rulesUntried() bool {
	known := uk.facts.usersOf(uk.primary)
	return known != nil && known.Version != "" && known.Version != uk.obs.Users.Version
}

// othersStandIn reports whether the other replicas hold the writes so well that one can go.
func (uk upkeep) othersStandIn(goes Member) bool {
	return len(redundancyOf(uk.facts).awaitedInsteadOf(goes)) == 0
}

// mayBeReconnecting reports whether a replica may only need a moment to link to a new primary. It may be the
// last one that the failover has left.
func (uk upkeep) mayBeReconnecting(m Member) bool {
	last := uk.status.LastFailover
	return last != nil && m.Name != last.From && uk.now.Sub(last.CompletedAt.Time).Abs() < listenFirst
}

// mayRepair reports whether to replace the pod of an outdated instance out of turn. That is so for one in
// which no container has run yet: it may be waiting for something that the spec does not ask for any more,
// such as a secret to mount. It is also so for one whose server does not start: no running server is lost with
// it, and its volume stays.
func (uk upkeep) mayRepair(m Member) bool {
	return m.Pod.State == PodPending || (uk.facts.stuck(m) && !uk.mayHoldLastCopy(m)) || uk.aloneOutOfReach(m)
}

// mayHoldLastCopy reports whether data that is nowhere else could go with the pod of an instance that is stuck. Whoever
// gives a cluster of one ephemeral storage has accepted that, but a claim may have been deleted by mistake.
func (uk upkeep) mayHoldLastCopy(m Member) bool {
	accepted := m.Wanted && uk.facts.singleInstance()
	return !uk.facts.primaryActs() && (m.Claim == ClaimDeleted || m.Claim == ClaimEphemeral && !accepted)
}

// aloneOutOfReach reports whether the only instance has no role, and gets none because the operator cannot reach it.
// No primary will ever act, for which its pod could wait. One that serves is left alone: if the fault is not in the
// pod, the next one would get no role. So is one that may only be busy: a slow command also fails the kubelet's probe.
func (uk upkeep) aloneOutOfReach(m Member) bool {
	longUnready := !m.Pod.Ready && !m.Pod.NotReadySince.IsZero() && uk.now.Sub(m.Pod.NotReadySince) > uk.busy
	return m.Wanted && uk.facts.singleInstance() && m.Claim.HasVolume() && longUnready && !m.Pod.NodeLost &&
		m.Liveness.Lost() && uk.facts.listenedLongEnough(m)
}

// outdatedWithoutPrimary replaces a pod of a cluster that has never had a primary:
// it holds nothing to protect, unless it has served an earlier cluster, or a volume with data would go with it.
func (uk upkeep) outdatedWithoutPrimary(outdated []Member) *PodDeletion {
	for _, m := range outdated {
		if uk.epoch == 0 && !m.Pod.Inherited && m.Claim != ClaimDeleted {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	return nil
}

// NeedsRepair reports whether an instance cannot become ready with the pod that it has.
func NeedsRepair(c *v1alpha1.LockstepCluster, obs Observation, m Member, now time.Time) bool {
	uk := newUpkeep(c, obs, now)
	return uk.facts.stuck(m) || uk.aloneOutOfReach(m)
}

// UpdatedPodFails reports whether a pod that is up to date does not start. One in which nothing has run yet does not
// count while another such pod is up: its trouble is its own then, such as a volume that cannot be attached.
func UpdatedPodFails(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	fs := newFacts(c, obs, now)
	updated := func(m Member) bool { return m.Wanted && !m.Pod.Outdated }
	oneIsUp := slices.ContainsFunc(fs.obs.Members, func(m Member) bool { return updated(m) && fs.isUp(m) })
	return slices.ContainsFunc(fs.obs.Members, func(m Member) bool {
		return updated(m) && m.Pod.Trouble != "" && (m.Pod.State != PodPending || !oneIsUp)
	})
}

// AllReady reports whether every instance that the spec asks for serves its role.
func AllReady(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	return newFacts(c, obs, now).allReady()
}
