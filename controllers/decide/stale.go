package decide

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A stale replica does not replace an instance that may be coming back with more (G14). instance.StaleAfter defines how far
// behind a stale replica is.

// staleBelow is the offset below which an instance is stale; 0 when the offset is unknown. bootID names the primary's process. The
// cluster's status stores the offset for an operator that has never heard the primary.
func staleBelow(status *v1alpha1.LockstepClusterStatus, primary View, bootID string) int64 {
	if st := lastStatusOf(primary, bootID); st != nil && st.Recency != nil {
		return max(status.StaleBelowOffset, st.Recency.StaleBelowOffset)
	}
	return status.StaleBelowOffset
}

// staleToStore returns status.staleBelowOffset under an acting primary, whose recency may be nil.
func staleToStore(stored int64, recency *instance.Recency) int64 {
	switch {
	case recency.ReplicasAreStale():
		return recency.StaleBelowOffset
	case recency != nil && recency.UnreplicatedIsOlder:
		// The primary has inherited these writes, and counts their age only from its promotion.
		return max(stored, recency.StaleBelowOffset)
	}
	return 0
}
