package consistency

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A replica's data is wrong beyond doubt when it has differed twice in a row from that of the primary, and a majority
// of all instances has the primary's. Only witnesses count towards that, and nothing does while a dispute is open. In
// any other case the primary may be the wrong one, and nothing is replaced.
//
//	          a majority agrees          it can be spared           its data is replaced
//	(none) ───────────────────▶ Excluded ────────────────▶ Resyncing ────────────────────▶ Repaired
//	                               ▲   ◀────────────────                                      │
//	                               │    failover, restart, or writes need it                  │
//	                               └────────────────── it differs again (Recurred) ───────────┘

const (
	// drain is how long an excluded replica keeps its data. Nodes take up to two seconds to stop sending it readers,
	// and the plugin fetches the names of the keys that differ meanwhile.
	drain = 5 * time.Second
	// mostAttempts bounds the full resyncs of one repair. A replica may run out of memory in each.
	mostAttempts = 3
	// probation is for how long after a repair another difference points to a cause that a full resync does not cure.
	probation = 7 * 24 * time.Hour
	// nearBytes is how far a replica may lag before writes rely on it alone; as much as for the target of a switchover.
	nearBytes = 4 << 20
)

// RepairAfter is FollowRequest.RepairAfter for the replica with this instance ID; empty unless it is to be repaired now.
func RepairAfter(status *v1alpha1.LockstepClusterStatus, instanceID string) string {
	if state := status.Consistency; state != nil && state.Dispute == nil && primaryVouches(state.Last, status.Epoch) {
		for _, r := range state.Repairs {
			if r.InstanceID == instanceID && r.Phase == v1alpha1.RepairResyncing {
				return r.Check
			}
		}
	}
	return ""
}

// MayBeSource reports whether another instance may take a full resync from a replica. For a repair, the replica must
// have agreed with the primary. Otherwise it is enough that nothing speaks against its data.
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

// primaryVouches reports whether the primary of an epoch had the right data in a check, and a majority had the same.
func primaryVouches(check *v1alpha1.CheckReport, epoch int64) bool {
	return check != nil && check.Epoch == epoch &&
		recorded(check, check.Primary).Result == v1alpha1.ResultSame && slices.Contains(check.Majority, check.Primary)
}

// primaryIsRight reports whether the operator may act on the primary's data being the right one.
func (s *situation) primaryIsRight() bool {
	return s.state.Dispute == nil && primaryVouches(s.state.Last, s.Status.Epoch)
}

func (s *situation) exclude(m Member, check string) {
	repair := v1alpha1.ReplicaRepair{Name: m.Name, InstanceID: m.InstanceID, FoundIn: check}
	s.enter(&repair, v1alpha1.RepairExcluded)
	s.state.Repairs = append(s.state.Repairs, repair)
}

// repairOf is nil when an instance has none.
func (s *situation) repairOf(m Member) *v1alpha1.ReplicaRepair {
	for i, r := range s.state.Repairs {
		if r.Name == m.Name && (r.InstanceID == m.InstanceID || m.InstanceID == "") {
			return &s.state.Repairs[i]
		}
	}
	return nil
}

func (s *situation) enter(r *v1alpha1.ReplicaRepair, phase v1alpha1.RepairPhase) {
	r.Phase, r.Since = phase, stamp(s.now)
}

// applyResult excludes or readmits an instance that the last check has compared.
func (s *situation) applyResult(m Member) {
	r, result := s.repairOf(m), recorded(s.state.Last, m.Name).Result
	wrong := result == v1alpha1.ResultDifferent && s.primaryIsRight()
	// If the primary is the odd one now, a person has to be able to switch over to this replica.
	right := result == v1alpha1.ResultSame || (result == v1alpha1.ResultDifferent && slices.Contains(s.state.Last.Majority, m.Name))
	switch {
	case wrong && r == nil:
		s.exclude(m, s.state.Last.ID)
	case wrong && r.Phase == v1alpha1.RepairDone:
		r.Recurred, r.Check, r.FoundIn = true, "", s.state.Last.ID
		s.enter(r, v1alpha1.RepairExcluded)
	case !right || r == nil || r.Phase == v1alpha1.RepairDone:
	case r.Attempts > 0 && result == v1alpha1.ResultSame:
		s.enter(r, v1alpha1.RepairDone) // a restart may have made it forget that its data was replaced
	default:
		s.state.Repairs = slices.DeleteFunc(s.state.Repairs, func(r v1alpha1.ReplicaRepair) bool { return r.Name == m.Name })
	}
}

// reviewRepairs notes which repairs are complete, interrupted or pointless. That of an instance which was scaled away
// stays, because its volume may come back.
func (s *situation) reviewRepairs() {
	s.state.Repairs = slices.DeleteFunc(s.state.Repairs, func(r v1alpha1.ReplicaRepair) bool {
		if st := s.member(r.Name).Status; st != nil && st.InstanceID != r.InstanceID {
			return true // it has a new volume
		}
		if r.Phase == v1alpha1.RepairDone {
			return s.now.Sub(r.Since.Time) >= probation
		}
		return r.Name == s.Status.Primary // a person has chosen its data
	})
	for i := range s.state.Repairs {
		r := &s.state.Repairs[i]
		m := s.member(r.Name)
		replaced := r.Check != "" && m.checks().RepairedAfter == r.Check
		switch {
		case r.Phase == v1alpha1.RepairDone:
		case replaced && s.savesNewData(m) && s.now.Sub(r.Since.Time) < checkTimeout:
		case replaced:
			s.enter(r, v1alpha1.RepairDone)
		case r.Phase == v1alpha1.RepairResyncing && !s.mayGoOn(m, r):
			s.enter(r, v1alpha1.RepairExcluded) // the next order to follow cancels the full resync
		}
	}
}

// savesNewData reports whether a replica is still writing the AOF of a full resync. A restart would bring the old data back.
func (s *situation) savesNewData(m Member) bool {
	return m.Status.Log == nil && s.primary().Status.Log != nil
}

// mayGoOn reports whether the full resync that was ordered after a check is still right, and can still happen. A
// short silence of another replica is no reason to begin a large one anew, but writes that are refused are.
func (s *situation) mayGoOn(m Member, r *v1alpha1.ReplicaRepair) bool {
	forgotten := m.Name == "" || (m.Serving && !m.stillDiffers(r.Check))
	// A replica that cannot set its data aside goes back to the stream. Right after the order, its error is an older one.
	refused := m.Serving && m.copy().SetAsideError != "" && s.reached(r.Since.Add(drain))
	sync := s.primary().Status.Sync
	needed := s.othersThan(m).connected < s.quorum() || (sync != nil && sync.Stuck)
	return !forgotten && !refused && !needed && s.primaryIsRight()
}

// beginRepair orders the full resync of one excluded replica.
func (s *situation) beginRepair() {
	if s.state.Running != nil && s.Origin == "" {
		return
	}
	if r := s.nextRepair(); r != nil && s.reached(later(r.Since.Time, s.state.Last.EndedAt.Time).Add(drain)) {
		r.Check = s.state.Last.ID
		r.Attempts++
		s.enter(r, v1alpha1.RepairResyncing)
	}
}

// nextRepair is that of a replica which only has to be drained; nil when there is none.
func (s *situation) nextRepair() *v1alpha1.ReplicaRepair {
	for _, m := range s.Members {
		if r := s.repairOf(m); r != nil && r.Phase == v1alpha1.RepairExcluded && !exhausted(r) && s.repairWaits(m).text == "" {
			return r
		}
	}
	return nil
}

// exhausted reports whether the operator leaves a replica to a person.
func exhausted(r *v1alpha1.ReplicaRepair) bool { return r.Recurred || r.Attempts >= mostAttempts }

// wait is what the full resync of an excluded replica waits for.
type wait struct {
	text        string // completes "its full resync waits"; empty when nothing is in its way
	needsPerson bool
	remedies    []Remedy
}

// waitOrDiscard is a wait that a person can end by giving the replica a new volume. The command for that completes the text.
func (s *situation) waitOrDiscard(m Member, text string, needsPerson bool) wait {
	remedy := resync(m.Name)
	return wait{text: text + ": " + s.command(remedy), needsPerson: needsPerson, remedies: []Remedy{remedy}}
}

func (s *situation) repairWaits(m Member) wait {
	primary, last := s.primary().Status, s.state.Last
	allServe := !slices.ContainsFunc(s.Members, func(m Member) bool { return !m.Serving })
	switch {
	case !s.Steady || !m.Serving:
		return wait{text: "until it is connected to a primary"}
	case !s.primaryIsRight() || s.result(m) != v1alpha1.ResultDifferent || !m.stillDiffers(last.ID):
		noCheckComes := s.Origin == "" && s.state.Running == nil && s.state.Retry == nil && !s.needsAnotherCheck()
		const text = "for a check in which the primary and a majority agree; if you know that the primary is right"
		return s.waitOrDiscard(m, text, allServe && noCheckComes)
	case m.Status.Copy == nil:
		return s.waitOrDiscard(m, "for a server that can set the old data aside: set a newer spec.image, or discard that data", true)
	case m.Status.Copy.LacksSpace:
		return s.waitOrDiscard(m, "for enough free space on its volume to set the old data aside. "+growOrDiscard, true)
	case s.Spec.Paused:
		return wait{text: "until spec.paused is false"}
	case s.underRepair() != "" || slices.ContainsFunc(s.Members, resyncing):
		return wait{text: "for the full resync of another replica"}
	}
	switch others := s.othersThan(m); {
	case others.near < s.quorum():
		return wait{
			text: fmt.Sprintf("until %d other replicas can acknowledge writes, which would stop otherwise: "+
				"bring one back, add an instance, or lower spec.durability.minSyncReplicas", s.quorum()),
			needsPerson: len(s.Members)-2 < s.quorum(),
			remedies:    []Remedy{{ActionLowerQuorum, m.Name}},
		}
	case primary.Lease != nil && others.serving < primary.Lease.Members/2:
		return wait{text: "until enough other replicas are connected to keep the primary's lease"}
	}
	return wait{}
}

// quorum is how many replicas have to acknowledge a write, now or as soon as the primary is told.
func (c Cluster) quorum() int {
	n := int(c.Status.SyncReplicas)
	if sync := c.primary().Status.Sync; sync != nil {
		n = max(n, sync.Replicas)
	}
	return n
}

// othersThan counts the voters besides one whose acknowledgements count, and that are connected by the primary's word.
func (c Cluster) othersThan(spared Member) (others replicaCount) {
	primary := c.primary().Status
	for _, m := range c.Members {
		counts := primary.Sync == nil || primary.Sync.Replicas == 0 || slices.Contains(primary.Sync.Instances, m.InstanceID)
		i := slices.IndexFunc(primary.Replicas, func(r instance.Replica) bool {
			return r.InstanceID != "" && r.InstanceID == m.InstanceID && r.State == instance.FeedOnline && r.AckedOffset != nil
		})
		if m.Name == spared.Name || !counts || i < 0 || !slices.Contains(c.Status.Voters, m.Name) {
			continue
		}
		others.connected++
		if !m.Serving {
			continue
		}
		others.serving++
		if primary.Offset != nil && *primary.Offset-*primary.Replicas[i].AckedOffset <= nearBytes {
			others.near++
		}
	}
	return others
}

// replicaCount has three numbers of replicas, each a part of the one before.
type replicaCount struct{ connected, serving, near int }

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
	return r != nil && r.Phase == v1alpha1.RepairDone &&
		recorded(s.state.Last, m.Name).Result == v1alpha1.ResultDifferent && !r.Since.Before(&s.state.Last.EndedAt)
}
