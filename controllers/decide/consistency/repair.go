package consistency

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A replica's data is wrong beyond doubt when the replica has differed from the primary twice in a row, and a majority of all
// instances agrees with the primary. Only witnesses count towards the majority, and no majority counts while a dispute is open. In
// any other case the primary's data may be the wrong data, so nothing is replaced. The phases of a replica's repair are:
//
//	          a majority agrees      the others suffice       the data is replaced
//	(none) ───────────────────▶ Excluded ────────────────▶ Resyncing ────────────────────▶ Repaired
//	                               ▲   ◀────────────────                                      │
//	                               │    failover, restart, or the quorum needs the replica    │
//	                               └───────── the replica differs again (Recurred) ───────────┘

const (
	// drainTime is how long an excluded replica keeps its data. Nodes take up to two seconds to stop routing readers to the replica,
	// and the plugin fetches the names of the keys that differ meanwhile.
	drainTime = 5 * time.Second
	// maxResyncAttempts bounds the full resyncs of one repair. Without a bound, a replica that runs out of memory in each
	// attempt would load the primary forever.
	maxResyncAttempts = 3
	// probation is how long a finished repair is remembered. A new difference within that time points to a cause that a full
	// resync does not cure, such as bad memory.
	probation = 7 * 24 * time.Hour
	// maxLagBytes is how far a replica may lag and still count as caught up. A switchover has the same limit for the next primary.
	maxLagBytes = 4 << 20
)

// RepairAfter is FollowRequest.RepairAfter for the replica with this instance ID: the ID of the check that justifies a
// full resync. The result is empty unless the replica is to be repaired now.
func RepairAfter(status *v1alpha1.LockstepClusterStatus, instanceID string) string {
	if state := status.Consistency; state != nil && state.Dispute == nil && majorityBackedPrimary(state.Last, status.Epoch) {
		for _, r := range state.Repairs {
			if r.InstanceID == instanceID && r.Phase == v1alpha1.RepairResyncing {
				return r.Check
			}
		}
	}
	return ""
}

// MayBeSource reports whether another instance may take a full resync from the replica with this name. For a repair, the replica must
// have agreed with the primary in the last check. For any other full resync, the replica only must not be known to differ.
func MayBeSource(state *v1alpha1.ConsistencyStatus, replica *instance.Status, name string, forRepair bool) bool {
	if state.Excludes(replica.InstanceID) || ChangesServedData(state, replica) {
		return false
	}
	var entry v1alpha1.CheckedInstance
	if state != nil {
		entry = recorded(state.Last, name)
	}
	if entry.InstanceID != replica.InstanceID || entry.Result == v1alpha1.ResultNotCompared {
		return !forRepair
	}
	return entry.Result == v1alpha1.ResultSame
}

// majorityBackedPrimary reports whether a check was made in this epoch, and found that the primary had the reference data and was
// part of a majority. In a standby the reference is the origin's data, so even the primary can differ.
func majorityBackedPrimary(check *v1alpha1.CheckReport, epoch int64) bool {
	return check != nil && check.Epoch == epoch &&
		recorded(check, check.Primary).Result == v1alpha1.ResultSame && slices.Contains(check.Majority, check.Primary)
}

// primaryIsRight reports whether the operator may treat the primary's data as right, and so replace data that differs.
func (s *situation) primaryIsRight() bool {
	return s.state.Dispute == nil && majorityBackedPrimary(s.state.Last, s.Status.Epoch)
}

// exclude begins the repair of an instance whose data is wrong. check is the ID of the check that has found the difference.
func (s *situation) exclude(m Member, check string) {
	repair := v1alpha1.ReplicaRepair{Name: m.Name, InstanceID: m.InstanceID, FoundIn: check}
	s.setRepairPhase(&repair, v1alpha1.RepairExcluded)
	s.state.Repairs = append(s.state.Repairs, repair)
}

// repairOf returns the repair of an instance's current volume, in any phase; nil when there is no such repair.
func (s *situation) repairOf(m Member) *v1alpha1.ReplicaRepair {
	for i, r := range s.state.Repairs {
		if r.Name == m.Name && (r.InstanceID == m.InstanceID || m.InstanceID == "") {
			return &s.state.Repairs[i]
		}
	}
	return nil
}

func (s *situation) setRepairPhase(r *v1alpha1.ReplicaRepair, phase v1alpha1.RepairPhase) {
	r.Phase, r.Since = phase, apiTime(s.now)
}

// applyResult excludes or readmits an instance that the last check has compared.
func (s *situation) applyResult(m Member) {
	r, result := s.repairOf(m), recorded(s.state.Last, m.Name).Result
	wrong := result == v1alpha1.ResultDifferent && s.primaryIsRight()
	// A replica in a majority against the primary is readmitted too, because a person must be able to switch over to the replica.
	right := result == v1alpha1.ResultSame || (result == v1alpha1.ResultDifferent && slices.Contains(s.state.Last.Majority, m.Name))
	switch {
	case wrong && r == nil:
		s.exclude(m, s.state.Last.ID)
	case wrong && r.Phase == v1alpha1.RepairDone:
		r.Recurred, r.Check, r.FoundIn = true, "", s.state.Last.ID
		s.setRepairPhase(r, v1alpha1.RepairExcluded)
	case !right || r == nil || r.Phase == v1alpha1.RepairDone:
		// No exclusion begins or ends.
	case r.Attempts > 0 && result == v1alpha1.ResultSame:
		s.setRepairPhase(r, v1alpha1.RepairDone) // the resync has succeeded, but a restart has kept the replica from reporting that
	default:
		s.state.Repairs = slices.DeleteFunc(s.state.Repairs, func(r v1alpha1.ReplicaRepair) bool { return r.Name == m.Name })
	}
}

// reviewRepairs drops the repairs that have become pointless, and notes which full resyncs are complete or interrupted. The repair
// of an instance that a scale-down has removed stays, because the instance's volume may come back.
func (s *situation) reviewRepairs() {
	s.state.Repairs = slices.DeleteFunc(s.state.Repairs, func(r v1alpha1.ReplicaRepair) bool {
		if st := s.member(r.Name).Status; st != nil && st.InstanceID != r.InstanceID {
			return true // the instance has a new volume
		}
		if r.Phase == v1alpha1.RepairDone {
			return s.now.Sub(r.Since.Time) >= probation
		}
		return r.Name == s.Status.Primary // a person has promoted the excluded replica
	})
	for i := range s.state.Repairs {
		r := &s.state.Repairs[i]
		m := s.member(r.Name)
		replaced := r.Check != "" && m.checks().RepairedAfter == r.Check
		switch {
		case r.Phase == v1alpha1.RepairDone:
		case replaced && s.isWritingNewAOF(m) && s.now.Sub(r.Since.Time) < checkTimeout:
			// The repair is done only when the new data is on disk.
		case replaced:
			s.setRepairPhase(r, v1alpha1.RepairDone)
		case r.Phase == v1alpha1.RepairResyncing && !s.resyncMayContinue(m, r):
			s.setRepairPhase(r, v1alpha1.RepairExcluded) // the next order to follow cancels the full resync
		}
	}
}

// isWritingNewAOF reports whether a replica is still writing the AOF of a full resync, so that a restart would bring the old data back.
// In an instance's status, Log describes the AOF, and is nil both while a new AOF is begun and when the AOF is off. The primary's Log
// tells the two cases apart: if the primary has an AOF, the replica is taken to keep an AOF too.
func (s *situation) isWritingNewAOF(m Member) bool {
	return m.Status.Log == nil && s.primary().Status.Log != nil
}

// resyncMayContinue reports whether the full resync of a repair is still justified and possible. A large resync is not canceled
// because the operator briefly cannot reach another replica, but is canceled when the primary lacks replicas for the quorum.
func (s *situation) resyncMayContinue(m Member, r *v1alpha1.ReplicaRepair) bool {
	// The instance is gone, or has forgotten its result and therefore ignores the order.
	forgotten := m.Name == "" || (m.Serving && !m.stillDiffers(r.Check))
	// A replica that cannot set its data aside goes back to replicating. Right after the order, the reported error may be from an
	// earlier attempt, so the error counts only after drainTime.
	refused := m.Serving && m.copyState().SetAsideError != "" && s.isDue(r.Since.Add(drainTime))
	sync := s.primary().Status.Sync
	needed := s.countOtherReplicas(m).connected < s.quorum() || (sync != nil && sync.Stuck)
	return !forgotten && !refused && !needed && s.primaryIsRight()
}

// beginRepair orders the full resync of one excluded replica.
func (s *situation) beginRepair() {
	if s.state.Running != nil && s.Origin == "" {
		return // the running check may change the verdict
	}
	if r := s.nextRepair(); r != nil && s.isDue(later(r.Since.Time, s.state.Last.EndedAt.Time).Add(drainTime)) {
		r.Check = s.state.Last.ID
		r.Attempts++
		s.setRepairPhase(r, v1alpha1.RepairResyncing)
	}
}

// nextRepair returns a repair whose full resync waits for nothing but drainTime; nil when there is no such repair.
func (s *situation) nextRepair() *v1alpha1.ReplicaRepair {
	for _, m := range s.Members {
		r := s.repairOf(m)
		awaitsResync := r != nil && r.Phase == v1alpha1.RepairExcluded && !exhausted(r)
		if awaitsResync && s.repairWaits(m).text == "" {
			return r
		}
	}
	return nil
}

// exhausted reports whether the operator has given up on repairing a replica, and leaves the replica to a person: the replica differs
// again after a repair, or all attempts are used up.
func exhausted(r *v1alpha1.ReplicaRepair) bool { return r.Recurred || r.Attempts >= maxResyncAttempts }

// wait is what the full resync of an excluded replica waits for.
type wait struct {
	text        string // completes "its full resync waits"; empty when the resync may begin
	needsPerson bool
	remedies    []Remedy
}

// waitOrDiscard is a wait that a person can end by giving the replica a new volume. The command for that completes the text.
func (s *situation) waitOrDiscard(m Member, text string, needsPerson bool) wait {
	remedy := resync(m.Name)
	return wait{text: text + ": " + s.command(remedy), needsPerson: needsPerson, remedies: []Remedy{remedy}}
}

// repairWaits returns the first obstacle to the full resync of an excluded replica. The resync must be justified by the last check,
// must be able to set the old data aside, and must cost the primary neither its quorum nor its lease. The lease needs a majority of
// Lease.Members voters, of which the primary is one, so Members/2 other replicas have to serve.
func (s *situation) repairWaits(m Member) wait {
	primary, last := s.primary().Status, s.state.Last
	allServe := !slices.ContainsFunc(s.Members, func(m Member) bool { return !m.Serving })
	switch {
	case !s.Steady || !m.Serving:
		return wait{text: "until it is connected to a primary"}
	case !s.primaryIsRight() || s.result(m) != v1alpha1.ResultDifferent || !m.stillDiffers(last.ID):
		checkPending := s.state.Running != nil || s.state.Retry != nil || s.needsAnotherCheck()
		noCheckComes := s.Origin == "" && !checkPending
		const text = "for a check in which the primary and a majority agree; if you know that the primary is right"
		return s.waitOrDiscard(m, text, allServe && noCheckComes)
	case m.copyState().LacksSpace:
		return s.waitOrDiscard(m, "for enough free space on its volume to save the old data first. "+growOrDiscard, true)
	case s.Spec.Paused:
		return wait{text: "until spec.paused is false"}
	case s.underRepair() != "" || slices.ContainsFunc(s.Members, resyncing):
		return wait{text: "for the full resync of another replica"}
	}
	switch others := s.countOtherReplicas(m); {
	case others.caughtUp < s.quorum():
		return wait{
			text: fmt.Sprintf("until %d other replicas can acknowledge writes, which would stop otherwise: "+
				"bring one back, add an instance, or lower spec.durability.minSyncReplicas", s.quorum()),
			needsPerson: len(s.Members)-2 < s.quorum(), // all members but the primary and this replica are too few
			remedies:    []Remedy{{ActionLowerQuorum, m.Name}},
		}
	case primary.Lease != nil && others.serving < primary.Lease.Members/2:
		return wait{text: "until enough other replicas are connected to keep the primary's lease"}
	}
	return wait{}
}

// quorum is how many replicas have to acknowledge a write: the larger of the number that the cluster's status promises and the number
// that the primary reports in Sync, because the two can differ while the setting changes.
func (c Cluster) quorum() int {
	n := c.Status.PromisedReplicas()
	if sync := c.primary().Status.Sync; sync != nil {
		n = max(n, sync.Replicas)
	}
	return n
}

// countOtherReplicas counts the replicas that could acknowledge writes while one replica is being repaired: the other voters that the
// primary reports as connected. If the primary waits for a quorum, only the replicas in its list Sync.Instances count.
func (c Cluster) countOtherReplicas(repaired Member) (others replicaCount) {
	primary := c.primary().Status
	for _, m := range c.Members {
		counts := primary.Sync == nil || primary.Sync.Replicas == 0 || slices.Contains(primary.Sync.Instances, m.InstanceID)
		i := slices.IndexFunc(primary.Replicas, func(r instance.Replica) bool {
			isMember := r.InstanceID != "" && r.InstanceID == m.InstanceID
			return isMember && r.State == instance.FeedOnline && r.AckedOffset != nil
		})
		otherVoter := m.Name != repaired.Name && slices.Contains(c.Status.Voters, m.Name)
		if !otherVoter || !counts || i < 0 {
			continue
		}
		others.connected++
		if !m.Serving {
			continue
		}
		others.serving++
		if primary.Offset != nil && *primary.Offset-*primary.Replicas[i].AckedOffset <= maxLagBytes {
			others.caughtUp++
		}
	}
	return others
}

// replicaCount counts three sets of replicas. Each set is a subset of the set before.
type replicaCount struct {
	connected int // according to the primary
	serving   int // also according to the operator
	caughtUp  int // and at most maxLagBytes behind
}

// underRepair names the replica that is ordered to take a full resync; empty when none is.
func (s *situation) underRepair() string {
	for _, r := range s.state.Repairs {
		if r.Phase == v1alpha1.RepairResyncing {
			return r.Name
		}
	}
	return ""
}

// repairedSinceCheck reports whether the data in which the last check found a difference has been replaced.
func (s *situation) repairedSinceCheck(m Member) bool {
	r := s.repairOf(m)
	if r == nil || r.Phase != v1alpha1.RepairDone {
		return false
	}
	return recorded(s.state.Last, m.Name).Result == v1alpha1.ResultDifferent && !r.Since.Before(&s.state.Last.EndedAt)
}
