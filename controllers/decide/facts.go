package decide

import (
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
)

// input is what one decision is made from. The fields do not change once newFacts has returned. input has no methods:
// each part of the decision embeds input only to read the fields.
//
// status is the cluster's status, and epoch is status.epoch. life has the stage of a hibernation: Running, Hibernating, Hibernated
// or Waking. A pause and spec.fencedInstances are also in life, but are not stages.
type input struct {
	cluster  *v1alpha1.LockstepCluster
	status   *v1alpha1.LockstepClusterStatus
	obs      Observation
	now      time.Time
	epoch    uint64
	silence  time.Duration // spec.failover.detectionTimeout
	lease    time.Duration // spec.failover.leaseDuration
	busy     time.Duration // spec.failover.busyTimeout
	life     lifecycle.Lifecycle
	lineage  Lineage
	primary  Member // the committed primary; zero when the status names none
	assigned bool   // a primary is committed
	// superseded is true when the cluster's status is older than the instances, so that the stored primary may have a successor that
	// takes writes. The stored primary must get neither a lease nor replicas, whose acknowledgements would renew the lease.
	superseded bool
}

// facts says what is the case: who is reachable, connected, ready or excluded, what the status has stored, and what a person
// has asked for. Every part of a decision gets the same answers, and facts uses no other part.
//
// Invariants:
//   - An instance that is out of touch is never up, linked or ready, whatever its last status says.
//   - A primary acts only as the process that the status has committed, in the stored epoch and with its history stored.
//   - No method chooses an action or builds text.
type facts struct{ *input }

func newFacts(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) facts {
	timeouts := c.Spec.Failover
	obs.Members = withVerdicts(obs.Members, now, timeouts.DetectionTimeout.Duration)
	fs := facts{&input{
		cluster: c, status: &c.Status, obs: obs, now: now,
		epoch:   uint64(c.Status.Epoch),
		silence: timeouts.DetectionTimeout.Duration,
		lease:   timeouts.LeaseDuration.Duration,
		busy:    timeouts.BusyTimeout.Duration,
		lineage: lineageOf(&c.Status),
	}}
	fs.primary, fs.assigned = obs.Member(c.Status.Primary)
	fs.life = lifecycle.Of(c, fs.lifecycleFacts())
	fs.superseded = fs.statusIsOld()
	if fs.missedPromotion() {
		// An instance that still has the stored history is behind. With an empty lineage, the election waits for all instances,
		// and takes the most complete data.
		fs.lineage = Lineage{}
	}
	return fs
}

// lineageOf reads the history that a new primary must continue from the stored
// decisions.
func lineageOf(status *v1alpha1.LockstepClusterStatus) Lineage {
	l := Lineage{ID: status.ReplicationID, Previous: status.PreviousReplicationID, Primary: status.PrimaryInstanceID}
	if status.PreviousValidThrough != nil {
		l.PreviousThrough = *status.PreviousValidThrough
	}
	if f := status.Failover; f.Electing() {
		l.Primary = f.FromInstanceID
	}
	return l
}

// acknowledging counts the replicas that renew the acting primary's lease, according to the primary. A replica acknowledges four
// times per lease, so a replica that was silent for half of the lease has missed an acknowledgement.
func (fs facts) acknowledging() int {
	heard := map[string]bool{} // a replica that has reconnected may be listed twice
	for _, r := range fs.primary.View.Status.Replicas {
		if age := r.LastAckAgeMillis; r.InstanceID != "" && age != nil && *age < (fs.lease/2).Milliseconds() {
			heard[r.InstanceID] = true
		}
	}
	return len(heard)
}

// primaryActs reports whether the committed primary is in touch and holds the role of
// the present epoch, with its history stored.
func (fs facts) primaryActs() bool {
	v := fs.primary.View
	if !fs.assigned || fs.superseded || !fs.primary.heard() {
		return false
	}
	historyIsStored := fs.status.ReplicationID == v.Status.History.ReplicationID
	return fs.isPrimaryOfEpoch(v.Status) && historyIsStored
}

// isPrimaryOfEpoch reports whether an instance's status came from the process that the cluster's status names as the primary, and shows
// that process as the primary of the stored epoch.
func (fs facts) isPrimaryOfEpoch(st *instance.Status) bool {
	committedProcess := st.InstanceID == fs.status.PrimaryInstanceID && st.BootID == fs.status.PrimaryBootID
	inCurrentEpoch := st.RoleEpoch == fs.epoch && st.Epoch == fs.epoch
	return committedProcess && st.Role == instance.RolePrimary && inCurrentEpoch
}

// epochSeen is the highest epoch that any instance has reported. That epoch is above status.epoch when the cluster was created again
// over its old volumes, or when the cluster's status was restored from a backup.
func (fs facts) epochSeen() uint64 {
	var highest uint64
	for _, m := range fs.obs.Members {
		if st := m.View.Status; st != nil {
			highest = max(highest, st.Epoch)
		}
	}
	return highest
}

// oldPrimary identifies the primary that an election replaces.
func (fs facts) oldPrimary() OldPrimary {
	if f := fs.status.Failover; f.Electing() {
		return OldPrimary{
			Name: f.From, InstanceID: f.FromInstanceID, BootID: f.FromBootID, Epoch: uint64(f.FromEpoch), Ended: Ended(f.FromEnded),
		}
	}
	return OldPrimary{Name: fs.status.Primary, InstanceID: fs.status.PrimaryInstanceID, BootID: fs.status.PrimaryBootID, Epoch: fs.epoch}
}

// leaseBound returns the longest lease that the old primary can have, which an election may have to wait out. The result is the maximum
// of five durations: from the spec, from the cluster's status, from the primary's last report, from an order that the primary has not
// confirmed, and the bound that was stored when the election began, perhaps by another operator.
func (fs facts) leaseBound() time.Duration {
	m, _ := fs.obs.Member(fs.oldPrimary().Name)
	bound := max(fs.lease, storedLease(fs.status), m.View.LeaseTold)
	if f := fs.status.Failover; f.Electing() {
		bound = max(bound, time.Duration(f.FromLeaseMillis)*time.Millisecond)
	}
	if st := m.View.Status; st != nil && st.Lease != nil {
		bound = max(bound, time.Duration(st.Lease.DurationMillis)*time.Millisecond)
	}
	return bound
}

// firstElection reports whether no primary of this cluster has been chosen yet.
func (fs facts) firstElection() bool { return fs.oldPrimary().Name == "" }

// diskFails reports whether the primary refuses writes because of its disk.
func (fs facts) diskFails() bool {
	st := fs.primary.View.Status
	return st.Refusal != nil && st.Refusal.Reason == instance.RefusesDisk
}

// switchoverTarget names the instance that a person wants as the primary; empty without a request.
func (fs facts) switchoverTarget() string {
	return fs.cluster.Annotations[v1alpha1.AnnotationSwitchover]
}

// nextToLeave returns the voter that a scale-down removes next: the unwanted replica with the highest ordinal.
func (fs facts) nextToLeave() (Member, bool) {
	for _, m := range slices.Backward(fs.obs.Members) {
		if m.Voter && !m.Wanted && m.Name != fs.status.Primary {
			return m, true
		}
	}
	return Member{}, false
}

// primaryLeaves reports whether the primary still acts, but is about to stop. The replicas then keep their
// pods and their votes, because any replica may hold the last copy of the data in a moment.
func (fs facts) primaryLeaves() bool { return fs.primaryActs() && leaving(fs.primary) }

// movesIn reports whether the cluster is migrating: the primary replicates from the server that spec.bootstrap names.
func (fs facts) movesIn() bool { return MovesIn(fs.status) }

// wantedSync is how many replicas have to hold a write according to the spec; 0 in mode Async without maxLoss, and while clients write
// to the origin. The default is half of the voters, which with the primary is a majority. minSyncReplicas is capped at the number of
// voting replicas. In mode Auto the result is the most that auto.go chooses.
func (fs facts) wantedSync() int {
	d := fs.cluster.Spec.Durability
	if (!d.NeedsReplicas() && !fs.adapts()) || fs.followsOrigin() {
		return 0
	}
	_, oneLeaves := fs.nextToLeave()
	voters := len(fs.status.Voters) - oneIf(oneLeaves) // the voters that stay
	if d.MinSyncReplicas != nil {
		return min(int(*d.MinSyncReplicas), max(1, voters-1))
	}
	// Voters that leave later do not count either. If such a voter were lost, no write would ever reach the quorum.
	return max(oneIf(!fs.adapts()), min(voters, int(fs.cluster.Spec.Instances))/2)
}

// lossAccepted reports whether a person has accepted the loss of writes that only the old primary had. The annotation names the old
// primary's epoch, so that the consent does not carry over to a later failover.
func (fs facts) lossAccepted() bool {
	return fs.saysOfThisEpoch(v1alpha1.AnnotationAcceptLoss) || fs.saidToStartEmpty()
}

// saidToStartEmpty reports whether a person has accepted the loss of all data.
func (fs facts) saidToStartEmpty() bool { return fs.saysOfThisEpoch(v1alpha1.AnnotationStartEmpty) }

func (fs facts) saysOfThisEpoch(annotation string) bool {
	return fs.cluster.Annotations[annotation] == strconv.FormatUint(fs.oldPrimary().Epoch, 10)
}

// saidToBeStopped reports whether a person has vouched that the old primary does not run. Like the consent to a loss, the word
// holds for one epoch.
func (fs facts) saidToBeStopped() bool {
	return fs.saysOfThisEpoch(v1alpha1.AnnotationPrimaryStopped)
}

// resyncTarget names the replica that a person wants rebuilt; empty without a request.
func (fs facts) resyncTarget() string { return fs.cluster.Annotations[v1alpha1.AnnotationResync] }

// standsBy reports whether the cluster is a standby: its primary is to replicate from the server that spec.standby names.
func (fs facts) standsBy() bool { return standsBy(fs.status) }

// followsOrigin reports whether the writes come from a server outside the cluster, as in a migration or a standby.
func (fs facts) followsOrigin() bool { return fs.movesIn() || fs.standsBy() }

// lifecycleFacts returns the input for package lifecycle. A waking cluster waits for its last primary, unless a person has named
// another instance or a restore is under way. Nor does it wait for a pod that finds no node, if replicas hold each write.
func (fs facts) lifecycleFacts() lifecycle.Facts {
	last, known := fs.obs.Member(fs.oldPrimary().Name)
	othersAreUp := !slices.ContainsFunc(fs.obs.Members, func(m Member) bool { return m.Voter && m.Name != last.Name && !fs.isUp(m) })
	isDispensable := last.Pod.Unschedulable != "" && othersAreUp && fs.keepsQuorum() && !fs.isAlone() && fs.automatic()
	isAway := known && (!fs.isUp(last) || leaving(last)) && !isDispensable
	return lifecycle.Facts{
		HasPods:     slices.ContainsFunc(fs.obs.Members, hasPod),
		PrimaryAway: isAway && fs.switchoverTarget() == "" && !restoring(fs.status),
	}
}

// automatic reports whether the operator may fail over without a person.
func (fs facts) automatic() bool {
	a := fs.cluster.Spec.Failover.Automatic
	return a == nil || *a
}
