package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// redundancy says which instances the cluster can spare now. One rule serves evictions, the rolling update and every other
// optional replacement of a pod: an instance may go if the instances that stay can hold all writes. redundancy uses only facts.
//
// Invariants:
//   - Whether an instance can be spared depends neither on cordons, nor on what Kubernetes counts as ready.
//   - The rule never demands more replicas than are left of a complete cluster without one instance.
//   - No method chooses an action or builds text.
type redundancy struct {
	*input
	facts facts
}

func redundancyOf(fs facts) redundancy { return redundancy{fs.input, fs} }

// counts reports whether an instance is one of those on which the cluster relies.
func counts(m Member) bool { return m.Wanted || m.Voter }

// hasLivePod reports whether an instance has a pod that a drain would have to evict.
func hasLivePod(m Member) bool { return m.Pod.State == PodRunning && !m.Pod.Deleting }

// canSpare reports whether an instance may go now.
func (rd redundancy) canSpare(goes Member) bool {
	if !rd.facts.primaryActs() || rd.status.Failover != nil || leaving(rd.primary) {
		return rd.size() == 1 || rd.isOfNoUse(goes)
	}
	isDown := !goes.heard() && rd.facts.listenedLongEnough(goes) && !rd.facts.primaryHears(goes)
	lacking, _ := rd.shortfall(goes)
	return isDown || lacking == 0
}

// isOfNoUse reports whether no election can need an instance's data or vote: the cluster is new and has put nothing on the volume yet,
// or the instance has been scaled away. Any other instance may have the last copy while there is no primary, even one that crashes.
func (rd redundancy) isOfNoUse(m Member) bool {
	if desired.BeforeFirstPrimary(rd.cluster) {
		return m.Claim == ClaimNew || (m.Claim == ClaimEphemeral && !m.Pod.Inherited)
	}
	return !counts(m) && m.Name != rd.status.Primary && m.Name != rd.facts.oldPrimary().Name
}

// awaitedInsteadOf are the replicas that have to come back, or to catch up, before an instance can go; nil when enough have.
func (rd redundancy) awaitedInsteadOf(goes Member) []Member {
	_, awaited := rd.shortfall(goes)
	return awaited
}

// shortfall returns how many more replicas have to stand in for an instance, and those that do not.
//
// One replica stays in every durability, so that a failover remains possible. A cluster of two, or one whose writes need every
// replica, would then block a drain for ever. Such a cluster spares an instance if all others are well.
func (rd redundancy) shortfall(goes Member) (lacking int, awaited []Member) {
	lacking = min(max(1, rd.status.PromisedReplicas(), rd.facts.replicasForWrites()), rd.size()-2)
	lacking += oneIf(goes.Name == rd.status.Primary) // its successor
	for _, m := range rd.obs.Members {
		switch {
		case !counts(m) || m.Name == goes.Name || m.Name == rd.status.Primary:
		case rd.standsIn(m, goes):
			lacking--
		default:
			awaited = append(awaited, m)
		}
	}
	if lacking <= 0 {
		return 0, nil
	}
	return lacking, awaited
}

func (rd redundancy) size() (n int) {
	for _, m := range rd.obs.Members {
		n += oneIf(counts(m))
	}
	return n
}

// standsIn reports whether a replica holds the writes about as well as the instance that goes.
func (rd redundancy) standsIn(stays, goes Member) bool {
	if !rd.receives(stays) {
		return false
	}
	var accepted time.Duration
	if rd.receives(goes) {
		accepted = rd.lagTime(goes)
	}
	// Where no write waits for a replica, one that lags is no better than any other.
	lagsAnyway := rd.status.PromisedReplicas() == 0 && accepted >= rd.tolerance()
	return lagsAnyway || rd.lagTime(stays)-accepted < rd.tolerance()
}

// receives reports whether nothing but its lag could keep a replica from holding the writes.
func (rd redundancy) receives(m Member) bool { return rd.facts.canSucceed(m) && !rd.facts.isCutOff(m) }

// tolerance is by how much a replica may lag behind an instance for which it stands in. Where writes wait for replicas, they
// would pause for that long. The tolerance is halved while evictions are blocked, so that the budget does not flap.
func (rd redundancy) tolerance() time.Duration {
	tolerance := instance.LagsAfter
	if p := storedPromise(rd.status); p.replicas > 0 {
		tolerance = min(tolerance, p.maxLoss/2)
	}
	if rd.status.EvictionsBlocked {
		tolerance /= 2
	}
	return max(tolerance, instance.LagStep)
}

// keepsUp reports whether a replica's lag is too small for the primary to report, so that a handover needs no catch-up.
func (rd redundancy) keepsUp(m Member) bool { return rd.lagTime(m) < instance.LagStep }

// lagTime is the age of the oldest write that a replica lacks. A primary that follows an origin does not report that for each
// replica, so its replicas count as level with the best one, or as stale if they are far behind in bytes.
func (rd redundancy) lagTime(m Member) time.Duration {
	primary := rd.primary.View.Status
	if !primary.Pacing.PerReplica {
		switch {
		case !rd.facts.canTakeOver(m):
			return instance.StaleAfter
		case primary.Recency == nil:
			return 0
		}
		return time.Duration(primary.Recency.UnreplicatedMillis) * time.Millisecond
	}
	for _, r := range slices.Backward(primary.Replicas) { // a replica that has reconnected counts by its new link
		if r.InstanceID == m.View.Status.InstanceID && r.AckedOffset != nil {
			return time.Duration(r.LagMillis) * time.Millisecond
		}
	}
	return instance.StaleAfter
}

// AllowedEvictions translates the rule of redundancy into a budget. A budget only counts ready pods, so it is closed unless every
// instance could go. Of the instances that can be spared one is left out of a closed budget, first those that a drain may wait for.
func AllowedEvictions(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) desired.Evictions {
	return redundancyOf(newFacts(c, obs, now)).evictions()
}

func (rd redundancy) evictions() desired.Evictions {
	if rd.size() == 1 || !slices.ContainsFunc(rd.obs.Members, hasLivePod) {
		return desired.Evictions{}
	}
	var blocked bool
	var first Member
	var mayBeDrained []string
	for _, m := range rd.obs.Members {
		isSpare := hasLivePod(m) && rd.canSpare(m)
		// Pods that fail their probes would hold every drain up under an open budget, as those of a standby do while its source is down.
		countsAsHealthy := rd.facts.ready(m) && m.Pod.NotReadySince.IsZero()
		blocked = blocked || (counts(m) && !(isSpare && countsAsHealthy))
		if isSpare && (first.Name == "" || rd.urgency(m) > rd.urgency(first)) {
			first = m
		}
		if isSpare && rd.mayHoldDrainUp(m) {
			mayBeDrained = append(mayBeDrained, m.Name)
		}
	}
	allowed := desired.Evictions{Surplus: rd.surplus()}
	switch {
	case !blocked:
	case len(mayBeDrained) > 0:
		allowed.Blocked, allowed.Except = true, whoseTurn(mayBeDrained, rd.now)
	default:
		allowed.Blocked, allowed.Except = true, first.Name
	}
	return allowed
}

// surplus is desired.Evictions.Surplus. A scale-down takes the votes away at once, but deletes the pods one at a time.
func (rd redundancy) surplus() int32 {
	var wanted, all int
	for _, m := range rd.obs.Members {
		wanted += oneIf(m.Wanted)
		all += oneIf(counts(m) || hasLivePod(m))
	}
	return int32(max(0, all-max(wanted, len(rd.status.Voters))))
}

const (
	// evictionTurn outlasts the pause between a drain's attempts, which is 5 s for kubectl and up to 10 s for autoscalers.
	evictionTurn = 12 * time.Second
	// betweenTurns lets the operator learn of an eviction at the end of one turn, before the next turn allows a second eviction.
	betweenTurns = 3 * time.Second
)

// whoseTurn returns the instance that may be evicted now; empty between two turns. Nothing shows which of several cordoned nodes
// is being drained, so their instances take turns. The turns follow the clock, and so continue under another leader.
func whoseTurn(names []string, now time.Time) string {
	const period = evictionTurn + betweenTurns
	sinceEpoch := time.Duration(now.UnixNano())
	if len(names) > 1 && sinceEpoch%period >= evictionTurn {
		return ""
	}
	return names[int(sinceEpoch/period)%len(names)]
}

// urgency orders the instances that could be evicted, while the budget holds no drain up.
func (rd redundancy) urgency(m Member) int {
	return 2*oneIf(m.Pod.NodeCordoned) + oneIf(m.Name != rd.status.Primary && rd.facts.ready(m))
}

// mayHoldDrainUp reports whether a closed budget keeps an instance on a cordoned node.
func (rd redundancy) mayHoldDrainUp(m Member) bool { return hasLivePod(m) && m.Pod.NodeCordoned }

// heldOnCordonedNode returns the instances that a drain may be waiting for, and that cannot be spared.
func (rd redundancy) heldOnCordonedNode() (held []Member) {
	for _, m := range rd.obs.Members {
		if rd.mayHoldDrainUp(m) && !rd.canSpare(m) {
			held = append(held, m)
		}
	}
	return held
}
