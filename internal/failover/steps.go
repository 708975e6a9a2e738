package failover

import (
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/liveness"
)

// fenceTimeout is how long an election waits for an instance that was in touch a moment ago. It fences the others as
// well, but does not wait for them.
const fenceTimeout = 500 * time.Millisecond

// stepTimes are when steps of an epoch were complete.
type stepTimes struct {
	epoch            int64
	fenced, promoted time.Time
}

// times are those of the present epoch. Those of steps that another operator has taken are not known.
func (d Driver) times() *stepTimes {
	times := &d.Memory.times
	if times.epoch != d.Cluster.Status.Epoch {
		*times = stepTimes{epoch: d.Cluster.Status.Epoch}
	}
	return times
}

// take takes one step. An error of an instance is no error of the step: the next observation shows what the
// instance answered, if anything.
func (d Driver) take(step decide.Step) error {
	switch step.Kind {
	case decide.StepConfirm:
		d.confirm(step)
		return nil
	case decide.StepElect:
		return d.elect(step)
	case decide.StepFence:
		d.fence(step)
		return nil
	case decide.StepAttest:
		return d.storeStep(decide.Attested(d.Cluster, step))
	case decide.StepRestore:
		return d.storeStep(decide.Restoring(d.Cluster, step))
	case decide.StepCommit:
		return d.commit(step)
	case decide.StepPromote:
		return d.promote(step)
	case decide.StepComplete:
		return d.complete()
	case decide.StepHandover:
		d.handover(step)
		return nil
	case decide.StepCutover:
		return d.cutover(step)
	default:
		return fmt.Errorf("step %q is not known", step.Kind)
	}
}

func (d Driver) storeStep(next *v1alpha1.LockstepCluster) error {
	return d.storeBy(d.Host.StoreStep, next)
}

// ConfirmTimeout is how long a suspected primary has for an answer.
func ConfirmTimeout(silence time.Duration) time.Duration { return min(fenceTimeout, silence/2) }

// ProbeTimeout is for a request to a primary that has missed a heartbeat. The request times out just before the stream
// does, so that the election finds the loss confirmed already.
func ProbeTimeout(silence time.Duration) time.Duration { return ConfirmTimeout(silence) * 7 / 8 }

// confirm asks the suspected primary and its replicas for their statuses, all at once. The views show the answers.
func (d Driver) confirm(step decide.Step) {
	primary, sentAt := d.primary(), d.Host.Now()
	timeout := ConfirmTimeout(d.Cluster.Spec.Failover.DetectionTimeout.Duration)
	unreachable, replaced := primary.Pod.IP == "", false
	d.Host.Concurrently(len(step.Names), func(i int) {
		st, err := d.Host.Ask(step.Names[i], StatusRequest{}, timeout)
		if step.Names[i] == primary.Name {
			unreachable = liveness.IsEvidence(err)
			replaced = err == nil && st.InstanceID != d.Cluster.Status.PrimaryInstanceID
		}
	})
	now := d.Host.Now()
	d.Host.Note(primary.Name, func(c *Contact) {
		switch {
		case replaced: // another instance answers at the primary's address
			c.View.ConfirmedAt = now
		case unreachable:
			c.Unanswered(sentAt, now)
		}
	})
}

// elect stores the next epoch. It first stops the renewals of the old primary's lease: none may be sent once the
// election is decided.
func (d Driver) elect(step decide.Step) error {
	d.Host.Revoke()
	from := d.Cluster.Status.Primary
	if err := d.storeStep(decide.Elected(d.Cluster, step, d.Obs, d.Host.Now())); err != nil {
		// A conflict ends this request, and says nothing about the last leader's, which may name a newer version.
		if !apierrors.IsConflict(err) {
			d.Memory.ruledOut = false
		}
		return err
	}
	d.Host.Elected(step, from)
	return nil
}

// fence sends instances the epoch, and waits for those that should answer. The next observations show the others'
// answers.
//
// They answer when the epoch is on their disks. Before that, an instance that crashes could forget the epoch,
// acknowledge to the old primary again, and so extend its lease. If the old primary is known to have ended, it is
// enough that they obey, which their streams report earlier.
func (d Driver) fence(step decide.Step) {
	now := d.Host.Now()
	for _, name := range step.Names {
		d.Host.Note(name, func(c *Contact) { c.TryFence(step.Epoch, now) })
	}
	names := slices.DeleteFunc(slices.Clone(step.Names), func(name string) bool { return !d.mayLearnEpoch(name) })
	request := instance.FenceRequest{Epoch: step.Epoch, ClusterUID: decide.FenceUID(d.Cluster)}
	revoked := func(views map[string]decide.View) bool {
		return decide.Revoked(d.Cluster, step, d.Obs.Seeing(views), d.Host.Now())
	}
	d.Host.Broadcast(request, names, decide.Awaited(d.Cluster, step, d.Obs, now), fenceTimeout, revoked)
	d.times().fenced = d.Host.Now()
}

func (d Driver) commit(step decide.Step) error {
	d.Host.RouteWriters(step.Choice.Name)
	if err := d.storeStep(decide.Committed(d.Cluster, step, d.Obs, d.times().fenced, d.Host.Now())); err != nil {
		return err
	}
	d.Host.Committed(step)
	return nil
}

// promote tells the committed primary, while the writers' Service is being pointed at it.
func (d Driver) promote(step decide.Step) error {
	d.Host.RouteWriters(d.Cluster.Status.Primary)
	promoted := d.sendPromotion(step.Epoch)
	_, routed := d.Host.AwaitRoute()
	return errors.Join(promoted, routed)
}

func (d Driver) sendPromotion(epoch uint64) error {
	name, seen := d.Cluster.Status.Primary, d.primary().View
	request := d.promotion(epoch)
	if d.Memory.ruledOut && d.Host.GrantFirst(epoch, seen.HeardAt) {
		request.StatusSeq = seen.Status.Seq
	}
	var err error
	if request.Origin, err = d.Host.Origin(); err != nil {
		return err
	}
	// A restarted server has the file that its pod was created with, and might evict keys down to an old maxmemory.
	if err := d.Host.Prepare(name); err != nil {
		return err
	}
	if _, err := d.Order(name, request, RequestTimeout); err != nil {
		return fmt.Errorf("promote %s: %w", name, err)
	}
	d.times().promoted = d.Host.Now()
	return nil
}

// promotion is the order to the committed primary, without a first lease.
func (d Driver) promotion(epoch uint64) instance.PromoteRequest {
	c := d.Cluster
	return instance.PromoteRequest{
		Epoch: epoch, Members: max(1, len(c.Status.Voters)),
		LeaseMillis: decide.FirstLease(c).Milliseconds(),
		BootID:      c.Status.PrimaryBootID,
		ClusterUID:  decide.PromotionUID(c, d.Obs, d.Host.Now()),
		Ancestors:   decide.Ancestors(&c.Status),
		Sync:        decide.FirstSyncTerms(c, d.Obs),
		Zone:        d.primary().Pod.Zone,
		SlotFloor:   c.SlotFloor(),
	}
}

// complete stores the new history, after which the others may be told to follow the primary.
func (d Driver) complete() error {
	d.Host.RouteWriters(d.Cluster.Status.Primary)
	routed, err := d.Host.AwaitRoute()
	if err != nil && !d.RouteMayFail {
		return err
	}
	d.Host.EndTurn()
	changing := d.Cluster.Status.Failover != nil
	next := decide.Completed(d.Cluster, d.Obs, d.times().promoted, routed, d.Host.Now())
	if err := d.storeStep(next); err != nil {
		return err
	}
	d.Memory.handover, d.Memory.cutover = nil, nil
	if changing {
		d.Host.Completed(next.Status.LastFailover)
	}
	return nil
}
