package sizing

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A new pod normally requests the reached limit, or the limit that is recorded on its claim if that is higher. Both can be
// far more than the data needs. If no node or no quota has that much, the cluster falls back for a while: it ignores the
// recorded limits, and lowers the reached limit to what the data needs, so that the instance returns in a smaller pod.

const (
	// fallbackDelay outlasts a terminating pod, which holds its share of the node and of the quota for up to a minute.
	fallbackDelay = time.Minute
	// blindFallbackDelay applies while only the claims tell how large the data is. A smaller pod may then be OOM-killed,
	// so a node autoscaler gets the time to add a node first.
	blindFallbackDelay = 5 * time.Minute
	// fallbackDuration lets the smaller pods start and load. If they fail, later pods try the usual size again.
	fallbackDuration = 10 * time.Minute
)

// StartLimit is the memory limit of a new pod in a cluster that autoscales. It is not the target, for which no node may
// have room: two lost pods would then cost the quorum.
func StartLimit(size v1alpha1.SizeStatus, floor int64) int64 {
	limit := max(size.ReachedBytes, size.RestoreBytes)
	if size.FallbackUntil != nil && limit > 0 {
		return limit
	}
	return max(limit, floor)
}

// LoadLimit is the memory limit that a new pod needs in order to load the data on a volume. It is 0 if nothing is
// recorded, or during a fallback.
func (d Decision) LoadLimit(v Volume) int64 {
	if d.in.fallback {
		return 0
	}
	return v.RecordedLimit
}

// fallbackUntil returns the end of the present fallback, or nil if there is none.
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
		// A fixed size is the user's decision. Only memory that the operator has added to it can be taken back.
		canShrink := in.spec.Ceiling > 0 || max(i.Volume.RecordedLimit, in.inheritedLimit()) > in.spec.Floor
		if waitedEnough && canShrink && !in.spec.Paused {
			return new(metav1.NewTime(in.now.Add(fallbackDuration)).Rfc3339Copy())
		}
	}
	return nil
}

// inheritedLimit is the largest limit that an earlier cluster has recorded on the claims. It stands in for the size of
// the data until a primary has reported that size. It is 0 from then on, and during a fallback.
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
// They would take the room or the quota that the instance waits for, so only restored data justifies a resize.
func (in input) limitBesideMissingInstance(d Decision) int64 {
	if in.obs.Restoring {
		return in.neededLimit(d.Size)
	}
	return d.Size.ReachedBytes
}

// neededLimit is the smallest limit that holds the data of a cluster that autoscales.
func (in input) neededLimit(size v1alpha1.SizeStatus) int64 {
	floor := min(in.spec.Floor, size.ReachedBytes) // a minimum that the pods have never had is no need
	return min(max(in.smallestLimitFor(in.usedBytes()), size.RestoreBytes, floor), in.spec.Ceiling)
}
