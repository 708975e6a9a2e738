package decide

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// A cluster heals within the election that finds every instance empty, or the archive ahead of them (best_copy.go).
// Instead of committing an instance, the election has one restore the archive in a new pod, and then goes on as ever:
// the restored data is a candidate like any other, and loses against a newer volume that has come back meanwhile. No
// volume is deleted, and data that is in a restore's way is set aside.

// healsFromArchive reports whether a loss of data is mended from the archive. A follower gets it back from its origin.
func (ds dataSource) healsFromArchive() bool {
	return !ds.facts.followsOrigin() && desired.Heals(ds.cluster, int64(ds.facts.oldPrimary().Epoch))
}

func restoring(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Recovery != nil && status.Recovery.Phase == v1alpha1.RecoveryRestoring
}

// losesAll reports whether a choice would replace the cluster's history with nothing.
func (ds dataSource) losesAll(choice *Choice) bool {
	m, _ := ds.obs.Member(choice.Name)
	return ds.facts.oldPrimary().Name != "" && !ds.facts.followsOrigin() && choice.Offset == 0 && m.View.Status != nil &&
		!hasContent(m.View.Status) && !choice.Standing.Eligible()
}

// isRestoreTarget reports whether an instance is the one that is to restore the cluster's own archive.
func (ds dataSource) isRestoreTarget(m Member) bool {
	return desired.HealingSeed(ds.cluster, m.Name) != ""
}

// restoreOf is the result of the restore that is now asked of an instance; nil while there is none.
func (ds dataSource) restoreOf(m Member) *control.Result {
	asked := desired.HealingSeed(ds.cluster, m.Name)
	if m.Pod.Seed.ID == asked || (asked == "" && desired.BeginsWithCopy(ds.cluster, m.Name)) {
		return m.Pod.Seed.Result
	}
	return nil
}

// hasRestored reports whether an instance's data is what it was asked to restore.
func (ds dataSource) hasRestored(m Member) bool {
	r := ds.restoreOf(m)
	return r != nil && r.Outcome == control.Restored
}

// restoredAnyway reports whether an instance has restored the archive, even if that was called off meanwhile.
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
	if r == nil || !r.Outcome.Succeeded() || !ds.facts.isUp(m) || leaving(m) || lacksRestored(m, r) {
		return false
	}
	// The last status may be from the pod before, which had the data that was set aside.
	displaced := ds.status.Recovery.SetsAside && r.Outcome == control.Restored
	return !displaced || *m.View.Status.Offset >= r.Position.Offset
}

// lacksRestored reports whether an instance is empty although its restore says otherwise. Its last status may be from
// the pod before.
func lacksRestored(m Member, r *control.Result) bool {
	st := m.View.Status
	return (st.Offset == nil || isEmpty(st)) && (r.Outcome == control.Kept || r.Position.Offset > 0)
}

// mayRestore reports whether an instance can get a new pod, and could then win the election.
func (ds dataSource) mayRestore(m Member) bool {
	var target string
	if f := ds.status.Failover; f != nil && !ds.facts.automatic() {
		target = cmp.Or(ds.facts.switchoverTarget(), f.Target)
	}
	return !ds.facts.mustStop(m) && (m.Name == target || (target == "" && m.Wanted))
}

// restoreStep chooses the instance that restores, instead of an election's choice, which may be nil. An empty
// instance comes first. One with data sets that aside, and only for an archive that is known to have more, or that the
// restore itself compares with the choice.
func (ds dataSource) restoreStep(choice *Choice) (step Step, ok bool) {
	step = Step{Kind: StepRestore, Epoch: ds.epoch}
	var stale Member
	if choice != nil && !ds.losesAll(choice) {
		stale, _ = ds.obs.Member(choice.Name)
		step.StaleOffset = new(ds.heldOffset(stale))
		if ds.facts.firstElection() || ds.archiveIsIncomparable(stale) {
			step.Choice, step.StaleOffset = choice, new(choice.Offset) // the status cannot compare the two, so the restore is told
		}
	}
	first := func(fits func(Member) bool) bool {
		for _, name := range append([]string{ds.status.Failover.Target}, ds.facts.wanted()...) {
			if m, exists := ds.obs.Member(name); exists && ds.mayRestore(m) && fits(m) {
				step.Target = name
				return true
			}
		}
		return false
	}
	switch {
	case first(func(m Member) bool { return ds.facts.isUp(m) && holdsNothing(m) }):
		return step, true
	case choice == nil:
		return Step{}, false
	case step.StaleOffset == nil:
		step.Target = choice.Name
		return step, true
	case first(func(m Member) bool { return knownEmpty(m) && !ds.facts.stuck(m) && !m.Pod.NodeLost }):
		return step, true
	}
	archiveHasMore := ds.archiveLead(stale) > 0
	step.SetsAside = (archiveHasMore || step.Choice != nil) && first(func(m Member) bool {
		return ds.facts.isUp(m) && m.Claim.HasVolume() && ds.holdsOwnData(m) && ds.heldOffset(m) <= *step.StaleOffset
	})
	if step.SetsAside {
		return step, true
	}
	// An instance that cannot start yet is the last resort. The cluster then waits for it, because the stale data must not win.
	ok = archiveHasMore && first(func(m Member) bool { return knownEmpty(m) || m.Claim == ClaimLost })
	return step, ok
}

// Restoring is the cluster with the decision to restore its archive.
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

// evictionsCounted is how long after a restore evictions are put down to it, and not to new writes.
const evictionsCounted = time.Minute

// withoutLesserCopies are the members among which to choose the first primary. A restore of the latest state is left
// out if another volume has all of it, and so is a volume that has only a part of it. The restore has a replication
// ID of its own, so the two would look unrelated.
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
