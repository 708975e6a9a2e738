package controllers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// routing is a change under way of where the writers' service leads.
type routing struct {
	to     string // the instance
	slices []client.Object
	done   chan struct{} // closed when what follows is set
	// versions and errs are the results for each slice.
	versions []string
	errs     []error
	at       time.Time
}

// leadWriters points the writers' service at an instance, unless that has been done or is
// under way. It waits for nothing, and reads nothing first.
//
// It is called as soon as it is clear who is going to be the primary: a change takes a while
// to reach all nodes. Until the promotion the instance refuses writes, which tells clients to
// try again, while the old primary may leave them without any answer.
func (p *pass) leadWriters(ctx context.Context, name string) {
	if r := p.memory.routing; r != nil && r.to == name || r == nil && p.timesOfEpoch().routedTo == name {
		return
	}
	_ = p.finishRouting() // to another instance; where the service leads now is what counts
	m, _ := p.obs.Member(name)
	backends := []desired.Backend{p.backend(m, true, false)}
	if old, ok := p.obs.Member(p.proxying()); ok && old.Name != name {
		backends = append(backends, p.backend(old, false, false))
	}
	routes := desired.Route(backends)
	service := desired.ReadWriteName(p.c.Name)
	r := &routing{to: name, done: make(chan struct{})}
	for _, slice := range desired.EndpointSlices(p.accepted(), service, p.serviceSpec(ctx, service).IPFamilies, routes.ReadWrite) {
		r.slices = append(r.slices, slice)
	}
	p.memory.routing = r
	p.sendRouting(ctx, r)
}

// longestProxying is how long an old primary may proxy its clients: three seconds, two more for the busy ones, and
// one until it is told its successor.
const longestProxying = 6 * time.Second

// proxying is the instance that has handed the primary's role over, and may still proxy its clients to the new
// one; empty when there is none.
func (p *pass) proxying() string {
	var name, boot string
	var epoch int64
	if f, last := p.c.Status.Failover, p.c.Status.LastFailover; f != nil {
		name, boot, epoch = f.From, f.FromBootID, f.Epoch
	} else if last != nil && p.Now().Sub(last.CompletedAt.Time) < longestProxying {
		name, boot, epoch = last.From, last.FromBootID, last.Epoch
	}
	m, _ := p.obs.Member(name)
	if y := p.memory.yielded; y == nil || int64(y.Epoch) != epoch-1 || !m.View.Open() || m.View.Status.BootID != boot {
		return ""
	}
	return name
}

// dropForeignRoutes takes the endpoints out of restored slices that are not this cluster's pods. They may be those of
// the original, which has the same password. Pods that were orphaned by an earlier cluster keep their clients.
func (p *pass) dropForeignRoutes(ctx context.Context) error {
	list := &discoveryv1.EndpointSliceList{}
	if err := p.Client.List(ctx, list, of(p.c), client.MatchingLabels{discoveryv1.LabelManagedBy: desired.ManagedBy}); err != nil {
		return fmt.Errorf("list endpoint slices: %w", err)
	}
	for i := range list.Items {
		slice := &list.Items[i]
		if p.c.Status.Epoch > 0 && metav1.IsControlledBy(slice, p.c) {
			continue
		}
		pods, err := p.observer.pods(ctx, p.c)
		if err != nil {
			return err
		}
		own := slice.DeepCopy()
		own.Endpoints = slices.DeleteFunc(own.Endpoints, func(e discoveryv1.Endpoint) bool {
			return e.TargetRef == nil || pods[e.TargetRef.Name] == nil || pods[e.TargetRef.Name].UID != e.TargetRef.UID
		})
		if len(own.Endpoints) == len(slice.Endpoints) {
			continue
		}
		if err := p.Client.Patch(ctx, own, client.MergeFromWithOptions(slice, client.MergeFromWithOptimisticLock{})); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("drop foreign endpoints of %s: %w", slice.Name, err)
		}
	}
	return nil
}

// sendRouting applies the slices in the background. That may outlive the pass, so it has no access to it.
func (r *Reconciler) sendRouting(ctx context.Context, change *routing) {
	r.background.Go(func() {
		defer close(change.done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), routingDeadline) // the next pass may have to wait for it
		defer cancel()
		for _, slice := range change.slices {
			version, err := r.applyNow(ctx, slice)
			change.versions, change.errs = append(change.versions, version), append(change.errs, err)
		}
		change.at = r.Now()
	})
}

// routingDeadline bounds how long a change of the writers' service can hold up a pass.
const routingDeadline = 10 * time.Second

// finishRouting waits for what leadWriters has begun, if anything, and records the result.
func (p *pass) finishRouting() error {
	r := p.memory.routing
	if r == nil {
		return nil
	}
	p.memory.routing = nil
	<-r.done
	times := p.timesOfEpoch()
	times.routedTo = ""
	p.memory.unrouted = errors.Join(r.errs...) != nil
	p.obs.Unrouted = p.memory.unrouted
	for i, slice := range r.slices {
		switch err := r.errs[i]; {
		case refusedForGood(err):
			// The primary stays the primary even if clients cannot be routed to it.
			p.problem(v1alpha1.ReasonObjectRefused, "the API server refuses to lead service %s to %s: %v", desired.ReadWriteName(p.c.Name), r.to, err)
		case err != nil:
			return fmt.Errorf("route %s to %s: %w", desired.ReadWriteName(p.c.Name), r.to, err)
		default:
			if asked, err := json.Marshal(slice); err == nil {
				p.memory.applied["EndpointSlice/"+slice.GetName()] = appliedObject{asked: digest(asked), version: r.versions[i]}
			}
		}
	}
	times.routed, times.routedTo = r.at, r.to
	return nil
}

// routeKept is how long services lead to a primary whose pod is gone. If the slice were
// emptied and then filled a moment later, the new address would reach the nodes a second
// or two later than in one write. After a while, though, another pod may get the old
// address.
const routeKept = 10 * time.Second

// keepRoutes reports whether to leave the services as they are, because a change of
// primary is under way or about to begin: the old primary refuses writes or is gone, and
// one write points the service at the new one when it is committed.
func (p *pass) keepRoutes() bool {
	primary := p.c.Status.Primary
	if f := p.c.Status.Failover; f.Electing() {
		primary = f.From
	}
	if m, _ := p.obs.Member(primary); m.Pod.IP != "" {
		p.memory.addressLost = time.Time{}
		return p.c.Status.Failover != nil
	}
	if p.memory.addressLost.IsZero() {
		p.memory.addressLost = p.Now()
	}
	return p.Now().Sub(p.memory.addressLost) < routeKept
}

// syncRoutes points all services where they should lead. Before the first election
// there is nothing to lead to.
func (p *pass) syncRoutes(ctx context.Context) error {
	if p.c.Status.Epoch == 0 || p.keepRoutes() {
		return nil
	}
	serving := decide.Serving(p.c, p.obs, p.observedAt())
	var backends []desired.Backend
	for _, m := range p.obs.Members {
		primary := m.Name == p.c.Status.Primary
		backends = append(backends, p.backend(m, primary, !primary && p.memory.readable.keeps(m, slices.Contains(serving, m.Name), p.Now())))
	}
	routes := desired.Route(backends)
	var failures []error
	lead := map[string][]desired.Backend{desired.ReadWriteName(p.c.Name): routes.ReadWrite}
	if p.c.Status.Failover == nil { // during one, readers go on with the replicas
		lead[desired.ReadOnlyName(p.c.Name)], lead[desired.ReadName(p.c.Name)] = routes.ReadOnly, routes.Read
	}
	for name, to := range lead {
		failed, refused := len(failures), len(p.problems)
		service := p.serviceSpec(ctx, name)
		for _, slice := range desired.EndpointSlices(p.accepted(), name, service.IPFamilies, to) {
			desired.HintZones(slice, service)
			failures = append(failures, p.apply(ctx, slice))
		}
		if name == desired.ReadWriteName(p.c.Name) {
			p.memory.unrouted = len(p.problems) > refused || errors.Join(failures[failed:]...) != nil
			p.obs.Unrouted = p.memory.unrouted
		}
	}
	return errors.Join(failures...)
}

// readable are the replicas to which the readers' services lead, by their names.
type readable map[string]servedBy

type servedBy struct {
	boot   string    // of the process that served last
	lostAt time.Time // when it was first seen not to serve any more; zero while it does
}

// lostLinkKept is how long readers are led to a replica that has lost its link. It says so at once, often before
// the operator knows that the primary was killed. A kube-proxy takes changes in once a second by default, so the
// writers would have to wait if the readers' services changed first. After a failover, most replicas have a new
// link within that time.
const lostLinkKept = 2 * time.Second

// keeps reports whether to lead readers to a replica, which serves or does not at this moment.
func (r readable) keeps(m decide.Member, serves bool, now time.Time) bool {
	if !m.View.Open() || m.Pod.Deleting {
		return false
	}
	boot := m.View.Status.BootID
	last := r[m.Name]
	switch {
	case serves:
		last = servedBy{boot: boot}
	case last.boot != boot:
		return false
	case last.lostAt.IsZero():
		last.lostAt = now
	}
	r[m.Name] = last
	return serves || now.Sub(last.lostAt) < lostLinkKept
}

func (p *pass) backend(m decide.Member, primary, readyReplica bool) desired.Backend {
	b := desired.Backend{Instance: m.Name, PodUID: types.UID(m.Pod.UID), Node: m.Pod.Node, Zone: m.Pod.Zone, Primary: primary, ReadyReplica: readyReplica}
	b.Terminating = !primary && m.Name == p.proxying()
	addresses := []string{m.Pod.IP}
	if pod := p.objects.pods[m.Name]; pod != nil && len(pod.Status.PodIPs) > 0 { // the first one is the same
		addresses = nil
		for _, one := range pod.Status.PodIPs {
			addresses = append(addresses, one.IP)
		}
	}
	for _, text := range addresses {
		if address, err := netip.ParseAddr(text); err == nil { // what is no address gets no clients
			b.Addresses = append(b.Addresses, address)
		}
	}
	return b
}

// serviceSpec is a service as it is stored, with the defaults of the API server and the changes of others.
func (p *pass) serviceSpec(ctx context.Context, name string) corev1.ServiceSpec {
	service := &corev1.Service{}
	if err := p.Client.Get(ctx, types.NamespacedName{Namespace: p.c.Namespace, Name: name}, service); err != nil {
		return corev1.ServiceSpec{} // then it has the default address family, and the next reconcile knows
	}
	return service.Spec
}
