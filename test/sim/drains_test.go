package sim

import (
	"flag"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// The primary is to move while all replicas lag, twice in a row. No acknowledged write is lost, and the move ends as soon as a
// replica can catch up (G9).

var drainSeeds = flag.Int("drain-seeds", 8, "how many seeds to run with planned moves while replicas lag")

// evictWhenAllowed is kubectl drain: it cordons the node, and asks for the eviction until the disruption budget allows it.
func (w *world) evictWhenAllowed(s *server) {
	s.cordoned = true
	if !w.mayEvict(s) {
		w.after(5*time.Second, func() { w.evictWhenAllowed(s) })
		return
	}
	w.say("%s is evicted", s.name)
	w.checkEviction(s)
	s.deletePod()
}

// mayEvict is the eviction API with the disruption controller, for the budget that the operator has written.
func (w *world) mayEvict(goes *server) bool {
	isSelected := func(s *server) bool { return s.hasPod && s.name != w.budget.Except }
	if !isSelected(goes) || goes.deleting || goes.podFacts(w.api.cluster).State == decide.PodPending {
		return true
	}
	budget, healthy := w.budget.Budget(w.api.cluster).Spec, 0
	for _, s := range w.servers {
		if isSelected(s) && !s.deleting && s.podIsReady() {
			healthy++
		}
	}
	needed := budget.MinAvailable.IntValue()
	isLetGo := *budget.UnhealthyPodEvictionPolicy == policyv1.AlwaysAllow || (healthy >= needed && needed > 0)
	return healthy > needed || (!goes.podIsReady() && isLetGo)
}

// podIsReady is what Kubernetes says. That includes a pod on a node that has just died.
func (s *server) podIsReady() bool {
	return s.nodeDown || (!s.failsProbes && (s == s.world.clients.primary || s.linked()))
}

// checkEviction fails if the instances that stay lack a primary, or a replica that writes or a failover need.
func (w *world) checkEviction(goes *server) {
	instances, stay := int(w.api.cluster.Spec.Instances), 0
	for _, s := range w.servers[:instances] {
		if s != goes && s.alive && !s.deleting && (s == w.clients.primary || s.linked()) {
			stay++
		}
	}
	if needed := min(1+max(1, w.api.cluster.Status.PromisedReplicas()), instances-1); goes.alive && stay < needed {
		w.fail("G9: %s is evicted, although only %d instances stay, and %d have to", goes.name, stay, needed)
	}
}

// moveWhileReplicasLag plays a seed.
func moveWhileReplicasLag(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{drains: true, bounded: seed%4 == 0})
	defer w.end()
	w.smooth = true
	for round := 0; round < 2 && w.broken == ""; round++ {
		w.moveLaggingPrimary()
		clear(w.unschedulable)
		w.recoverFromLag()
	}
	return w
}

func (w *world) moveLaggingPrimary() {
	primary, epoch, cutOff := w.clients.primary, w.clients.epoch, w.chance(30)
	for _, s := range w.servers {
		if s != primary && cutOff {
			w.cutPair(primary.name, s.name, time.Hour)
		} else if s != primary {
			w.slowDownLink(primary.name, s.name, time.Hour)
		}
	}
	lag := 6*time.Second + w.upTo(24*time.Second)
	w.run(w.now + lag)
	if w.clients.epoch != epoch {
		return // G17 has replaced a primary that no replica reached, before anybody could ask for a move
	}
	w.unschedulable[primary] = true
	mustEnd := !cutOff
	switch w.rng.IntN(3) {
	case 0:
		w.evictWhenAllowed(primary)
	case 1:
		w.askForSwitchover(primary, 0)
	default: // an eviction that has got through, or kubectl delete
		w.drain(primary, 0)
		mustEnd = false
		if w.chance(50) {
			leader := w.leader()
			w.after(12*time.Second, func() { w.killOperator(leader, time.Second) })
		}
	}
	// The links carry half of the writes, and paced writers leave them half of their capacity to catch up.
	for deadline := w.now + 3*lag + 45*time.Second; w.clients.epoch == epoch && w.now < deadline && w.broken == ""; {
		w.run(w.now + 250*time.Millisecond)
	}
	moved := w.clients.epoch != epoch
	if mustEnd && !moved {
		w.fail("G9: the move away from %s does not end; the step is %+v", primary.name, w.leadersStep())
	}
	if !moved && !primary.alive {
		w.occurs("drain", "the cluster waits")
		clear(w.unschedulable)
		w.mustSoon("get its primary back", w.hasPrimary)
	}
	if last := w.api.cluster.Status.LastFailover; cutOff && last != nil && last.Reason == v1alpha1.FailoverPrimaryBlocked {
		return // no move was possible, so G17 has replaced the primary, and checkBound has judged that
	}
	if lost := w.clients.lost[w.clients.epoch]; lost > 0 {
		w.fail("G9: a planned move to %s has lost %d writes", w.clients.primary.name, lost)
	}
}

func TestAPlannedMoveLosesNothingWhileReplicasLag(t *testing.T) {
	waits := 0
	playSeeds(t, *drainSeeds, func(seed uint64) *world {
		w := moveWhileReplicasLag(seed)
		waits += w.occurred[occurrence{"drain", "the cluster waits"}]
		return w
	})
	if waits == 0 && *seedFlag == 0 {
		t.Error("the simulation tests too little")
	}
}
