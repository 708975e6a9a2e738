package decide

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Mode Auto is mode Quorum with a number of replicas that follows the replicas in reach, from 0 to half of the voters. At 0 the
// primary is alone, and its replies wait for its own sync. quorum.go changes the number safely, as for a change of the spec.
//
// That safety rests on the cluster's version: a change of the spec makes each write of the status fail that is still under way. So the
// wanted number is stored too, in status.syncTarget, before anything acts on it. Otherwise a late write could raise the promise after
// the primary has been told to go on alone.

// adapts reports whether the spec asks for mode Auto, and the cluster has writes of its own and more than one instance.
func (fs facts) adapts() bool {
	hasReplicas := max(int(fs.cluster.Spec.Instances), len(fs.status.Voters)) > 1
	return fs.cluster.Spec.Durability.ResolvedMode() == v1alpha1.DurabilityAuto && hasReplicas && !fs.followsOrigin()
}

// keepsAuto reports whether the promise of mode Auto is in force. After a change to Quorum it lasts until the quorum takes its place.
func (fs facts) keepsAuto() bool {
	awaitsQuorum := fs.cluster.Spec.Durability.ResolvedMode() == v1alpha1.DurabilityQuorum && fs.status.SyncReplicas == 0
	return fs.status.SyncTarget != nil && (fs.adapts() || (awaitsQuorum && !fs.followsOrigin()))
}

// isAlone reports whether mode Auto keeps the newest writes on the primary's volume only.
func (fs facts) isAlone() bool { return fs.keepsAuto() && fs.status.SyncReplicas == 0 }

// planSyncTarget stores another number for mode Auto if that is due, or ends that mode. The promise never stays above the number.
func (uk upkeep) planSyncTarget(d *Decision) {
	stored, want := uk.status.SyncTarget, int32(0)
	switch {
	case stored == nil && uk.facts.adapts() && uk.status.LossBound == nil && (uk.status.SyncReplicas > 0 || uk.writesAreSettled()):
		// The mode begins, because earlier writes keep its promise too. After mode Quorum they do so even if no replica is left.
		want = uk.status.SyncReplicas
	case stored != nil && !uk.facts.keepsAuto():
		d.Promise = &StoredPromise{SyncReplicas: uk.status.SyncReplicas, LossBound: uk.status.LossBound}
		return
	case stored == nil || !uk.facts.adapts():
		return
	default:
		want = int32(uk.replicasInReach(int(stored.Replicas)))
	}
	if stored == nil || want != stored.Replicas {
		d.Promise = &StoredPromise{SyncReplicas: min(want, uk.status.SyncReplicas), SyncTarget: syncTarget(want, uk.now)}
	}
}

func syncTarget(replicas int32, now time.Time) *v1alpha1.SyncTarget {
	return &v1alpha1.SyncTarget{Replicas: replicas, Since: metav1.NewTime(now).Rfc3339Copy()}
}

// replicasInReach returns the number of replicas for which writes are to wait, given the present one. The number falls only when
// too few replicas can acknowledge, however slowly, and rises only for replicas that keep up.
func (uk upkeep) replicasInReach(present int) int {
	most, st := uk.facts.wantedSync(), uk.primary.View.Status
	// A primary that is about to go would take the only copy with it, and one that is busy reads no acknowledgements.
	if leaving(uk.primary) || uk.facts.diskFails() || Stalled(st, uk.silence) {
		return min(most, present)
	}
	leaver, _ := uk.facts.nextToLeave()
	var acknowledge, keepUp, cutOff int
	for _, m := range uk.obs.Members {
		leaves := m.Name == leaver.Name
		switch {
		case !m.Voter || m.Name == uk.status.Primary || (leaves && (st.Sync == nil || leftOut(m, st.Sync))):
		case uk.canAcknowledge(m):
			acknowledge++
			keepUp += oneIf(!leaves && uk.facts.linked(m) && redundancyOf(uk.facts).keepsUp(m))
		case uk.facts.usability(m) == usableNow && uk.facts.follows(m) && !needsFullCopy(m.View.Status, st):
			feed := uk.feedOf(m)
			cutOff += oneIf(feed == nil || IsSilent(*feed, st, uk.silence))
		}
	}
	if acknowledge < present && cutOff > present && uk.mayReplaceBlocked() {
		return min(most, present) // two copies under another primary are better than one
	}
	return min(most, max(keepUp, min(acknowledge, present)))
}

// canAcknowledge reports whether writes may wait for a replica: it acknowledges, or it is about to connect and needs no full resync.
func (uk upkeep) canAcknowledge(m Member) bool {
	primary, st := uk.primary.View.Status, m.View.Status
	if leaving(m) || uk.facts.mustStop(m) {
		return false
	}
	feed := uk.feedOf(m)
	switch {
	case feed != nil && feed.LastAckAgeMillis != nil:
		// The primary's word counts even if the replica has exited. A primary that has failed at the same moment must not be
		// declared alone, or its successor would have to wait for it.
		return feed.State == instance.FeedOnline && !IsSilent(*feed, primary, uk.silence) && !uk.isLeftBehind(*feed)
	case m.View.Exit.Proof != EndedUnknown:
		return false
	case st == nil:
		return m.verdictPending()
	case uk.facts.usability(m) != usableNow || needsFullCopy(st, primary):
		return false
	case feed != nil:
		return feed.State == instance.FeedOnline
	}
	last := uk.status.LastFailover
	primaryIsNew := last != nil && uk.now.Sub(last.CompletedAt.Time).Abs() < uk.silence
	// The primary's status may be the older one.
	hearsPrimary := uk.facts.follows(m) && st.Upstream.LastIOMillis != nil && *st.Upstream.LastIOMillis < uk.silence.Milliseconds()
	return primaryIsNew || hearsPrimary
}

// feedOf returns what the primary says of a replica's link; nil if there is none.
func (uk upkeep) feedOf(m Member) *instance.Replica {
	id := lastReported(uk.status, m.Name).InstanceID
	if st := m.View.Status; st != nil {
		id = st.InstanceID
	}
	return linkIn(uk.primary.View.Status, id)
}

// isLeftBehind reports whether a replica lacks old writes that have been acknowledged without it. A slow replica for which writes have
// always waited only slows the writers. This one would stop them until it has caught up.
func (uk upkeep) isLeftBehind(r instance.Replica) bool {
	acknowledged := uk.lineage.PreviousThrough
	if in := uk.primary.View.Status.Sync; in != nil {
		acknowledged = max(acknowledged, in.HeldOffset)
	}
	return r.AckedOffset != nil && *r.AckedOffset < acknowledged && r.LagMillis >= uk.silence.Milliseconds()
}

// IsSilent reports whether a replica has acknowledged nothing to its primary for the detection timeout. An idle replica acknowledges
// four times in a lease, so a long lease stretches that time.
func IsSilent(r instance.Replica, primary *instance.Status, silence time.Duration) bool {
	patience := silence.Milliseconds()
	if primary.Lease != nil {
		patience = max(patience, primary.Lease.DurationMillis/2)
	}
	return r.LastAckAgeMillis != nil && *r.LastAckAgeMillis-primary.ReactorStallMillis >= patience
}

// mayReplaceBlocked reports whether an election can be expected to replace the primary if that lacks replicas: see blocked_primary.go.
func (uk upkeep) mayReplaceBlocked() bool {
	since := uk.primary.View.RefusesSince
	isOverdue := !since.IsZero() && uk.now.Sub(since) > 2*refusalPatience
	return uk.facts.automatic() && !uk.facts.disputed() && !uk.facts.replacementRests() && !isOverdue
}
