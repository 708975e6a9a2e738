package controllers

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// LeaseKeeper renews the leases of primaries, each every quarter of its duration,
// in parallel to the reconciles: a slow reconcile must not cost a primary its
// lease. It pauses while a primary's replicas keep the lease: see decide.LeaseAssignment.Due.
//
// A renewal names the last status that was received of the primary, and grants time
// from the moment at which that status was made. So however late a renewal arrives,
// it grants nothing beyond GrantedFrom plus the lease's duration, and an election
// knows how long to wait. After Revoke has returned, no renewal begins; GrantedFrom
// includes those that began before.
type LeaseKeeper struct {
	fleet      *Fleet      // fixed
	leadership *Leadership // fixed

	mu      sync.Mutex // guards what follows
	running context.Context
	leases  map[types.NamespacedName]*keptLease
	wg      sync.WaitGroup
}

// keptLease holds the grants to one primary, guarded by the LeaseKeeper's mutex.
type keptLease struct {
	assignment  decide.LeaseAssignment
	grantedFrom time.Time // when the newest status behind a grant arrived
	grantedSeq  uint64    // its number
	stop        context.CancelFunc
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
	l := k.of(cluster, a.Epoch)
	if l.assignment == a && l.stop != nil {
		return
	}
	k.halt(l)
	if l.assignment.BootID != a.BootID {
		l.grantedSeq = 0 // a cluster that is created again repeats the epochs, with other processes
	}
	l.assignment = a
	if k.running == nil || a.Duration <= 0 {
		return
	}
	ctx, stop := context.WithCancel(k.running)
	l.stop = stop
	k.wg.Add(1)
	go func() {
		defer k.wg.Done()
		k.keep(ctx, cluster, a)
	}()
}

// Revoke ends the renewals. What was granted stays known.
func (k *LeaseKeeper) Revoke(cluster types.NamespacedName) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if l := k.leases[cluster]; l != nil {
		k.halt(l)
	}
}

// assigned reports whether a lease of the cluster is renewed when it has to be.
func (k *LeaseKeeper) assigned(cluster types.NamespacedName) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	l := k.leases[cluster]
	return l != nil && l.stop != nil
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
	k.mu.Lock()
	defer k.mu.Unlock()
	if l := k.leases[cluster]; l != nil {
		return l.grantedFrom
	}
	return time.Time{}
}

// Note records a grant that is not a renewal: a promotion that names a status. Call
// it before sending the promotion. ok is false when another operator may be
// leading, and nothing may be granted.
func (k *LeaseKeeper) Note(cluster types.NamespacedName, epoch uint64, heardAt time.Time) (ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.leadership.MayGrant() {
		return false
	}
	l := k.of(cluster, epoch)
	if heardAt.After(l.grantedFrom) {
		l.grantedFrom = heardAt
	}
	return true
}

// MayChangeTerms reports whether no other operator can be leading. An operator that
// was suspended while another took over may have fresh statuses of the primary, but
// old decisions.
func (k *LeaseKeeper) MayChangeTerms() bool { return k.leadership.MayGrant() }

// of returns the record of a cluster's grants. A new epoch keeps the old record: if
// the new primary never comes about, an election may still have to wait out the
// grants to the old one. The caller holds the mutex.
func (k *LeaseKeeper) of(cluster types.NamespacedName, epoch uint64) *keptLease {
	l := k.leases[cluster]
	if l == nil {
		l = &keptLease{}
		k.leases[cluster] = l
	}
	if l.assignment.Epoch != epoch {
		k.halt(l)
		l.assignment, l.grantedSeq = decide.LeaseAssignment{Epoch: epoch}, 0
	}
	return l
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

// begin decides, under the mutex, whether a renewal may be sent, and records it. ok
// is false when the lease was revoked, when another operator may be leading, or
// when the primary has sent no new status.
func (k *LeaseKeeper) begin(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment) (instance.LeaseRequest, Instance, bool) {
	view := k.fleet.Views(cluster, a.Epoch)[a.Name]
	client, reachable := k.fleet.Client(cluster, a.Name)
	k.mu.Lock()
	defer k.mu.Unlock()
	if ctx.Err() != nil || !k.leadership.MayGrant() || !reachable {
		return instance.LeaseRequest{}, nil, false
	}
	l, st := k.leases[cluster], view.Status
	if l == nil || l.assignment != a || st == nil || st.BootID != a.BootID || st.Seq <= l.grantedSeq {
		return instance.LeaseRequest{}, nil, false
	}
	l.grantedSeq = st.Seq
	if view.HeardAt.After(l.grantedFrom) {
		l.grantedFrom = view.HeardAt
	}
	return instance.LeaseRequest{Epoch: a.Epoch, BootID: st.BootID, StatusSeq: st.Seq}, client, true
}

func (k *LeaseKeeper) send(ctx context.Context, cluster types.NamespacedName, a decide.LeaseAssignment, client Instance, request instance.LeaseRequest, deadline time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, deadline)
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
