package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// A rebuilt replica loses its pod and its volume, and takes a full resync. That moves it to another storage class
// or zone, and cures whatever is wrong with its files.

// nextToRebuild is the replica to rebuild now; nil when there is none, or while its data may be needed.
func (uk upkeep) nextToRebuild() *PodDeletion {
	if !uk.facts.primaryActs() || uk.status.Failover != nil || uk.primary.View.Status.DiskError != "" || uk.facts.usersHoldUpdate() {
		return nil
	}
	for _, m := range uk.obs.Members {
		asked := m.Name == uk.facts.resyncTarget() && uk.resyncObstacle() == resyncPossible
		moves := m.Wanted && m.Volume.Outdated && m.Claim.HasVolume() && m.Name != uk.status.Primary && !uk.source.wouldWipe(m) &&
			!uk.facts.disputed()
		if m.Pod.UID == "" || m.Pod.Deleting || !asked && !moves {
			continue
		}
		// One that serves nobody need not wait for the others, which may be broken in the same way.
		if uk.othersSuffice(m) || (asked && !uk.facts.ready(m) && uk.facts.listenedLongEnough(m) && !uk.mayBeReconnecting(m)) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRebuilt}
		}
	}
	return nil
}

// othersSuffice reports whether all instances but one are ready, have caught up and keep their volumes.
func (uk upkeep) othersSuffice(goes Member) bool {
	return len(uk.awaitedInsteadOf(goes)) == 0 && !slices.ContainsFunc(uk.obs.Members, func(m Member) bool {
		return m.Wanted && m.Name != goes.Name && (!uk.facts.ready(m) || leaving(m) || m.Claim != ClaimEphemeral && !m.Claim.HasVolume())
	})
}

// resyncVerdict says whether the resync that the user has asked for can be done, now or later.
type resyncVerdict int

const (
	resyncPossible resyncVerdict = iota // or not asked for
	resyncOfNoInstance
	resyncOfThePrimary
	resyncOfAStoppedInstance
	resyncOnAUsersClaim
)

func (uk upkeep) resyncObstacle() resyncVerdict {
	name := uk.facts.resyncTarget()
	switch m, _ := uk.obs.Member(name); {
	case name == "":
		return resyncPossible
	case !m.Wanted:
		return resyncOfNoInstance
	case name == uk.facts.oldPrimary().Name:
		return resyncOfThePrimary
	case uk.facts.intent(m) != lifecycle.Run:
		return resyncOfAStoppedInstance
	case m.Volume.Bytes > 0 && !m.Volume.Replaceable:
		return resyncOnAUsersClaim
	}
	return resyncPossible
}
