package sizingsim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/inplace"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/controllers/objects/volumes"
)

var errReconcile = errors.New("a reconcile fails")

// operator is what the operator's process keeps between reconciles.
type operator struct {
	refusals growth.Refusals
	wanted   pods.Wanted
	// storeFailures is how many of a hundred writes of the status fail.
	storeFailures int
}

// pass is one reconcile.
type pass struct {
	*scope.Scope
	world   *world
	claims  map[string]volumes.Known
	changes map[string]inplace.Change
	plan    *growth.Plan
}

type noEvents struct{}

func (noEvents) Eventf(_, _ runtime.Object, _, _, _, _ string, _ ...any) {}

// reconcile follows pass.run and pass.keepUp of package controllers.
func (o *operator) reconcile(w *world) {
	ctx, api := context.Background(), apiServer{world: w}
	p := &pass{world: w, Scope: &scope.Scope{Client: api, Live: api, Events: noEvents{}, Now: func() time.Time { return w.now }}}
	p.Cluster = w.cluster
	if err := p.observe(ctx); err != nil {
		w.fail(errReconcile, "%v", err)
		return
	}
	if p.elect() {
		return
	}
	sizeWasStored := equality.Semantic.DeepEqual(&w.cluster.Status.Size, &p.plan.Size)
	sizeIsStored := sizeWasStored || p.storeSize()
	keeper := pods.Keeper{Scope: p.Scope, Sizer: p.plan}
	var err error
	if !lifecycle.Paused(p.Cluster) {
		err = volumes.Keeper{Scope: p.Scope, Claims: p.claims, Size: p.plan, Refusals: &o.refusals}.Ensure(ctx)
		if sizeIsStored {
			err = errors.Join(err, keeper.UpdateInPlace(ctx, p.changes), p.plan.ResizePods(ctx, keeper, oneByOne))
		}
		p.Decision.CreatePods = p.missingPods()
		err = errors.Join(err, keeper.Create(ctx))
		if sizeWasStored {
			err = errors.Join(err, p.deletePod(ctx, keeper))
		}
	}
	p.spreadConfig()
	p.report()
	if err != nil {
		w.fail(errReconcile, "%v", err)
	}
}

// oneByOne takes the place of growth.SideBySide, so that a seed repeats.
func oneByOne(requests []func() error) (err error) {
	for _, request := range requests {
		err = errors.Join(err, request())
	}
	return err
}

// observe follows observer.observe of package controllers.
func (p *pass) observe(ctx context.Context) (err error) {
	w, c := p.world, p.Cluster
	var names []string
	p.Pods, p.changes = map[string]*corev1.Pod{}, map[string]inplace.Change{}
	for _, i := range w.instances {
		leftBehind := desired.BeforeFirstPrimary(c) && capacityOf(i) > 0
		if slices.Contains(w.wanted(), i) || i.pod != nil || leftBehind {
			names = append(names, i.name)
		}
		if i.pod != nil {
			p.Pods[i.name] = i.pod.DeepCopy()
		}
	}
	if p.claims, err = volumes.Find(ctx, p.Client, p.Live, c, names, true); err != nil {
		return err
	}
	p.Obs.At = w.now
	for _, name := range names {
		i := w.instance(name)
		m := decide.Member{Name: name, Wanted: slices.Contains(w.wanted(), i), View: w.view(i)}
		m.Claim = volumes.State(c, name, p.claims[name])
		if m.Pod, err = pods.Facts(ctx, p.Client, c, name, p.Pods[name], p.claims[name].Claim, w.now); err != nil {
			return err
		}
		p.Obs.Members = append(p.Obs.Members, m)
	}
	seen := growth.Seen{Obs: p.Obs, Pods: p.Pods, Claims: volumes.Existing(p.claims), Refusals: &w.operator.refusals, Now: w.now}
	p.plan = growth.Decide(c, seen)
	for n := range p.Obs.Members {
		m := &p.Obs.Members[n]
		pod := p.Pods[m.Name]
		if pod == nil || lifecycle.Paused(c) {
			continue
		}
		change := inplace.Plan(p.plan.Cluster, pod, w.operator.wanted.Get(p.plan.Cluster, m.Name, desired.PodInputs{}), *m, w.now)
		if change, err = p.plan.Restrain(ctx, p.Client, change); err != nil {
			return err
		}
		m.Pod.Outdated = m.Pod.Outdated || change.Replace
		m.Pod.Resizing, m.Pod.Reconfiguring = change.Resize || change.Resizing, change.Reconfiguring
		p.changes[m.Name] = change
	}
	p.plan.Amend(&p.Obs, p.changes)
	return nil
}

// change stores a new version of the cluster.
func (w *world) change(edit func(*v1alpha1.LockstepCluster)) {
	w.uids++
	w.cluster = w.cluster.DeepCopy()
	w.cluster.ResourceVersion = fmt.Sprint(w.uids)
	edit(w.cluster)
}

func (p *pass) storeSize() bool {
	w, before, next := p.world, p.Cluster.Status.Size, p.plan.Size
	w.busy = true
	if w.rng.IntN(100) < w.operator.storeFailures {
		return false
	}
	w.change(func(c *v1alpha1.LockstepCluster) { c.Status.Size = next })
	p.Cluster = w.cluster
	w.tell("the size is stored: %s", describe(next))
	w.checkStored(before)
	return true
}

func describe(size v1alpha1.SizeStatus) string {
	return fmt.Sprintf("target %s, reached %s, restore %s, held %t, outage %v, base %q",
		spell(size.TargetBytes), spell(size.ReachedBytes), spell(size.RestoreBytes), size.Held, size.Outage, size.AwaitedBase)
}

// elect chooses a primary if there is none, and reports whether it has. The first election waits for every volume that
// may hold data. Later ones need a majority.
func (p *pass) elect() bool {
	w := p.world
	if w.primary() != nil || p.Obs.Size.AwaitsRoom != "" {
		return false
	}
	first := desired.BeforeFirstPrimary(p.Cluster)
	up := slices.DeleteFunc(slices.Clone(w.wanted()), func(i *replica) bool { return !w.isUp(i) })
	awaited := slices.ContainsFunc(p.Obs.Members, func(m decide.Member) bool {
		mayHoldData := m.Claim == decide.ClaimBound || m.Claim == decide.ClaimPrepared || desired.BeginsWithCopy(p.Cluster, m.Name)
		return first && mayHoldData && !w.isUp(w.instance(m.Name))
	})
	if awaited || 2*len(up) <= len(w.wanted()) {
		return false
	}
	chosen := up[0]
	w.tell("%s is elected with %s", chosen.name, spell(chosen.disk.data))
	p.spreadConfig()
	if first {
		w.checkFirstPrimary(chosen)
	}
	w.change(func(c *v1alpha1.LockstepCluster) {
		c.Status.Epoch++
		c.Status.Primary, c.Status.PrimaryInstanceID, c.Status.PrimaryBootID = chosen.name, chosen.name, string(chosen.pod.UID)
		c.Status.ReplicationID = "history"
	})
	return true
}

func (p *pass) hasToRun(m decide.Member) bool {
	stopped := lifecycle.Stored(p.Cluster).Intent(m.Name, true) == lifecycle.Stop
	return (m.Wanted || desired.BeforeFirstPrimary(p.Cluster)) && !stopped
}

func (p *pass) missingPods() (names []string) {
	for _, m := range p.Obs.Members {
		if m.Pod.State == decide.PodMissing && p.hasToRun(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// deletePod deletes at most one pod. An outdated pod that works goes only while all others work.
func (p *pass) deletePod(ctx context.Context, keeper pods.Keeper) error {
	w := p.world
	for _, m := range slices.Backward(p.Obs.Members) {
		broken := m.Pod.State == decide.PodPending || m.Pod.Trouble != ""
		replace := m.Pod.Outdated && (broken || w.allUp())
		if m.Pod.State == decide.PodMissing || m.Pod.NodeLost || (p.hasToRun(m) && !replace) {
			continue
		}
		if p.hasToRun(m) {
			if accepted, err := keeper.DryRun(ctx, m.Name); !accepted {
				return err
			}
		}
		_, err := keeper.Delete(ctx, decide.PodDeletion{Name: m.Name, UID: m.Pod.UID})
		return err
	}
	return nil
}

// spreadConfig follows pass.tellConfig of package controllers.
func (p *pass) spreadConfig() {
	for _, i := range p.world.instances {
		if !p.world.isUp(i) {
			continue
		}
		if file := desired.DeclaredConfig(p.Pods[i.name]); file != "" {
			p.world.configure(i, file)
			i.process.reachable = p.plan.ReachableMaxMemory()
		}
	}
}

// report writes the parts of the status that sizing reads or writes. No pod depends on them, so the version stays.
func (p *pass) report() {
	var problems []stall.Problem
	for _, problem := range p.Problems {
		problems = append(problems, stall.New(problem.Reason, problem.Message))
	}
	next := p.Cluster.DeepCopy()
	next.Status.Problems = stall.Judge(problems, next.Status.Problems, next.Generation, p.Now()).Records
	p.plan.Report(next)
	p.world.cluster = next
}
