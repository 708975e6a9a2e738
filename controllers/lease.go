package controllers

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// LeaseKeeper renews the leases of primaries, each every quarter of its duration,
// in parallel to the reconciles: a slow reconcile must not cost a primary its
// lease. It pauses while a primary's replicas keep the lease: see decide.LeaseAssignment.Due.
//
// Package failover says whether a renewal may be sent. After Revoke has returned, none begins; GrantedFrom
// includes those that began before.
type LeaseKeeper struct {
	fleet      *Fleet      // fixed
	leadership *Leadership // fixed

	mu      sync.Mutex // guards what follows
	running context.Context
	leases  map[types.NamespacedName]*keptLease
	wg      sync.WaitGroup
}

// keptLease holds the grants to one cluster's primaries, guarded by the LeaseKeeper's mutex.
type keptLease struct {
	failover.Grants
	stop context.CancelFunc // of the goroutine that renews; nil while none runs
}

// NewLeaseKeeper renews nothing yet.
func NewLeaseKeeper(fleet *Fleet, leadership *Leadership) *LeaseKeeper {
	return &LeaseKeeper{fleet: fleet, leadership: leadership, leases: map[types.NamespacedName]*keptLease{}}
}

// Start keeps the assigned leases until the context ends, and returns when the last
// renewal has ended.
func (k *LeaseKeeper) Start(ctx context.Context) error {
	k.mu.Lock()
	k.running = ctx
	k.mu.Unlock()
	<-ctx.Done()
	k.mu.Lock()
	k.running = nil // so no renewal begins while it waits
	k.mu.Unlock()
	k.wg.Wait()
	return nil
}

// NeedLeaderElection makes only the leader grant leases.
func (k *LeaseKeeper) NeedLeaderElection() bool { return true }

// Assign sets the lease to renew from now on.
func (k *LeaseKeeper) Assign(cluster types.NamespacedName, a decide.LeaseAssignment) {
	k.mu.Lock()
	defer k.mu.Unlock()
	l := k.of(cluster)
	if present, renewing := l.Assigned(); renewing && present == a && l.stop != nil {
		return
	}
	k.halt(l)
	l.Assign(a)
	if _, renewing := l.Assigned(); !renewing || k.running == nil {
		return
	}
	ctx, stop := context.WithCancel(k.running)
	l.stop = stop
	k.wg.Go(func() { k.keep(ctx, cluster, a) })
}

// Revoke ends the renewals. What was granted stays known.
func (k *LeaseKeeper) Revoke(cluster types.NamespacedName) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if l := k.leases[cluster]; l != nil {
		l.Revoke()
		k.halt(l)
	}
}

// assigned reports whether a lease of the cluster is renewed when it has to be.
func (k *LeaseKeeper) assigned(cluster types.NamespacedName) bool {
	_, renewing := k.grants(cluster).Assigned()
	return renewing
}

// Forget is for a cluster that is gone.
func (k *LeaseKeeper) Forget(cluster types.NamespacedName) {
	k.Revoke(cluster)
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.leases, cluster)
}

// GrantedFrom is when the newest status arrived on which a grant to the present or
// the last primary is based; zero when there is none.
func (k *LeaseKeeper) GrantedFrom(cluster types.NamespacedName) time.Time {
	return k.grants(cluster).From()
}

// grants is a copy of the record of a cluster's grants.
func (k *LeaseKeeper) grants(cluster types.NamespacedName) failover.Grants {
	k.mu.Lock()
	defer k.mu.Unlock()
	if l := k.leases[cluster]; l != nil {
		return l.Grants
	}
	return failover.Grants{}
}

// Note records a grant that is not a renewal: a promotion that names a status. Call
// it before sending the promotion. ok is false when another operator may be
// leading, and nothing may be granted.
func (k *LeaseKeeper) Note(cluster types.NamespacedName, epoch uint64, heardAt time.Time) (ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.of(cluster).GrantFirst(epoch, heardAt, k.leadership.current(), k.leadership.now())
}

// of returns the record of a cluster's grants. The caller holds the mutex.
func (k *LeaseKeeper) of(cluster types.NamespacedName) *keptLease {
	if k.leases[cluster] == nil {
		k.leases[cluster] = &keptLease{}
	}
	return k.leases[cluster]
}

// halt ends a lease's goroutine, with its renewal under way. The caller holds the
// mutex.
func (k *LeaseKeeper) halt(l *keptLease) {
	if l.stop != nil {
		l.stop()
		l.stop = nil
	}
}

func (k *LeaseKeeper) keep(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment) {
	interval := a.Duration / 4
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if k.fleet.awaitDue(ctx, cluster, a) {
			tick.Reset(interval)
		}
		if request, client, ok := k.begin(ctx, cluster, a); ok {
			k.send(ctx, cluster, a, client, request, interval)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// begin records a renewal under the mutex, if one may be sent.
func (k *LeaseKeeper) begin(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment) (instance.LeaseRequest, Instance, bool) {
	view := k.fleet.Views(cluster, a.Epoch)[a.Name]
	client, reachable := k.fleet.Client(cluster, a.Name)
	k.mu.Lock()
	defer k.mu.Unlock()
	if ctx.Err() != nil || !reachable {
		return instance.LeaseRequest{}, nil, false
	}
	request, ok := k.of(cluster).Renew(view, k.leadership.current(), k.leadership.now())
	return request, client, ok
}

func (k *LeaseKeeper) send(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment, client Instance, request instance.LeaseRequest, deadline time.Duration) {
	ctx, cancel := withTimeout(ctx, client, deadline)
	defer cancel()
	sentAt := k.fleet.now()
	st, err := client.Lease(ctx, request)
	if err != nil {
		// The next renewal follows in a moment, and the primary's stream shows what
		// is wrong with it. A primary of a later epoch says so in its refusal.
		if refused := statusOf(err); refused != nil {
			k.fleet.Record(cluster, a.Name, sentAt, refused)
		}
		return
	}
	k.fleet.Record(cluster, a.Name, sentAt, st)
}
