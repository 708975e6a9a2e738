package controllers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/certificates"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/routes"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/controllers/objects/status"
	"github.com/lockstep-db/lockstep/controllers/objects/users"
	"github.com/lockstep-db/lockstep/controllers/objects/volumes"
)

// pass is one reconcile of one cluster.
type pass struct {
	*Reconciler
	*scope.Scope
	memory  *memory
	objects objects
	// election is the text of an event that waits until clients can write again; empty when there is none.
	election string
	// keptUp is set once the upkeep has run to its end, with or without an error.
	keptUp bool
}

// begin starts a pass with a cluster from the cache.
func (r *Reconciler) begin(cached *v1alpha1.LockstepCluster) *pass {
	m := r.remember(cached)
	s := &scope.Scope{Key: client.ObjectKeyFromObject(cached), Client: r.Client, Live: r.Live, Events: r.Events, Now: r.Now, Applied: m.applied}
	s.Cluster = m.status.Newest(cached)
	return &pass{Reconciler: r, Scope: s, memory: m}
}

// The parts of a pass. Each gets its own share of the memory, and no other.

func (p *pass) driver(ctx context.Context) failover.Driver {
	return failover.Driver{State: &p.State, Memory: &p.memory.failover, Host: host{p, ctx}, RouteMayFail: !p.memory.failureTold.IsZero()}
}

func (p *pass) status() status.Writer {
	return status.Writer{Scope: p.Scope, Memory: &p.memory.status, Refused: p.Metrics.refusedStatus}
}

func (p *pass) routes() routes.Keeper {
	return routes.Keeper{Scope: p.Scope, Memory: &p.memory.routes, Background: &p.background}
}

func (p *pass) users() users.Keeper {
	views := func() map[string]decide.View { return p.Fleet.Views(p.Key, 0) }
	return users.Keeper{
		Scope: p.Scope, Memory: &p.memory.users, Every: cmp.Or(p.PasswordsEvery, passwordsEvery), Views: views, Store: p.status().Store,
		Authorities: p.memory.certificates.Authorities(),
	}
}

func (p *pass) certificates() certificates.Keeper {
	return certificates.Keeper{Scope: p.Scope, Memory: &p.memory.certificates, Instances: p.Connect, Every: cmp.Or(p.PasswordsEvery, passwordsEvery)}
}

func (p *pass) pods() pods.Keeper {
	return pods.Keeper{Scope: p.Scope, Image: p.Image, Sizer: p.objects.size}
}

func (p *pass) volumes() volumes.Keeper {
	return volumes.Keeper{Scope: p.Scope, Claims: p.objects.claims, Size: p.objects.size, Refusals: &p.observer.refusals}
}

// run is the story: steps about the primary until no more can be taken now, then
// the orders to the instances, then objects and pods, then the report.
//
// A failure does not stop the rest: replicas learn which primary to follow even while
// no Service can be applied, and the status says what is wrong. Two things do stop it:
// a conflict, because the cluster on which everything was decided has changed, and an
// imminent step towards another primary, which comes first.
func (p *pass) run(ctx context.Context) error {
	p.status().RecallProblems()
	if err := p.takeOn(ctx); err != nil {
		return err
	}
	settled := errors.Join(p.routes().DropForeign(ctx), p.settle(ctx))
	if apierrors.IsConflict(settled) || !p.observed() {
		return settled
	}
	p.driver(ctx).Vouch()
	if p.Decision.Imminent {
		return settled
	}
	_, routed := p.routes().Await()
	settled = errors.Join(settled, routed)
	if p.Obs.TooOld != "" {
		return errors.Join(settled, p.leaveUntouched(ctx))
	}
	commanded := p.driver(ctx).Command()
	if settled == nil {
		p.schedule.EndChange(p.Key)
	}
	if !p.beginUpkeep() {
		return errors.Join(settled, commanded)
	}
	commanded = errors.Join(commanded, p.routes().Sync(ctx))
	p.Obs.Unrouted = p.memory.routes.Unrouted()
	views := func() map[string]decide.View { return p.Fleet.Views(p.Key, 0) }
	watchdog := status.Watchdog{Client: p.Scope.Client, Key: p.Key, Views: views, Memory: &p.memory.status}
	interrupted, kept := p.schedule.RunUpkeep(ctx, p.Key, func(ctx context.Context) error { return watchdog.During(ctx, p.keepUp) })
	if interrupted || p.primaryLost() {
		p.schedule.DeferUpkeep(p.Key)
		return errors.Join(settled, commanded)
	}
	p.keptUp = true
	err := errors.Join(settled, commanded, kept)
	p.noteFailure(err)
	return errors.Join(err, p.report(ctx))
}

// leaveUntouched is the rest of a pass for a cluster with a server that is too old. The endpoints still follow the pods,
// because the address of a pod that is gone may be given to another cluster's.
func (p *pass) leaveUntouched(ctx context.Context) error {
	p.schedule.EndChange(p.Key)
	if p.stillDialing() || lacksVerdict(p.Obs) {
		return nil
	}
	return errors.Join(p.routes().Sync(ctx), p.report(ctx))
}

// beginUpkeep reports whether to go on with the upkeep and the report. The readers' services wait with those: each change
// of a service delays the nodes in taking in the next one, which may lead another cluster's writers to their primary.
func (p *pass) beginUpkeep() bool {
	if p.primaryLost() || p.stillDialing() {
		return false // the end of a stream triggers a reconcile, and so does each first answer or failure
	}
	return !lacksVerdict(p.Obs) && p.schedule.BeginUpkeep(p.Key, isRoutine(p.Cluster, p.Obs, p.objects.size, p.Now()), p.Now())
}

// isRoutine reports whether nobody waits for a cluster's upkeep. The stored phase is not enough to tell, because only the
// report that follows the upkeep changes the phase.
func isRoutine(c *v1alpha1.LockstepCluster, obs decide.Observation, size *growth.Plan, now time.Time) bool {
	if c.Generation != c.Status.ObservedGeneration || size.Growing {
		return false
	}
	return c.Status.Phase == v1alpha1.PhaseHibernated || decide.MayWait(c, obs, now)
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
	if lifecycle.Paused(p.Cluster) {
		p.spreadConfig(ctx)
		return errors.Join(ensured, p.answerRequests(ctx), p.pods().LabelRoles(ctx))
	}
	ensured = errors.Join(ensured, p.updateInPlace(ctx), surveyOf(p).learnReaches(ctx, func() { p.trigger(p.Key) }))
	p.spreadConfig(ctx)
	return errors.Join(ensured, p.pods().Create(ctx), p.driver(ctx).DeletePod(), p.answerRequests(ctx), p.pods().LabelRoles(ctx), p.pods().NotePresentSpec(ctx))
}

// primaryLost reports whether the stream of the cluster's primary has ended since this pass last looked. On a busy
// machine each request of the upkeep takes a tenth of a second, for which the failover would wait.
func (p *pass) primaryLost() bool {
	m, _ := p.Obs.Member(p.Cluster.Status.Primary)
	return m.View.Open() && !p.Fleet.Views(p.Key, 0)[m.Name].Open()
}

// stillDialing reports whether this operator has just started, and has yet to try an instance of the cluster. With
// hundreds of clusters that takes seconds, in which it would take healthy replicas out of the readers' services, and report
// them as lost. Later a new pod must not hold up the rest, so it says no for good once it has said so.
func (p *pass) stillDialing() bool {
	p.memory.dialed = p.memory.dialed || !dialing(p.Obs)
	return !p.memory.dialed
}

// dialing reports whether an instance that has an address has neither answered nor failed yet.
func dialing(obs decide.Observation) bool {
	return slices.ContainsFunc(obs.Members, func(m decide.Member) bool { return m.Pod.IP != "" && m.View.Untried() })
}

// observed reports whether there is an observation. Without one there is nothing to
// act on and nothing to report.
func (p *pass) observed() bool { return p.Pods != nil }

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
		p.Problem(v1alpha1.ReasonRequestsFail, "%s", m.failure)
	}
}

// afterConflict is for a status write that lost against another write, such as a
// change of the spec. Nothing has acted on the decision yet, so decide anew.
func (p *pass) afterConflict(ctx context.Context) (reconcile.Result, error) {
	fresh := &v1alpha1.LockstepCluster{}
	if err := p.Live.Get(ctx, p.Key, fresh); client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, fmt.Errorf("get cluster after a conflict: %w", err)
	} else if err == nil {
		p.memory.status.Saw(fresh)
	}
	return reconcile.Result{RequeueAfter: time.Millisecond}, nil
}
