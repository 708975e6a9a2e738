// Package routes points a cluster's Services at the instances with the right role, by writing their EndpointSlices.
//
//	writers.go    the writers' Service during a change of primary, without waiting for anything
//	routes.go     all Services, afterwards; readers.go: which replicas get readers
//	selectors.go  keeps Kubernetes from leading clients elsewhere
//
// A Service of somebody else gets no EndpointSlice. A Memory belongs to its cluster's reconcile.
package routes

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
	"github.com/lockstep-db/lockstep/controllers/objects/pods"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// Memory is what outlasts a reconcile. The zero value is ready for use.
type Memory struct {
	pending *routing // under way; nil when there is none
	// last is the last change of the writers' Service by Lead that has been awaited.
	last struct {
		epoch int64
		to    string // empty when it failed
		at    time.Time
	}
	readable readable
	// addressLost is since when the primary's pod has had no address; zero while it has.
	addressLost time.Time
	unrouted    bool
}

// Unrouted reports whether the last attempt to point the writers' Service at the primary has failed.
func (m *Memory) Unrouted() bool { return m.unrouted }

// Keeper keeps the routes of one cluster, for one reconcile.
type Keeper struct {
	*scope.Scope
	Memory *Memory
	// Background counts the writes that outlive the reconcile.
	Background *sync.WaitGroup
}

// Sync points all Services where they should lead. Before the first election there is nothing to lead to.
func (k Keeper) Sync(ctx context.Context) error {
	if k.Cluster.Status.Epoch == 0 || k.keepRoutes() {
		return nil
	}
	if k.Memory.readable == nil {
		k.Memory.readable = readable{}
	}
	serving := slices.Concat(decide.Serving(k.Cluster, k.Obs, k.Now()), k.Decision.Current)
	var backends []desired.Backend
	for _, m := range k.Obs.Members {
		primary := m.Name == k.Cluster.Status.Primary
		excluded := m.View.Status != nil && k.Cluster.Status.Consistency.Excludes(m.View.Status.InstanceID)
		closesClients := m.Name == k.Proxying() // it cannot tell readers from writers that came late
		readable := !primary && !excluded && k.Memory.readable.keeps(m, slices.Contains(serving, m.Name), k.lagOf(m), k.Now())
		backends = append(backends, k.backend(m, primary, readable && !closesClients))
	}
	routes := desired.Route(backends)
	routed, err := k.route(ctx, desired.ReadWriteName(k.Cluster.Name), routes.ReadWrite)
	k.Memory.unrouted = !routed
	if k.Cluster.Status.Failover != nil { // readers go on with the replicas
		return err
	}
	_, readOnly := k.route(ctx, desired.ReadOnlyName(k.Cluster.Name), routes.ReadOnly)
	_, read := k.route(ctx, desired.ReadName(k.Cluster.Name), routes.Read)
	return errors.Join(err, readOnly, read)
}

// route points one Service at backends, and reports whether it leads there now.
func (k Keeper) route(ctx context.Context, name string, backends []desired.Backend) (bool, error) {
	service, err := ownService(ctx, k.Writer(), client.ObjectKey{Namespace: k.Cluster.Namespace, Name: name})
	if _, foreign := errors.AsType[*owned.NotOurs](err); foreign {
		return false, errors.Join(k.Lasting(err), k.withdraw(ctx, name))
	}
	if err != nil {
		return false, err
	}
	routed := true
	var failures []error
	for _, slice := range desired.EndpointSlices(k.Accepted(), name, service.IPFamilies, backends) {
		desired.HintZones(slice, service)
		err := k.Writer().Apply(ctx, slice)
		routed = routed && err == nil
		failures = append(failures, k.Lasting(err))
	}
	return routed, errors.Join(failures...)
}

// ownService is the spec of a Service as it is stored, with the defaults of the API server and the changes of others.
// It is zero when there is none yet: that has the default address family. The error is *owned.NotOurs for a Service
// of somebody else, whose clients must not be led to this cluster.
func ownService(ctx context.Context, writer owned.Writer, key client.ObjectKey) (corev1.ServiceSpec, error) {
	service := &corev1.Service{}
	switch err := writer.Find(ctx, key, service); {
	case apierrors.IsNotFound(err):
		return corev1.ServiceSpec{}, nil
	case err != nil:
		return corev1.ServiceSpec{}, fmt.Errorf("get Service %s: %w", key.Name, err)
	}
	return service.Spec, writer.Check("Service", service)
}

// withdraw deletes the cluster's EndpointSlices for a Service that somebody else has put in the place of its own.
func (k Keeper) withdraw(ctx context.Context, service string) error {
	list := &discoveryv1.EndpointSliceList{}
	labels := client.MatchingLabels{discoveryv1.LabelServiceName: service, discoveryv1.LabelManagedBy: desired.ManagedBy}
	if err := k.Client.List(ctx, list, scope.Of(k.Cluster), labels); err != nil {
		return fmt.Errorf("list endpoint slices: %w", err)
	}
	for i := range list.Items {
		if slice := &list.Items[i]; desired.Owns(k.Cluster, slice) {
			if err := k.remove(ctx, slice); err != nil {
				return fmt.Errorf("delete EndpointSlice %s: %w", slice.Name, err)
			}
		}
	}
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
func (k Keeper) keepRoutes() bool {
	primary := k.Cluster.Status.Primary
	if f := k.Cluster.Status.Failover; f.Electing() {
		primary = f.From
	}
	if m, _ := k.Obs.Member(primary); m.Pod.IP != "" {
		k.Memory.addressLost = time.Time{}
		return k.Cluster.Status.Failover != nil
	}
	if k.Memory.addressLost.IsZero() {
		k.Memory.addressLost = k.Now()
	}
	return k.Now().Sub(k.Memory.addressLost) < routeKept
}

// DropForeign takes the endpoints out of restored slices that are not this cluster's pods. They may be those of
// the original, which has the same password. Pods that were orphaned by an earlier cluster keep their clients.
func (k Keeper) DropForeign(ctx context.Context) error {
	list := &discoveryv1.EndpointSliceList{}
	if err := k.Client.List(ctx, list, scope.Of(k.Cluster), client.MatchingLabels{discoveryv1.LabelManagedBy: desired.ManagedBy}); err != nil {
		return fmt.Errorf("list endpoint slices: %w", err)
	}
	for i := range list.Items {
		slice := &list.Items[i]
		if k.Cluster.Status.Epoch > 0 && metav1.IsControlledBy(slice, k.Cluster) {
			continue
		}
		present, err := pods.List(ctx, k.Client, k.Cluster)
		if err != nil {
			return err
		}
		own := slice.DeepCopy()
		own.Endpoints = slices.DeleteFunc(own.Endpoints, func(e discoveryv1.Endpoint) bool {
			return e.TargetRef == nil || present[e.TargetRef.Name] == nil || present[e.TargetRef.Name].UID != e.TargetRef.UID
		})
		if len(own.Endpoints) == len(slice.Endpoints) {
			continue
		}
		if err := k.Client.Patch(ctx, own, client.MergeFromWithOptions(slice, client.MergeFromWithOptimisticLock{})); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("drop foreign endpoints of %s: %w", slice.Name, err)
		}
	}
	return nil
}

func (k Keeper) backend(m decide.Member, primary, readyReplica bool) desired.Backend {
	b := desired.Backend{Instance: m.Name, PodUID: types.UID(m.Pod.UID), Node: m.Pod.Node, Zone: m.Pod.Zone, Primary: primary, ReadyReplica: readyReplica}
	b.Terminating = !primary && m.Name == k.Proxying()
	addresses := []string{m.Pod.IP}
	if pod := k.Pods[m.Name]; pod != nil && len(pod.Status.PodIPs) > 0 { // the first one is the same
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
