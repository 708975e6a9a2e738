package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A standby replicates from an origin as a migrating cluster does, but a cluster can become a standby at any time. A demotion and a
// promotion are each carried out as an election, and are stored in the same write of the status, so no failover can lose them.
//
// A demoted cluster first waits: the cluster takes no more writes, but still serves the end of the replication stream to its own
// standby. A planned promotion therefore needs no clock and no right to change the other cluster. The standby only has to read the
// stream to the end.

// standbyLagLimit is the lag from which a standby is not in sync.
const standbyLagLimit = 10 * time.Second

// Lags reports whether a standby's lag is unknown, or above standbyLagLimit.
func Lags(st instance.StandbyState) bool {
	return st.LagMillis == nil || *st.LagMillis > standbyLagLimit.Milliseconds()
}

// standsBy reports whether the stored decisions make the cluster a standby.
func standsBy(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Standby != nil && status.Standby.Phase != v1alpha1.StandbyPromoted
}

// Followed returns the outside server from which the cluster's primary is to replicate, and the field of the spec that names the
// server. origin is nil when the primary is not to replicate.
func Followed(c *v1alpha1.LockstepCluster) (origin *v1alpha1.OriginSpec, field string) {
	switch b, sb := c.Spec.Bootstrap, c.Spec.Standby; {
	case MovesIn(&c.Status) && b != nil:
		return b.ReplicaOf, "spec.bootstrap.replicaOf"
	case standsBy(&c.Status) && sb != nil && sb.Promote != v1alpha1.PromoteForced:
		return &sb.OriginSpec, "spec.standby"
	}
	return nil, ""
}

// forsakesOrigin reports whether the spec asks to stop replicating at once, and to continue with the data that has arrived: a forced
// promotion, or the removal of spec.bootstrap or spec.standby.
func (ds dataSource) forsakesOrigin() bool {
	origin, _ := Followed(ds.cluster)
	return ds.facts.followsOrigin() && origin == nil
}

// toStandBy reports whether the next election demotes the cluster.
func (ds dataSource) toStandBy() bool {
	spec := ds.cluster.Spec.Standby
	return spec != nil && spec.Promote == "" && !ds.facts.followsOrigin()
}

// standbyState is what the committed primary knows of the source, which is the standby's origin; ok is false unless that instance has
// reported as the primary of the stored epoch.
func (ds dataSource) standbyState() (state instance.StandbyState, ok bool) {
	st := ds.primary.View.Status
	if st == nil || st.Origin == nil || !ds.facts.isPrimaryOfEpoch(st) {
		return state, false
	}
	return st.Origin.Standby, true
}

// plannedPromotion reports whether the spec asks for a promotion that loses no write.
func (ds dataSource) plannedPromotion() bool {
	return ds.cluster.Spec.Standby != nil && ds.cluster.Spec.Standby.Promote == v1alpha1.PromotePlanned
}

// mayTryPromotion reports whether the source has stopped taking writes, and the standby has nearly caught up. The primary
// checks both conditions again.
func (ds dataSource) mayTryPromotion() bool {
	source, _ := ds.standbyState()
	return source.SourceDemoted && source.LagBytes != nil && *source.LagBytes <= catchUp
}

// promotionMode says how the primary is to leave the source now; empty when the primary is to keep replicating.
func (ds dataSource) promotionMode() instance.CutoverMode {
	switch {
	case ds.forsakesOrigin():
		return instance.CutoverLeave
	case ds.plannedPromotion() && ds.mayTryPromotion():
		return instance.CutoverStopped
	}
	return ""
}
