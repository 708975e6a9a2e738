package schedule

import (
	"context"
	"time"
)

const (
	// longestStill is how long an election waits for others of which none ends. Those may hang.
	longestStill = 600 * time.Millisecond
	// longestQueued is how long it waits in all. The API server may be far away and not busy at all.
	longestQueued = 1500 * time.Millisecond
)

// Priorities in the work queue, which gives a free worker the cluster with the highest.
const (
	Routine = 0
	Urgent  = 100
)

// NoteFailover records whether a cluster's primary is being replaced.
func (s *Scheduler) NoteFailover(cluster Cluster, underWay bool, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if underWay {
		s.add(failover, entry{cluster: cluster, since: now})
	} else {
		s.remove(failover, cluster)
	}
}

// Priority is that of a cluster's next reconcile.
func (s *Scheduler) Priority(cluster Cluster, now time.Time) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := s.position(failover, cluster); at >= 0 && s.counts(failover, s.entries[failover][at], now) {
		return Urgent
	}
	return Routine
}

// BeginElection returns when it is the cluster's turn, and reports whether it had to wait. It waits only once until
// EndElection.
//
// If all elections shared a busy API server, each would end when the last one does. In turns the last one ends no
// later, and the others sooner.
func (s *Scheduler) BeginElection(ctx context.Context, cluster Cluster) (waited bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	hasTurn := func() bool { return s.position(election, cluster) < rules[election].slots }
	if !s.add(election, entry{cluster: cluster}) || hasTurn() {
		return false
	}
	s.awaitElections(ctx, hasTurn)
	return true
}

// EndElection ends the cluster's turn, if it has one.
func (s *Scheduler) EndElection(cluster Cluster) { s.leave(election, cluster) }

// YieldToElections returns when there is no election, or after a bounded wait.
func (s *Scheduler) YieldToElections(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaitElections(ctx, func() bool { return len(s.entries[election]) == 0 })
}

// Elections lists the clusters that have their turn or wait for it, in order.
func (s *Scheduler) Elections() (clusters []Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.entries[election] {
		clusters = append(clusters, e.cluster)
	}
	return clusters
}

func (s *Scheduler) awaitElections(ctx context.Context, until func() bool) {
	ctx, cancel := context.WithTimeout(ctx, longestQueued)
	defer cancel()
	for moves := true; moves && !until(); {
		moves = s.awaitLeave(ctx, election, time.After(longestStill))
	}
}

// BeginChange reports whether to take a step towards another primary, and has Drain wait until EndChange. A primary
// that serves can wait for the next leader, so no planned change begins while this one drains.
func (s *Scheduler) BeginChange(cluster Cluster, planned bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.draining && planned {
		return false
	}
	s.add(change, entry{cluster: cluster})
	return true
}

// EndChange records that this operator can do no more about a cluster's primary now.
func (s *Scheduler) EndChange(cluster Cluster) { s.leave(change, cluster) }

// Drain returns when no change of primary is under way, or when ctx ends. Writes wait for those changes, and the next
// leader would need up to a second before it could go on.
func (s *Scheduler) Drain(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draining = true
	for moves := true; moves && len(s.entries[change]) > 0; {
		moves = s.awaitLeave(ctx, change, nil)
	}
}

// Draining reports whether Drain was called.
func (s *Scheduler) Draining() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.draining
}
