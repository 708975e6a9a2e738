package sim

import (
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// origin makes moments of the operators' clocks.
var origin = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// operator is one replica of the operator. It hosts the product's failover driver, as package controllers does:
// instances_test.go has its connections to servers, kubernetes_test.go those to the API server, and lock_test.go its
// leader election.
type operator struct {
	process
	tasks
	slowAPI    slowLink
	starvation starvation
	operatorMemory
}

// operatorMemory is what ends with the process.
type operatorMemory struct {
	failover.State
	driver   failover.Driver
	grants   failover.Grants
	contacts map[string]*contact
	claims   []claim // as in the last observation, in the order of the servers
	election
	cached *v1alpha1.LockstepCluster // the newest version that the watch or an answer has brought

	wake       func() // begins the next reconcile; nil while one runs
	restsUntil time.Duration
	reconciled standings
	onNews     func() // is called when a view has changed; may be nil
	// report is what the last complete reconcile knew. People go by it.
	report failover.State
}

func (w *world) addOperator(n int) *operator {
	o := &operator{}
	o.process = process{world: w, name: fmt.Sprintf("%soperator-%d", strings.TrimPrefix(w.name()+"-", "demo-"), n), skew: w.upTo(time.Hour)}
	w.operators = append(w.operators, o)
	o.start()
	return o
}

func (o *operator) start() {
	o.kill()
	o.alive, o.frozen = true, 0
	o.boots++
	o.operatorMemory = operatorMemory{contacts: map[string]*contact{}, election: o.newElection()}
	o.driver = failover.Driver{State: &o.State, Memory: &failover.Memory{}, Host: o}
	o.world.say("%s starts", o.name)
	o.spawn(func() {
		for {
			o.await(func(done func()) { o.wake = done })
			o.reconcile()
			o.rest()
		}
	})
}

// Now implements failover.Host.
func (o *operator) Now() time.Time { return origin.Add(o.clock()) }

func (o *operator) runs() bool { return o.alive && !o.stopped() }

// later runs f in this process after a time, or when it is not stopped any more.
func (o *operator) later(d time.Duration, f func()) {
	w, boot := o.world, o.boots
	w.after(max(d, 0), func() { w.arrive(o.name, &o.process, boot, f) })
}

// tick begins a reconcile if one is due.
func (o *operator) tick() {
	if wake := o.wake; wake != nil && o.runs() && o.leads && o.cached != nil && (o.world.now >= o.restsUntil || o.hasNews()) {
		o.wake = nil
		wake()
	}
}

// rest puts the next reconcile off. Deciding nothing would take half of a run's time.
func (o *operator) rest() {
	switch w := o.world; {
	case w.mutation.lasting:
		o.restsUntil = w.now + time.Second // as pass.again of package controllers
		if o.Decision.Step.Acts() {
			o.restsUntil = w.now
		} else if !o.Decision.Wake.IsZero() && (o.Decision.Step.Kind == decide.StepWait || o.AwaitsCatchUp(o.Now())) {
			o.restsUntil = w.now + min(o.Decision.Wake.Sub(o.Now()), time.Second)
		}
	case w.mutation.disasters:
		o.restsUntil = w.now + w.upTo(100*time.Millisecond) + w.upTo(200*time.Millisecond)
	case o.Cluster.Status.Failover == nil:
		o.restsUntil = w.now + w.upTo(100*time.Millisecond)
	}
}

// reconcile is pass.run of package controllers, without the objects that the world does not have.
func (o *operator) reconcile() {
	o.Cluster = o.cached
	if err := o.driver.Settle(); apierrors.IsConflict(err) || o.Decision.Imminent {
		return
	}
	_ = o.driver.Command() // the next reconcile tries again, as with all that follows
	if hibernated := decide.Hibernated(o.Cluster, o.Obs, o.Obs.At); hibernated != o.Cluster.Status.Hibernated {
		next := o.Cluster.DeepCopy()
		next.Status.Hibernated = hibernated
		if err := o.Store(next); err != nil {
			return
		}
	}
	o.spreadUsers()
	o.createClaims()
	o.createPods()
	_ = o.driver.DeletePod()
	if o.Decision.DropSwitchover != nil {
		o.dropAnnotation(v1alpha1.AnnotationSwitchover)
	}
	if o.Decision.RefuseResync != "" {
		o.dropAnnotation(v1alpha1.AnnotationResync)
	}
	if o.world.mutation.drains {
		o.applyBudget()
		o.forgetMove()
	}
	o.report = o.State
}

// applyBudget writes the disruption budget, and the part of the status on which the next budget depends.
func (o *operator) applyBudget() {
	o.world.budget = decide.AllowedEvictions(o.Cluster, o.Obs, o.Now())
	blocked := o.world.budget.Blocked
	if blocked != o.Cluster.Status.EvictionsBlocked {
		next := o.Cluster.DeepCopy()
		next.Status.EvictionsBlocked = blocked
		_ = o.Store(next) // the next reconcile tries again
	}
}

// leader is the operator that holds the lock and has reported on the cluster; nil when there is none.
func (w *world) leader() *operator {
	for _, o := range w.operators {
		if o.alive && o.leads && o.identity == w.api.lock.Holder && o.report.Cluster != nil {
			return o
		}
	}
	return nil
}

// leadersStep is the step at which the leader's last complete reconcile has stopped; zero when none leads.
func (w *world) leadersStep() decide.Step {
	if o := w.leader(); o != nil {
		return o.report.Decision.Step
	}
	return decide.Step{}
}

// Decided implements failover.Scheduler. A mistake in the decisions takes their place here.
func (o *operator) Decided() {
	w := o.world
	o.checkVerdicts()
	if wrong := w.mutation.wrong; wrong != nil {
		o.Decision = wrong(o.Cluster, o.Obs.Seeing(nil), o.Now())
	}
	w.checkWatermarks(o.Decision, o.Cluster, o.Obs.Seeing(nil), o.Now())
}

// AwaitTurn implements failover.Scheduler. There are no other clusters to wait for.
func (o *operator) AwaitTurn(step decide.Step) bool {
	w := o.world
	w.occurs("step", string(step.Kind))
	switch c := step.Choice; step.Kind {
	case decide.StepElect:
		w.say("%s elects epoch %d: %s", o.name, step.Epoch, step.Reason)
		w.occurs("reason", string(step.Reason))
		o.checkElection(step)
	case decide.StepRestore:
		w.say("%s has %s restore the archive", o.name, step.Target)
	case decide.StepCommit:
		w.say("%s commits %s for epoch %d at byte %d (%s, %s)", o.name, c.Name, step.Epoch, c.Offset, c.Standing, c.Proof)
		w.occurs("proof", string(c.Proof))
	case decide.StepHandover:
		o.checkMove(step)
		w.say("%s has the primary hand over to %s: %s", o.name, step.Target, step.Reason)
	default: // the servers' logs show the others
	}
	return true
}

// The world has no use for these parts of failover.Host.

func (o *operator) EndTurn()                           {}
func (o *operator) Elected(decide.Step, string)        {}
func (o *operator) Committed(decide.Step)              {}
func (o *operator) Completed(*v1alpha1.FailoverReport) {}
func (o *operator) HandoverFailed(decide.Step, error)  {}
func (o *operator) FullResync(decide.FollowOrder)      {}
func (o *operator) Failed(string, error)               {}
func (o *operator) Router() failover.Router            { return o }
func (o *operator) RouteReadersFrom(string)            {}
func (o *operator) RouteWriters(string)                {}
func (o *operator) AwaitRoute() (time.Time, error)     { return o.Now(), nil }

func (w *world) server(name string) *server {
	for _, s := range w.servers {
		if s.name == name {
			return s
		}
	}
	panic("no server " + name)
}
