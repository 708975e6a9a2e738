// Package schedule decides which cluster's work goes next. All clusters share the operator's workers and the API
// server, and a lost node needs both for many failovers at once.
//
// Work has a class, and the table rules says for each class how much runs at once, what it yields to, and for how long
// one cluster can hold up the others. Routine work that is refused waits in a queue and is woken in turn, so a shortage
// of CPU causes no retries. The package only delays work, so no guarantee depends on it. It knows clusters by name
// alone, and a cluster has one reconcile at a time.
package schedule

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Cluster names a LockstepCluster.
type Cluster = types.NamespacedName

type class int

// The classes, most urgent first.
const (
	change       class = iota // a change of primary, planned or not, that this operator has begun
	election                  // the steps of a failover that need the API server
	failover                  // from the decision to replace a primary until there is another
	interruption              // a lost primary has cancelled the upkeep of all clusters
	upkeep                    // applying objects, users and pods, and reporting the status
	cancellable               // the part of upkeep that a lost primary cancels
	intake                    // a new leader's first reconcile of a healthy cluster
	upgrade                   // replacing pods only because the operator is new
	classes
)

const (
	// ElectionsAtOnce keeps the API server at work while some elections wait for their instances.
	ElectionsAtOnce = 3
	// FailoverHold is longer than a failover takes, unless it waits for something that may never come.
	FailoverHold = 2 * time.Second
	// intakeHold is short because a webhook may block a reconcile for minutes.
	intakeHold = 5 * time.Second
	// upkeepHold is short for the same reason.
	upkeepHold = intakeHold
	// starvedSlowdown stretches the hold of a failover while the operator is short of CPU. Otherwise routine work would
	// resume just when the failover is slow.
	starvedSlowdown = 10
	// UpgradeHold leaves time for much data: three small instances take a minute or two.
	UpgradeHold = 10 * time.Minute
)

type rule struct {
	slots      int           // clusters at once; 0: all
	perWorkers int           // one slot for so many workers, if that is more
	hold       time.Duration // how long a cluster's entry counts; 0: until it leaves
	starved    int           // slots while the operator is short of CPU; 0: as otherwise
	stretches  bool          // the hold is longer while the operator is short of CPU
	yieldsTo   []class       // it does not begin while another cluster is in one of these
}

var rules = [classes]rule{
	change:       {},
	election:     {slots: ElectionsAtOnce},
	failover:     {hold: FailoverHold, stretches: true},
	interruption: {hold: time.Minute}, // a primary in a crash loop must not starve the upkeep of others
	upkeep:       {starved: 2, hold: upkeepHold, yieldsTo: []class{failover}},
	cancellable:  {},
	intake:       {slots: 1, perWorkers: 16, starved: 1, hold: intakeHold, yieldsTo: []class{failover}},
	upgrade:      {slots: 1, hold: UpgradeHold},
}

// Scheduler is safe for concurrent use. The zero value is ready for use.
type Scheduler struct {
	// Workers is how many reconciles run at once. Set it before any use.
	Workers int
	// Starved reports whether the operator is short of CPU; nil means never. Set it before any use.
	Starved func() bool

	mu       sync.Mutex       // guards what follows
	entries  [classes][]entry // in the order of their arrival
	left     [classes]chan struct{}
	waiting  [classes][]waiter // refused a slot, in the order of their arrival
	canary   canary
	resumed  bool // see ResumeUpgrade
	draining bool
}

type entry struct {
	cluster Cluster
	since   time.Time
	cancel  context.CancelFunc // of class cancellable
}

func (s *Scheduler) starved() bool { return s.Starved != nil && s.Starved() }

// counts reports whether an entry still holds other clusters up.
func (s *Scheduler) counts(c class, e entry, now time.Time) bool {
	hold := rules[c].hold
	if rules[c].stretches && s.starved() {
		hold *= starvedSlowdown
	}
	return hold == 0 || now.Sub(e.since) < hold
}

// Forget releases all that a cluster holds. It is gone, or belongs to another installation.
func (s *Scheduler) Forget(cluster Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range classes {
		s.remove(c, cluster)
		s.dequeue(c, cluster)
	}
}

// leave is remove for a caller without the mutex. The methods below it need the mutex held.
func (s *Scheduler) leave(c class, cluster Cluster) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remove(c, cluster)
}

// position is -1 for a cluster that is not in the class.
func (s *Scheduler) position(c class, cluster Cluster) int {
	return slices.IndexFunc(s.entries[c], func(e entry) bool { return e.cluster == cluster })
}

// add reports whether the cluster is new in the class. Otherwise its old entry stays.
func (s *Scheduler) add(c class, e entry) bool {
	if s.position(c, e.cluster) >= 0 {
		return false
	}
	s.entries[c] = append(s.entries[c], e)
	return true
}

func (s *Scheduler) remove(c class, cluster Cluster) {
	at := s.position(c, cluster)
	if at < 0 {
		return
	}
	s.entries[c] = slices.Delete(s.entries[c], at, at+1)
	if s.left[c] != nil {
		close(s.left[c])
		s.left[c] = nil
	}
}

// others counts the entries of a class that hold a cluster up.
func (s *Scheduler) others(c class, cluster Cluster, now time.Time) (n int) {
	for _, e := range s.entries[c] {
		if e.cluster != cluster && s.counts(c, e, now) {
			n++
		}
	}
	return n
}

// free is how many slots of a class the other clusters leave.
func (s *Scheduler) free(c class, cluster Cluster, now time.Time) int {
	r := rules[c]
	switch {
	case slices.ContainsFunc(r.yieldsTo, func(urgent class) bool { return s.others(urgent, cluster, now) > 0 }):
		return 0
	case r.starved > 0 && s.starved():
		r.slots = r.starved
	case r.slots == 0:
		return math.MaxInt
	case r.perWorkers > 0:
		r.slots = max(r.slots, s.Workers/r.perWorkers)
	}
	return max(0, r.slots-s.others(c, cluster, now))
}

// awaitLeave releases the mutex until a cluster leaves the class, and reports false if ctx or timeout comes first.
func (s *Scheduler) awaitLeave(ctx context.Context, c class, timeout <-chan time.Time) bool {
	if s.left[c] == nil {
		s.left[c] = make(chan struct{})
	}
	left := s.left[c]
	s.mu.Unlock()
	defer s.mu.Lock()
	select {
	case <-left:
		return true
	case <-ctx.Done():
	case <-timeout:
	}
	return false
}
