package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

const (
	// requestDeadline is for a request to an instance that is in touch. The slowest
	// request stores an epoch on its disk.
	requestDeadline = time.Second
	// fenceDeadline is how long an election waits for an instance that was in touch
	// a moment ago. It fences the others as well, but does not wait for them.
	fenceDeadline = 500 * time.Millisecond
	// handoverPause is how long a handover may hold back clients' writes.
	handoverPause = 500 * time.Millisecond
)

var (
	errNoAddress = errors.New("the instance has no address")
	errKeptOut   = errors.New("the instance may hold data from outside the cluster, and must not learn of its epoch")
)

// take takes one step. An error of an instance is no error of the step: the next
// observation shows what the instance answered, if anything.
func (p *pass) take(ctx context.Context, step decide.Step) error {
	switch step.Kind {
	case decide.StepConfirm:
		p.confirm(ctx, step)
		return nil
	case decide.StepElect:
		return p.elect(ctx, step)
	case decide.StepFence:
		p.fence(ctx, step)
		return nil
	case decide.StepAttest:
		return p.storeStep(ctx, decide.Attested(p.c, step))
	case decide.StepRestore:
		return p.storeStep(ctx, decide.Restoring(p.c, step))
	case decide.StepCommit:
		return p.commit(ctx, step)
	case decide.StepPromote:
		return p.promote(ctx, step)
	case decide.StepComplete:
		return p.complete(ctx)
	case decide.StepHandover:
		return p.handover(ctx, step)
	case decide.StepCutover:
		return p.cutover(ctx, step)
	}
	return fmt.Errorf("step %q is not known", step.Kind)
}

// order sends a request that names the cluster's epoch, if the instance may learn of that.
func (p *pass) order(ctx context.Context, name string, request func(context.Context, Instance) (*instance.Status, error)) (*instance.Status, error) {
	if !p.mayLearnEpoch(name) {
		return nil, errKeptOut
	}
	return p.ask(ctx, p.key, name, request)
}

// mayLearnEpoch judges by the instance's newest status, which may be newer than the observation.
func (p *pass) mayLearnEpoch(name string) bool {
	return decide.MayLearnEpoch(p.c, p.obs.Seeing(p.Fleet.Views(p.key, 0)), name, p.Now())
}

// ask sends a request to an instance and records the status in the answer, even in
// a refusal. Whatever is not only a question goes through order.
func (r *Reconciler) ask(ctx context.Context, cluster types.NamespacedName, name string, request func(context.Context, Instance) (*instance.Status, error)) (*instance.Status, error) {
	c, ok := r.Fleet.Client(cluster, name)
	if !ok {
		return nil, errNoAddress
	}
	sentAt := r.Now()
	st, err := request(ctx, c)
	if err != nil {
		st = statusOf(err)
	}
	if st != nil {
		r.Fleet.Record(cluster, name, sentAt, st)
	}
	return st, err
}

// confirmDeadline is how long a suspected primary has for an answer.
func confirmDeadline(silence time.Duration) time.Duration { return min(fenceDeadline, silence/2) }

// confirm asks the suspected primary and the other instances about it, all at once.
func (p *pass) confirm(ctx context.Context, step decide.Step) {
	ctx, cancel := context.WithTimeout(ctx, confirmDeadline(p.c.Spec.Failover.DetectionTimeout.Duration))
	defer cancel()
	var wg sync.WaitGroup
	for _, name := range step.Names {
		wg.Go(func() {
			_, _ = p.ask(ctx, p.key, name, func(ctx context.Context, i Instance) (*instance.Status, error) { return i.Status(ctx) })
		})
	}
	wg.Wait()
	confirmed := p.Now()
	p.Fleet.Note(p.key, p.c.Status.Primary, func(v *decide.View) { v.ConfirmedAt = confirmed })
}

// elect stores the next epoch. It first stops the renewals of the old primary's
// lease: none may be sent once the election is decided.
func (p *pass) elect(ctx context.Context, step decide.Step) error {
	if step.Replaces(p.c) && !p.handedOver(step) && p.schedule.BeginElection(ctx, p.key) {
		return nil // the primary may be back by now, so the pass decides anew
	}
	p.Leases.Revoke(p.key)
	from := p.c.Status.Primary
	if err := p.storeStep(ctx, decide.Elected(p.c, step, p.obs, p.Now())); err != nil {
		p.memory.uncertain = !apierrors.IsConflict(err)
		return err
	}
	p.memory.times = stepTimes{epoch: p.c.Status.Epoch}
	if from != "" {
		p.announceElection() // an earlier one has come to nothing
		p.election = fmt.Sprintf("%s is to be replaced (%s): epoch %d begins", from, step.Reason, step.Epoch)
	}
	log.FromContext(ctx).Info("election", "epoch", step.Epoch, "reason", step.Reason, "from", from)
	return nil
}

// handedOver reports whether an election belongs to a planned change, whose pause of writes has a bound.
func (p *pass) handedOver(step decide.Step) bool {
	m, _ := p.obs.Member(p.c.Status.Primary)
	return step.Reason == v1alpha1.FailoverCutover || m.View.Status != nil && m.View.Status.Writes == instance.WritesFenced
}

// grantLease has the lease renewed that the decision wants, and no other.
func (p *pass) grantLease(ctx context.Context) error {
	lease := p.decision.Lease
	if lease != nil {
		if err := p.ruleOut(ctx); apierrors.IsConflict(err) {
			return err
		} else if err != nil {
			log.FromContext(ctx).Info("no lease is granted before the status can be written", "error", err.Error())
			lease = nil
		}
	}
	if lease == nil {
		p.Leases.Revoke(p.key)
		return nil
	}
	p.Leases.Assign(p.key, *lease)
	return nil
}

// ruleOut makes sure that nobody's request to store an election is still under way, before the
// operator grants leases to the primary: its own may have had no clear answer, and the last leader's
// may arrive late. Another operator that saw such an election would rely on it that the primary is
// granted no lease any more. Any write that succeeds rules it out, because the API server refuses
// requests that are based on an older version.
func (p *pass) ruleOut(ctx context.Context) error {
	if !p.memory.uncertain {
		return nil
	}
	next := p.c.DeepCopy()
	now := metav1.NewTime(p.Now().Truncate(time.Second))
	if seen := next.Status.OperatorSeenAt; seen != nil && !seen.Before(&now) {
		now.Time = seen.Add(time.Second)
	}
	next.Status.OperatorSeenAt = &now
	return p.store(ctx, next)
}

// fence sends instances the epoch, and waits for those that should answer. The next
// observations show the others' answers.
//
// They answer when the epoch is on their disks. Before that, an instance that crashes
// could forget the epoch, acknowledge to the old primary again, and so extend its
// lease. If the old primary is known to have ended, it is enough that they obey, which
// their streams report earlier.
func (p *pass) fence(ctx context.Context, step decide.Step) {
	var awaited []<-chan struct{}
	inTouch := decide.Awaited(p.c, step, p.obs, p.Now())
	for _, name := range step.Names {
		p.Fleet.NoteFenceTried(p.key, name, step.Epoch)
		if !p.mayLearnEpoch(name) {
			continue
		}
		ended := p.sendFence(ctx, p.key, name, instance.FenceRequest{Epoch: step.Epoch, ClusterUID: decide.FenceUID(p.c)})
		if slices.Contains(inTouch, name) {
			awaited = append(awaited, ended)
		}
	}
	answered := make(chan struct{})
	p.background.Go(func() {
		defer close(answered)
		for _, one := range awaited {
			<-one
		}
	})
	p.Fleet.Await(p.key, answered, func(views map[string]decide.View) bool {
		return decide.Revoked(p.c, step, p.obs.Seeing(views), p.Now())
	})
	p.memory.times.fenced = p.Now()
}

// sendFence sends the epoch in the background, and closes the channel when the request has ended.
// The request may outlive the pass, so it has no access to it.
func (r *Reconciler) sendFence(ctx context.Context, cluster types.NamespacedName, name string, fence instance.FenceRequest) <-chan struct{} {
	ended := make(chan struct{})
	r.background.Go(func() {
		defer close(ended)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), fenceDeadline)
		defer cancel()
		_, _ = r.ask(ctx, cluster, name, func(ctx context.Context, i Instance) (*instance.Status, error) {
			return i.Fence(ctx, fence)
		})
	})
	return ended
}

func (p *pass) commit(ctx context.Context, step decide.Step) error {
	p.leadWriters(ctx, step.Choice.Name)
	if err := p.storeStep(ctx, decide.Committed(p.c, step, p.obs, p.timesOfEpoch().fenced, p.Now())); err != nil {
		return err
	}
	log.FromContext(ctx).Info("committed", "epoch", step.Epoch, "primary", step.Choice.Name,
		"offset", step.Choice.Offset, "standing", step.Choice.Standing, "oldPrimaryEnded", step.Choice.Proof)
	return nil
}

// timesOfEpoch are when steps of the present epoch were complete. Those of an epoch that
// another operator has begun are not known.
func (p *pass) timesOfEpoch() *stepTimes {
	times := &p.memory.times
	if times.epoch != p.c.Status.Epoch {
		*times = stepTimes{epoch: p.c.Status.Epoch}
	}
	return times
}

// promote tells the committed primary.
func (p *pass) promote(ctx context.Context, step decide.Step) error {
	name := p.c.Status.Primary
	m, _ := p.obs.Member(name)
	times := p.timesOfEpoch()
	p.leadWriters(ctx, name)
	request := p.promotion(step.Epoch)
	if st := m.View.Status; p.Leases.Note(p.key, step.Epoch, m.View.HeardAt) {
		request.StatusSeq = st.Seq
	}
	var err error
	if request.Origin, err = p.origin(ctx); err != nil {
		return errors.Join(err, p.finishRouting())
	}
	p.tellUsers(ctx, name)
	// A restarted server has the file that its pod was created with, and might evict keys down to an old maxmemory.
	if err := p.tellConfig(ctx, name); err != nil {
		return errors.Join(err, p.finishRouting())
	}
	tell, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	_, err = p.order(tell, name, func(ctx context.Context, i Instance) (*instance.Status, error) { return i.Promote(ctx, request) })
	if err == nil {
		times.promoted = p.Now()
	}
	routing := p.finishRouting()
	if err != nil {
		return fmt.Errorf("promote %s: %w", name, err)
	}
	return routing
}

// promotion is the order to the committed primary, without a first lease.
func (p *pass) promotion(epoch uint64) instance.PromoteRequest {
	primary, _ := p.obs.Member(p.c.Status.Primary)
	return instance.PromoteRequest{
		Epoch: epoch, Members: max(1, len(p.c.Status.Voters)),
		LeaseMillis: decide.FirstLease(p.c).Milliseconds(),
		BootID:      p.c.Status.PrimaryBootID,
		ClusterUID:  decide.PromotionUID(p.c, p.obs, p.Now()),
		Ancestors:   decide.Ancestors(&p.c.Status),
		Sync:        decide.FirstSyncTerms(p.c, p.obs),
		Zone:        primary.Pod.Zone,
		SlotFloor:   p.c.SlotFloor(),
	}
}

// complete stores the new history, after which the others may be told to follow the
// primary.
func (p *pass) complete(ctx context.Context) error {
	times := p.timesOfEpoch()
	p.leadWriters(ctx, p.c.Status.Primary)
	// Once the status reports a lasting failure, syncRoutes takes over: the primary must not stay without replicas.
	if err := p.finishRouting(); err != nil && p.memory.failureTold.IsZero() {
		return err
	}
	p.schedule.EndElection(p.key)
	if p.servesAlone() {
		p.schedule.YieldToElections(ctx)
	}
	p.announceElection()
	changing := p.c.Status.Failover != nil
	next := decide.Completed(p.c, p.obs, times.promoted, times.routed, p.Now())
	if err := p.storeStep(ctx, next); err != nil {
		return err
	}
	p.memory.handover, p.memory.cutover = nil, nil
	if changing {
		p.announceFailover(ctx, next.Status.LastFailover)
	}
	return nil
}

// servesAlone reports whether the new primary takes writes before its replicas follow it.
func (p *pass) servesAlone() bool {
	m, _ := p.obs.Member(p.c.Status.Primary)
	st := m.View.Status
	return st.Writes == instance.WritesAllowed && st.Refusal == nil && (st.Sync == nil || st.Sync.Replicas == 0)
}

// handover asks the primary to hand over. Afterwards its status says that it takes
// no more writes, which leads to the election.
func (p *pass) handover(ctx context.Context, step decide.Step) error {
	target, _ := p.obs.Member(step.Target)
	from, _ := p.obs.Member(p.c.Status.Primary)
	primary := from.View.Status
	ctx, cancel := context.WithTimeout(ctx, handoverPause+requestDeadline)
	defer cancel()
	_, err := p.order(ctx, p.c.Status.Primary, func(ctx context.Context, i Instance) (*instance.Status, error) {
		return i.Handover(ctx, instance.HandoverRequest{
			Epoch: step.Epoch, BootID: primary.BootID, StatusSeq: primary.Seq, TargetInstanceID: target.View.Status.InstanceID, TimeoutMillis: handoverPause.Milliseconds(),
		})
	})
	if err == nil {
		p.memory.handover = nil
		p.memory.yielded = &decide.PlannedMove{Epoch: step.Epoch, Target: step.Target, Reason: step.Reason, Since: step.Since}
		return nil
	}
	failed := &decide.FailedHandover{At: p.Now(), Target: step.Target, Reason: step.Reason, Failures: 1, Err: err}
	if last := p.memory.handover; last != nil && last.Target == step.Target && last.Reason == step.Reason {
		failed.Failures += last.Failures
	}
	p.memory.handover = failed
	if failed.Failures == 1 {
		p.warn("HandoverFailed", "Handover", "%s could not hand over to %s, writes go on, it is tried again: %v", p.c.Status.Primary, step.Target, err)
	}
	return nil
}
