package schedule

import "time"

// A new version of the operator may change the pods of all clusters. They take turns, so that a fault in that version,
// or an image that nobody can pull, shows in one cluster only.

// Health is how a cluster fares during an upgrade.
type Health struct {
	Generation int64 // of the spec
	Ready      bool  // all instances are
	Failing    bool  // an updated pod does not start, for whatever reason
}

// canary is what is known of the cluster whose turn it is.
type canary struct {
	before  Health // when its turn began
	failing bool
	// broken: it fails through the upgrade's fault. Others would fare no better, so its turn does not expire.
	broken bool
}

// ResumeUpgrade gives the turn back to the cluster in which the upgrade failed under the last leader, if find returns
// one. It asks until find has succeeded once, and under the mutex, so that a Forget in the meantime comes after it.
func (s *Scheduler) ResumeUpgrade(now time.Time, find func() (broken *Cluster, generation int64, err error)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.resumed {
		return nil
	}
	broken, generation, err := find()
	if s.resumed = err == nil; broken != nil {
		s.entries[upgrade] = []entry{{cluster: *broken, since: now}}
		s.canary = canary{before: Health{Generation: generation, Ready: true}, failing: true, broken: true}
	}
	return err
}

// BeginUpgrade asks for the turn. It returns who has it, and whether an updated pod fails there.
func (s *Scheduler) BeginUpgrade(cluster Cluster, h Health, now time.Time) (holder Cluster, failing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.entries[upgrade]
	if len(held) == 0 || held[0].cluster != cluster && !s.canary.broken && s.free(upgrade, cluster, now) > 0 {
		s.entries[upgrade], s.canary = []entry{{cluster: cluster, since: now}}, canary{before: h, failing: h.Failing}
	}
	return s.entries[upgrade][0].cluster, s.canary.failing
}

// NoteHealth reports whether the upgrade has broken a cluster: it has the turn and fails, although everything ran
// before and the spec is the same.
func (s *Scheduler) NoteHealth(cluster Cluster, h Health) (broken bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.position(upgrade, cluster) < 0 {
		return false
	}
	c := &s.canary
	c.failing, c.broken = h.Failing, h.Failing && c.before.Ready && h.Generation == c.before.Generation
	return c.broken
}

// EndUpgrade ends the cluster's turn, if it has it.
func (s *Scheduler) EndUpgrade(cluster Cluster) { s.leave(upgrade, cluster) }
