package decide

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
)

// phaseOf sums the conditions up in one word for people. The first case that applies wins. copyLags says that the backup or a
// replica is far behind, which no single reason shows.
func phaseOf(c *v1alpha1.LockstepCluster, life lifecycle.Lifecycle, copyLags bool) v1alpha1.Phase {
	is := func(kind string) bool { return meta.IsStatusConditionTrue(c.Status.Conditions, kind) }
	serves := is(v1alpha1.ConditionPrimaryAvailable) || withReason(c.Status.Conditions, v1alpha1.ReasonStandby) != nil
	changing := is(v1alpha1.ConditionRollingUpdate) || is(v1alpha1.ConditionReconciling)
	settled := is(v1alpha1.ConditionReady) && !changing && !is(v1alpha1.ConditionStalled)
	dataAtRisk := copyLags || withReason(c.Status.Conditions, v1alpha1.ReasonMaxmemoryTooHigh) != nil ||
		meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionReplicasConsistent)
	writersWait := withReason(c.Status.Conditions, v1alpha1.ReasonWritersHeldBack) != nil
	reconciling := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciling)
	awaitsGrowth := reconciling != nil && reconciling.Reason == v1alpha1.ReasonGrowing
	// A change in place takes no instance away, so it must not hide that one is missing.
	lacksInstances := withReason(c.Status.Conditions, v1alpha1.ReasonInstancesNotReady) != nil
	changesInPlace := withReason(c.Status.Conditions, v1alpha1.ReasonConfigPending) != nil && !lacksInstances
	switch {
	case c.DeletionTimestamp != nil:
		return v1alpha1.PhaseDeleting
	case life.Stage == lifecycle.Hibernated:
		return v1alpha1.PhaseHibernated
	case life.Stage != lifecycle.Running && !is(v1alpha1.ConditionStalled):
		return v1alpha1.PhaseUpdating
	case life.Paused && serves:
		return v1alpha1.PhasePaused
	case settled && !dataAtRisk && !writersWait:
		if standsBy(&c.Status) {
			return v1alpha1.PhaseStandby
		}
		return v1alpha1.PhaseHealthy
	case is(v1alpha1.ConditionStalled) && !is(v1alpha1.ConditionPrimaryAvailable):
		return v1alpha1.PhaseStalled
	case c.Status.Epoch == 0 || (c.Status.Failover != nil && c.Status.Failover.From == ""):
		return v1alpha1.PhaseCreating
	case restoring(&c.Status):
		return v1alpha1.PhaseRestoring
	case c.Status.Failover != nil:
		return v1alpha1.PhaseFailingOver
	case MovesIn(&c.Status) && !is(v1alpha1.ConditionStalled):
		return v1alpha1.PhaseFollowing
	case !serves:
		return v1alpha1.PhaseUnavailable
	case is(v1alpha1.ConditionStalled):
		return v1alpha1.PhaseStalled
	case is(v1alpha1.ConditionRollingUpdate), changesInPlace, awaitsGrowth:
		return v1alpha1.PhaseUpdating
	}
	return v1alpha1.PhaseDegraded
}

// archiverStart is how long a new archiver may take to run and catch up before the cluster counts as degraded.
const archiverStart = time.Minute

// backupFails reports whether the backup controller's conditions degrade the cluster. Reasons that every new archiver passes
// through count only after archiverStart.
func backupFails(c *v1alpha1.LockstepCluster, now time.Time) bool {
	if meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionBackupVerified) {
		return true
	}
	current := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionBackupCurrent)
	if current == nil || current.Status != metav1.ConditionFalse {
		return false
	}
	switch current.Reason {
	case v1alpha1.ReasonNoBase, v1alpha1.ReasonArchiverUnavailable, v1alpha1.ReasonArchiveBehind:
		return now.Sub(current.LastTransitionTime.Time) >= archiverStart
	}
	return true
}
