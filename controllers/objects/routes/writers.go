package routes

import (
	"context"
	"errors"
	"fmt"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/owned"
)

// routing is a change under way of where the writers' Service leads.
type routing struct {
	to   string        // the instance
	done chan struct{} // closed when what follows is set
	// written are the slices that were applied, with their resource versions.
	written map[*discoveryv1.EndpointSlice]string
	err     error
	at      time.Time
}

// routingTimeout bounds how long a change of the writers' Service can hold up a reconcile.
const routingTimeout = 10 * time.Second

// Lead points the writers' Service at an instance, unless that has been done or is under way. It waits for nothing.
//
// After a crash it is called as soon as it is clear who is going to be the primary: a change takes a while
// to reach all nodes. Until the promotion the instance refuses writes, which tells clients to
// try again, while the old primary may leave them without any answer.
func (k Keeper) Lead(ctx context.Context, name string) {
	if k.leadsTo() == name {
		return
	}
	_, _ = k.Await() // to another instance; where the Service leads now is what counts
	m, _ := k.Obs.Member(name)
	backends := []desired.Backend{k.backend(m, true, false)}
	if old, ok := k.Obs.Member(k.Proxying()); ok && old.Name != name {
		backends = append(backends, k.backend(old, false, false))
	}
	r := &routing{to: name, done: make(chan struct{}), written: map[*discoveryv1.EndpointSlice]string{}}
	k.Memory.pending = r
	writer, c, now := k.Writer(), k.Accepted(), k.Now // the write may outlive the reconcile, so it has no access to the scope
	k.Background.Go(func() {
		defer close(r.done)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), routingTimeout)
		defer cancel()
		r.err = r.write(ctx, writer, c, desired.ReadWriteName(c.Name), desired.Route(backends).ReadWrite)
		r.at = now()
	})
}

// leadsTo is the instance that Lead has been called for in this epoch; empty when there is none, or when that failed.
func (k Keeper) leadsTo() string {
	switch m := k.Memory; {
	case m.pending != nil:
		return m.pending.to
	case m.last.epoch == k.Cluster.Status.Epoch:
		return m.last.to
	}
	return ""
}

// write applies the slices without reading them. The cluster's own Service is in the cache, so that costs no request.
func (r *routing) write(
	ctx context.Context, writer owned.Writer, c *v1alpha1.LockstepCluster, name string, backends []desired.Backend,
) error {
	service, err := ownService(ctx, writer, client.ObjectKey{Namespace: c.Namespace, Name: name})
	if err != nil {
		return err
	}
	var failures []error
	for _, slice := range desired.EndpointSlices(c, name, service.IPFamilies, backends) {
		if name != desired.ReadWriteName(c.Name) {
			desired.HintZones(slice, service)
		}
		version, err := owned.Put(ctx, writer.Client, slice)
		if err != nil {
			failures = append(failures, fmt.Errorf("point Service %s at %s: %w", name, r.to, err))
			continue
		}
		r.written[slice] = version
	}
	return errors.Join(failures...)
}

// Await waits for what Lead has begun, if anything. It returns when Lead last ended in this epoch; zero when it has
// not. A lasting refusal is a problem and no error: the primary stays the primary even if clients cannot reach it.
func (k Keeper) Await() (time.Time, error) {
	m := k.Memory
	if m.last.epoch != k.Cluster.Status.Epoch {
		m.last.epoch, m.last.to, m.last.at = k.Cluster.Status.Epoch, "", time.Time{}
	}
	r := m.pending
	if r == nil {
		return m.last.at, nil
	}
	m.pending, m.last.to = nil, ""
	<-r.done
	m.unrouted = r.err != nil
	for slice, version := range r.written {
		k.Applied.Note("EndpointSlice", slice, version)
	}
	if err := k.Lasting(r.err); err != nil {
		return m.last.at, err
	}
	m.last.to, m.last.at = r.to, r.at
	return r.at, nil
}

// proxyingMargin is how long after the routing delay an old primary may still proxy its clients: two seconds for the busy ones,
// and one until it is told its successor.
const proxyingMargin = 3 * time.Second

// Proxying is the instance that has handed the primary's role over, and may still proxy its clients to the new
// one; empty when there is none.
func (k Keeper) Proxying() string {
	var name, boot string
	longestProxying := max(k.Obs.RoutingDelay, instance.LeastRoutingDelay) + proxyingMargin
	if f, last := k.Cluster.Status.Failover, k.Cluster.Status.LastFailover; f != nil {
		name, boot = f.From, f.FromBootID
	} else if last != nil && k.Now().Sub(last.CompletedAt.Time) < longestProxying {
		name, boot = last.From, last.FromBootID
	}
	m, _ := k.Obs.Member(name)
	if !k.wasPlanned() || !m.View.Open() || m.View.Status.BootID != boot {
		return ""
	}
	return name
}

// wasPlanned reports whether the old primary has handed over in the present or the last change of primary. A drain may have
// ended the operator that asked for that.
func (k Keeper) wasPlanned() bool {
	if y := k.Obs.Yielded; y != nil && int64(y.Epoch) == k.Cluster.Status.Epoch-1 {
		return true
	}
	if f := k.Cluster.Status.Failover; f != nil {
		return decide.IsPlanned(f.Reason)
	}
	return k.Cluster.Status.LastFailover != nil && decide.IsPlanned(k.Cluster.Status.LastFailover.Reason)
}
