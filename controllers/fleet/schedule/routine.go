package schedule

import (
	"context"
	"slices"
	"time"
)

// wakeAtOnce is how many waiting clusters the end of one reconcile wakes, so that they do not all start together.
const wakeAtOnce = 4

// BeginUpkeep reports whether a cluster's upkeep may run now. If not, the cluster waits until EndReconcile or Wake names
// it, and need not retry. Routine upkeep, of a cluster that shows no need for any, waits behind all other upkeep.
func (s *Scheduler) BeginUpkeep(cluster Cluster, routine bool, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.begin(upkeep, cluster, !routine, now)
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
			first := s.nextWaiter(c)
			if !s.begin(c, first.cluster, first.urgent, now) { // reserves the slot, so that the woken reconcile is not in vain
				break
			}
			next = append(next, first.cluster)
		}
	}
	return next
}

// begin gives a cluster a slot of a class, or queues the cluster.
func (s *Scheduler) begin(c class, cluster Cluster, urgent bool, now time.Time) bool {
	s.remove(c, cluster) // a reservation counts anew
	if s.free(c, cluster, now) == 0 {
		s.enqueue(c, cluster, urgent)
		return false
	}
	s.dequeue(c, cluster)
	s.add(c, entry{cluster: cluster, since: now})
	return true
}

// waiter is a cluster in the queue of a class.
type waiter struct {
	cluster Cluster
	urgent  bool // goes before all waiters that are not
}

// enqueue keeps the place of a cluster that is already waiting, and takes its newest word on the urgency. The queue of a
// large fleet can be minutes long, and a cluster may fail or recover meanwhile.
func (s *Scheduler) enqueue(c class, cluster Cluster, urgent bool) {
	if at := s.place(c, cluster); at >= 0 {
		s.waiting[c][at].urgent = urgent
		return
	}
	s.waiting[c] = append(s.waiting[c], waiter{cluster: cluster, urgent: urgent})
}

// nextWaiter is the first urgent waiter, or else the first. The queue must not be empty.
func (s *Scheduler) nextWaiter(c class) waiter {
	firstUrgent := slices.IndexFunc(s.waiting[c], func(w waiter) bool { return w.urgent })
	return s.waiting[c][max(0, firstUrgent)]
}

func (s *Scheduler) dequeue(c class, cluster Cluster) {
	if at := s.place(c, cluster); at >= 0 {
		s.waiting[c] = slices.Delete(s.waiting[c], at, at+1)
	}
}

// place is -1 for a cluster that is not waiting.
func (s *Scheduler) place(c class, cluster Cluster) int {
	return slices.IndexFunc(s.waiting[c], func(w waiter) bool { return w.cluster == cluster })
}
