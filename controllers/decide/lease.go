package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The spec may change while no operator runs, or while the primary cannot be reached. Then it
// does not say which lease the primary has. So the longest one that it can have is stored, in
// status.leaseMillis.

// storedLease is the longest lease that the committed primary can have; 0 when an older operator
// has chosen it, or when the CRD is too old to keep it.
func storedLease(status *v1alpha1.LockstepClusterStatus) time.Duration {
	return time.Duration(status.LeaseMillis) * time.Millisecond
}

// FirstLease is the one with which a committed primary begins. The spec may have changed since
// the commitment.
func FirstLease(c *v1alpha1.LockstepCluster) time.Duration {
	if stored := storedLease(&c.Status); stored > 0 {
		return stored
	}
	return c.Spec.Failover.LeaseDuration.Duration
}

// Due reports whether the primary, of which v is the view, needs renewals now. To leave one out is always safe: it
// only shortens the lease.
func (a LeaseAssignment) Due(v View) bool { return !a.OnDemand || !v.Sustained() }

// Sustained reports whether the instance is a primary whose replicas keep its lease, and which would say so in time if
// they stopped. It could not with a broken stream or a stalled reactor.
func (v View) Sustained() bool {
	st := v.Status
	return st != nil && st.Lease != nil && st.Lease.Sustained && st.ReactorStallMillis == 0 && v.LostAt.IsZero()
}
