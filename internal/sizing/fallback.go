package sizing

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A new pod normally requests the higher of the reached limit and the limit that is recorded on the pod's claim. Both can be
// far more than the data needs. If no node or no quota has that much memory, a fallback begins. During a fallback, the
// recorded limits are ignored and the reached limit falls to what the data needs, so that the instance returns in a smaller pod.

const (
	// fallbackDelay is how long an instance must have been refused a pod before a fallback begins. The delay outlasts a
	// terminating pod, which keeps its share of the node and of the quota for up to a minute.
	fallbackDelay = time.Minute
	// blindFallbackDelay replaces fallbackDelay while only the claims' recorded limits tell how large the data is. A
	// smaller pod may then be OOM-killed, so a node autoscaler gets the time to add a node first.
	blindFallbackDelay = 5 * time.Minute
	// fallbackDuration gives the smaller pods time to start and to load their data. Later pods try the usual size again.
	fallbackDuration = 10 * time.Minute
)

// StartLimit is the memory limit of a new pod in a cluster that autoscales: the reached limit, or the higher limit that a
// restore needs (size.RestoreBytes). The result is below the floor only during a fallback.
//
// New pods do not start with the target, because no node may have room for the target. Two lost pods could then stay
// unscheduled, and cost the cluster its quorum.
func StartLimit(size v1alpha1.SizeStatus, floor int64) int64 {
	limit := max(size.ReachedBytes, size.RestoreBytes)
	if size.FallbackUntil != nil && limit > 0 {
		return limit
	}
	return max(limit, floor)
}

// LoadLimit is the memory limit that a new pod needs in order to load the data on a volume. The result is 0 if the claim
// records no limit, and during a fallback.
func (d Decision) LoadLimit(v Volume) int64 {
	if d.in.fallback {
		return 0
	}
	return v.RecordedLimit
}

// fallbackUntil returns when the fallback ends, or nil if no fallback is in force. A stored fallback runs to its end. A
// new fallback begins when an instance has been refused a pod for lack of memory for long enough, and a smaller pod is
// possible.
func (in input) fallbackUntil() *metav1.Time {
	if until := in.stored.FallbackUntil; until != nil && in.now.Before(until.Time) {
		return until
	}
	delay := fallbackDelay
	if in.inheritedLimit() > 0 {
		delay = blindFallbackDelay
	}
	for _, i := range slices.Concat(in.obs.Instances, in.obs.Surplus) {
		waitedEnough := !i.NoMemorySince.IsZero() && in.now.Sub(i.NoMemorySince) >= delay
		// A fixed size is the user's decision. Only memory that the operator has added on top can be taken back.
		canShrink := in.spec.Ceiling > 0 || max(i.Volume.RecordedLimit, in.inheritedLimit()) > in.spec.Floor
		if waitedEnough && canShrink && !in.spec.Paused {
			return new(metav1.NewTime(in.now.Add(fallbackDuration)).Rfc3339Copy())
		}
	}
	return nil
}

// inheritedLimit is the largest limit that an earlier cluster has recorded on the claims. That limit stands in for the
// size of the data until a primary has reported the size. The result is 0 after that report, and during a fallback.
func (in input) inheritedLimit() (limit int64) {
	dataUnknown := in.obs.Restoring && in.obs.LastUsage == nil
	if !dataUnknown || in.fallback {
		return 0
	}
	for _, i := range slices.Concat(in.obs.Instances, in.obs.Surplus) {
		limit = max(limit, i.Volume.RecordedLimit)
	}
	return limit
}

// instanceWithoutMemory returns an instance that gets no pod for lack of memory, or nil.
func (in input) instanceWithoutMemory() *Instance {
	for n, i := range in.obs.Instances {
		if !i.NoMemorySince.IsZero() {
			return &in.obs.Instances[n]
		}
	}
	return nil
}

// limitBesideMissingInstance is how far the other pods may be resized while an instance gets no pod for lack of memory.
// Larger pods would take the node memory or the quota that the missing instance waits for, so only restored data justifies
// a resize beyond the reached limit.
func (in input) limitBesideMissingInstance(d Decision) int64 {
	if in.obs.Restoring {
		return in.neededLimit(d.Size)
	}
	return d.Size.ReachedBytes
}

// neededLimit is the smallest limit that an autoscaling cluster can do with: enough for the data, for a running restore's
// limit (size.RestoreBytes) and for the floor, but at most the ceiling.
func (in input) neededLimit(size v1alpha1.SizeStatus) int64 {
	// A floor above the reached limit counts only up to the reached limit, because the pods have managed without more.
	floor := min(in.spec.Floor, size.ReachedBytes)
	return min(max(in.smallestLimitFor(in.usedBytes()), size.RestoreBytes, floor), in.spec.Ceiling)
}
