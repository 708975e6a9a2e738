package controllers

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// offsetsEvery is how often offsets and lags are refreshed in the status when
// nothing else has changed. They grow all the time.
const offsetsEvery = 30 * time.Second

// report writes the status once, from the last observation, and writes events about
// what is new.
func (p *pass) report(ctx context.Context) error {
	p.objects.size.ReportProblems(p.Scope)
	next := decide.Reported(p.Cluster, p.Obs, p.Decision, p.Problems, p.Now())
	p.objects.size.Report(next)
	p.sayPresent(&next.Status)
	p.announceMembers()
	p.announceSlowLoadBalancer()
	p.Metrics.cluster(p.Key, next.Status.Epoch, next.Status.ReadyInstances)
	p.Metrics.conditions.latest.Store(p.Key, slices.Clone(next.Status.Conditions))

	if !p.worthWriting(next) {
		return nil
	}
	p.memory.offsets = p.Now()
	was := p.Cluster
	err := p.status().Store(ctx, next)
	// Only what was stored counts: the next pass finds any other change again. A leader that is cut off sees every
	// instance as lost, and its events would still be delivered when it is back.
	p.Metrics.corrected(p.Key, was.Status.LastFailover, p.Cluster.Status.LastFailover)
	if err == nil {
		p.announceConditions(was, next)
		announceSetAside(p.Scope, was, next)
	}
	return err
}

// worthWriting reports whether the status says anything new. Offsets alone are worth
// a write only now and then.
func (p *pass) worthWriting(next *v1alpha1.LockstepCluster) bool {
	if equality.Semantic.DeepEqual(p.Cluster.Status, next.Status) {
		return false
	}
	every := offsetsEvery
	if m, _ := p.Obs.Member(next.Status.Primary); m.View.Sustained() && m.View.Status.Window.Idle() {
		every = seenEvery // only heartbeats move them, so they go with the write of sayPresent
	}
	if p.Now().Sub(p.memory.offsets) >= every {
		return true
	}
	return !equality.Semantic.DeepEqual(withoutOffsets(p.Cluster.Status), withoutOffsets(next.Status))
}

func withoutOffsets(status v1alpha1.LockstepClusterStatus) v1alpha1.LockstepClusterStatus {
	out := *status.DeepCopy()
	if out.Bootstrap != nil {
		out.Bootstrap.LagBytes = nil
	}
	if r := out.Recovery; r != nil {
		r.EvictedKeys = min(r.EvictedKeys, 1)
	}
	if s := out.Standby; s != nil {
		s.CurrentAsOf, s.LagSeconds, s.LagBytes = nil, nil, nil
	}
	out.Memory.Usage = ""
	if m := &out.Memory; m.MaxBytes > 0 {
		m.UsedBytes = min(8*m.UsedBytes/m.MaxBytes, 7) // a full cache goes back and forth across maxmemory
	} else {
		m.UsedBytes = min(m.UsedBytes, 1)
	}
	out.LagBytes, out.Window, out.DiskWindow, out.DiskWindowBytes = nil, "", "", nil
	for i := range out.Members {
		out.Members[i].Offset, out.Members[i].LagBytes, out.Members[i].Window = nil, nil, ""
	}
	for i := range out.Conditions {
		if out.Conditions[i].Type == v1alpha1.ConditionBacklogSufficient {
			out.Conditions[i].Message = "" // it holds the present rate
		}
	}
	return out
}

// announceConditions writes an event when a condition that people act on has
// changed.
func (p *pass) announceConditions(was, next *v1alpha1.LockstepCluster) {
	for _, kind := range []string{v1alpha1.ConditionBacklogSufficient, v1alpha1.ConditionStalled, v1alpha1.ConditionReplicationHealthy,
		v1alpha1.ConditionConfigApplied, v1alpha1.ConditionMemoryBounded, v1alpha1.ConditionCanGrow} {
		before, now := meta.FindStatusCondition(was.Status.Conditions, kind), meta.FindStatusCondition(next.Status.Conditions, kind)
		if before == nil || before.Status == now.Status && before.Reason == now.Reason {
			continue
		}
		bad := now.Status == metav1.ConditionFalse
		if kind == v1alpha1.ConditionStalled {
			bad = now.Status == metav1.ConditionTrue
		}
		switch {
		case kind == v1alpha1.ConditionCanGrow && before.Status == metav1.ConditionTrue && !bad: // each step has its own event
		case now.Reason == v1alpha1.ReasonConfigPending, bad && kind == v1alpha1.ConditionReplicationHealthy && p.changesAsPlanned(was, next):
			p.Note(now.Reason, "Observe", "%s", now.Message)
		case bad:
			p.Warn(now.Reason, "Observe", "%s", now.Message)
		case now.Status != metav1.ConditionUnknown && before.Status != metav1.ConditionUnknown:
			p.Note(now.Reason, "Observe", "%s", now.Message)
		}
	}
	p.announceWaitingSwitchover(was, next)
	if announceConsistency(p.Scope, was, next) {
		p.Metrics.difference(p.Key)
	}
}

// announceConsistency reports each turn in the story of a difference, and returns whether one has just been confirmed.
// Checks that find nothing make no event.
func announceConsistency(s *scope.Scope, was, next *v1alpha1.LockstepCluster) (confirmed bool) {
	const kind = v1alpha1.ConditionReplicasConsistent
	before, now := meta.FindStatusCondition(was.Status.Conditions, kind), meta.FindStatusCondition(next.Status.Conditions, kind)
	if before == nil || before.Reason == now.Reason {
		return false
	}
	open := func(c *metav1.Condition) bool {
		return c.Status == metav1.ConditionFalse || c.Reason == v1alpha1.ReasonDifferenceUnconfirmed || c.Reason == v1alpha1.ReasonRepaired
	}
	switch {
	case now.Status == metav1.ConditionFalse, now.Reason == v1alpha1.ReasonCheckOverdue:
		s.Warn(now.Reason, "Verify", "%s", now.Message)
	case open(now), open(before), now.Reason == v1alpha1.ReasonCheckGivenUp:
		s.Note(now.Reason, "Verify", "%s", now.Message)
	}
	return now.Status == metav1.ConditionFalse && before.Status != metav1.ConditionFalse
}

// changesAsPlanned reports whether replicas are expected to lose their links now.
func (p *pass) changesAsPlanned(was, next *v1alpha1.LockstepCluster) bool {
	const relinking = 10 * time.Second
	last := next.Status.LastFailover
	return was.Status.Phase == v1alpha1.PhaseUpdating || next.Status.Phase == v1alpha1.PhaseUpdating ||
		last != nil && planned(last.Reason) && p.Now().Sub(last.CompletedAt.Time) < relinking
}

// announceWaitingSwitchover reports once that a switchover has to wait: the user
// who asked for it looks at the events for an answer.
func (p *pass) announceWaitingSwitchover(was, next *v1alpha1.LockstepCluster) {
	const kind = v1alpha1.ConditionFailoverInProgress
	before, now := meta.FindStatusCondition(was.Status.Conditions, kind), meta.FindStatusCondition(next.Status.Conditions, kind)
	if now.Reason == v1alpha1.ReasonSwitchoverWaiting && (before == nil || before.Reason != now.Reason) {
		p.Warn(now.Reason, "Observe", "%s", now.Message)
	}
}
