package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// Decision is what to do now. The caller may do everything in it at once and in any
// order, except that Step comes first: if it changes something, the caller decides
// anew.
type Decision struct {
	// Step is the next step about the primary.
	Step Step
	// Imminent: a primary is lost, or probably lost, and the next step follows in a
	// moment. All other work would delay it, and waits as well.
	Imminent bool
	// Follow are orders to instances to become replicas of the primary.
	Follow []FollowOrder
	// Withheld are instances that wait for their turn to take a full copy.
	Withheld []string
	// Resize are instances whose window does not have the size in the spec.
	Resize []string
	// Terms, when set, are the lease's terms to send to the primary.
	Terms *Terms
	// Voters, when set, is the new list to store; if Terms are set too, only after
	// the primary has accepted them.
	Voters []string
	// SyncReplicas, when set, is how many replicas elections may suppose to hold each
	// acknowledged write from now on. It is to be stored before anything else is done about
	// the lease's terms or the voters.
	SyncReplicas *int32
	// LeaseLimit, when set, is the longest lease to store. A longer one than is stored comes
	// before the Terms, a shorter one after the primary has accepted them.
	LeaseLimit *time.Duration
	// Lease names the primary whose lease to renew; nil when there is none.
	Lease *LeaseAssignment
	// CreatePods are the names of instances that need a pod.
	CreatePods []string
	// DeletePod, when set, is the one pod to delete.
	DeletePod *PodDeletion
	// DropSwitchover, when set, ends the switchover that the user asked for: it is
	// done or refused, and this says why.
	DropSwitchover *Answer
	// DropCutover is the same for a cutover.
	DropCutover *Answer
	// RefuseResync says why the resync that the user has asked for is refused; empty when it is not.
	RefuseResync string
	// DropAcceptedLoss says to remove the annotation with which the user has accepted a loss that did not come.
	DropAcceptedLoss bool
	// Wake is when to decide again if nothing happens before; zero: no need.
	Wake time.Time
}

// Terms are those of a lease, and of acknowledging writes.
type Terms struct {
	Members  int
	Duration time.Duration
	Sync     *instance.SyncTerms // nil: they stay as they are
}

// LeaseAssignment names the primary whose lease the operator renews.
type LeaseAssignment struct {
	Name   string
	BootID string
	Epoch  uint64
	// Duration of the lease. It is renewed every quarter of that, as often as
	// replicas acknowledge, so that three renewals may be lost.
	Duration time.Duration
	// OnDemand: no change of the members or the duration is ahead, which could end the lease at once. See Due.
	OnDemand bool
}

// FollowOrder tells an instance to follow the primary.
type FollowOrder struct {
	Name    string
	Request instance.FollowRequest
	Full    bool // it will have to take a full copy
}

// PodDeletion names a pod that has to go, and why.
type PodDeletion struct {
	Name   string
	UID    string
	Reason DeletionReason
}

// DeletionReason says why a pod is deleted.
type DeletionReason string

const (
	DeleteOutdated DeletionReason = "Outdated" // the spec asks for another one
	DeleteSurplus  DeletionReason = "Surplus"  // the cluster was scaled down
	DeleteEnded    DeletionReason = "Ended"    // it has failed or succeeded and does not come back by itself
	// DeleteBackedOff: there is no primary, and the kubelet would wait for minutes before
	// it starts the server again. A new pod starts at once, with the same volume.
	DeleteBackedOff DeletionReason = "BackedOff"
	DeleteStopped   DeletionReason = "Stopped" // the instance is fenced, or the cluster hibernated
	DeleteRestore   DeletionReason = "Restore" // it is empty, and is to restore the archive or to stop trying
	DeleteRebuilt   DeletionReason = "Rebuilt" // its volume claim goes with it
)

// Answer ends a switchover or a cutover that the user asked for.
type Answer struct {
	Done    bool
	Message string
}

// situation is the input of one decision, with the questions that all parts of it ask.
type situation struct {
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

func newSituation(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) situation {
	f := c.Spec.Failover
	s := situation{
		cluster: c, status: &c.Status, obs: obs, now: now,
		epoch:   uint64(c.Status.Epoch),
		silence: f.DetectionTimeout.Duration,
		lease:   f.LeaseDuration.Duration,
		busy:    f.BusyTimeout.Duration,
		lineage: lineageOf(&c.Status),
	}
	s.primary, s.assigned = obs.Member(c.Status.Primary)
	s.life = lifecycle.Of(c, s.lifecycleFacts())
	s.superseded = s.statusIsOld()
	if s.missedPromotion() {
		// Whoever still has the stored history is behind. Without one, an election hears all, and takes the most complete.
		s.lineage = Lineage{}
	}
	return s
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

// Decide says what to do, given the spec, the earlier decisions and what is known
// now. It is a pure function.
func Decide(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) Decision {
	s := newSituation(c, obs, now)
	d := Decision{Step: s.nextStep()}
	d.Wake = d.Step.Until
	if d.Step.Acts() {
		// Everything below would be decided on a state that is about to change.
		// Only missing pods cannot wait: without them there may be no candidate.
		d.CreatePods = s.missingPods()
		if d.Step.Kind == StepComplete {
			d.Lease = s.leaseAssignment() // it has no replicas yet, and the API server may take longer than its first lease
		}
		return d
	}
	d.Imminent = s.imminent(d.Step)
	d.Lease = s.leaseAssignment()
	s.planReplication(&d)
	s.planMembership(&d)
	return d
}

// MayWait reports whether a cluster can do without the operator for now: the last leader has left
// nothing to do, nobody waits for an answer, its primary takes writes and is to stay, and nothing
// suggests that it could need the operator's grants for its lease.
// An instance that the operator has yet to try suggests nothing.
func MayWait(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	if c.Status.Phase != v1alpha1.PhaseHealthy {
		return false // its instances may be well while an update is half done, or a service leads to the wrong one
	}
	for _, request := range []string{v1alpha1.AnnotationSwitchover, v1alpha1.AnnotationCutover, v1alpha1.AnnotationAcceptLoss, v1alpha1.AnnotationResync} {
		if _, asked := c.Annotations[request]; asked {
			return false
		}
	}
	s := newSituation(c, obs, now)
	if s.primary.Pod.State == PodRunning && s.primary.Pod.IP != "" && s.primary.View.Untried() {
		return true
	}
	if !s.acting() || s.nextStep().Why != WhyActing || s.primary.View.Status.Writes != instance.WritesAllowed {
		return false
	}
	for _, m := range obs.Members {
		well := s.ready(m) && (s.primary.View.Sustained() || m.View.Heard(now, QuietAfter(s.silence)))
		if m.Pod.IP == "" || leaving(m) || !well && !m.View.Untried() {
			return false
		}
	}
	return s.acknowledging() >= len(obs.Members)-1 // or it may take writes only by the last leader's grants
}

// acknowledging counts the instances that keep the acting primary's lease, by its own word. They
// acknowledge every quarter of the lease, so one that was silent for half of it has missed a turn.
func (s situation) acknowledging() int {
	heard := map[string]bool{} // one that has connected again may be listed twice
	for _, r := range s.primary.View.Status.Replicas {
		if age := r.LastAckAgeMillis; r.InstanceID != "" && age != nil && *age < (s.lease/2).Milliseconds() {
			heard[r.InstanceID] = true
		}
	}
	return len(heard)
}

// acting reports whether the committed primary is in touch and holds the role of
// the present epoch, with its history stored.
func (s situation) acting() bool {
	v := s.primary.View
	return s.assigned && !s.superseded && v.Heard(s.now, s.silence) && s.isPrimaryOfEpoch(v.Status) &&
		s.status.ReplicationID == v.Status.History.ReplicationID
}

// isPrimaryOfEpoch reports whether a status came from the committed process, in the
// committed role.
func (s situation) isPrimaryOfEpoch(st *instance.Status) bool {
	return st.InstanceID == s.status.PrimaryInstanceID && st.BootID == s.status.PrimaryBootID &&
		st.Role == instance.RolePrimary && st.RoleEpoch == s.epoch && st.Epoch == s.epoch
}

// leaseAssignment names the acting primary, even while its loss is suspected. Each
// renewal needs a newer status from it, so a silent primary gets none.
func (s situation) leaseAssignment() *LeaseAssignment {
	st := s.primary.View.Status
	if !s.assigned || s.superseded || st == nil || !s.isPrimaryOfEpoch(st) || st.Writes == instance.WritesFenced {
		return nil
	}
	a := &LeaseAssignment{Name: s.primary.Name, BootID: st.BootID, Epoch: s.epoch, Duration: s.lease}
	if st.Lease != nil { // until it learns of a longer one, it uses this
		a.Duration = min(a.Duration, time.Duration(st.Lease.DurationMillis)*time.Millisecond)
		a.OnDemand = st.Lease.Members == int(s.cluster.Spec.Instances) && st.Lease.DurationMillis == s.lease.Milliseconds()
	}
	return a
}

// clientAddress is where an instance serves clients and replicas.
func clientAddress(m Member) string { return clientEndpoint(m).Address() }

func clientEndpoint(m Member) instance.Endpoint {
	return instance.Endpoint{Host: m.Pod.IP, Port: desired.ClientPort, TLS: m.View.Status != nil && m.View.Status.TLS}
}
