package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

// pass is one reconcile of one cluster.
type pass struct {
	*Reconciler
	key      types.NamespacedName
	memory   *memory
	c        *v1alpha1.LockstepCluster // the newest version known
	obs      decide.Observation
	objects  objects
	decision decide.Decision
	problems []decide.Problem
	// interrupted: something more urgent came up, and the rest still has to be done.
	interrupted bool
	// election is the text of an event that waits until clients can write again; empty when there is none.
	election string
}

// newest is the cluster from the cache, or as it was last written if the cache does
// not show that yet.
func (p *pass) newest(cached *v1alpha1.LockstepCluster) *v1alpha1.LockstepCluster {
	written := p.memory.written
	if written == nil || written.UID != cached.UID {
		return cached.DeepCopy()
	}
	order, err := resourceversion.CompareResourceVersion(cached.ResourceVersion, written.ResourceVersion)
	if err != nil || order >= 0 {
		return cached.DeepCopy()
	}
	return written.DeepCopy()
}

// run is the story: steps about the primary until no more can be taken now, then
// the orders to the instances, then objects and pods, then the report.
//
// A failure does not stop the rest: replicas learn which primary to follow even while
// no Service can be applied, and the status says what is wrong. Two things do stop it:
// a conflict, because the cluster on which everything was decided has changed, and an
// imminent step towards another primary, which comes first.
func (p *pass) run(ctx context.Context) error {
	if p.memory.refused != "" {
		p.problem(v1alpha1.ReasonStatusRefused, "%s", p.memory.refused)
	}
	if p.memory.dropped != "" {
		p.problem(v1alpha1.ReasonStatusRefused, "%s", p.memory.dropped)
	}
	if err := p.takeOn(ctx); err != nil {
		return err
	}
	settled := errors.Join(p.dropForeignRoutes(ctx), p.settle(ctx))
	if step := p.decision.Step; step.Why == decide.WhyLeaseRunning {
		p.leadWriters(ctx, step.Target)
	}
	if apierrors.IsConflict(settled) || !p.observed() || p.decision.Imminent {
		return settled
	}
	settled = errors.Join(settled, p.finishRouting())
	commanded := p.command(ctx)
	if settled == nil {
		p.schedule.EndChange(p.key)
	}
	if p.schedule.UpkeepYields(p.key, p.Now()) || p.primaryLost() || p.readsLate() {
		// The readers' services wait as well: each change of a service delays the nodes in
		// taking in the next one, which may lead another cluster's writers to their primary.
		p.interrupted = true
		return errors.Join(settled, commanded)
	}
	if p.stillDialing() {
		return errors.Join(settled, commanded) // each first answer or failure triggers a reconcile
	}
	commanded = errors.Join(commanded, p.syncRoutes(ctx))
	interrupted, kept := p.schedule.RunUpkeep(ctx, p.key, p.keepUp)
	if interrupted || p.primaryLost() {
		p.interrupted = true
		return errors.Join(settled, commanded)
	}
	err := errors.Join(settled, commanded, kept)
	p.noteFailure(err)
	return errors.Join(err, p.report(ctx))
}

// keepUp looks after objects, users and pods. A failover may interrupt all of it: most webhooks are about pods.
func (p *pass) keepUp(ctx context.Context) error {
	stored := p.storeSettings(ctx)
	if apierrors.IsConflict(stored) {
		return stored
	}
	ensured := errors.Join(stored, p.ensureObjects(ctx))
	if ctx.Err() != nil || p.primaryLost() {
		return ensured
	}
	p.spreadUsers(ctx)
	if lifecycle.Paused(p.c) {
		p.spreadConfig(ctx)
		return errors.Join(ensured, p.answerRequests(ctx), p.labelRoles(ctx))
	}
	ensured = errors.Join(ensured, p.changeInPlace(ctx))
	p.spreadConfig(ctx)
	return errors.Join(ensured, p.changePods(ctx), p.answerRequests(ctx), p.labelRoles(ctx), p.notePresentSpec(ctx))
}

// primaryLost reports whether the stream of the cluster's primary has ended since this pass last looked. On a busy
// machine each request of the upkeep takes a tenth of a second, for which the failover would wait.
func (p *pass) primaryLost() bool {
	m, _ := p.obs.Member(p.c.Status.Primary)
	return m.View.Open() && !p.Fleet.Views(p.key, 0)[m.Name].Open()
}

// stillDialing reports whether this operator has just started, and has yet to try an instance of the cluster. With
// hundreds of clusters that takes seconds, in which it would take healthy replicas out of the readers' services, and report
// them as lost. Later a new pod must not hold up the rest, so it says no for good once it has said so.
func (p *pass) stillDialing() bool {
	p.memory.dialed = p.memory.dialed || !dialing(p.obs)
	return !p.memory.dialed
}

// dialing reports whether an instance that has an address has neither answered nor failed yet.
func dialing(obs decide.Observation) bool {
	return slices.ContainsFunc(obs.Members, func(m decide.Member) bool { return m.Pod.IP != "" && m.View.Untried() })
}

// readsLate reports whether statuses wait in a socket for an operator that is short of CPU. The stream of an instance
// that is silent would have ended.
func (p *pass) readsLate() bool {
	return slices.ContainsFunc(p.obs.Members, func(m decide.Member) bool {
		v := m.View
		return m.Pod.IP != "" && v.Open() && v.LostAt.IsZero() && v.Failure == "" && !v.Heard(p.observedAt(), p.c.Spec.Failover.DetectionTimeout.Duration)
	})
}

// observedAt is the time by which to tell who was in touch. By the clock, all instances would look silent after a
// slow request to the API server.
func (p *pass) observedAt() time.Time {
	if p.obs.At.IsZero() {
		return p.Now()
	}
	return p.obs.At
}

// observed reports whether there is an observation. Without one there is nothing to
// act on and nothing to report.
func (p *pass) observed() bool { return p.objects.pods != nil }

// lastingFailure is how long reconciles must have failed before the status says so.
// A single failure is retried, and of no interest to users.
const lastingFailure = 5 * time.Second

// failureRetold is the shortest time between two changes of the text about a lasting
// failure. The text differs at each attempt, for example in a port number. Each
// difference would cause a write of the status, which would trigger the next attempt.
const failureRetold = time.Minute

// noteFailure reports a lasting failure as a problem: if it were only in the log, the
// status would look better than what clients see.
func (p *pass) noteFailure(err error) {
	now, m := p.Now(), p.memory
	switch {
	case err == nil:
		m.failingSince, m.failureTold = time.Time{}, time.Time{}
	case m.failingSince.IsZero():
		m.failingSince = now
	case now.Sub(m.failingSince) >= lastingFailure:
		if m.failureTold.IsZero() || now.Sub(m.failureTold) >= failureRetold {
			m.failure, m.failureTold = strings.ReplaceAll(err.Error(), "\n", "; "), now
		}
		p.problem(v1alpha1.ReasonRequestsFail, "%s", m.failure)
	}
}

// settle takes the steps about the primary, one after the other without a pause.
func (p *pass) settle(ctx context.Context) error {
	defer p.announceElection()
	defer p.schedule.EndElection(p.key) // one that waits for a lease holds nobody up
	for range mostSteps {
		if err := p.look(ctx); err != nil {
			return err
		}
		step := p.decision.Step
		if !step.Acts() {
			return nil
		}
		// A confirmation is no change yet: the primary may turn out to be well.
		if step.Kind != decide.StepConfirm && !p.schedule.BeginChange(p.key, step.Plans()) {
			continue // this operator was told to end meanwhile, and decides otherwise now
		}
		log.FromContext(ctx).V(1).Info("step", "kind", step.Kind, "epoch", step.Epoch, "names", step.Names)
		if err := p.take(ctx, step); err != nil {
			return err
		}
	}
	return nil
}

// look observes and decides.
func (p *pass) look(ctx context.Context) error {
	obs, objects, err := p.observer.observe(ctx, p.c)
	if err != nil {
		return err
	}
	if err := p.awaitTurn(ctx, &obs); err != nil {
		return err
	}
	obs.Self.Ending = p.schedule.Draining()
	p.obs, p.objects = obs, objects
	p.memory.forgetEndedRequests(p.c)
	p.obs.Handover, p.obs.Yielded, p.obs.Cutover = p.memory.handover, p.memory.yielded, p.memory.cutover
	p.obs.Certificates = p.memory.clientCerts.shown
	p.obs.Users, p.obs.Unrouted = p.memory.users.Users, p.memory.unrouted
	p.decision = decide.Decide(p.c, p.obs, p.Now())
	p.schedule.NoteFailover(p.key, p.decision.Step.Replaces(p.c), p.Now())
	return p.grantLease(ctx)
}

// forgetEndedRequests keeps the failures of a switchover or a cutover that was answered or taken back from
// becoming the answer to the next one.
func (m *memory) forgetEndedRequests(c *v1alpha1.LockstepCluster) {
	if f := m.handover; f != nil && f.Reason == v1alpha1.FailoverSwitchover && c.Annotations[v1alpha1.AnnotationSwitchover] != f.Target {
		f.Failures = 0 // its time stays, because writes must not wait again at once
	}
	_, asked := c.Annotations[v1alpha1.AnnotationCutover]
	// Removing spec.bootstrap asks for a cutover, too.
	if b := c.Spec.Bootstrap; !asked && b != nil && b.ReplicaOf != nil {
		m.cutover = nil
	}
}

// afterConflict is for a status write that lost against another write, such as a
// change of the spec. Nothing has acted on the decision yet, so decide anew.
func (p *pass) afterConflict(ctx context.Context) (reconcile.Result, error) {
	fresh := &v1alpha1.LockstepCluster{}
	if err := p.Live.Get(ctx, p.key, fresh); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("get cluster after a conflict: %w", err)
	} else if err == nil {
		p.memory.written = fresh
	}
	return reconcile.Result{RequeueAfter: time.Millisecond}, nil
}

// again is when to reconcile next if nothing happens before.
func (p *pass) again() time.Duration {
	after := lookAgain
	if len(p.problems) > 0 || !p.allWell() || p.proxying() != "" {
		after = lookSoon
	}
	if wake := p.decision.Wake; !wake.IsZero() && p.decision.Step.Kind == decide.StepWait {
		after = min(after, max(wake.Sub(p.Now()), time.Millisecond))
	}
	if p.interrupted {
		after = min(after, upkeepRetry)
	}
	if p.decision.Step.Acts() {
		after = retryAfter
	}
	for _, due := range []time.Time{p.memory.certsDue, p.memory.clientCerts.due, p.memory.users.due} {
		if !due.IsZero() {
			after = min(after, max(due.Sub(p.Now()), time.Second))
		}
	}
	return after
}
