package decide

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/human"
)

// The report on a restore from the archive.

// archiveAhead is the message for an instance that has become the primary although the archive has more data.
func (rp report) archiveAhead(m Member) string {
	return fmt.Sprintf("%s is the new primary, and the backup has %s of writes that it lacks, up to %s. "+
		"To see which keys they would bring back: kubectl lockstep restore-keys %s -n %s --history %.12s --match '*' --dry-run",
		m.Name, human.Bytes(rp.source.archiveLead(m)), rp.words.archivedUntil(), rp.cluster.Name, rp.cluster.Namespace,
		rp.obs.Archive.Position.ID)
}

// displacedWarning says where the data is that a restore has replaced.
func displacedWarning(instance string, staleOffset int64) string {
	return fmt.Sprintf("the older data of %s is kept on its volume in the directory %s, until you delete it",
		instance, control.DisplacedDir(staleOffset))
}

// restoreProblems say why the restore does not advance. The kubelet retries a failed restore by itself.
func (rp report) restoreProblems(step Step) []Problem {
	i := slices.IndexFunc(rp.obs.Members, rp.source.isRestoreTarget)
	if i < 0 || step.Why != WhyRestoring {
		return nil
	}
	var why string
	switch m, r := rp.obs.Members[i], rp.source.restoreOf(rp.obs.Members[i]); {
	case r != nil && !r.Outcome.Succeeded():
		why = fmt.Sprintf("the restore has failed (%s), and is tried again: %s", r.Outcome, r.Message)
	case rp.facts.intent(m) != lifecycle.Run && m.Pod.Seed.ID != desired.HealingSeed(rp.cluster, m.Name):
		why = fmt.Sprintf("the restore needs a new pod for %s: %s", m.Name, rp.life.Remedy(m.Name))
	case r != nil && rp.facts.isUp(m) && lacksRestored(m, r):
		why = m.Name + " is empty after its restore: delete its volume claim and its pod to try again"
	case m.Pod.NodeLost:
		why = "the node of " + m.Name + " is not ready"
	case rp.facts.failing(m):
		why = m.Name + " does not start"
	default:
		return nil
	}
	return []Problem{{v1alpha1.ReasonRestoreFailing, step.Message + " - " + why}}
}

// recoveryAfter returns the status.recovery to store with the commit of a primary. The result tells users whether the data comes
// from the archive, is lost, or lacks writes that the archive has.
func (rp report) recoveryAfter(choice *Choice) *v1alpha1.RecoveryStatus {
	m, _ := rp.obs.Member(choice.Name)
	next := &v1alpha1.RecoveryStatus{Instance: m.Name, CompletedAt: new(metav1.NewTime(rp.now).Rfc3339Copy())}
	if rp.facts.oldPrimary().Name != "" {
		next.Epoch = int64(rp.facts.oldPrimary().Epoch)
	}
	hadOwnData := !rp.facts.followsOrigin() && !rp.facts.firstElection()
	writesMayBeLost := !rp.facts.keepsQuorum() || rp.facts.lossAccepted() || choice.ByConsent
	switch r := rp.source.restoreOf(m); {
	case rp.source.hasRestored(m):
		rp.describeRestore(next, r, m)
	case rp.source.losesAll(choice):
		next.Phase, next.Message = v1alpha1.RecoveryStartedEmpty, "no instance had any data left, so the cluster has started empty"
		if rp.cluster.Spec.Backup == nil {
			next.Message += "; with spec.backup, the cluster would have restored its backup"
		}
	case rp.source.restoredAnyway(m):
		rp.describeRestore(next, m.Pod.Seed.Result, m)
	case hadOwnData && writesMayBeLost && rp.source.archiveLead(m) > 0:
		next.Phase, next.Message = v1alpha1.RecoveryArchiveAhead, rp.archiveAhead(m)
	case restoring(rp.status):
		return nil // a volume has come back and won the election, so the restore is canceled
	default:
		return rp.status.Recovery.DeepCopy()
	}
	return next
}

// describeRestore fills in what an instance has restored, and warns of writes that are lost and of data that does not fit.
func (rp report) describeRestore(to *v1alpha1.RecoveryStatus, r *control.Result, m Member) {
	st := m.View.Status
	to.Phase, to.Archive, to.Keys = v1alpha1.RecoveryRestored, r.Archive, st.Keys
	to.Warnings, to.Message = slices.Clone(r.Warnings), r.Message
	if !r.Time.IsZero() {
		to.AsOf = new(metav1.NewTime(r.Time).Rfc3339Copy())
	}
	if st.Keys != nil {
		to.Message = fmt.Sprintf("%s has %s: %s", m.Name, contentInWords(st), r.Message)
	}
	if to.Epoch > 0 {
		to.Message += "; later writes were lost with the volumes"
	}
	if rp.facts.firstElection() && (restoring(rp.status) || slices.ContainsFunc(rp.obs.Members, rp.source.leftByEarlierCluster)) {
		to.Warnings = append(to.Warnings,
			"the volumes that the earlier cluster has left were stale, and writes after the end of the backup are lost")
	}
	if was := rp.status.Recovery; restoring(rp.status) && was.SetsAside {
		to.Warnings = append(to.Warnings, displacedWarning(m.Name, *was.StaleOffset))
	}
	if memory := st.Memory; memory != nil && memory.MaxBytes > 0 && memory.UsedBytes > memory.MaxBytes {
		to.Warnings = append(to.Warnings, fmt.Sprintf(
			"the data takes %s and maxmemory is %s, so keys are evicted or writes refused: "+
				"restore with a higher spec.resources.limits.memory",
			human.Bytes(memory.UsedBytes), human.Bytes(memory.MaxBytes)))
	}
}

// countEvictions records how many keys the primary has evicted just after a restore. Those keys were restored, and are lost again.
func (rp report) countEvictions(r *v1alpha1.RecoveryStatus) {
	restored := r != nil && r.Phase == v1alpha1.RecoveryRestored && r.CompletedAt != nil
	if !restored || rp.now.Sub(r.CompletedAt.Time) > evictionsCounted {
		return
	}
	if st := rp.primary.View.Status; st != nil && st.Memory != nil && r.Instance == rp.status.Primary {
		r.EvictedKeys = max(r.EvictedKeys, st.Memory.EvictedKeys)
	}
}
