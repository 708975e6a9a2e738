package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A standby follows an origin as a migrating cluster does, but can begin to do so at any time. Demotion and
// promotion are elections, and are stored with them, so no failover forgets either.
//
// A demoted cluster first waits: its stream has ended, and it still serves that to its own standby. So a
// planned promotion needs no clock and no right to change the other cluster: it reads that stream to its end.

// standbyLagLimit is the lag from which a standby is not in sync.
const standbyLagLimit = 10 * time.Second

// Lags reports whether a standby is not known to be within that limit.
func Lags(st instance.StandbyState) bool {
	return st.LagMillis == nil || *st.LagMillis > standbyLagLimit.Milliseconds()
}

// standsBy reports whether the stored decisions make the cluster a standby.
func standsBy(status *v1alpha1.LockstepClusterStatus) bool {
	return status.Standby != nil && status.Standby.Phase != v1alpha1.StandbyPromoted
}

// Followed is the server that the cluster's primary is to follow, and the field that names it; nil when there is none.
func Followed(c *v1alpha1.LockstepCluster) (origin *v1alpha1.OriginSpec, field string) {
	switch b, sb := c.Spec.Bootstrap, c.Spec.Standby; {
	case MovesIn(&c.Status) && b != nil:
		return b.ReplicaOf, "spec.bootstrap.replicaOf"
	case standsBy(&c.Status) && sb != nil && sb.Promote != v1alpha1.PromoteForced:
		return &sb.OriginSpec, "spec.standby"
	}
	return nil, ""
}

// forsakesOrigin reports whether the spec asks to go on without the origin, with what has arrived.
func (ds dataSource) forsakesOrigin() bool {
	origin, _ := Followed(ds.cluster)
	return ds.facts.followsOrigin() && origin == nil
}

// toStandBy reports whether the next election demotes the cluster.
func (ds dataSource) toStandBy() bool {
	spec := ds.cluster.Spec.Standby
	return spec != nil && spec.Promote == "" && !ds.facts.followsOrigin()
}

// standbyState is what the committed primary knows of the source; ok is false when it is not heard in that role.
func (ds dataSource) standbyState() (state instance.StandbyState, ok bool) {
	st := ds.primary.View.Status
	if st == nil || st.Origin == nil || !ds.facts.isPrimaryOfEpoch(st) {
		return state, false
	}
	return st.Origin.Standby, true
}

func (ds dataSource) plannedPromotion() bool {
	return ds.cluster.Spec.Standby != nil && ds.cluster.Spec.Standby.Promote == v1alpha1.PromotePlanned
}

// mayTryPromotion reports whether the source has stopped its writes, and nearly all of them are here. The primary checks both again.
func (ds dataSource) mayTryPromotion() bool {
	source, _ := ds.standbyState()
	return source.SourceDemoted && source.LagBytes != nil && *source.LagBytes <= catchUp
}

// promotionMode is how to leave the source now; empty to stay.
func (ds dataSource) promotionMode() instance.CutoverMode {
	switch {
	case ds.forsakesOrigin():
		return instance.CutoverLeave
	case ds.plannedPromotion() && ds.mayTryPromotion():
		return instance.CutoverStopped
	}
	return ""
}
