package schedule

import (
	"context"
	"slices"
	"time"
)

// UpkeepYields reports whether a cluster's upkeep has to wait for another cluster.
func (s *Scheduler) UpkeepYields(cluster Cluster, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.free(upkeep, cluster, now) == 0
}

// RunUpkeep does work that a failover need not wait for, and reports whether PrimaryLost has cancelled it.
func (s *Scheduler) RunUpkeep(ctx context.Context, cluster Cluster, work func(context.Context) error) (interrupted bool, err error) {
	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	s.add(upkeep, entry{cluster: cluster, cancel: cancel})
	s.mu.Unlock()
	defer s.leave(upkeep, cluster)
	err = work(inner)
	return inner.Err() != nil && ctx.Err() == nil, err
}

// PrimaryLost cancels running upkeep. A webhook that ran on the lost node could block it for minutes, and with it the
// workers that failovers need.
func (s *Scheduler) PrimaryLost(cluster Cluster, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries[interruption] = slices.DeleteFunc(s.entries[interruption], func(e entry) bool { return !e.counts(interruption, now) })
	all := s.add(interruption, entry{cluster: cluster, since: now})
	for _, e := range s.entries[upkeep] {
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
	if s.free(intake, cluster, now) > 0 {
		s.add(intake, entry{cluster: cluster, since: now})
		return true
	}
	if s.deferred == nil {
		s.deferred = map[Cluster]bool{}
	}
	s.deferred[cluster] = true
	return false
}

// EndReconcile returns the clusters that BeginIntake has refused and that should try again. Every reconcile calls it,
// so that the intake goes on after a failover.
func (s *Scheduler) EndReconcile(cluster Cluster, now time.Time) (next []Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(intake, cluster)
	delete(s.deferred, cluster)
	free := s.free(intake, cluster, now)
	for other := range s.deferred {
		if len(next) >= free {
			break
		}
		delete(s.deferred, other)
		next = append(next, other)
	}
	return next
}
