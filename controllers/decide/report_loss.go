package decide

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The report on what a failover can lose, and on the time span of the writes that a failover has lost.

// lossBounded returns the condition LossBounded: whether elections keep to durability.maxLoss. The condition depends on the stored
// promise, so the condition stays true while there is no primary.
func (rp report) lossBounded() metav1.Condition {
	const kind = v1alpha1.ConditionLossBounded
	stored, want := storedPromise(rp.status), rp.facts.wantedPromise()
	switch {
	case want.replicas == 0:
		inactive := condition(kind, false, v1alpha1.ReasonLossBoundInactive,
			"durability.maxLoss has no effect while the cluster replicates from a server outside")
		inactive.Status = metav1.ConditionUnknown // nothing is wrong, and people alert on false
		return inactive
	case !stored.implies(want):
		return condition(kind, false, v1alpha1.ReasonLossBoundBegins,
			"durability.maxLoss is not in force yet: earlier writes have to reach %d of the replicas", want.replicas)
	case want.maxLoss == 0:
		return condition(kind, true, v1alpha1.ReasonWritesHeld,
			"durability.maxLoss has no effect in mode Quorum, in which an automatic failover loses no acknowledged write")
	}
	c := condition(kind, true, v1alpha1.ReasonLossWithinBound,
		"an automatic failover loses at most %v of acknowledged writes", want.maxLoss)
	if !rp.facts.primaryActs() || rp.primary.View.Status.Sync == nil {
		return c
	}
	if st := rp.primary.View.Status; st.Sync.Stuck {
		c.Message += "; to keep that bound, " + rp.status.Primary + " refuses writes until replicas catch up: " +
			"bring them back, or remove durability.maxLoss" + rp.scalingBackHelps(st.Sync)
	}
	return c
}

// lostSpan returns the earliest time at which a lost write can have been made, and how many milliseconds later the last known lost
// write was made. Each result is nil when unknown. old is the last status of the old primary, and successor that of the instance that
// replaces the old primary. Both may be nil.
func lostSpan(old, successor *instance.Status) (since *metav1.MicroTime, millis *int64) {
	if successor == nil || successor.Recency == nil || successor.Offset == nil {
		return nil, nil
	}
	first := successor.Recency.StreamUnixMillis
	seenToLose := old != nil && old.Recency != nil && old.Recency.LastWriteOffset > *successor.Offset
	knowsAge := seenToLose && old.Recency.UnreplicatedMillis > 0 && !old.Recency.UnreplicatedIsOlder
	if knowsAge && *successor.Offset >= old.Recency.ReplicatedOffset {
		// The primary may have been idle for long after the successor had last heard from the primary.
		first = max(first, old.Recency.StreamUnixMillis-old.Recency.UnreplicatedMillis)
	}
	if first <= 0 {
		return nil, nil
	}
	since = new(metav1.NewMicroTime(time.UnixMilli(first)))
	if seenToLose {
		millis = millisUntil(since, old.Recency.LastWriteUnixMillis)
	}
	return since, millis
}

// millisUntil returns the milliseconds from since to a Unix time of the replication stream's clock; nil when either time is unknown.
func millisUntil(since *metav1.MicroTime, unixMillis int64) *int64 {
	if since == nil || unixMillis == 0 {
		return nil
	}
	return millisSince(since.Time, time.UnixMilli(unixMillis))
}

// lastStatusOf is the last status of one process of an instance; nil when the operator has no status of that process.
func lastStatusOf(v View, bootID string) *instance.Status {
	heard := []*instance.Status{v.Status, v.LastBoot}
	if i := slices.IndexFunc(heard, func(st *instance.Status) bool { return st != nil && st.BootID == bootID }); i >= 0 {
		return heard[i]
	}
	return nil
}
