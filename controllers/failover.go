package controllers

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// settle has the driver take the steps about the primary.
func (p *pass) settle(ctx context.Context) error {
	defer p.announceElection()
	defer p.schedule.EndElection(p.Key) // one that waits for a lease holds nobody up
	return p.driver(ctx).Settle()
}

// host implements failover.Host, whose interfaces document its methods. It carries out what the driver says, and
// decides nothing that a guarantee depends on: the simulation has another host.
type host struct {
	*pass
	ctx context.Context
}

func (h host) Now() time.Time { return h.Scope.Now() }

func (h host) Views(epoch uint64) map[string]decide.View { return h.Fleet.Views(h.Key, epoch) }

func (h host) Note(name string, change func(*failover.Contact)) {
	contacts{h.Fleet, h.Key}.Note(name, change)
}

func (h host) Ask(name string, request failover.Request, timeout time.Duration) (*instance.Status, error) {
	return h.askWithin(h.ctx, h.Key, name, request, timeout)
}

func (h host) Broadcast(
	request failover.Request, names, awaited []string, timeout time.Duration, enough func(map[string]decide.View) bool,
) {
	// The requests may outlive the pass, so they have no access to it.
	r, key, ctx := h.Reconciler, h.Key, context.WithoutCancel(h.ctx)
	var pending sync.WaitGroup
	for _, name := range names {
		waits := slices.Contains(awaited, name)
		if waits {
			pending.Add(1)
		}
		r.background.Go(func() {
			_, _ = r.askWithin(ctx, key, name, request, timeout) // the views show the answer
			if waits {
				pending.Done()
			}
		})
	}
	answered := make(chan struct{})
	r.background.Go(func() {
		pending.Wait()
		close(answered)
	})
	h.Fleet.Await(key, answered, enough)
}

func (h host) Concurrently(n int, f func(int)) {
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { f(i) })
	}
	wg.Wait()
}

func (h host) Prepare(name string) error {
	if err := h.tellUsers(h.ctx, name); err != nil {
		return err
	}
	return h.tellConfig(h.ctx, name)
}

func (h host) Lock() failover.Lock { return h.Leadership.current() }

func (h host) Grants() failover.Grants { return h.Leases.grants(h.Key) }

func (h host) Assign(a decide.LeaseAssignment) { h.Leases.Assign(h.Key, a) }

func (h host) Revoke() { h.Leases.Revoke(h.Key) }

func (h host) GrantFirst(epoch uint64, heardAt time.Time) bool {
	return h.Leases.Note(h.Key, epoch, heardAt)
}

func (h host) Observe() (decide.Observation, error) {
	began := h.Now()
	h.Fleet.awaitVerdicts(h.ctx, h.Key, began)
	obs, objects, err := h.observer.observeAsOf(h.ctx, h.Cluster, began)
	if err != nil {
		return obs, err
	}
	obs.TooOld = decide.TooOld(h.Cluster, obs.Members)
	if err := h.awaitTurn(h.ctx, &obs); err != nil {
		return obs, err
	}
	h.objects, h.Pods = objects, objects.pods
	obs.Self.Ending, obs.RoutingDelay = h.schedule.Draining(), h.RoutingDelay
	obs.Certificates, obs.Users, obs.Unrouted = h.memory.certificates.Shown(), h.memory.users.Users(), h.memory.routes.Unrouted()
	obs.Vacancies, err = surveyOf(h.pass).vacancies(h.ctx, obs)
	return obs, err
}

func (h host) Store(next *v1alpha1.LockstepCluster) error { return h.status().Store(h.ctx, next) }

func (h host) StoreStep(next *v1alpha1.LockstepCluster) error {
	return h.status().StoreStep(h.ctx, next)
}

func (h host) ReadLive() (*v1alpha1.LockstepCluster, error) {
	live := &v1alpha1.LockstepCluster{}
	return live, h.Live.Get(h.ctx, h.Key, live)
}

func (h host) HasNoNode(name, uid string) (bool, error) {
	pod := &corev1.Pod{}
	err := h.Live.Get(h.ctx, client.ObjectKey{Namespace: h.Key.Namespace, Name: name}, pod)
	return err == nil && string(pod.UID) == uid && pod.Spec.NodeName == "", client.IgnoreNotFound(err)
}

func (h host) Origin() (*instance.Origin, error) { return h.origin(h.ctx) }

func (h host) Router() failover.Router { return h.routes().Router(h.ctx) }

// MayReplace keeps a pod whose successor could not be created, could not start, or might lock a user out. The volume
// of a pod in back-off keeps the users.
func (h host) MayReplace(d decide.PodDeletion) (bool, error) {
	if d.Reason == decide.DeleteRebuilt && !h.volumes().DryRun(h.ctx, d.Name) {
		return false, nil
	}
	config := h.observer.wanted.Objects(h.Scope).ConfigMap
	mountable := h.Applied.Has("ConfigMap", config) && h.memory.certificates.Serves(h.Cluster.Spec.ClientTLS())
	if !mountable || (d.Reason == decide.DeleteOutdated && !h.users().DecidedOnPresent()) {
		return false, nil
	}
	return h.pods().DryRun(h.ctx, d.Name)
}

func (h host) DeletePod(d decide.PodDeletion) (bool, error) { return h.pods().Delete(h.ctx, d) }

func (h host) DeleteClaim(name string) error {
	if err := h.volumes().Discard(h.ctx, name); err != nil {
		return err
	}
	return h.answerResync(h.ctx, name)
}

func (h host) Decided() { h.schedule.NoteFailover(h.Key, h.FailingOver(), h.Now()) }

func (h host) AwaitTurn(step decide.Step) bool {
	// A confirmation is no change yet: the primary may turn out to be well.
	if step.Kind != decide.StepConfirm && !h.schedule.BeginChange(h.Key, step.Plans()) {
		return false // this operator was told to end meanwhile, and decides otherwise now
	}
	if step.Kind == decide.StepElect && step.Replaces(h.Cluster) && !h.handedOver(step) && h.schedule.BeginElection(h.ctx, h.Key) {
		return false // the primary may be back by now
	}
	log.FromContext(h.ctx).V(1).Info("step", "kind", step.Kind, "epoch", step.Epoch, "names", step.Names)
	return true
}

// handedOver reports whether an election belongs to a planned change, whose pause of writes has a bound.
func (h host) handedOver(step decide.Step) bool {
	m, _ := h.Obs.Member(h.Cluster.Status.Primary)
	return step.Reason == v1alpha1.FailoverCutover || (m.View.Status != nil && m.View.Status.Writes == instance.WritesFenced)
}

func (h host) EndTurn() {
	h.schedule.EndElection(h.Key)
	primary, _ := h.Obs.Member(h.Cluster.Status.Primary)
	if servesAlone(primary.View.Status) {
		h.schedule.YieldToElections(h.ctx)
	}
	h.announceElection()
}

// servesAlone reports whether the new primary takes writes before its replicas follow it.
func servesAlone(st *instance.Status) bool {
	return st.Writes == instance.WritesAllowed && st.Refusal == nil && (st.Sync == nil || st.Sync.Replicas == 0)
}

func (h host) Elected(step decide.Step, from string) {
	if from != "" {
		h.announceElection() // an earlier one has come to nothing
		h.election = fmt.Sprintf("%s is to be replaced (%s): epoch %d begins", from, step.Reason, step.Epoch)
	}
	log.FromContext(h.ctx).Info("election", "epoch", step.Epoch, "reason", step.Reason, "from", from)
}

func (h host) Committed(step decide.Step) {
	log.FromContext(h.ctx).Info("committed", "epoch", step.Epoch, "primary", step.Choice.Name,
		"offset", step.Choice.Offset, "standing", step.Choice.Standing, "oldPrimaryEnded", step.Choice.Proof)
}

func (h host) Completed(report *v1alpha1.FailoverReport) { h.announceFailover(h.ctx, report) }

func (h host) HandoverFailed(step decide.Step, err error) {
	h.Warn("HandoverFailed", "Handover", "%s could not hand over to %s; it still accepts writes, and the operator retries: %v", h.Cluster.Status.Primary, step.Target, err)
}

func (h host) FullResync(order decide.FollowOrder) { h.announceFullCopy(order) }

func (h host) Failed(action string, err error) {
	log.FromContext(h.ctx).Info("could not "+action, "error", err.Error())
}
