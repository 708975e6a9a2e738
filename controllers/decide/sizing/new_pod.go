package sizing

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A new pod requests the higher of StartLimit and the limit that is recorded on the pod's claim. A pod that finds no node
// keeps that request: the scheduler does not say which of its objections counts, and a pending pod is what makes a node
// autoscaler add a node. Only if the API server refuses the size itself does a pod get less, and at least LeastLimit.

// StartLimit is the memory limit of a new pod in a cluster that autoscales: the reached limit, or the higher limit that a
// restore needs (size.RestoreBytes), and at least the floor.
//
// New pods do not start with the target, because no node may have room for the target. Two lost pods could then stay
// unscheduled, and cost the cluster its quorum.
func StartLimit(size v1alpha1.SizeStatus, floor int64) int64 {
	return max(size.ReachedBytes, size.RestoreBytes, floor)
}

// LeastLimit is the smallest limit for a new pod whose usual limit the API server refuses. A fixed size is the user's
// decision, so only memory that the operator has added on top can be taken back.
func (d Decision) LeastLimit() int64 {
	if d.Size.ReachedBytes > 0 { // only autoscaling sets a reached limit
		return d.in.neededLimit(d.Size)
	}
	if d.Size.Held && d.in.inheritedLimit() == 0 {
		return d.clusterLimit()
	}
	return d.in.spec.Floor
}

// inheritedLimit is the largest limit that an earlier cluster has recorded on the claims. That limit stands in for the
// size of the data until a primary has reported the size. The result is 0 after that report.
func (in input) inheritedLimit() (limit int64) {
	dataUnknown := in.obs.Restoring && in.obs.LastUsage == nil
	if !dataUnknown {
		return 0
	}
	for _, i := range slices.Concat(in.obs.Instances, in.obs.Surplus) {
		limit = max(limit, i.Volume.RecordedLimit)
	}
	return limit
}

// neededLimit is the smallest limit that an autoscaling cluster can do with: enough for the data, for a running restore's
// limit (size.RestoreBytes) and for the floor, but at most the ceiling.
func (in input) neededLimit(size v1alpha1.SizeStatus) int64 {
	// A floor above the reached limit counts only up to the reached limit, because the pods have managed without more.
	floor := min(in.spec.Floor, size.ReachedBytes)
	return min(max(in.smallestLimitFor(in.usedBytes()), size.RestoreBytes, floor), in.spec.Ceiling)
}
