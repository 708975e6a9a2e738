package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// What clouds do to a node pool, twice in a row. Every drain ends, no write is lost, and the primary moves no more often than
// the nodes make it (G9).

func newPoolWorld(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{drains: true, bounded: seed%3 == 1, quorum: seed%3 == 2})
	w.smooth = true
	return w
}

func (w *world) wanted() []*server { return w.servers[:w.api.cluster.Spec.Instances] }

func (w *world) someReplica() *server {
	for {
		if s := w.wanted()[w.rng.IntN(len(w.wanted()))]; s != w.clients.primary {
			return s
		}
	}
}

// comesWithin reports whether something comes to hold in time.
func (w *world) comesWithin(limit time.Duration, holds func() bool) bool {
	for deadline := w.now + limit; w.now < deadline && w.broken == "" && !holds(); {
		w.run(w.now + 250*time.Millisecond)
	}
	return holds()
}

// mustMoveWithoutLoss fails if a write was lost since an epoch, or the primary has moved more often than that.
func (w *world) mustMoveWithoutLoss(since uint64, most int) {
	for epoch := since + 1; epoch <= w.clients.epoch; epoch++ {
		if lost := w.clients.lost[epoch]; lost > 0 {
			w.fail("G9: the planned move of epoch %d has lost %d writes", epoch, lost)
		}
	}
	if moves := int(w.clients.epoch - since); moves > most {
		w.fail("G9: the primary has moved %d times, want %d at most", moves, most)
	}
}

// upgradedPool drains all nodes in turn, beside a replica that is well, slow or dead.
func upgradedPool(seed uint64) *world {
	w := newPoolWorld(seed)
	defer w.end()
	for round := 0; round < 2 && w.broken == ""; round++ {
		epoch, troubled := w.clients.epoch, w.someReplica()
		switch w.rng.IntN(3) {
		case 0:
			for _, s := range w.wanted() {
				w.slowDownLink(troubled.name, s.name, time.Hour)
			}
			w.run(w.now + 12*time.Second)
		case 1:
			w.loseNode(troubled, 20*time.Second)
			w.run(w.now + 3*time.Second)
		}
		cordonsAll := w.chance(50)
		for _, s := range w.wanted() {
			s.cordoned = cordonsAll
		}
		for _, n := range w.rng.Perm(len(w.wanted())) {
			s := w.servers[n]
			pod := s.pods
			w.unschedulable[s] = true
			w.evictWhenAllowed(s)
			if !w.comesWithin(2*time.Minute, func() bool { return s.pods != pod }) {
				w.fail("G9: the drain of %s does not end; the step is %+v", s.name, w.leadersStep())
			}
			clear(w.unschedulable)
		}
		w.recoverFromLag()
		w.mustMoveWithoutLoss(epoch, len(w.wanted()))
	}
	return w
}

// drainBesideCordon drains the node of one lagging replica, while the other one's node stays cordoned.
func drainBesideCordon(seed uint64) *world {
	w := newPoolWorld(seed)
	defer w.end()
	w.api.scale(3)
	w.mustSoon("scale", w.isWhole)
	for round := 0; round < 2 && w.broken == ""; round++ {
		primary, epoch := w.clients.primary, w.clients.epoch
		replicas := slices.DeleteFunc(slices.Clone(w.wanted()), func(s *server) bool { return s == primary })
		for _, s := range replicas {
			w.slowDownLink(primary.name, s.name, time.Hour)
		}
		w.run(w.now + 12*time.Second)
		drained, forgotten := replicas[round], replicas[1-round]
		pod := drained.pods
		forgotten.cordoned = true
		w.evictWhenAllowed(drained)
		if !w.comesWithin(time.Minute, func() bool { return drained.pods != pod }) {
			w.fail("G9: the drain of %s does not end; the budget is %+v", drained.name, w.budget)
		}
		forgotten.cordoned = false
		w.recoverFromLag()
		w.mustMoveWithoutLoss(epoch, 0)
	}
	return w
}

// drainOfUnreadyPods drains the node of a primary whose replicas have been cut off from it, and then that of a replica which
// can be spared. Both fail their probes meanwhile. In a third drain all pods do, as a standby's do while its source is down.
func drainOfUnreadyPods(seed uint64) *world {
	w := newWorld(seed, mutation{outage: true, drains: true})
	defer w.end()
	w.smooth = true
	w.api.scale(3)
	w.mustSoon("begin", w.isWhole)
	primary := w.clients.primary
	for _, s := range w.wanted() {
		w.cutPair(primary.name, s.name, 20*time.Second)
	}
	w.run(w.now + 12*time.Second)
	primary.cordoned, primary.failsProbes = true, true
	w.run(w.now + 2*time.Second)
	if w.mayEvict(primary) {
		w.fail("G9: the unready primary %s can be evicted with the only copy of its writes", primary.name)
	}
	primary.cordoned, primary.failsProbes = false, false
	w.run(w.now + 6*time.Second)
	w.recoverFromLag()

	for _, othersFail := range []bool{false, true} {
		replica := w.someReplica()
		pod := replica.pods
		for _, s := range w.wanted() {
			s.failsProbes = othersFail || s == replica
		}
		w.evictWhenAllowed(replica)
		if !w.comesWithin(30*time.Second, func() bool { return replica.pods != pod }) {
			w.fail("G9: the drain of the unready %s does not end; the budget is %+v", replica.name, w.budget)
		}
		w.recoverFromLag()
	}
	return w
}

// drainInScaleDown scales five instances to two, while the replica that stays is dead. The pods that have lost their votes are still
// ready, and must not make up for that replica in the budget.
func drainInScaleDown(seed uint64) *world {
	w := newWorld(seed, mutation{outage: true, drains: true})
	defer w.end()
	w.smooth = true
	w.api.scale(5)
	w.mustSoon("begin", w.isWhole)
	w.api.scale(2)
	hasSurplus := false
	for deadline := w.now + 30*time.Second; w.now < deadline && w.broken == ""; w.run(w.now + 50*time.Millisecond) {
		primary := w.clients.primary
		if !hasSurplus && len(w.api.cluster.Status.Voters) == 2 && slices.Contains(w.wanted(), primary) {
			hasSurplus = true
			w.loseNode(w.someReplica(), time.Minute)
		}
		if hasSurplus && w.budget.Blocked && w.budget.Except != primary.name && w.mayEvict(primary) {
			w.fail("G9: the closed budget %+v lets the primary %s go", w.budget, primary.name)
		}
	}
	return w
}

// spotNotice dooms the nodes of the primary and of one replica, and nothing evicts their pods.
func spotNotice(seed uint64) *world {
	w := newPoolWorld(seed)
	defer w.end()
	w.api.scale(max(3, w.api.cluster.Spec.Instances))
	w.mustSoon("scale", w.isWhole)
	for round := 0; round < 2 && w.broken == ""; round++ {
		epoch, doomed := w.clients.epoch, []*server{w.clients.primary, w.someReplica()}
		doomed[0].cordoned, doomed[1].cordoned = true, true
		w.run(w.now + 10*time.Second)
		if w.clients.primary.cordoned {
			w.fail("G9: the primary %s stays on a node that has a notice", w.clients.primary.name)
		}
		for _, s := range doomed {
			w.loseNode(s, 5*time.Second)
			s.cordoned = false
		}
		w.run(w.now + 5*time.Second)
		w.recoverFromLag()
		w.mustMoveWithoutLoss(epoch, 1)
	}
	return w
}

// sharedNode puts a replica of three instances on the primary's node.
func sharedNode(seed uint64) *world {
	w := newPoolWorld(seed)
	defer w.end()
	w.api.scale(3)
	w.mustSoon("scale", w.isWhole)
	for round := 0; round < 2 && w.broken == ""; round++ {
		epoch := w.clients.epoch
		w.nodeOf = map[*server]string{w.clients.primary: "shared", w.someReplica(): "shared"}
		w.run(w.now + 10*time.Second)
		if w.nodeOf[w.clients.primary] != "" {
			w.fail("G9: the primary %s stays on a node with a majority of the instances", w.clients.primary.name)
		}
		w.mustMoveWithoutLoss(epoch, 1)
	}
	return w
}

// deletedWithoutVolume deletes a primary with ephemeral storage whose replicas need half a minute to catch up.
func deletedWithoutVolume(seed uint64) *world {
	w := newWorld(seed, mutation{outage: true, drains: true})
	defer w.end()
	w.smooth = true
	w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Storage.Ephemeral, c.Spec.Instances = true, 3 })
	w.mustSoon("begin", w.isWhole)
	for round := 0; round < 2 && w.broken == ""; round++ {
		primary, epoch := w.clients.primary, w.clients.epoch
		for _, s := range w.wanted() {
			w.slowDownLink(primary.name, s.name, time.Hour)
		}
		w.run(w.now + 30*time.Second)
		primary.deletePod()
		if !w.comesWithin(gracePeriod+10*time.Second, func() bool { return w.clients.epoch != epoch }) {
			w.fail("G9: nobody succeeds %s; the step is %+v", primary.name, w.leadersStep())
		}
		w.recoverFromLag()
		w.mustMoveWithoutLoss(epoch, 1)
	}
	return w
}

func TestANodePoolsChangesCostNoWrite(t *testing.T) {
	t.Run("upgrade", func(t *testing.T) { playSeeds(t, *drainSeeds, upgradedPool) })
	t.Run("cordon", func(t *testing.T) { playSeeds(t, max(3, *drainSeeds/3), drainBesideCordon) })
	for name, story := range map[string]func(uint64) *world{
		"spot": spotNotice, "shared": sharedNode, "ephemeral": deletedWithoutVolume, "unready": drainOfUnreadyPods,
		"scale-down": drainInScaleDown,
	} {
		t.Run(name, func(t *testing.T) { playSeeds(t, max(1, *drainSeeds/3), story) })
	}
}
