package sets

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// announce tells what the status that was just stored has changed.
func (p *pass) announce(was *v1alpha1.LockstepShardSetStatus) {
	st := &p.set.Status
	if m := st.Move; m != nil && (was.Move == nil || was.Move.ID != m.ID || was.Move.Phase != m.Phase) {
		switch shardset.Phase(m.Phase) {
		case shardset.Copying:
			p.note(m.To, "MoveStarted", "move %d copies slots %s from %s to %s", m.ID, m.Slots, m.From, m.To)
		case shardset.Handing:
		case shardset.Done:
			p.Metrics.ended(p.set, shardset.Done).Inc()
			p.note(m.To, "MoveDone", "move %d: %s has taken slots %s from %s", m.ID, m.To, m.Slots, m.From)
		case shardset.Undone:
			p.Metrics.ended(p.set, shardset.Undone).Inc()
			p.warn("MoveUndone", fmt.Sprintf("move %d: %s keeps slots %s: %s", m.ID, m.From, m.Slots, m.Error))
		}
	}
	for _, s := range was.Shards {
		if s.Removing && p.entry(s.Name).Name == "" {
			p.note(s.Name, "ShardDeleted", "deleted shard %s, which had no slots", s.Name)
		}
	}
	if st.LastLoss != nil && !equality.Semantic.DeepEqual(st.LastLoss, was.LastLoss) {
		p.warn(v1alpha1.ReasonSlotsLost, lossInWords(st.LastLoss))
	}
	if r := st.Recovery; r != nil && r.BesideVolumes && was.Recovery == nil {
		p.warn(string(v1alpha1.RecoveryRestored), "the volumes of an earlier set lack some slots, so the shards without volumes "+
			"are restoring their backups, whose data may be older than that of the other shards: "+r.Message)
	}
	if c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionStalled); c != nil && holds(*c) && !meta.IsStatusConditionTrue(was.Conditions, c.Type) {
		p.warnOfCondition(c)
	}
	if c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionReplicasConsistent); c != nil && c.Status == metav1.ConditionFalse && !meta.IsStatusConditionFalse(was.Conditions, c.Type) {
		p.warnOfCondition(c)
	}
}

// note names the shard as the related object, since Kubernetes merges events that differ only in their text.
func (p *pass) note(shard, reason, format string, args ...any) {
	related := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: p.set.Namespace, Name: shard}}
	p.Events.Eventf(p.set, related, corev1.EventTypeNormal, reason, "Reconcile", "%s", decide.Shorten(fmt.Sprintf(format, args...), longestMessage))
}

func (p *pass) warn(reason, message string) {
	p.Events.Eventf(p.set, nil, corev1.EventTypeWarning, reason, "Reconcile", "%s", decide.Shorten(message, longestMessage))
}

// warnOfCondition uses the action Observe, by which the plugin knows that the warning ends with its condition.
func (p *pass) warnOfCondition(c *metav1.Condition) {
	p.Events.Eventf(p.set, nil, corev1.EventTypeWarning, c.Reason, "Observe", "%s", decide.Shorten(c.Message, longestMessage))
}
