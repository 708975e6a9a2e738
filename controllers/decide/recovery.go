package decide

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// A cluster restores its own archive during an election that finds every instance empty, or finds the archive ahead of all
// instances (best_copy.go). Instead of committing a primary, the election picks a restore target: an instance that gets a new pod,
// whose init container restores the archive. The election then continues as usual. The restored instance is a candidate like any
// other, and loses against a newer volume that has come back meanwhile. No volume is deleted, and stale data on the target's volume
// is set aside.

// healsFromArchive reports whether the operator restores lost data from the archive. A standby or a migrating cluster gets the
// data back from the origin instead.
func (ds dataSource) healsFromArchive() bool {
	return !ds.facts.followsOrigin() && desired.Heals(ds.cluster, int64(ds.facts.oldPrimary().Epoch))
}

// restoring reports whether the status has stored the decision to restore, and the restore has not ended.
func restoring(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Recovery != nil && status.Recovery.Phase == v1alpha1.RecoveryRestoring
}

// losesAll reports whether a choice would replace the cluster's history with nothing.
func (ds dataSource) losesAll(choice *Choice) bool {
	m, _ := ds.obs.Member(choice.Name)
	hadOwnData := !ds.facts.firstElection() && !ds.facts.followsOrigin()
	choiceIsEmpty := choice.Offset == 0 && m.View.Status != nil && !hasContent(m.View.Status)
	return hadOwnData && choiceIsEmpty && !choice.Standing.Eligible()
}

// startsEmptyByConsent reports whether the loss of all data needs a person, who has not answered yet. Without volumes that loss is
// expected, and an archive or an origin brings the data back. A shard before its first slots has had nothing to lose, and neither has
// a primary that is back with all its writes, and has none.
func (ds dataSource) startsEmptyByConsent() bool {
	old, _ := ds.obs.Member(ds.facts.oldPrimary().Name)
	st := old.View.Status
	wasEmpty := st != nil && st.InstanceID == ds.facts.oldPrimary().InstanceID && st.Intact && !old.View.rolledBack(ds.lineage)
	hadData := !wasEmpty && !ds.hadNoSlots(lastStatusOf(old.View, ds.facts.oldPrimary().BootID))
	getsDataBack := ds.facts.followsOrigin() || ds.healsFromArchive()
	return hadData && !getsDataBack && !ds.cluster.Spec.Storage.Ephemeral && !ds.facts.saidToStartEmpty()
}

// isRestoreTarget reports whether an instance is to restore the cluster's own archive.
func (ds dataSource) isRestoreTarget(m Member) bool {
	return desired.HealingSeed(ds.cluster, m.Name) != ""
}

// restoreOf returns the result of the restore that the operator now wants from an instance; nil while the restore runs, or if the pod
// was made for an earlier restore. If the instance is not the restore target, the result is that of the copy with which the cluster
// began, if there is such a copy.
func (ds dataSource) restoreOf(m Member) *control.Result {
	asked := desired.HealingSeed(ds.cluster, m.Name)
	if m.Pod.Seed.ID == asked || (asked == "" && desired.BeginsWithCopy(ds.cluster, m.Name)) {
		return m.Pod.Seed.Result
	}
	return nil
}

// hasRestored reports whether an instance has restored the archive that the operator now wants from the instance.
func (ds dataSource) hasRestored(m Member) bool {
	r := ds.restoreOf(m)
	return r != nil && r.Outcome == control.Restored
}

// restoredAnyway reports whether an instance has restored the archive, even if the restore was canceled meanwhile.
func (ds dataSource) restoredAnyway(m Member) bool {
	r := m.Pod.Seed.Result
	return restoring(ds.status) && ds.status.Recovery.Instance == m.Name && r != nil && r.Outcome == control.Restored
}

// mayRestoreNow reports whether an election without a candidate could go on with the archive.
func (ds dataSource) mayRestoreNow() bool {
	return ds.healsFromArchive() && slices.ContainsFunc(ds.obs.Members, func(m Member) bool {
		return ds.mayRestore(m) && ds.facts.isUp(m) && holdsNothing(m)
	})
}

// restoreIsLoaded reports whether an instance's restore has succeeded, and its server runs with the result.
func (ds dataSource) restoreIsLoaded(m Member) bool {
	r := ds.restoreOf(m)
	succeeded := r != nil && r.Outcome.Succeeded()
	running := ds.facts.isUp(m) && !leaving(m)
	if !succeeded || !running || lacksRestored(m, r) {
		return false
	}
	// The instance's last status may be from the previous pod, which had the data that was set aside.
	displaced := ds.status.Recovery.SetsAside && r.Outcome == control.Restored
	return !displaced || *m.View.Status.Offset >= r.Position.Offset
}

// hasOutlivedRestore reports whether the cluster has gone on from an instance's restore, as it has if the status is from a backup of
// etcd. The archive has gone on too, so that restore's result says nothing about which copy has more now.
func (ds dataSource) hasOutlivedRestore(m Member) bool {
	isOver := ds.hasRestored(m) && ds.restoreIsLoaded(m)
	return isOver && ds.facts.missedPromotion() && m.View.Status.History.ReplicationID != ds.restoreOf(m).Position.ID
}

// lacksRestored reports whether an instance is empty although the restore has reported data, either restored or kept on the volume.
// That is normal for a moment, while the instance's last status is still from the previous pod.
func lacksRestored(m Member, r *control.Result) bool {
	st := m.View.Status
	shouldHaveData := r.Outcome == control.Kept || r.Position.Offset > 0
	return shouldHaveData && (st.Offset == nil || isEmpty(st))
}

// mayRestore reports whether an instance can get a new pod, and could then win the election.
func (ds dataSource) mayRestore(m Member) bool { return !ds.facts.mustStop(m) && ds.mayWin(m) }

// mayWin reports whether an instance could win the election after a restore. With manual failover, an election that
// prefers an instance lets only that instance win. The preferred instance is the one in the switchover annotation, or else
// status.failover.target, which was stored when the election began. If neither names an instance, or if failover is automatic, the
// election is not restricted, so any wanted instance may restore.
func (ds dataSource) mayWin(m Member) bool {
	var target string
	if f := ds.status.Failover; f != nil && !ds.facts.automatic() {
		target = cmp.Or(ds.facts.switchoverTarget(), f.Target)
	}
	return m.Name == target || (target == "" && m.Wanted)
}

// restoreStep chooses the restore target. choice is the instance that the election would otherwise commit, and may be nil. ok is
// false when no instance can restore. The order of preference is:
//
//  1. An empty instance that is running.
//  2. An empty instance that is still starting.
//  3. An instance with stale data, which the restore sets aside. The archive must be known to have more, or the restore job must
//     compare the archive with the choice first.
//  4. An empty instance that cannot start yet, or is out of reach.
//  5. An empty instance that is fenced.
func (ds dataSource) restoreStep(choice *Choice) (step Step, ok bool) {
	step = Step{Kind: StepRestore, Epoch: ds.epoch}
	var stale Member
	if choice != nil && !ds.losesAll(choice) {
		stale, _ = ds.obs.Member(choice.Name)
		step.StaleOffset = new(ds.heldOffset(stale))
		if ds.facts.firstElection() || ds.archiveIsIncomparable(stale) || !ds.holdsOwnData(stale) {
			step.Choice, step.StaleOffset = choice, new(choice.Offset) // the restore job has to compare the archive with the choice
		}
	}
	// pickAmong sets step.Target to the first instance that is eligible and fits, and reports whether there is such an instance. The
	// instance that the election prefers, status.failover.target, is tried first.
	pickAmong := func(eligible, fits func(Member) bool) bool {
		for _, name := range append([]string{ds.status.Failover.Target}, ds.facts.wanted()...) {
			if m, exists := ds.obs.Member(name); exists && eligible(m) && fits(m) {
				step.Target = name
				return true
			}
		}
		return false
	}
	pick := func(fits func(Member) bool) bool { return pickAmong(ds.mayRestore, fits) }
	switch {
	case pick(func(m Member) bool { return ds.facts.isUp(m) && holdsNothing(m) }):
		return step, true
	case choice == nil:
		return Step{}, false
	case step.StaleOffset == nil:
		step.Target = choice.Name
		return step, true
	case pick(func(m Member) bool { return knownEmpty(m) && !ds.facts.stuck(m) && !m.Pod.NodeLost }):
		return step, true
	}
	archiveHasMore := ds.archiveLead(stale) > 0
	step.SetsAside = (archiveHasMore || step.Choice != nil) && pick(func(m Member) bool {
		isOwnOrCompared := ds.holdsOwnData(m) || m.Name == stale.Name
		isStale := isOwnOrCompared && ds.heldOffset(m) <= *step.StaleOffset
		return ds.facts.isUp(m) && m.Claim.HasVolume() && isStale
	})
	if step.SetsAside {
		return step, true
	}
	// An instance that cannot restore yet is the last resort. The cluster then waits, because the stale data must not win.
	hasNoData := func(m Member) bool { return knownEmpty(m) || holdsNothing(m) || m.Claim == ClaimLost }
	ok = archiveHasMore && (pick(hasNoData) || pickAmong(ds.mayWin, hasNoData))
	return step, ok
}

// Restoring returns the cluster with the decision to restore the archive. The caller stores the result before acting.
func Restoring(c *v1alpha1.LockstepCluster, step Step) *v1alpha1.LockstepCluster {
	why := "no reachable instance has any data"
	if step.StaleOffset != nil {
		why = "the remaining volumes are stale"
	}
	next := c.DeepCopy()
	next.Status.Recovery = &v1alpha1.RecoveryStatus{
		Phase: v1alpha1.RecoveryRestoring, Epoch: c.Status.Failover.FromEpoch, Instance: step.Target,
		StaleOffset: step.StaleOffset, SetsAside: step.SetsAside,
		Message: fmt.Sprintf("%s: %s restores the latest state of the backup", why, step.Target),
	}
	if step.Choice != nil {
		next.Status.Recovery.StaleHistory = step.Choice.History
		next.Status.Recovery.Message = step.Target + " compares the remaining volumes with the backup, and restores that if it has more"
	}
	return next
}

// evictionsCounted is how long after a restore evictions are attributed to the restore, and not to new writes.
const evictionsCounted = time.Minute

// withoutLesserCopies returns the members among which to choose the first primary. A restored instance has a new replication ID, so
// the instance would look diverged from a volume with the same history. The lesser copy is therefore left out: the restored
// instance if a volume has all of the restored data, and otherwise the volumes that have only a part of that data.
func (ds dataSource) withoutLesserCopies() []Member {
	members := slices.Clone(ds.obs.Members)
	i := slices.IndexFunc(members, ds.hasRestored)
	if i < 0 || !desired.ResumesLatest(ds.cluster) {
		return members
	}
	restored := members[i]
	end := ds.restoreOf(restored).Position
	loaded := func(m Member) bool { return m.Name != restored.Name && ds.facts.isUp(m) && m.View.Status.Offset != nil }
	if slices.ContainsFunc(members, func(m Member) bool { return loaded(m) && reaches(m.View.Status, end) }) {
		return slices.Delete(members, i, i+1)
	}
	return slices.DeleteFunc(members, func(m Member) bool {
		return loaded(m) && m.View.Status.History.ReplicationID == end.ID
	})
}
