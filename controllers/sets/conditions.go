package sets

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

func condition(kind string, holds bool, reason, message string) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: decide.Shorten(message, longestMessage)}
	if holds {
		c.Status = metav1.ConditionTrue
	}
	return c
}

func holds(c metav1.Condition) bool { return c.Status == metav1.ConditionTrue }

func (p *pass) slotsServed(state shardset.State, seen survey) metav1.Condition {
	const kind = v1alpha1.ConditionSlotsServed
	unassigned := func(s shardset.Shard) bool { return s.Position == 0 && len(s.Slots) > 0 }
	switch {
	case len(seen.unserved) == 0:
		return condition(kind, true, v1alpha1.ReasonAllSlotsServed, "every slot has a primary")
	case p.set.Spec.Template.Hibernated:
		return condition(kind, false, v1alpha1.ReasonHibernated, "spec.template.hibernated is true")
	case state.LastMove == 0 || slices.ContainsFunc(state.Shards, unassigned):
		return condition(kind, false, v1alpha1.ReasonCreating, "the shards have not been assigned their slots yet")
	}
	return condition(kind, false, v1alpha1.ReasonSlotsUnserved,
		fmt.Sprintf("%d slots of %s are not served: %s", seen.unserved.Len(), cmp.Or(strings.Join(seen.down, ", "), "no shard"), seen.unserved))
}

func (p *pass) slotsIntact(loss *v1alpha1.SlotLoss, seen survey) metav1.Condition {
	const kind = v1alpha1.ConditionSlotsIntact
	switch {
	case loss != nil && p.Now().Sub(loss.At.Time) < lossShown:
		return condition(kind, false, v1alpha1.ReasonSlotsLost, lossInWords(loss))
	case seen.failover != "":
		// That is the stated price of Async, so it raises no alert.
		return condition(kind, true, v1alpha1.ReasonAsyncFailover, "no shard has lost slots, but "+seen.failover)
	}
	return condition(kind, true, v1alpha1.ReasonNoLoss, "no shard has lost slots or gone back to its backup in the last 24 hours")
}

// replicasConsistent repeats the worst condition of the shards that have slots. If all are true, that is the oldest check.
func (p *pass) replicasConsistent(state shardset.State) metav1.Condition {
	const kind = v1alpha1.ConditionReplicasConsistent
	unchecked := metav1.Condition{Type: kind, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonNotChecked,
		Message: "no consistency check has completed yet"}
	type verdict struct {
		metav1.Condition
		at time.Time
	}
	var all []verdict
	for _, entry := range state.Shards {
		if len(entry.Slots) == 0 {
			continue
		}
		v := verdict{Condition: unchecked}
		if s := p.shards[entry.Name]; s != nil {
			v.Condition = *cmp.Or(meta.FindStatusCondition(s.Status.Conditions, kind), &unchecked)
			if checks := s.Status.Consistency; holds(v.Condition) && checks != nil && checks.Last != nil {
				v.at = checks.Last.Time.Time
			}
		}
		v.Message = "shard " + entry.Name + ": " + v.Message
		all = append(all, v)
	}
	if len(all) == 0 {
		return unchecked
	}
	badFirst := []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionUnknown, metav1.ConditionTrue}
	worst := slices.MinFunc(all, func(a, b verdict) int {
		return cmp.Or(slices.Index(badFirst, a.Status)-slices.Index(badFirst, b.Status), a.at.Compare(b.at))
	})
	if holds(worst.Condition) {
		worst.Message = "the instances of each shard had the same data; the oldest check was on " + worst.Message
	}
	return metav1.Condition{Type: kind, Status: worst.Status, Reason: worst.Reason, Message: decide.Shorten(worst.Message, longestMessage)}
}

func lossInWords(loss *v1alpha1.SlotLoss) string {
	text := "a shard has lost data"
	if loss.Emptied != "" {
		text += "; slots " + loss.Emptied + " began empty"
	}
	if loss.RolledBack != "" {
		text += "; slots " + loss.RolledBack + " were rolled back to an older copy"
	}
	if loss.Message != "" {
		text += "; " + loss.Message
	}
	return text
}

// verdict says whether waiting can still help with the set's problems. Package stall has the rule.
func (p *pass) verdict(d shardset.Decision, seen survey, failure error) stall.Verdict {
	var all []stall.Problem
	if lasting, ok := errors.AsType[*problem](failure); ok {
		all = append(all, stall.New(lasting.reason, lasting.message))
	} else if d.Why.Stalled() {
		all = append(all, stall.New(string(d.Why), d.Message))
	} else if first := p.shards[p.own.Adopt]; first != nil && p.unadoptable(first) != "" {
		all = append(all, stall.New(v1alpha1.ReasonCannotAdopt, first.Name+" "+p.unadoptable(first)))
	}
	if seen.uncertified != "" {
		all = append(all, stall.New(v1alpha1.ReasonCertificatesInvalid, seen.uncertified))
	}
	// Moving slots to new shards is the remedy for a full shard, however long it takes.
	if seen.full != "" && d.Why != shardset.WhyMoving {
		seen.stalled = cmp.Or(seen.stalled, seen.full)
	}
	if seen.stalled != "" {
		all = append(all, stall.New(v1alpha1.ReasonShardStalled, seen.stalled))
	}
	verdict := stall.Judge(all, p.set.Status.Problems, p.set.Generation, p.Now())
	if len(all) == 0 && seen.waiting.Waits() {
		seen.waiting.Records = verdict.Records
		return seen.waiting // the shard keeps the deadline
	}
	return verdict
}

// ready does not wait for an emptied shard to go: pipelines wait for this condition after a change.
func (p *pass) ready(d shardset.Decision, seen survey, served metav1.Condition, verdict stall.Verdict, failure error) metav1.Condition {
	const kind = v1alpha1.ConditionReady
	wasReady := p.set.Status.ObservedGeneration == p.set.Generation && meta.IsStatusConditionTrue(p.set.Status.Conditions, kind)
	switch {
	case verdict.Stalled, verdict.Waits():
		return condition(kind, false, verdict.Reason, verdict.Message)
	case served.Reason == v1alpha1.ReasonHibernated, served.Reason == v1alpha1.ReasonSlotsUnserved:
		return condition(kind, false, served.Reason, served.Message)
	case d.Why != shardset.WhyBalanced && d.Why != shardset.WhyRedirecting:
		return condition(kind, false, string(d.Why), d.Message)
	case !holds(served):
		return condition(kind, false, served.Reason, served.Message)
	case seen.unready != "", seen.unreachable != "":
		return condition(kind, false, v1alpha1.ReasonWaiting, cmp.Or(seen.unready, seen.unreachable))
	case failure != nil && !wasReady:
		return condition(kind, false, v1alpha1.ReasonUpdating, "the operator has not written all objects of the set yet; if that lasts, the operator's log says why")
	}
	return condition(kind, true, string(d.Why), d.Message)
}

// phase sums a status up. Rebalancing is only for a set that is otherwise well, since nobody looks further when they see it.
func phase(d shardset.Decision, st *v1alpha1.LockstepShardSetStatus) v1alpha1.Phase {
	ready, served := *meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionReady), *meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionSlotsServed)
	backup := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionBackupCurrent)
	backupFails := backup != nil && backup.Status == metav1.ConditionFalse && backup.Reason != v1alpha1.ReasonNoBase
	switch {
	case holds(ready) && meta.IsStatusConditionFalse(st.Conditions, v1alpha1.ConditionReplicasConsistent):
		return v1alpha1.PhaseDegraded
	case holds(ready):
		return v1alpha1.PhaseHealthy
	case meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionStalled):
		return v1alpha1.PhaseStalled
	case served.Reason == v1alpha1.ReasonHibernated:
		return v1alpha1.PhaseHibernated
	case served.Reason == v1alpha1.ReasonCreating:
		return v1alpha1.PhaseCreating
	case !holds(served):
		return v1alpha1.PhaseUnavailable
	case d.Why == shardset.WhyPaused:
		return v1alpha1.PhasePaused
	case ready.Reason == v1alpha1.ReasonUpdating:
		return v1alpha1.PhaseUpdating
	case d.Why == shardset.WhyBalanced, d.Why == shardset.WhyRedirecting, st.ReadyShards < st.CurrentShards, backupFails:
		return v1alpha1.PhaseDegraded
	}
	return v1alpha1.PhaseRebalancing
}
