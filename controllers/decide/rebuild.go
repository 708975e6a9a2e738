package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
)

// A rebuilt replica loses its pod and its volume, and takes a full resync. A rebuild moves the replica to another
// storage class or zone, and cures whatever is wrong with the replica's files.

// nextToRebuild returns the replica to rebuild now; nil when no rebuild is due, or while the replica's data may be needed.
func (uk upkeep) nextToRebuild() *PodDeletion {
	primaryIsHealthy := uk.facts.primaryActs() && uk.status.Failover == nil && uk.primary.View.Status.DiskError == ""
	if !primaryIsHealthy || uk.facts.usersHoldUpdate() {
		return nil
	}
	for _, m := range uk.obs.Members {
		asked := m.Name == uk.facts.resyncTarget() && uk.resyncObstacle() == resyncPossible
		due := asked || uk.movesToNewClass(m)
		if !due || m.Pod.UID == "" || m.Pod.Deleting {
			continue
		}
		// A broken replica need not wait for the other replicas, which may be broken in the same way.
		broken := !uk.facts.ready(m) && uk.facts.listenedLongEnough(m) && !uk.mayBeReconnecting(m)
		if uk.othersSuffice(m) || (asked && broken) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRebuilt}
		}
	}
	return nil
}

// movesToNewClass reports whether a replica's volume is to be replaced because the spec names another storage class. Nobody has
// asked to discard this replica's data, so foreign data and the copies in a dispute stay.
func (uk upkeep) movesToNewClass(m Member) bool {
	outdated := m.Wanted && m.Volume.Outdated && m.Claim.HasVolume()
	if !outdated || m.Name == uk.status.Primary {
		return false
	}
	return !uk.source.wouldWipe(m) && !uk.facts.disputed()
}

// othersSuffice reports whether the cluster can do without one instance: all other instances are ready, have caught up and keep
// their volumes.
func (uk upkeep) othersSuffice(goes Member) bool {
	return uk.othersStandIn(goes) && !slices.ContainsFunc(uk.obs.Members, func(m Member) bool {
		keepsStorage := m.Claim == ClaimEphemeral || m.Claim.HasVolume()
		dependable := uk.facts.ready(m) && !leaving(m) && keepsStorage
		return m.Wanted && m.Name != goes.Name && !dependable
	})
}

// resyncVerdict says whether the resync that the user has asked for can be done, now or later.
type resyncVerdict int

const (
	resyncPossible resyncVerdict = iota // also when no resync is requested
	resyncOfNoInstance
	resyncOfThePrimary
	resyncOfAStoppedInstance
	resyncOnAUsersClaim
)

// resyncObstacle says why the requested resync has to be refused. The operator never deletes the primary's volume, or a volume claim
// that a user has created.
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
