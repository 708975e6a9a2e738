package decide

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/human"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// A cluster heals within the election that finds every instance empty, or the archive ahead of them (best_copy.go).
// Instead of committing an instance, the election has one restore the archive in a new pod, and then goes on as ever:
// the restored data is a candidate like any other, and loses against a newer volume that has come back meanwhile. No
// volume is deleted, and data that is in a restore's way is set aside.

// heals reports whether a loss of data is mended from the archive. A follower gets it back from its origin.
func (s situation) heals() bool {
	return !s.followsOrigin() && desired.Heals(s.cluster, int64(s.old().Epoch))
}

func restoring(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Recovery != nil && status.Recovery.Phase == v1alpha1.RecoveryRestoring
}

// losesAll reports whether a choice would replace the cluster's history with nothing.
func (s situation) losesAll(choice *Choice) bool {
	m, _ := s.obs.Member(choice.Name)
	return s.old().Name != "" && !s.followsOrigin() && choice.Offset == 0 && m.View.Status != nil && !hasContent(m.View.Status) && !choice.Standing.Eligible()
}

// restores reports whether an instance is the one that is to restore the cluster's own archive.
func (s situation) restores(m Member) bool { return desired.HealingSeed(s.cluster, m.Name) != "" }

// restoreOf is the result of the restore that is now asked of an instance; nil while there is none.
func (s situation) restoreOf(m Member) *control.Result {
	asked := desired.HealingSeed(s.cluster, m.Name)
	if m.Pod.Seed.ID == asked || (asked == "" && desired.BeginsWithCopy(s.cluster, m.Name)) {
		return m.Pod.Seed.Result
	}
	return nil
}

// hasRestored reports whether an instance's data is what it was asked to restore.
func (s situation) hasRestored(m Member) bool {
	r := s.restoreOf(m)
	return r != nil && r.Outcome == control.Restored
}

// restoredAnyway reports whether an instance has restored the archive, even if that was called off meanwhile.
func (s situation) restoredAnyway(m Member) bool {
	r := m.Pod.Seed.Result
	return restoring(s.status) && s.status.Recovery.Instance == m.Name && r != nil && r.Outcome == control.Restored
}

// withRecovery amends the next step of an election.
func (s situation) withRecovery(step Step) Step {
	i := slices.IndexFunc(s.obs.Members, s.restores)
	wanted := s.restoresInsteadOfWaiting(step)
	if step.Kind == StepCommit {
		if m, _ := s.obs.Member(step.Choice.Name); m.Pod.Seed.FromArchive && m.Pod.State == PodPending {
			return Step{Kind: StepWait, Why: WhyRestoring, Message: m.Name + " has started, and its node has yet to report what it has restored"}
		}
		switch s.bestCopy(step.Choice) {
		case useVolume:
			return step
		case awaitArchiver:
			if i < 0 {
				return Step{Kind: StepWait, Why: WhyArchiver, Message: fmt.Sprintf(
					"the volume of %s is lost, and the backup may have more than %s: for up to %v the operator waits for the archiver's report",
					s.old().Name, step.Choice.Name, archiverGrace)}
			}
		case useArchive:
			wanted = true
		}
	}
	if wanted && (i < 0 || s.stopped(s.obs.Members[i])) {
		if restore, ok := s.restoreStep(step.Choice); ok && (i < 0 || restore.Target != s.obs.Members[i].Name) {
			return restore
		}
	}
	if i < 0 || s.restoreIsLoaded(s.obs.Members[i]) {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, Message: s.restoringMessage(s.obs.Members[i])}
}

// restoresInsteadOfWaiting reports whether an election has no candidate, and a person has given up on the instances
// that are away.
func (s situation) restoresInsteadOfWaiting(step Step) bool {
	return step.Why == WhyNoCandidate && s.lossAccepted(s.old()) && s.mayRestoreNow()
}

// mayRestoreNow reports whether an election without a candidate could go on with the archive.
func (s situation) mayRestoreNow() bool {
	return s.heals() && slices.ContainsFunc(s.obs.Members, func(m Member) bool { return s.mayRestore(m) && s.up(m) && holdsNothing(m) })
}

func (s situation) restoringMessage(m Member) string {
	logs := fmt.Sprintf("kubectl logs -n %s %s -c %s", s.cluster.Namespace, m.Name, desired.SeedContainerName)
	if s.status.Recovery.StaleOffset == nil {
		return fmt.Sprintf("no reachable instance has any data, and %s restores the backup (%s). To start empty instead: %s",
			m.Name, logs, s.annotateCommand(v1alpha1.AnnotationStartEmpty))
	}
	if s.firstElection() {
		return fmt.Sprintf("%s compares the volumes of the earlier cluster with the backup, and restores that if it has more (%s). "+
			"To continue with the volumes whatever the backup has: %s", m.Name, logs, s.annotateCommand(v1alpha1.AnnotationSkipRestore))
	}
	return fmt.Sprintf("the remaining volumes are stale, and %s restores the backup (%s).%s To continue with the stale data instead, and lose the later writes: %s",
		m.Name, logs, s.otherCopies(), s.annotateCommand(v1alpha1.AnnotationSkipRestore))
}

// restoreIsLoaded reports whether an instance's restore has succeeded, and its server runs with the result.
func (s situation) restoreIsLoaded(m Member) bool {
	r := s.restoreOf(m)
	if r == nil || !r.Outcome.Succeeded() || !s.up(m) || leaving(m) || lacksRestored(m, r) {
		return false
	}
	// The last status may be from the pod before, which had the data that was set aside.
	displaced := s.status.Recovery.SetsAside && r.Outcome == control.Restored
	return !displaced || *m.View.Status.Offset >= r.Position.Offset
}

// lacksRestored reports whether an instance is empty although its restore says otherwise. Its last status may be from
// the pod before.
func lacksRestored(m Member, r *control.Result) bool {
	st := m.View.Status
	return (st.Offset == nil || isEmpty(st)) && (r.Outcome == control.Kept || r.Position.Offset > 0)
}

// mayRestore reports whether an instance can get a new pod, and could then win the election.
func (s situation) mayRestore(m Member) bool {
	var target string
	if f := s.status.Failover; f != nil && !s.automatic() {
		target = cmp.Or(s.switchoverTarget(), f.Target)
	}
	return !s.stopped(m) && (m.Name == target || (target == "" && m.Wanted))
}

// restoreStep chooses the instance that restores, instead of an election's choice, which may be nil. An empty
// instance comes first. One with data sets that aside, and only for an archive that is known to have more, or that the
// restore itself compares with the choice.
func (s situation) restoreStep(choice *Choice) (step Step, ok bool) {
	step = Step{Kind: StepRestore, Epoch: s.epoch}
	var stale Member
	if choice != nil && !s.losesAll(choice) {
		stale, _ = s.obs.Member(choice.Name)
		step.StaleOffset = new(s.heldOffset(stale))
		if s.firstElection() {
			step.Choice = choice // no status knows its history, so the restore is told
		}
	}
	first := func(fits func(Member) bool) bool {
		for _, name := range append([]string{s.status.Failover.Target}, s.wanted()...) {
			if m, exists := s.obs.Member(name); exists && s.mayRestore(m) && fits(m) {
				step.Target = name
				return true
			}
		}
		return false
	}
	switch {
	case first(func(m Member) bool { return s.up(m) && holdsNothing(m) }):
		return step, true
	case choice == nil:
		return Step{}, false
	case step.StaleOffset == nil:
		step.Target = choice.Name
		return step, true
	case first(func(m Member) bool { return knownEmpty(m) && !s.stuck(m) && !m.Pod.NodeLost }):
		return step, true
	}
	step.SetsAside = true
	return step, (s.archiveLead(stale) > 0 || step.Choice != nil) && first(func(m Member) bool {
		return s.up(m) && m.Claim.HasVolume() && s.holdsOwnData(m) && s.heldOffset(m) <= *step.StaleOffset
	})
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
		next.Status.Recovery.Message = step.Target +
			" compares the volumes of the earlier cluster with the backup, and restores that if it has more"
	}
	return next
}

// nextToReseed is a pod that is to restore and does not, or still tries a restore that is not wanted any more.
func (s situation) nextToReseed() *PodDeletion {
	for _, m := range s.obs.Members {
		if !hasPod(m) || m.Pod.Deleting || m.Pod.Seed.ID == desired.HealingSeed(s.cluster, m.Name) || m.Name == s.status.Primary {
			continue
		}
		filled := m.Pod.Seed.Result != nil && m.Pod.Seed.Result.Outcome.Succeeded()
		unstarted := m.Pod.State == PodPending && !filled && !m.View.Heard(s.now, s.silence)
		if (s.restores(m) && (unstarted || s.makesWay(m))) || (desired.IsHealingSeed(m.Pod.Seed.ID) && unstarted) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRestore}
		}
	}
	return nil
}

// makesWay reports whether the running server of the instance that is to restore may be stopped for that.
func (s situation) makesWay(m Member) bool {
	if !s.up(m) {
		return false
	}
	return !hasContent(m.View.Status) || (s.status.Recovery.SetsAside && m.Claim.HasVolume() && s.foundStale(m))
}

// restoreProblems say why the restore does not advance. The kubelet tries a failed one again.
func (s situation) restoreProblems(step Step) []Problem {
	i := slices.IndexFunc(s.obs.Members, s.restores)
	if i < 0 || step.Why != WhyRestoring {
		return nil
	}
	var why string
	switch m, r := s.obs.Members[i], s.restoreOf(s.obs.Members[i]); {
	case r != nil && !r.Outcome.Succeeded():
		why = fmt.Sprintf("the restore has failed (%s), and is tried again: %s", r.Outcome, r.Message)
	case s.intent(m) != lifecycle.Run && m.Pod.Seed.ID != desired.HealingSeed(s.cluster, m.Name):
		why = fmt.Sprintf("the restore needs a new pod for %s: %s", m.Name, s.life.Remedy(m.Name))
	case r != nil && s.up(m) && lacksRestored(m, r):
		why = m.Name + " is empty after its restore: delete its volume claim and its pod to try again"
	case m.Pod.NodeLost:
		why = "the node of " + m.Name + " is not ready"
	case s.failing(m):
		why = m.Name + " does not start"
	default:
		return nil
	}
	return []Problem{{v1alpha1.ReasonRestoreFailing, step.Message + " - " + why}}
}

// recoveryAfter is status.recovery once a primary is chosen.
func (s situation) recoveryAfter(choice *Choice) *v1alpha1.RecoveryStatus {
	m, _ := s.obs.Member(choice.Name)
	next := &v1alpha1.RecoveryStatus{Instance: m.Name, CompletedAt: new(metav1.NewTime(s.now).Rfc3339Copy())}
	if s.old().Name != "" {
		next.Epoch = int64(s.old().Epoch)
	}
	switch r := s.restoreOf(m); {
	case s.hasRestored(m):
		s.describeRestore(next, r, m)
	case s.losesAll(choice):
		next.Phase, next.Message = v1alpha1.RecoveryStartedEmpty, "no instance had any data left, so the cluster has started empty"
		if s.cluster.Spec.Backup == nil {
			next.Message += "; with spec.backup, the cluster would have restored its backup"
		}
	case s.restoredAnyway(m):
		s.describeRestore(next, m.Pod.Seed.Result, m)
	case !s.followsOrigin() && s.old().Name != "" && s.archiveLead(m) > 0 && (!s.keepsQuorum() || s.lossAccepted(s.old())):
		next.Phase, next.Message = v1alpha1.RecoveryArchiveAhead, s.archiveAhead(m)
	case restoring(s.status):
		return nil // a volume has come back
	default:
		return s.status.Recovery.DeepCopy()
	}
	return next
}

func (s situation) describeRestore(to *v1alpha1.RecoveryStatus, r *control.Result, m Member) {
	st := m.View.Status
	to.Phase, to.Archive, to.Keys, to.Warnings, to.Message = v1alpha1.RecoveryRestored, r.Archive, st.Keys, slices.Clone(r.Warnings), r.Message
	if !r.Time.IsZero() {
		to.AsOf = new(metav1.NewTime(r.Time).Rfc3339Copy())
	}
	if st.Keys != nil {
		to.Message = fmt.Sprintf("%s has %s: %s", m.Name, contentInWords(st), r.Message)
	}
	if to.Epoch > 0 {
		to.Message += "; later writes were lost with the volumes"
	}
	if s.firstElection() && (restoring(s.status) || slices.ContainsFunc(s.obs.Members, s.leftByEarlierCluster)) {
		to.Warnings = append(to.Warnings,
			"the volumes that the earlier cluster has left were stale, and writes after the end of the backup are lost")
	}
	if was := s.status.Recovery; restoring(s.status) && was.SetsAside {
		to.Warnings = append(to.Warnings, displacedWarning(m.Name, *was.StaleOffset))
	}
	if memory := st.Memory; memory != nil && memory.MaxBytes > 0 && memory.UsedBytes > memory.MaxBytes {
		to.Warnings = append(to.Warnings, fmt.Sprintf(
			"the data takes %s and maxmemory is %s, so keys are evicted or writes refused: restore with a higher spec.resources.limits.memory",
			human.Bytes(memory.UsedBytes), human.Bytes(memory.MaxBytes)))
	}
}

// evictionsCounted is how long after a restore evictions are put down to it, and not to new writes.
const evictionsCounted = time.Minute

func (s situation) countEvictions(r *v1alpha1.RecoveryStatus) {
	if r == nil || r.Phase != v1alpha1.RecoveryRestored || r.CompletedAt == nil || s.now.Sub(r.CompletedAt.Time) > evictionsCounted {
		return
	}
	if st := s.primary.View.Status; st != nil && st.Memory != nil && r.Instance == s.status.Primary {
		r.EvictedKeys = max(r.EvictedKeys, st.Memory.EvictedKeys)
	}
}

// withoutLesserCopies are the members among which to choose the first primary. A restore of the latest state is left
// out if another volume has all of it, and so is a volume that has only a part of it. The restore has a replication
// ID of its own, so the two would look unrelated.
func (s situation) withoutLesserCopies() []Member {
	members := slices.Clone(s.obs.Members)
	i := slices.IndexFunc(members, s.hasRestored)
	if i < 0 || !desired.ResumesLatest(s.cluster) {
		return members
	}
	restored := members[i]
	end := s.restoreOf(restored).Position
	loaded := func(m Member) bool { return m.Name != restored.Name && s.up(m) && m.View.Status.Offset != nil }
	hasAll := func(m Member) bool {
		st := m.View.Status
		return loaded(m) && *st.Offset >= end.Offset && st.History.Stream().Relation(end.ID, end.Offset).Belongs()
	}
	if slices.ContainsFunc(members, hasAll) {
		return slices.Delete(members, i, i+1)
	}
	return slices.DeleteFunc(members, func(m Member) bool {
		return loaded(m) && m.View.Status.History.ReplicationID == end.ID
	})
}
