package schedule

import (
	"context"
	"slices"
	"time"
)

// wakeAtOnce is how many waiting clusters the end of one reconcile wakes, so that they do not all start together.
const wakeAtOnce = 4

// BeginUpkeep reports whether a cluster's upkeep may run now. If not, the cluster waits until EndReconcile or Wake names
// it, and need not retry. An unhealthy cluster goes to the front of that queue.
func (s *Scheduler) BeginUpkeep(cluster Cluster, healthy bool, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.begin(upkeep, cluster, !healthy, now)
}

// DeferUpkeep queues a cluster whose upkeep was cancelled.
func (s *Scheduler) DeferUpkeep(cluster Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.enqueue(upkeep, cluster, false)
}

// RunUpkeep does work that a failover need not wait for, and reports whether PrimaryLost has cancelled it.
func (s *Scheduler) RunUpkeep(ctx context.Context, cluster Cluster, work func(context.Context) error) (interrupted bool, err error) {
	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	s.add(cancellable, entry{cluster: cluster, cancel: cancel})
	s.mu.Unlock()
	defer s.leave(cancellable, cluster)
	err = work(inner)
	return inner.Err() != nil && ctx.Err() == nil, err
}

// PrimaryLost cancels running upkeep. A webhook that ran on the lost node could block it for minutes, and with it the
// workers that failovers need.
func (s *Scheduler) PrimaryLost(cluster Cluster, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries[interruption] = slices.DeleteFunc(s.entries[interruption], func(e entry) bool { return !s.counts(interruption, e, now) })
	all := s.add(interruption, entry{cluster: cluster, since: now})
	for _, e := range s.entries[cancellable] {
		if all || e.cluster == cluster { // its own however often: no other worker can take the cluster meanwhile
			e.cancel()
		}
	}
}

// BeginIntake reports whether a new leader may reconcile a healthy cluster for the first time now. That takes some
// sixteen requests, so most workers are kept free for clusters that need a primary or a lease.
func (s *Scheduler) BeginIntake(cluster Cluster, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.begin(intake, cluster, false, now)
}

// EndReconcile frees a cluster's slots, and returns the waiting clusters whose turn it is. Every reconcile calls it, so
// that routine work goes on after a failover.
func (s *Scheduler) EndReconcile(cluster Cluster, now time.Time) (next []Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dequeue(intake, cluster)
	s.remove(intake, cluster)
	s.remove(upkeep, cluster)
	return s.wake(now)
}

// Wake returns the waiting clusters whose turn has come because a hold has run out. Call it a few times a second.
func (s *Scheduler) Wake(now time.Time) (next []Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.wake(now)
}

// The methods below need the mutex held.

func (s *Scheduler) wake(now time.Time) (next []Cluster) {
	for _, c := range []class{upkeep, intake} {
		for woken := 0; woken < wakeAtOnce && len(s.waiting[c]) > 0; woken++ {
			first := s.waiting[c][0]
			if !s.begin(c, first, false, now) { // reserves the slot, so that the woken reconcile is not in vain
				break
			}
			next = append(next, first)
		}
	}
	return next
}

// begin gives a cluster a slot of a class, or queues the cluster.
func (s *Scheduler) begin(c class, cluster Cluster, atFront bool, now time.Time) bool {
	s.remove(c, cluster) // a reservation counts anew
	if s.free(c, cluster, now) == 0 {
		s.enqueue(c, cluster, atFront)
		return false
	}
	s.dequeue(c, cluster)
	s.add(c, entry{cluster: cluster, since: now})
	return true
}

// enqueue keeps the place of a cluster that is already waiting.
func (s *Scheduler) enqueue(c class, cluster Cluster, atFront bool) {
	switch {
	case slices.Contains(s.waiting[c], cluster):
	case atFront:
		s.waiting[c] = slices.Insert(s.waiting[c], 0, cluster)
	default:
		s.waiting[c] = append(s.waiting[c], cluster)
	}
}

func (s *Scheduler) dequeue(c class, cluster Cluster) {
	if at := slices.Index(s.waiting[c], cluster); at >= 0 {
		s.waiting[c] = slices.Delete(s.waiting[c], at, at+1)
	}
}
