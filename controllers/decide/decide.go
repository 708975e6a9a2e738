package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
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
	// Terms, when set, are the lease's terms to send to the primary.
	Terms *Terms
	// Voters, when set, is the new list to store; if Terms are set too, only after
	// the primary has accepted them.
	Voters []string
	// Promise, when set, is what elections may suppose of acknowledged writes from now on. It is to be stored before anything else
	// is done about the lease's terms or the voters.
	Promise *StoredPromise
	// LeaseLimit, when set, is the longest lease to store. A longer one than is stored comes
	// before the Terms, a shorter one after the primary has accepted them.
	LeaseLimit *time.Duration
	// Lease names the primary whose lease to renew; nil when there is none.
	Lease *LeaseAssignment
	// Current are the instances that have all known writes while no primary accepts more, and may go on answering reads.
	Current []string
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
	// DropAcceptedLoss says to remove the annotations with which the user has given up a primary that has come back.
	DropAcceptedLoss bool
	// Wake is when to decide again if nothing happens before; zero: no need.
	Wake time.Time
}

// StoredPromise has the new values of the status fields of the same names, also where they are nil.
type StoredPromise struct {
	SyncReplicas int32
	LossBound    *v1alpha1.LossBound
	SyncTarget   *v1alpha1.SyncTarget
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
	// DeleteBackedOff: writes need the instance, and the kubelet would wait before
	// it starts the server again. A new pod starts at once, with the same volume.
	DeleteBackedOff DeletionReason = "BackedOff"
	DeleteStopped   DeletionReason = "Stopped"  // the instance is fenced, or the cluster hibernated
	DeleteRestore   DeletionReason = "Restore"  // it is empty, and is to restore the archive or to stop trying
	DeleteShutDown  DeletionReason = "ShutDown" // its file system has shut down, and a new pod mounts the volume again
	DeleteRebuilt   DeletionReason = "Rebuilt"  // its volume claim goes with it
	DeleteCrowded   DeletionReason = "Crowded"  // too many instances share its node or zone, and a better node is vacant
)

// Answer ends a switchover or a cutover that the user asked for.
type Answer struct {
	Done    bool
	Message string
}

// Decide says what to do, given the spec, the earlier decisions and what is known
// now. It is a pure function.
func Decide(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) Decision {
	rp := newReport(c, obs, now)
	if obs.TooOld != "" {
		// Without the operator's grants, a primary that loses its replicas would stop taking writes.
		return Decision{Step: Step{Kind: StepNone, Why: WhyTooOld, Message: obs.TooOld}, Lease: rp.upkeep.leaseAssignment()}
	}
	d := Decision{Step: rp.words.explained(rp.election.nextStep())}
	d.Wake = d.Step.Until
	if d.Step.Acts() {
		// Everything below would be decided on a state that is about to change.
		// Only missing pods cannot wait: without them there may be no candidate.
		d.CreatePods = rp.upkeep.missingPods()
		// A new primary has no replicas yet, and the API server may take longer than its first lease. A suspected
		// primary may turn out to be healthy.
		if d.Step.Kind == StepComplete || d.Step.Kind == StepConfirm {
			d.Lease = rp.upkeep.leaseAssignment()
		}
		return d
	}
	d.Imminent = rp.election.imminent(d.Step)
	d.Lease, d.Current = rp.upkeep.leaseAssignment(), rp.election.currentInstances()
	rp.upkeep.planReplication(&d)
	d.CreatePods, d.DeletePod = rp.upkeep.missingPods(), rp.upkeep.podToDelete()
	d.DropAcceptedLoss = rp.election.lossAverted(d.Step)
	d.DropSwitchover, d.DropCutover, d.RefuseResync = rp.answerSwitchover(), rp.answerCutover(), rp.resyncRefusal()
	return d
}

// MayWait reports whether a cluster can do without the operator for now: the last leader has left
// nothing to do, nobody waits for an answer, its primary takes writes and is to stay, and nothing
// suggests that it could need the operator's grants for its lease.
// An instance whose verdict is pending suggests nothing.
func MayWait(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	if c.Status.Phase != v1alpha1.PhaseHealthy || obs.TooOld != "" {
		return false // its instances may be well while an update is half done, or a service leads to the wrong one
	}
	for _, request := range []string{
		v1alpha1.AnnotationSwitchover, v1alpha1.AnnotationCutover, v1alpha1.AnnotationResync,
		v1alpha1.AnnotationAcceptLoss, v1alpha1.AnnotationPrimaryStopped,
	} {
		if _, asked := c.Annotations[request]; asked {
			return false
		}
	}
	el := newElection(c, obs, now)
	if el.primary.Pod.State == PodRunning && el.primary.verdictPending() {
		return true
	}
	if !el.facts.primaryActs() || el.nextStep().Why != WhyActing || el.primary.View.Status.Writes != instance.WritesAllowed {
		return false
	}
	for _, m := range el.obs.Members {
		well := el.facts.ready(m) && (el.primary.View.Sustained() || !el.facts.missedHeartbeat(m))
		if m.Pod.IP == "" || leaving(m) || (!well && !m.verdictPending()) {
			return false
		}
	}
	return el.facts.acknowledging() >= len(obs.Members)-1 // or it may take writes only by the last leader's grants
}

// clientAddress is where an instance serves clients and replicas.
func clientAddress(m Member) string { return clientEndpoint(m).Address() }

func clientEndpoint(m Member) instance.Endpoint {
	return instance.Endpoint{Host: m.Pod.IP, Port: desired.ClientPort, TLS: m.View.Status != nil && m.View.Status.TLS}
}
