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
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// fenceTimeout is how long an election waits for a recently heard instance to answer a fence request. The other instances
// get the request too, but the election does not wait for their answers.
const fenceTimeout = 500 * time.Millisecond

// stepTimes records when this operator finished steps of a failover, for the report in the cluster's status.
type stepTimes struct {
	epoch    int64     // the epoch to which the times belong
	fenced   time.Time // when the last fence step ended
	promoted time.Time // when the new primary accepted the promotion
}

// times returns the step times of the current epoch, and first discards the times of an earlier epoch. The time of a step
// that another operator has taken is zero.
func (d Driver) times() *stepTimes {
	times := &d.Memory.times
	if times.epoch != d.Cluster.Status.Epoch {
		*times = stepTimes{epoch: d.Cluster.Status.Epoch}
	}
	return times
}

// take carries out one step. Apart from a failed promotion, a failed request to an instance is not an error: the next
// observation shows whether the instance has answered, and package decide chooses the next step from that.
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
	case decide.StepAttest: // store the proof that the old primary has exited
		return d.storeStep(decide.Attested(d.Cluster, step))
	case decide.StepRestore: // store which instance is to restore the cluster's archive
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

// storeStep writes the cluster's status that results from a step, together with the matching conditions.
func (d Driver) storeStep(next *v1alpha1.LockstepCluster) error {
	return d.storeWith(d.Host.StoreStep, next)
}

// ConfirmTimeout is how long a suspected primary has to answer the status request of the confirm step. Half of the
// cluster's detection timeout keeps the step from adding much to a failover.
func ConfirmTimeout(detectionTimeout time.Duration) time.Duration {
	return min(fenceTimeout, detectionTimeout/2)
}

// ProbeTimeout is the timeout of a probe: the status request that the host sends as soon as a primary has missed a
// heartbeat. The factor 7/8 makes the probe fail just before the status stream times out. The loss is then confirmed
// already, and the failover needs no confirm step.
func ProbeTimeout(detectionTimeout time.Duration) time.Duration {
	return ConfirmTimeout(detectionTimeout) * 7 / 8
}

// confirm asks the suspected primary and its replicas for their statuses, in parallel. The host records the answers in the
// views, where the next decision finds them. The loss of the primary is recorded as confirmed if the primary is
// unreachable, or if a server with another volume answers at the primary's address.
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

// elect starts an election by storing the next epoch, without a primary. The renewals of the old primary's lease stop
// first, because every operator that sees the stored election assumes that no more renewals are sent.
func (d Driver) elect(step decide.Step) error {
	d.Host.Revoke()
	from := d.Cluster.Status.Primary
	if err := d.storeStep(decide.Elected(d.Cluster, step, d.Obs, d.Host.Now())); err != nil {
		// After any error other than a conflict, the write may still take effect, so an election is now pending. A conflict
		// leaves noPendingElection as it is: this request has failed for good, but a request of the previous leader may name a
		// newer resource version, and may still succeed.
		if !apierrors.IsConflict(err) {
			d.Memory.noPendingElection = false
		}
		return err
	}
	d.Host.Elected(step, from)
	return nil
}

// fence sends the new epoch to the instances in step.Names, and waits for the instances that are likely to answer. Later
// observations show the answers of the other instances.
//
// An instance answers once the epoch is on its disk. Before that, a crash could make the instance forget the epoch,
// acknowledge to the old primary again, and so extend the old primary's lease. If the old primary is known to have exited,
// no lease can be extended. The wait then ends as soon as the status streams show that the instances obey the epoch.
func (d Driver) fence(step decide.Step) {
	now := d.Host.Now()
	for _, name := range step.Names {
		d.Host.Note(name, func(c *Contact) { c.TryFence(step.Epoch, now) })
	}
	names := slices.DeleteFunc(slices.Clone(step.Names), func(name string) bool { return !d.mayLearnEpoch(name) })
	request := instance.FenceRequest{Epoch: step.Epoch, ClusterUID: decide.FenceUID(d.Cluster)}
	enoughAnswers := func(views map[string]decide.View) bool {
		return decide.Revoked(d.Cluster, step, d.Obs.Seeing(views), d.Host.Now())
	}
	d.Host.Broadcast(request, names, decide.Awaited(d.Cluster, step, d.Obs, now), fenceTimeout, enoughAnswers)
	d.times().fenced = d.Host.Now()
}

// commit stores the chosen instance as the primary. After a crash the update of the writers' Service begins first, so that the
// two requests overlap. The early update is safe, because the instance accepts no writes before its promotion. In a planned move
// the instance's refusals would be the only errors that clients see, so the update follows the promotion.
func (d Driver) commit(step decide.Step) error {
	switch {
	case !d.oldPrimaryHoldsClients():
		d.Host.Router().RouteWriters(step.Choice.Name)
	case d.Cluster.Status.SyncReplicas > 0:
		// In mode Quorum, a new primary answers no read until a replica follows it, which takes another write of the status.
		d.Host.Router().RouteReadersFrom(step.Choice.Name)
	}
	if err := d.storeStep(decide.Committed(d.Cluster, step, d.Obs, d.times().fenced, d.Host.Now())); err != nil {
		return err
	}
	d.Host.Committed(step)
	return nil
}

// promote tells the committed primary to take the primary role. After a crash, the writers' Service is being pointed at that
// instance meanwhile.
func (d Driver) promote(step decide.Step) error {
	if !d.oldPrimaryHoldsClients() {
		d.Host.Router().RouteWriters(d.Cluster.Status.Primary)
	}
	promoteErr := d.sendPromotion(step.Epoch)
	_, routeErr := d.Host.Router().AwaitRoute()
	return errors.Join(promoteErr, routeErr)
}

// sendPromotion brings the committed primary's configuration up to date, and sends the promote request.
func (d Driver) sendPromotion(epoch uint64) error {
	name, seen := d.Cluster.Status.Primary, d.primary().View
	request := d.promoteRequest(epoch)
	// Setting StatusSeq grants the first lease: the server counts the lease from the moment at which it made its status
	// with that sequence number. No lease may be granted while an election is pending, or while another operator may lead.
	// Without a first lease, the new primary waits for a renewal or for its replicas' acknowledgements.
	if d.Memory.noPendingElection && d.Host.GrantFirst(epoch, seen.HeardAt) {
		request.StatusSeq = seen.Status.Seq
	}
	// In a planned move, the replicas follow only after another write of the status. A late renewal must not cost a client an error.
	if d.oldPrimaryHoldsClients() {
		request.PatienceMillis = instance.MaxPatienceMillis
	}
	var err error
	if request.Origin, err = d.Host.Origin(); err != nil {
		return err
	}
	// A restarted server has the configuration file from its pod's creation. As the primary, the server might evict keys
	// down to an outdated maxmemory.
	if err := d.Host.Prepare(name); err != nil {
		return err
	}
	if _, err := d.Order(name, request, RequestTimeout); err != nil {
		return fmt.Errorf("promote %s: %w", name, err)
	}
	d.times().promoted = d.Host.Now()
	return nil
}

// promoteRequest builds the request that makes the committed primary take its role. The request grants no lease and names
// no origin, unless the caller adds them.
func (d Driver) promoteRequest(epoch uint64) instance.PromoteRequest {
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

		LastCopyMillis: d.lastCopyMillis(),
	}
}

// complete ends a change of primary by storing the new primary's replication ID. Only then may the other instances be told
// to follow the primary. The writers' Service must point at the primary first, unless RouteMayFail is set.
func (d Driver) complete() error {
	d.Host.Router().RouteWriters(d.Cluster.Status.Primary)
	routedAt, err := d.Host.Router().AwaitRoute()
	if err != nil && !d.RouteMayFail {
		return err
	}
	d.Host.EndTurn()
	hasFailoverToReport := d.Cluster.Status.Failover != nil
	next := decide.Completed(d.Cluster, d.Obs, d.times().promoted, routedAt, d.Host.Now())
	if err := d.storeStep(next); err != nil {
		return err
	}
	d.Memory.failedHandover, d.Memory.failedCutover = nil, nil
	if hasFailoverToReport {
		d.Host.Completed(next.Status.LastFailover)
	}
	return nil
}
