package sets

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// unlisted says why a restore would not find a shard, which therefore must get no slots; empty when it would. A cluster
// that is being adopted has no owner to name yet.
func (p *pass) unlisted(s *shard) string {
	if b := s.Status.Backup; s.Spec.Backup == nil || s.SlotFloor() == 0 || b != nil && b.Set == string(p.set.UID) {
		return ""
	}
	return "has no base backup that names the set yet"
}

// reportBackup sets the condition BackupCurrent.
func (p *pass) reportBackup(st *v1alpha1.LockstepShardSetStatus, state shardset.State) {
	if p.set.Spec.Template.Backup == nil {
		meta.RemoveStatusCondition(&st.Conditions, v1alpha1.ConditionBackupCurrent)
		return
	}
	c := p.backupCurrent(state, meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionBackupCurrent))
	if c.ObservedGeneration = p.set.Generation; c.Reason == v1alpha1.ReasonNoBase {
		p.lookIn(lookSoon) // an archive's progress triggers no event
	}
	meta.SetStatusCondition(&st.Conditions, c)
}

// backupCurrent becomes true when the archives have the ledgers. From then on, a source's copy covers a move's last seconds.
func (p *pass) backupCurrent(state shardset.State, was bool) metav1.Condition {
	const kind = v1alpha1.ConditionBackupCurrent
	if len(state.Unowned()) > 0 {
		return condition(kind, false, v1alpha1.ReasonNoBase, "the shards have not been assigned their slots yet")
	}
	for _, entry := range state.Shards {
		if len(entry.Slots) == 0 {
			continue
		}
		var own *metav1.Condition
		s := p.shards[entry.Name]
		if s != nil && s.Spec.Backup != nil {
			own = meta.FindStatusCondition(s.Status.Conditions, kind)
		}
		switch {
		case own != nil && !holds(*own):
			return metav1.Condition{Type: kind, Status: own.Status, Reason: own.Reason, Message: "shard " + s.Name + ": " + own.Message}
		case own == nil, entry.Position == 0, p.unlisted(s) != "", !was && !p.hasArchivedLedger(s):
			return condition(kind, false, v1alpha1.ReasonNoBase, "the slots of "+entry.Name+" are not archived yet")
		}
	}
	return condition(kind, true, v1alpha1.ReasonArchiving, "the writes of all shards are archived")
}

func (p *pass) hasArchivedLedger(s *shard) bool {
	st := s.primary(p.Now())
	return st != nil && st.Shard != nil && p.Backups.ArchivedUntil(s.LockstepCluster).UnixMilli() > st.Shard.LedgerTime
}
