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
func (s situation) nextOutdated() *PodDeletion {
	if i := slices.IndexFunc(s.obs.Members, s.outdatedBeforeItRan); i >= 0 {
		return &PodDeletion{s.obs.Members[i].Name, s.obs.Members[i].Pod.UID, DeleteOutdated}
	}
	// needed are outdated as well, and have to run although the spec does not ask for them. They are only repaired.
	var outdated, updated, needed []Member
	oneLingers := false
	for _, m := range s.obs.Members {
		switch {
		case !m.Wanted:
			if s.hasToRun(m) && m.Pod.Outdated && !m.Pod.Deleting {
				needed = append(needed, m)
			}
		case lingers(m):
			oneLingers = true
		case m.Pod.Deleting || s.ready(m) && leaving(m) || m.Pod.State == PodMissing || m.Pod.State == PodUnknown:
			return nil
		case m.Pod.Outdated:
			outdated = append(outdated, m)
		default:
			updated = append(updated, m)
		}
	}
	for _, m := range slices.Concat(outdated, needed) {
		if s.mayRepair(m) && !s.specFailsFor(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	notReady := func(m Member) bool { return !s.ready(m) }
	if oneLingers || s.status.Failover != nil || slices.ContainsFunc(updated, notReady) {
		return s.outdatedWithoutPrimary(slices.Concat(outdated, needed))
	}
	return s.nextInTurn(outdated)
}

// outdatedBeforeItRan reports whether an outdated pod is stuck before its first container has run. It waits for no
// other pod: nothing is lost with it, and an election may lack only this instance.
func (s situation) outdatedBeforeItRan(m Member) bool {
	return s.hasToRun(m) && m.Pod.Outdated && !m.Pod.Deleting && m.Pod.State == PodPending && s.stuck(m)
}

// lingers reports whether a deleted pod stays for as long as its node is silent, or a finalizer keeps it, which may be for ever.
func lingers(m Member) bool { return m.Pod.Deleting && (m.Pod.NodeLost || m.Pod.Kept) }

// specFailsFor reports whether the successor of an outdated pod may not start, because a pod that the spec asks for is
// stuck. That another one runs proves little: it may have taken the last node with room. But if it is older than the
// outdated pod, the spec was taken back to one that has worked, and the outdated pod is the mistake.
func (s situation) specFailsFor(outdated Member) bool {
	fails := false
	for _, m := range s.obs.Members {
		switch {
		case !m.Wanted || m.Pod.Outdated || m.Pod.Deleting:
		case s.stuck(m):
			fails = true
		case s.up(m) && !m.Pod.Upgrade && m.Pod.CreatedAt.Before(outdated.Pod.CreatedAt):
			return false
		}
	}
	return fails
}

// nextInTurn is the next pod to replace when all new pods are ready.
func (s situation) nextInTurn(outdated []Member) *PodDeletion {
	for _, m := range outdated {
		// It has to be replaced anyway, and serves no clients while it is not ready.
		if m.Name != s.status.Primary && !s.ready(m) && s.acting() && s.listenedTo(m) && !s.relinks(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	if !s.allReady() {
		return s.outdatedWithoutPrimary(outdated)
	}
	if s.rulesUntried() || len(s.mistakesInTheWay()) > 0 {
		return nil
	}
	for _, m := range outdated {
		if m.Name != s.status.Primary && len(s.awaitedInsteadOf(m)) == 0 || s.alone() && m.Claim != ClaimDeleted {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	return nil
}

// mistakesInTheWay are the mistakes in the users' rules for which an update waits. A running instance
// goes on with the rules before them, but one that starts empty has none, and locks the user out. They
// do not count when a pod that the spec asks for understands the rules: then the update is the cure.
func (s situation) mistakesInTheWay() []string {
	for _, m := range s.obs.Members {
		known := s.usersOf(m)
		if m.Wanted && !m.Pod.Outdated && known != nil && known.Version == s.obs.Users.Version && len(known.Mistakes) == 0 {
			return nil
		}
	}
	mistakes, _ := s.usersReported()
	return mistakes
}

// rulesUntried reports whether the primary still has earlier users, so that a mistake in the present
// ones would not show yet. One that cannot store them names no version, and is not waited for: the
// update may bring the larger volume.
func (s situation) rulesUntried() bool {
	known := s.usersOf(s.primary)
	return known != nil && known.Version != "" && known.Version != s.obs.Users.Version
}

// awaitedInsteadOf are the replicas that have to catch up before another one can go; nil when enough have. A
// replica that has just linked lacks all that was written while it was away: writes in quorum mode would
// wait for it, and a failover would have nobody else.
func (s situation) awaitedInsteadOf(goes Member) []string {
	var behind []string
	needed := max(1, int(s.status.SyncReplicas))
	allSlow := !s.canTakeOver(goes) // and outdated: then the update may be what they need to keep up
	for _, m := range s.obs.Members {
		switch {
		case !m.Wanted || m.Name == goes.Name || m.Name == s.status.Primary:
		case s.canTakeOver(m):
			needed--
		default:
			behind = append(behind, m.Name)
			allSlow = allSlow && m.Pod.Outdated
		}
	}
	if needed <= 0 || allSlow {
		return nil
	}
	return behind
}

// relinks reports whether a replica may only need a moment to link to a new primary. It may be the
// last one that the failover has left.
func (s situation) relinks(m Member) bool {
	last := s.status.LastFailover
	return last != nil && m.Name != last.From && s.now.Sub(last.CompletedAt.Time).Abs() < listenFirst
}

// stuck reports whether an instance cannot become ready by itself: its container
// does not start, or no node is found for its pod.
func (s situation) stuck(m Member) bool { return s.failing(m) || m.Pod.Unschedulable != "" }

// failing reports whether an instance's container does not start or does not stay.
func (s situation) failing(m Member) bool { return m.Pod.Trouble != "" && !s.up(m) }

// up reports whether an instance's server has started. Hearing it while it loads its data proves
// nothing: loading may be what ends it.
func (s situation) up(m Member) bool {
	return m.View.Heard(s.now, s.silence) && m.View.Status.Loading == nil
}

// mayRepair reports whether to replace the pod of an outdated instance out of turn. That is so for one in
// which no container has run yet: it may be waiting for something that the spec does not ask for any more,
// such as a secret to mount. It is also so for one whose server does not start: no running server is lost with
// it, and its volume stays.
func (s situation) mayRepair(m Member) bool {
	return m.Pod.State == PodPending || s.stuck(m) && !s.mayHoldLastCopy(m) || s.aloneOutOfReach(m)
}

// mayHoldLastCopy reports whether data that is nowhere else could go with the pod of an instance that is stuck. Whoever
// gives a cluster of one ephemeral storage has accepted that, but a claim may have been deleted by mistake.
func (s situation) mayHoldLastCopy(m Member) bool {
	accepted := m.Wanted && s.alone()
	return !s.acting() && (m.Claim == ClaimDeleted || m.Claim == ClaimEphemeral && !accepted)
}

// aloneOutOfReach reports whether the only instance has no role, and gets none because the operator cannot reach it.
// No primary will ever act, for which its pod could wait. One that serves is left alone: if the fault is not in the
// pod, the next one would get no role. So is one that may only be busy: a slow command also fails the kubelet's probe.
func (s situation) aloneOutOfReach(m Member) bool {
	longUnready := !m.Pod.Ready && !m.Pod.NotReadySince.IsZero() && s.now.Sub(m.Pod.NotReadySince) > s.busy
	return m.Wanted && s.alone() && m.Claim.HasVolume() && longUnready && !m.Pod.NodeLost && !m.View.Heard(s.now, s.silence) && s.listenedTo(m)
}

// listenedTo reports whether the operator has listened to an instance for long enough.
func (s situation) listenedTo(m Member) bool {
	if m.Pod.IP == "" {
		return true
	}
	since := m.View.TryingSince
	if !m.View.Heard(s.now, s.silence) {
		since = m.View.SilentSince()
	}
	return s.now.Sub(since) >= listenFirst
}

// outdatedWithoutPrimary replaces a pod of a cluster that has never had a primary:
// it holds nothing to protect, unless it has served an earlier cluster, or a volume with data would go with it.
func (s situation) outdatedWithoutPrimary(outdated []Member) *PodDeletion {
	for _, m := range outdated {
		if s.epoch == 0 && !m.Pod.Inherited && m.Claim != ClaimDeleted {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteOutdated}
		}
	}
	return nil
}

// onlyPrimaryOutdated reports whether the rolling update has reached the primary.
func (s situation) onlyPrimaryOutdated() bool {
	for _, m := range s.obs.Members {
		if m.Wanted && m.Name != s.status.Primary && (m.Pod.Outdated || m.Volume.Outdated || m.Pod.Deleting || !s.ready(m)) {
			return false
		}
	}
	return !s.alone()
}

// NeedsRepair reports whether an instance cannot become ready with the pod that it has.
func NeedsRepair(c *v1alpha1.LockstepCluster, obs Observation, m Member, now time.Time) bool {
	s := newSituation(c, obs, now)
	return s.stuck(m) || s.aloneOutOfReach(m)
}

// UpdatedPodFails reports whether a pod that is up to date does not start. One in which nothing has run yet does not
// count while another such pod is up: its trouble is its own then, such as a volume that cannot be attached.
func UpdatedPodFails(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	s := newSituation(c, obs, now)
	updated := func(m Member) bool { return m.Wanted && !m.Pod.Outdated }
	oneIsUp := slices.ContainsFunc(obs.Members, func(m Member) bool { return updated(m) && s.up(m) })
	return slices.ContainsFunc(obs.Members, func(m Member) bool {
		return updated(m) && m.Pod.Trouble != "" && (m.Pod.State != PodPending || !oneIsUp)
	})
}

// AllReady reports whether every instance that the spec asks for serves its role.
func AllReady(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	return newSituation(c, obs, now).allReady()
}

func (s situation) allReady() bool {
	for _, m := range s.obs.Members {
		if m.Wanted && !s.ready(m) {
			return false
		}
	}
	return true
}

// alone reports whether there is no other instance to hand over to.
func (s situation) alone() bool { return len(s.wanted()) == 1 }
