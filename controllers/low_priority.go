package controllers

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// upkeeps are the running requests that a failover need not wait for: they apply objects that are
// mostly correct already, and make, label and delete pods. A webhook that hangs, perhaps because it
// ran on the lost node, can block them for minutes, and with them the workers that every cluster's failover
// needs. So the loss of a primary interrupts them all, and the operator repeats them afterwards.
//
// A lost node may have held the primaries of many clusters. Their failovers then wait for the API
// server, so upkeep of other clusters does not begin until they are done.
type upkeeps struct {
	mu        sync.Mutex                                  // guards what follows
	cancel    map[types.NamespacedName]context.CancelFunc // a cluster has one reconcile at a time
	failovers map[types.NamespacedName]time.Time          // under way, by when they began
	// interrupted is when a cluster has last interrupted the others.
	interrupted map[types.NamespacedName]time.Time
}

// interruptedOnceIn is how often one cluster may interrupt the upkeep of all others: one
// whose primary crashes again and again must not keep them from ever being done.
const interruptedOnceIn = time.Minute

// longestPrecedence is how long one cluster's failover may hold up the upkeep of the
// others. A failover takes less, unless it waits for something that may never come.
const longestPrecedence = 2 * time.Second

// noteFailover remembers whether a cluster's primary is being replaced.
func (u *upkeeps) noteFailover(cluster types.NamespacedName, underWay bool, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !underWay {
		delete(u.failovers, cluster)
		return
	}
	if u.failovers == nil {
		u.failovers = map[types.NamespacedName]time.Time{}
	}
	if _, known := u.failovers[cluster]; !known {
		u.failovers[cluster] = now
	}
}

// forget drops what is known about a cluster that is gone.
func (u *upkeeps) forget(cluster types.NamespacedName) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.failovers, cluster)
	delete(u.interrupted, cluster)
}

// giveWay reports whether the failover of another cluster has precedence.
func (u *upkeeps) giveWay(cluster types.NamespacedName, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	for other, since := range u.failovers {
		if other != cluster && now.Sub(since) < longestPrecedence {
			return true
		}
	}
	return false
}

// run does the work for a cluster, and reports whether it was interrupted.
func (u *upkeeps) run(ctx context.Context, cluster types.NamespacedName, work func(context.Context) error) (interrupted bool, err error) {
	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	u.mu.Lock()
	if u.cancel == nil {
		u.cancel = map[types.NamespacedName]context.CancelFunc{}
	}
	u.cancel[cluster] = cancel
	u.mu.Unlock()
	defer func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		delete(u.cancel, cluster)
	}()
	err = work(inner)
	return inner.Err() != nil && ctx.Err() == nil, err
}

// interrupt ends all upkeep that is under way, because a cluster has lost its primary.
func (u *upkeeps) interrupt(cluster types.NamespacedName, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if cancel := u.cancel[cluster]; cancel != nil {
		cancel() // its own, however often: no other worker can take the cluster meanwhile
	}
	if last, before := u.interrupted[cluster]; before && now.Sub(last) < interruptedOnceIn {
		return
	}
	if u.interrupted == nil {
		u.interrupted = map[types.NamespacedName]time.Time{}
	}
	u.interrupted[cluster] = now
	for _, cancel := range u.cancel {
		cancel()
	}
}
