package decide

import (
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

// A cluster heals within the election that finds every instance empty. Instead of committing one, the election has
// it restore the archive in a new pod, and then goes on as ever: the restored data is a candidate like any other, and
// loses against a newer volume that has come back meanwhile. No volume is deleted, and no restore replaces data.

// heals reports whether a loss of all data is mended from the archive. A follower gets it back from its origin.
func (s situation) heals() bool {
	return s.old().Name != "" && !s.followsOrigin() && desired.Heals(s.cluster, int64(s.old().Epoch))
}

func restoring(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Recovery != nil && status.Recovery.Phase == v1alpha1.RecoveryRestoring
}

func (s situation) allEmpty() bool {
	return bootstrap(s.obs.Members, 0, false, s.silence, s.now).Outcome == BootstrapEmpty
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
	if desired.BeginsWithCopy(s.cluster, m.Name) || m.Pod.Seed.ID == desired.HealingSeed(s.cluster, m.Name) {
		return m.Pod.Seed.Result
	}
	return nil
}

// hasRestored reports whether an instance's data is what it was asked to restore.
func (s situation) hasRestored(m Member) bool {
	r := s.restoreOf(m)
	return r != nil && r.Outcome == control.Restored
}

// withRecovery amends the next step of an election.
func (s situation) withRecovery(step Step) Step {
	if step.Kind == StepCommit {
		if m, _ := s.obs.Member(step.Choice.Name); m.Pod.Seed.FromArchive && m.Pod.State == PodPending {
			return Step{Kind: StepWait, Why: WhyRestoring, Message: m.Name + " has started, and its node has yet to report what it has restored"}
		}
		if !s.heals() || !s.losesAll(step.Choice) {
			return step
		}
	}
	i := slices.IndexFunc(s.obs.Members, s.restores)
	if step.Kind == StepCommit && (i < 0 || s.stopped(s.obs.Members[i])) {
		if name := s.restorer(step.Choice); i < 0 || name != s.obs.Members[i].Name {
			return Step{Kind: StepRestore, Epoch: s.epoch, Target: name}
		}
	}
	if i < 0 {
		return step
	}
	m := s.obs.Members[i]
	if r := s.restoreOf(m); r != nil && r.Outcome.Succeeded() && s.up(m) && !leaving(m) && !lacksRestored(m, r) {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, Message: fmt.Sprintf(
		"no instance has any data left, and %s restores the backup (kubectl logs -n %s %[1]s -c %[3]s). To start empty instead: kubectl annotate lsc %s -n %[2]s --overwrite %[5]s=%d",
		m.Name, s.cluster.Namespace, desired.SeedContainerName, s.cluster.Name, v1alpha1.AnnotationStartEmpty, s.status.Recovery.Epoch)}
}

// lacksRestored reports whether an instance is empty although its restore says otherwise. Its last status may be from
// the pod before.
func lacksRestored(m Member, r *control.Result) bool {
	st := m.View.Status
	return (st.Offset == nil || isEmpty(st)) && (r.Outcome == control.Kept || r.Position.Offset > 0)
}

// restorer chooses the instance that restores. The election's target comes first: it may be the only one that can win.
func (s situation) restorer(choice *Choice) string {
	for _, name := range append([]string{s.status.Failover.Target}, s.wanted()...) {
		if m, ok := s.obs.Member(name); ok && s.up(m) && !s.stopped(m) {
			return name
		}
	}
	return choice.Name
}

// Restoring is the cluster with the decision to restore its archive.
func Restoring(c *v1alpha1.LockstepCluster, step Step) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	next.Status.Recovery = &v1alpha1.RecoveryStatus{
		Phase: v1alpha1.RecoveryRestoring, Epoch: c.Status.Failover.FromEpoch, Instance: step.Target,
		Message: fmt.Sprintf("no instance has any data left: %s restores the latest state of the backup", step.Target),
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
		if s.restores(m) && (unstarted || s.up(m) && !hasContent(m.View.Status)) || desired.IsHealingSeed(m.Pod.Seed.ID) && unstarted {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteRestore}
		}
	}
	return nil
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
		describeRestore(next, r, m)
	case s.losesAll(choice):
		next.Phase, next.Message = v1alpha1.RecoveryStartedEmpty, "no instance had any data left, and the cluster goes on empty"
		if s.cluster.Spec.Backup == nil {
			next.Message += "; with spec.backup it would have restored itself"
		}
	case restoring(s.status) && s.status.Recovery.Instance == m.Name && m.Pod.Seed.Result != nil && m.Pod.Seed.Result.Outcome == control.Restored:
		describeRestore(next, m.Pod.Seed.Result, m) // it was called off too late
	case restoring(s.status):
		return nil // a volume has come back
	default:
		return s.status.Recovery.DeepCopy()
	}
	return next
}

func describeRestore(to *v1alpha1.RecoveryStatus, r *control.Result, m Member) {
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

// withoutNeedlessRestore are the members among which to choose the first primary. A restore of the latest state is left
// out if another volume has all of it. It has a replication ID of its own, so the two would look unrelated.
func (s situation) withoutNeedlessRestore() []Member {
	return slices.DeleteFunc(slices.Clone(s.obs.Members), func(m Member) bool {
		r := s.restoreOf(m)
		return desired.ResumesLatest(s.cluster) && s.hasRestored(m) && slices.ContainsFunc(s.obs.Members, func(o Member) bool {
			st := o.View.Status
			return o.Name != m.Name && s.up(o) && st.Offset != nil && *st.Offset >= r.Position.Offset &&
				st.History.Stream().Relation(r.Position.ID, r.Position.Offset).Belongs()
		})
	})
}
