package failover

import (
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// ErrKeptOut means that an order was not sent, because the instance's volume may hold data from outside the cluster. An
// instance that learned the epoch would pass for an outdated replica, and a full resync would replace that data. See
// decide.MayLearnEpoch.
var ErrKeptOut = errors.New("the instance may hold data from outside the cluster, and must not learn of its epoch")

// ErrMayBeDeposed means that an order was not sent, because another operator may be the leader by now. See Lock.MayOrder.
var ErrMayBeDeposed = errors.New("the renewal of the leader's lock is overdue, so this operator gives no orders")

const (
	// maxSteps bounds the steps in one call of Settle. A failover takes six.
	maxSteps = 20
	// RequestTimeout is how long a reachable instance has to answer a request. The slowest request syncs an epoch to disk.
	RequestTimeout = time.Second
)

// State is what one reconcile knows of its cluster. The driver and the host share the State.
type State struct {
	// Cluster is the newest known version of the LockstepCluster. A write replaces the pointer, and never modifies the object.
	Cluster *v1alpha1.LockstepCluster
	// Obs is the last observation of the cluster's instances.
	Obs decide.Observation
	// Decision is what package decide has concluded from Obs.
	Decision decide.Decision
	// ChecksDue is when consistency checks need the next reconcile, or zero if no reconcile is needed.
	ChecksDue time.Time
}

// FailingOver reports whether the last decision is part of replacing a lost primary. The host defers the routine work of
// other clusters meanwhile. A primary that is only suspected does not count, because its replicas may still reach it,
// unless the primary's side has closed or refused the connection (liveness.Ended).
func (s *State) FailingOver() bool {
	step := s.Decision.Step
	if !step.Replaces(s.Cluster) {
		return false
	}
	primary, _ := s.Obs.Member(s.Cluster.Status.Primary)
	suspected := s.Cluster.Status.Failover == nil && step.Kind != decide.StepElect
	return !suspected || primary.Liveness == liveness.Ended
}

// AwaitsCatchUp reports whether the primary slows its writers for a successor. The host then reconciles at Decision.Wake,
// because the primary waits to be asked again.
func (s *State) AwaitsCatchUp(now time.Time) bool {
	f := s.Obs.Handover
	return f != nil && instance.CodeOf(f.Err) == instance.CodeCatchingUp && now.Sub(f.At) < RequestTimeout
}

// Memory is what the driver remembers about a cluster between reconciles. A new leader starts with the zero value, so
// safety never depends on keeping a Memory.
type Memory struct {
	// noPendingElection is true once no earlier request to store an election can still succeed. The operator grants leases
	// only while the field is true. See ruleOutPendingElection.
	noPendingElection bool
	// version is the cluster's resource version in the last decision.
	version string
	// versionAt is when the driver first saw that resource version.
	versionAt time.Time
	// failedHandover is the last handover if that handover has failed, and otherwise nil. Package decide delays the next
	// handover by this record.
	failedHandover *decide.FailedHandover
	// acceptedHandover is the last handover that a primary has accepted. The election that follows takes its target and
	// its reason from this field.
	acceptedHandover *decide.PlannedMove
	// failedCutover is the last cutover if that cutover has failed, and otherwise nil.
	failedCutover *decide.FailedCutover
	// originReadAt is when the origin's address and credentials were last read.
	originReadAt time.Time
	// checksPausedUntil is when to try again to store status.consistency. See droppedFieldRetry.
	checksPausedUntil time.Time
	// times are the completion times of this epoch's steps, for the failover report.
	times stepTimes
}

// Driver carries out the decisions about one cluster during one reconcile.
type Driver struct {
	*State
	// Memory outlasts the reconcile.
	Memory *Memory
	// Host does all I/O.
	Host Host
	// RouteMayFail lets a failover complete although the writers' Service could not be pointed at the new primary. The
	// host sets the field once the cluster's status reports a failing reconcile. Replicas follow the new primary only
	// after completion, so waiting for the Service indefinitely would leave the primary without replicas.
	RouteMayFail bool
}

// Settle observes, decides and takes the decided step, again and again, until the primary needs no step or the next step
// has to wait. The last decision stays in State for the rest of the reconcile.
func (d Driver) Settle() error {
	for range maxSteps {
		if err := d.observeAndDecide(); err != nil {
			return err
		}
		step := d.Decision.Step
		// The next primary is chosen, and only waits for the old primary's lease to expire. Updating the Service during
		// that wait shortens the outage.
		if step.Why == decide.WhyLeaseRunning {
			d.Host.Router().RouteWriters(step.Target)
		}
		// Under an acting primary that evidence also dates a ceiling, which a new leader would lack in the next election.
		needsEvidence := step.Why == decide.WhyNoMajority || step.Why == decide.WhyActing
		if needsEvidence && d.confirmPodsWithoutNode() {
			continue
		}
		if !step.Acts() {
			return nil
		}
		if !d.mayTake(step) {
			// The step has to wait for the next renewal of the lock. Imminent makes the host skip routine work
			// meanwhile.
			d.Decision.Imminent = true
			return nil
		}
		if !d.Host.AwaitTurn(step) {
			continue // the step may be outdated by now, so decide again
		}
		if err := d.take(step); err != nil {
			return err
		}
	}
	return nil
}

// observeAndDecide puts a new observation and a new decision into State. The function also starts or stops the renewal of
// the primary's lease, as the decision demands.
func (d Driver) observeAndDecide() error {
	obs, err := d.Host.Observe()
	if err != nil {
		return err
	}
	m := d.Memory
	if m.versionAt.IsZero() || m.version != d.Cluster.ResourceVersion {
		m.version, m.versionAt = d.Cluster.ResourceVersion, d.Host.Now()
	}
	m.forgetEndedRequests(d.Cluster)
	obs.Handover, obs.Yielded, obs.Cutover = m.failedHandover, m.acceptedHandover, m.failedCutover
	d.addLeaseBounds(&obs)
	d.recordCeilings(&obs)
	d.Obs = obs
	d.Decision = decide.Decide(d.Cluster, obs, d.Host.Now())
	d.Host.Decided()
	return d.grantLease()
}

// mayTake reports whether this operator is sure enough of its lock for a step. The steps that only write the cluster's status
// continue a stored election by compare-and-swap, and any operator may take them.
func (d Driver) mayTake(step decide.Step) bool {
	switch step.Kind {
	case decide.StepElect:
		return d.mayElect()
	case decide.StepFence, decide.StepPromote, decide.StepHandover, decide.StepCutover:
		return d.mayOrder()
	default:
		return true
	}
}

func (d Driver) mayOrder() bool { return d.Host.Lock().MayOrder(d.Host.Now()) }

// mayElect reports whether this operator may store an election. If the cluster has a primary, the operator must still have
// been the leader when it read the current resource version of the cluster.
//
// A later leader then starts from that same version or a newer one, and writes the cluster's status before granting a lease (see
// ruleOutPendingElection). Compare-and-swap makes the election fail if that write comes first. Without this rule, a
// deposed operator could store an election while the real leader goes on granting leases to the old primary. A third
// leader would count the old primary's lease from the election, and would promote a replica too early.
func (d Driver) mayElect() bool {
	return d.Cluster.Status.Primary == "" || d.Host.Lock().LedAt(d.Memory.versionAt)
}

// addLeaseBounds fills obs.Self with the latest times at which this operator, and other operators, may have granted a
// lease to the primary. From these times an election computes when the old primary's lease has certainly expired.
func (d Driver) addLeaseBounds(obs *decide.Observation) {
	self, lock, now := &obs.Self, d.Host.Lock(), d.Host.Now()
	self.OthersUntil, self.EarlierUntil = lock.OthersUntil(now), lock.EarlierUntil()
	self.GrantedFrom = d.Host.Grants().From()
	// Any replica's acknowledgements renew the primary's lease, but an election ignores a non-voting replica as soon as
	// its pod is gone. So the departure of a pod counts like a grant at that moment.
	primary, _ := leaseHolder(d.Cluster)
	d.Host.Note(primary, func(c *Contact) {
		if c.peerLeftAt.After(self.GrantedFrom) {
			self.GrantedFrom = c.peerLeftAt
		}
	})
	f := d.Cluster.Status.Failover
	if !f.Electing() || f.From == "" {
		return
	}
	// An election is under way. This operator may have been deposed without knowing yet, after a partition or a
	// suspension. A leader that took over after the election was stored grants the old primary nothing, but a leader that
	// took over earlier may still be granting. So assume grants up to now, until the lock proves that this operator still
	// led at storedBy, the time by which the election had certainly been stored.
	storedBy := now
	old, _ := obs.Member(f.From)
	if seen := old.View.Replaced; seen.Epoch == uint64(f.FromEpoch) && !seen.SeenAt.IsZero() {
		storedBy = seen.SeenAt
	}
	if !lock.LedAt(storedBy) {
		self.OthersUntil, self.EarlierUntil = now, time.Time{}
	}
}

// grantLease has the host renew the lease that the decision names, and stops the renewals if the decision names no lease.
// Before any grant, a pending election must be ruled out. That includes the first lease, which a promotion carries.
func (d Driver) grantLease() error {
	lease := d.Decision.Lease
	if lease != nil || d.Decision.Step.Kind == decide.StepPromote {
		err := d.ruleOutPendingElection()
		if apierrors.IsConflict(err) {
			return err // the decision was based on an outdated version of the cluster
		}
		if err != nil {
			d.Host.Failed("write the status before granting a lease", err)
		}
	}
	if lease == nil || !d.Memory.noPendingElection {
		d.Host.Revoke()
		return nil
	}
	d.Host.Assign(*lease)
	return nil
}

// ruleOutPendingElection makes sure that no earlier request to store an election can still succeed. Such a request may be
// this operator's own, after a timeout, or a delayed request of the previous leader. An operator that sees a stored
// election assumes that the old primary gets no more leases, so no lease may be granted while an election is pending.
//
// Any write that creates a new resource version is enough, because the API server then refuses requests that are based on
// an older version. The function writes status.operatorSeenAt for that purpose.
func (d Driver) ruleOutPendingElection() error {
	if d.Memory.noPendingElection {
		return nil
	}
	next := d.Cluster.DeepCopy()
	// The field is stored in whole seconds, and must change so that the write creates a new version.
	now := metav1.NewTime(d.Host.Now().Truncate(time.Second))
	if seen := next.Status.OperatorSeenAt; seen != nil && !seen.Before(&now) {
		now.Time = seen.Add(time.Second)
	}
	next.Status.OperatorSeenAt = &now
	return d.store(next)
}

// store writes the cluster's status by compare-and-swap.
func (d Driver) store(next *v1alpha1.LockstepCluster) error { return d.storeWith(d.Host.Store, next) }

// storeWith writes the cluster's status with the given method of the host, which also updates d.Cluster. A write that
// creates a new resource version rules out a pending election. A write that changes nothing keeps the version, so an older
// request that names the version can still succeed.
func (d Driver) storeWith(write func(*v1alpha1.LockstepCluster) error, next *v1alpha1.LockstepCluster) error {
	version := d.Cluster.ResourceVersion
	err := write(next)
	if err == nil && d.Cluster.ResourceVersion != version {
		d.Memory.noPendingElection = true
	}
	return err
}

// Order sends the named instance a request that changes the instance. Every such request carries the cluster's epoch, so
// Order returns ErrKeptOut, and sends nothing, if the instance must not learn the epoch.
func (d Driver) Order(name string, request Request, timeout time.Duration) (*instance.Status, error) {
	if !d.mayLearnEpoch(name) {
		return nil, ErrKeptOut
	}
	return d.send(name, request, timeout)
}

// send sends any request that changes an instance, unless this operator may have been deposed.
func (d Driver) send(name string, request Request, timeout time.Duration) (*instance.Status, error) {
	if !d.mayOrder() {
		return nil, ErrMayBeDeposed
	}
	return d.Host.Ask(name, request, timeout)
}

// mayLearnEpoch reports whether the named instance may be sent the cluster's epoch. An instance with data from outside the
// cluster may not: see ErrKeptOut. The answer is based on the instance's newest status, which may be newer than the
// observation.
//
// A pod that has sent no status yet may have any volume, and is refused once the cluster has data of its own. Not fencing
// such a pod costs an election nothing, because an election counts only the instances that have answered.
func (d Driver) mayLearnEpoch(name string) bool {
	unheard := false
	d.Host.Note(name, func(c *Contact) { unheard = c.podUnheard })
	if unheard && decide.HadPrimary(&d.Cluster.Status) {
		return false
	}
	views := d.Host.Views(0) // the epoch only selects the time of the last fence, which does not matter here
	return decide.MayLearnEpoch(d.Cluster, d.Obs.Seeing(views), name, d.Host.Now())
}

// epoch returns the epoch that the cluster's status has.
func (d Driver) epoch() uint64 { return uint64(d.Cluster.Status.Epoch) }

// primary returns the observation of the instance that the cluster's status names as the primary. The result is the zero
// Member if the cluster's status names no primary.
func (d Driver) primary() decide.Member {
	m, _ := d.Obs.Member(d.Cluster.Status.Primary)
	return m
}
