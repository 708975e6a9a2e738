package top

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// note adds an event, or replaces the one with the same ID.
func (o *observations) note(e Event) {
	o.events = append(slices.DeleteFunc(o.events, func(other Event) bool { return other.id == e.id }), e)
	slices.SortStableFunc(o.events, func(a, b Event) int { return a.Time.Compare(b.Time) })
	o.events = o.events[max(0, len(o.events)-kept):]
}

func (o *observations) noteKubernetesEvent(e *corev1.Event) {
	if e.Reason == v1alpha1.ReasonConfigPending || e.Reason == v1alpha1.ReasonConfigInForce {
		return // each restart and each step of growth has this pair, which would crowd the rest out
	}
	at := e.CreationTimestamp.Time
	for _, later := range []time.Time{e.LastTimestamp.Time, e.EventTime.Time} {
		if !later.IsZero() {
			at = later
		}
	}
	if e.Series != nil {
		at = e.Series.LastObservedTime.Time
	}
	o.note(Event{
		id: "event " + e.Name, Time: at, Warning: e.Type == corev1.EventTypeWarning, Reason: e.Reason, Message: e.Message,
		ofCondition: e.Action == "Observe" || e.Action == "Verify",
	})
}

func (o *observations) noteReadiness(members []v1alpha1.Member, now time.Time) {
	for _, m := range members {
		before, _ := findMember(o.cluster.Status.Members, m.Name)
		e := Event{id: fmt.Sprint(m.Name, now.UnixNano()), instance: m.Name, Time: now}
		e.Reason, e.Message = "InstanceReady", m.Name+" is ready"
		switch was, is := before.State == v1alpha1.MemberReady, m.State == v1alpha1.MemberReady; {
		case is && !was:
			o.note(e)
		case was && !is:
			e.Warning, e.Reason, e.Message = true, reasonNotReady, fmt.Sprintf("%s is not ready: %s", m.Name, m.State)
			o.note(e)
		}
	}
}

const (
	// reasonFailover is that of the line about status.lastFailover, which outlasts Kubernetes' events and fits a screen.
	reasonFailover = "Failover"
	reasonNotReady = "InstanceNotReady"
)

func (o *observations) noteFailover(f *v1alpha1.FailoverReport) {
	if f == nil || f.From == "" {
		return
	}
	loss, warning := "the loss is not known", true
	switch {
	case f.AcknowledgedWritesKept:
		loss, warning = "no acknowledged write lost", false
	case f.BytesLost == nil:
	case *f.BytesLost > 0:
		loss = fmt.Sprintf("%d bytes of writes lost", *f.BytesLost)
	case f.BytesLostLimit == nil:
		loss = "no write is known to be lost"
	case *f.BytesLostLimit > 0:
		loss = fmt.Sprintf("at most %d bytes lost", *f.BytesLostLimit)
	default:
		loss, warning = "no write lost", false
	}
	o.note(Event{
		id: fmt.Sprint("failover ", f.Epoch), Time: f.CompletedAt.Time, Warning: warning, Reason: reasonFailover,
		Message: fmt.Sprintf("failover %s to %s in %.2fs; %s", f.From, f.To, f.CompletedAt.Sub(f.StartedAt.Time).Seconds(), loss),
	})
}
