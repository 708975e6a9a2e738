package failover

import (
	"errors"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/liveness"
)

// ErrKeptOut is the result of an order that was not sent: see decide.MayLearnEpoch.
var ErrKeptOut = errors.New("the instance may hold data from outside the cluster, and must not learn of its epoch")

const (
	// mostSteps bounds one call of Settle. A failover takes six.
	mostSteps = 20
	// RequestTimeout is for a request to an instance that is in touch. The slowest request stores an epoch on its disk.
	RequestTimeout = time.Second
)

// State is what one reconcile knows of its cluster. The driver and its host share it.
type State struct {
	Cluster  *v1alpha1.LockstepCluster // the newest version known; replaced, never changed
	Obs      decide.Observation
	Decision decide.Decision
	// ChecksDue is when consistency checks need the next reconcile; zero when they do not.
	ChecksDue time.Time
}

// FailingOver reports whether the last decision belongs to the replacement of a lost primary, for which the routine work of
// other clusters waits. A mere suspicion does not count: a silent primary may still be heard by its replicas.
func (s *State) FailingOver() bool {
	step := s.Decision.Step
	if !step.Replaces(s.Cluster) {
		return false
	}
	primary, _ := s.Obs.Member(s.Cluster.Status.Primary)
	suspected := s.Cluster.Status.Failover == nil && step.Kind != decide.StepElect
	return !suspected || primary.Liveness == liveness.Ended
}

// Memory is what the driver keeps of a cluster between reconciles. The zero value is that of a new leader, so it may
// be lost at any time.
type Memory struct {
	// ruledOut: no request to store an election can still be under way. See ruleOut.
	ruledOut bool
	// version is the cluster's resource version in the last decision, and versionAt when it was first seen.
	version   string
	versionAt time.Time
	handover  *decide.FailedHandover
	yielded   *decide.PlannedMove
	cutover   *decide.FailedCutover
	// originRead is when the settings of the server to follow were last read.
	originRead time.Time
	// checksRestUntil is when to try again to store the status of consistency checks. See droppedRetry.
	checksRestUntil time.Time
	times           stepTimes
}

// Driver drives one cluster for one reconcile.
type Driver struct {
	*State
	Memory *Memory
	Host   Host
	// RouteMayFail lets a failover complete without a route for writers. The host sets it once its status reports
	// the failure: the primary must not stay without replicas.
	RouteMayFail bool
}

// Settle takes the steps about the primary, one after the other without a pause. The last decision stays in State.
func (d Driver) Settle() error {
	for range mostSteps {
		if err := d.look(); err != nil {
			return err
		}
		step := d.Decision.Step
		if step.Why == decide.WhyLeaseRunning {
			d.Host.RouteWriters(step.Target)
		}
		if !step.Acts() {
			return nil
		}
		if step.Kind == decide.StepElect && !d.mayElect() {
			d.Decision.Imminent = true // it waits for the next renewal of the lock
			return nil
		}
		if !d.Host.AwaitTurn(step) {
			continue
		}
		if err := d.take(step); err != nil {
			return err
		}
	}
	return nil
}

// look observes and decides.
func (d Driver) look() error {
	obs, err := d.Host.Observe()
	if err != nil {
		return err
	}
	m := d.Memory
	if m.versionAt.IsZero() || m.version != d.Cluster.ResourceVersion {
		m.version, m.versionAt = d.Cluster.ResourceVersion, d.Host.Now()
	}
	m.forgetEndedRequests(d.Cluster)
	obs.Handover, obs.Yielded, obs.Cutover = m.handover, m.yielded, m.cutover
	d.reckonLeases(&obs)
	d.Obs = obs
	d.Decision = decide.Decide(d.Cluster, obs, d.Host.Now())
	d.Host.Decided()
	return d.grantLease()
}

// mayElect reports whether this operator still led when it read the version of the cluster that an election would
// replace. Then every successor has to write that version before it grants a lease (see ruleOut), and only one of
// the two writes succeeds. Otherwise a successor could go on granting to a primary whose election is stored, while
// the next leader counts the old primary's lease from that election.
func (d Driver) mayElect() bool {
	return d.Cluster.Status.Primary == "" || d.Host.Lock().LedAt(d.Memory.versionAt)
}

// reckonLeases adds what this operator knows of the leases that it and others have granted.
//
// An operator that was cut off or suspended reconciles again before it learns that it has a successor.
// A successor that came after the election was stored has granted the old primary nothing, but one that
// came before may still be granting. So the election waits until the lock has shown that there was none.
func (d Driver) reckonLeases(obs *decide.Observation) {
	self, lock, now := &obs.Self, d.Host.Lock(), d.Host.Now()
	self.OthersUntil, self.EarlierUntil = lock.OthersUntil(now), lock.EarlierUntil()
	self.GrantedFrom = d.Host.Grants().From()
	// The primary counts the acknowledgements of any replica, and an election forgets one that does not vote as soon
	// as its pod is gone. Its last acknowledgement is as good as a grant.
	d.Host.Note(leaseHolder(d.Cluster), func(c *Contact) {
		if c.peerLeftAt.After(self.GrantedFrom) {
			self.GrantedFrom = c.peerLeftAt
		}
	})
	f := d.Cluster.Status.Failover
	if !f.Electing() || f.From == "" {
		return
	}
	storedBy := now
	old, _ := obs.Member(f.From)
	if seen := old.View.Replaced; seen.Epoch == uint64(f.FromEpoch) && !seen.SeenAt.IsZero() {
		storedBy = seen.SeenAt
	}
	if !lock.LedAt(storedBy) {
		self.OthersUntil, self.EarlierUntil = now, time.Time{}
	}
}

// grantLease has the lease renewed that the decision wants, and no other. A promotion grants one as well.
func (d Driver) grantLease() error {
	lease := d.Decision.Lease
	if lease != nil || d.Decision.Step.Kind == decide.StepPromote {
		if err := d.ruleOut(); apierrors.IsConflict(err) {
			return err
		} else if err != nil {
			d.Host.Failed("write the status before granting a lease", err)
		}
	}
	if lease == nil || !d.Memory.ruledOut {
		d.Host.Revoke()
		return nil
	}
	d.Host.Assign(*lease)
	return nil
}

// ruleOut makes sure that nobody's request to store an election is still under way, before the
// operator grants leases to the primary: its own may have had no clear answer, and the last leader's
// may arrive late. Another operator that saw such an election would rely on it that the primary is
// granted no lease any more. Any write that makes a new version rules it out, because the API server refuses
// requests that are based on an older version.
func (d Driver) ruleOut() error {
	if d.Memory.ruledOut {
		return nil
	}
	next := d.Cluster.DeepCopy()
	now := metav1.NewTime(d.Host.Now().Truncate(time.Second))
	if seen := next.Status.OperatorSeenAt; seen != nil && !seen.Before(&now) {
		now.Time = seen.Add(time.Second)
	}
	next.Status.OperatorSeenAt = &now
	return d.store(next)
}

func (d Driver) store(next *v1alpha1.LockstepCluster) error { return d.storeBy(d.Host.Store, next) }

// storeBy writes the status. A write that changes nothing keeps the cluster's version, so it rules nothing out: an
// older request that names this version can still succeed.
func (d Driver) storeBy(write func(*v1alpha1.LockstepCluster) error, next *v1alpha1.LockstepCluster) error {
	version := d.Cluster.ResourceVersion
	err := write(next)
	if err == nil && d.Cluster.ResourceVersion != version {
		d.Memory.ruledOut = true
	}
	return err
}

// Order sends a request that names the cluster's epoch, as all do that change anything.
func (d Driver) Order(name string, request Request, timeout time.Duration) (*instance.Status, error) {
	if !d.mayLearnEpoch(name) {
		return nil, ErrKeptOut
	}
	return d.Host.Ask(name, request, timeout)
}

// mayLearnEpoch judges by the instance's newest status, which may be newer than the observation. A pod that has sent
// none may have any volume. An election loses nothing by leaving it out, because it counts only those that it hears.
func (d Driver) mayLearnEpoch(name string) bool {
	unheard := false
	d.Host.Note(name, func(c *Contact) { unheard = c.unheard })
	if unheard && decide.HadPrimary(&d.Cluster.Status) {
		return false
	}
	return decide.MayLearnEpoch(d.Cluster, d.Obs.Seeing(d.Host.Views(0)), name, d.Host.Now())
}

func (d Driver) epoch() uint64 { return uint64(d.Cluster.Status.Epoch) }

// primary is the committed primary as it was observed.
func (d Driver) primary() decide.Member {
	m, _ := d.Obs.Member(d.Cluster.Status.Primary)
	return m
}
