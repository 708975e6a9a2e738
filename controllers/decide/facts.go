package decide

import (
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// input is what one decision is made from. It does not change once newFacts has returned, and has no methods: every type
// below embeds it to read it.
type input struct {
	cluster  *v1alpha1.LockstepCluster
	status   *v1alpha1.LockstepClusterStatus
	obs      Observation
	now      time.Time
	epoch    uint64
	silence  time.Duration // after which an instance is out of touch
	lease    time.Duration
	busy     time.Duration
	life     lifecycle.Lifecycle
	lineage  Lineage
	primary  Member // the committed one; zero when there is none
	assigned bool   // a primary is committed
	// superseded: the status is older than the instances, so its primary may have a successor that takes writes. It must get
	// neither a lease nor replicas, whose acknowledgements would give it one.
	superseded bool
}

// facts says what is the case: who is reachable, connected, ready or excluded, what the status has stored, and what a person
// has asked for. It promises the same answer to every part of a decision, and uses no other part.
//
// Invariants:
//   - An instance that is out of touch is never up, linked or ready, whatever it said last.
//   - A primary acts only as the process that the status has committed, in the stored epoch and with its history stored.
//   - It chooses nothing, and builds no text.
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
		// Whoever still has the stored history is behind. Without one, an election hears all, and takes the most complete.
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

// acknowledging counts the instances that keep the acting primary's lease, by its own word. They
// acknowledge every quarter of the lease, so one that was silent for half of it has missed a turn.
func (fs facts) acknowledging() int {
	heard := map[string]bool{} // one that has connected again may be listed twice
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
	return fs.assigned && !fs.superseded && fs.primary.heard() && fs.isPrimaryOfEpoch(v.Status) &&
		fs.status.ReplicationID == v.Status.History.ReplicationID
}

// isPrimaryOfEpoch reports whether a status came from the committed process, in the
// committed role.
func (fs facts) isPrimaryOfEpoch(st *instance.Status) bool {
	return st.InstanceID == fs.status.PrimaryInstanceID && st.BootID == fs.status.PrimaryBootID &&
		st.Role == instance.RolePrimary && st.RoleEpoch == fs.epoch && st.Epoch == fs.epoch
}

// epochSeen is the highest epoch that any instance has reported. It is above the
// cluster's when the resource was created again over its old volumes, or when its
// status was restored from a backup.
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

// leaseBound is the longest lease that the old primary can have: that of the spec, the
// stored one, the one that it last reported, one that it was sent and has not confirmed, or
// the longest of these when the election began, perhaps by another operator.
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

func (fs facts) switchoverTarget() string {
	return fs.cluster.Annotations[v1alpha1.AnnotationSwitchover]
}

// nextToLeave is the next instance to leave the voters, now or later.
func (fs facts) nextToLeave() (Member, bool) {
	for _, m := range slices.Backward(fs.obs.Members) {
		if m.Voter && !m.Wanted && m.Name != fs.status.Primary {
			return m, true
		}
	}
	return Member{}, false
}

// primaryLeaves reports whether the primary still acts, but is about to end. The others then keep their
// pods and their votes: any of them may hold the last copy of the data in a moment.
func (fs facts) primaryLeaves() bool { return fs.primaryActs() && leaving(fs.primary) }

func (fs facts) movesIn() bool { return MovesIn(fs.status) }

// wantedSync is how many replicas have to hold a write according to the spec; 0 in mode Async without maxLoss,
// and while clients write to a server outside.
func (fs facts) wantedSync() int {
	d := fs.cluster.Spec.Durability
	if !d.NeedsReplicas() || fs.followsOrigin() {
		return 0
	}
	_, oneLeaves := fs.nextToLeave()
	voters := len(fs.status.Voters) - oneIf(oneLeaves) // those that stay
	if d.MinSyncReplicas != nil {
		return min(int(*d.MinSyncReplicas), max(1, voters-1))
	}
	// Those that leave later do not count either: they may be lost, and then no write would ever settle.
	return max(1, min(voters, int(fs.cluster.Spec.Instances))/2)
}

// lossAccepted reports whether a person has accepted that writes are lost which only this primary
// had acknowledged.
func (fs facts) lossAccepted(old OldPrimary) bool {
	return fs.cluster.Annotations[v1alpha1.AnnotationAcceptLoss] == strconv.FormatUint(old.Epoch, 10)
}

func (fs facts) resyncTarget() string { return fs.cluster.Annotations[v1alpha1.AnnotationResync] }

func (fs facts) standsBy() bool { return standsBy(fs.status) }

// followsOrigin reports whether the writes belong to a server outside, for either reason.
func (fs facts) followsOrigin() bool { return fs.movesIn() || fs.standsBy() }

func (fs facts) lifecycleFacts() lifecycle.Facts {
	last, known := fs.obs.Member(fs.oldPrimary().Name)
	return lifecycle.Facts{
		HasPods:     slices.ContainsFunc(fs.obs.Members, hasPod),
		PrimaryAway: known && (!fs.isUp(last) || leaving(last)) && fs.switchoverTarget() == "" && !restoring(fs.status),
	}
}

func (fs facts) automatic() bool {
	a := fs.cluster.Spec.Failover.Automatic
	return a == nil || *a
}
