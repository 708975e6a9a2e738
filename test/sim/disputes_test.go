package sim

import (
	"flag"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// The primary's data goes wrong, the operator asks a person, and nobody answers while everything else happens (G11).

var disputeSeeds = flag.Int("dispute-seeds", 12, "how many histories with an open dispute to run")

// eventsOfUsers are what people and their tools do to a cluster, besides the faults.
var eventsOfUsers = map[string]func(w *world, victim *server, lasts time.Duration){
	"lose-volume":  func(_ *world, victim *server, _ time.Duration) { victim.loseVolume() },
	"scale":        func(w *world, _ *server, _ time.Duration) { w.scale() },
	"create-again": func(w *world, _ *server, _ time.Duration) { w.createAgain() },
	"restore-etcd": func(w *world, _ *server, _ time.Duration) { w.restoreStatus(w.corruption.earlyStatus.DeepCopy()) },
	"fill-volume": func(w *world, victim *server, lasts time.Duration) {
		victim.disk.noSpace = true
		w.after(lasts, func() { victim.disk.noSpace = false })
	},
	"pause":     forAWhile(func(spec *v1alpha1.LockstepClusterSpec, _ *server, on bool) { spec.Paused = on }),
	"hibernate": forAWhile(func(spec *v1alpha1.LockstepClusterSpec, _ *server, on bool) { spec.Hibernated = on }),
	"fence": forAWhile(func(spec *v1alpha1.LockstepClusterSpec, victim *server, on bool) {
		spec.FencedInstances = nil
		if on {
			spec.FencedInstances = []string{victim.name}
		}
	}),
}

func forAWhile(set func(spec *v1alpha1.LockstepClusterSpec, victim *server, on bool)) func(*world, *server, time.Duration) {
	return func(w *world, victim *server, lasts time.Duration) {
		w.changeModes(func(spec *v1alpha1.LockstepClusterSpec) { set(spec, victim, true) })
		w.after(lasts, func() { w.changeModes(func(spec *v1alpha1.LockstepClusterSpec) { set(spec, victim, false) }) })
	}
}

// beginDispute makes the primary's data wrong before the first fault, and has users act from then on.
func (w *world) beginDispute() {
	w.corruption.earlyStatus = w.api.cluster.Status.DeepCopy()
	if primary := w.clients.primary; primary != nil {
		w.corrupt(primary, 0)
		primary.save() // or a restart would cure it
	}
	kinds := sortedKeys(eventsOfUsers)
	w.every(8*time.Second, func() {
		kind, victim := kinds[w.rng.IntN(len(kinds))], w.servers[w.rng.IntN(int(w.api.cluster.Spec.Instances))]
		// What no volume has yet, a status takes along. And a promise of mode Quorum is in the status alone.
		losesStatus := kind == "create-again" || kind == "restore-etcd"
		if w.now >= peaceFrom-6*time.Second || w.now < w.quietUntil || (losesStatus && (w.mutation.quorum || !w.isAtRest())) {
			return
		}
		w.say("users: %s %s", kind, victim.name)
		w.occursInDispute(kind)
		eventsOfUsers[kind](w, victim, w.upTo(6*time.Second))
	})
}

// isAtRest reports whether all instances have served for long enough to have recorded what the status says of them.
func (w *world) isAtRest() bool {
	away := func(s *server) bool { return s.hasPod && (!s.alive || s.stopped() || s.nodeDown) }
	cut := false
	for _, until := range w.cut {
		cut = cut || until > w.now-time.Second
	}
	return w.isWhole() && !cut && !slices.ContainsFunc(w.servers, away) && w.now-w.corruption.foundAt > 2*time.Second && w.now > w.congested
}

func (w *world) occursInDispute(kind string) {
	if w.corruption.questionOpen {
		w.occurs("event in a dispute", kind)
	}
}

// followQuestion keeps the truth about what a person has been asked, whatever the operator remembers of it.
func (w *world) followQuestion(next *v1alpha1.LockstepCluster) {
	truth, checks := &w.corruption, next.Status.Consistency
	named := next.Annotations[v1alpha1.AnnotationSwitchover]
	truth.answered = truth.answered || (truth.questionOpen && named != "" && named == next.Status.Primary)
	if checks.Dispute != nil && !truth.questionOpen {
		truth.questionOpen, truth.answered, truth.foundAt = true, named == next.Status.Primary, w.now
		w.occurs("check", "dispute")
	}
	// One side is left when the others were cured, lost or scaled away.
	var flaws []byte
	for _, name := range next.Status.Voters {
		flaws = append(flaws, w.server(name).flaw)
	}
	lastAgreed := checks.Last != nil && allAgreed(checks.Last)
	if checks.Dispute == nil && (truth.answered || len(slices.Compact(flaws)) == 1 || (lastAgreed && truth.checkedAt > truth.foundAt)) {
		truth.questionOpen = false
	}
	for _, s := range w.servers {
		party := checks.Dispute != nil &&
			slices.ContainsFunc(checks.Dispute.Parties, func(p v1alpha1.DisputeParty) bool { return p.InstanceID == s.id })
		switch {
		case !party && !checks.Excludes(s.id) && (truth.answered || !truth.questionOpen) && slices.Contains(next.Status.Voters, s.name):
			s.disk.doubted = 0
		case s.disk.record.Finding.Verdict != "" && s.disk.setAside == nil && s.alive:
			s.disk.doubted = s.flaw + 1
		}
	}
}

func allAgreed(check *v1alpha1.CheckReport) bool {
	return !slices.ContainsFunc(check.Instances, func(entry v1alpha1.CheckedInstance) bool { return entry.Result != v1alpha1.ResultSame })
}

// checkMove fails if an operator that knows of a dispute moves the primary for a change that could wait.
func (o *operator) checkMove(step decide.Step) {
	checks := o.Cluster.Status.Consistency
	couldWait := step.Reason == v1alpha1.FailoverRollingUpdate || step.Reason == v1alpha1.FailoverScaleDown
	if couldWait && checks != nil && checks.Dispute != nil {
		o.world.fail("G11: %s moves the primary for a %s, while a person has yet to say which data is right", o.name, step.Reason)
	}
}

// eventsInDisputes are all kinds that there are.
func eventsInDisputes() []string {
	kinds := slices.Concat(randomFaults, randomPlatformFaults, sortedKeys(eventsOfUsers), []string{"corrupt"})
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

func inDispute(seed uint64) *world {
	return run(seed, mutation{corrupts: true, disputes: true, appendOnly: true, quorum: seed%3 == 0})
}

func TestAQuestionStaysOpenThroughEveryKindOfEvent(t *testing.T) {
	occurred := map[string]int{}
	playSeeds(t, *disputeSeeds, func(seed uint64) *world {
		w := inDispute(seed)
		for what, times := range w.occurred {
			if what.kind == "event in a dispute" {
				occurred[what.name] += times
			}
		}
		return w
	})
	t.Log(occurred)
	const enoughForEveryKind = 100
	for _, kind := range eventsInDisputes() {
		if *seedFlag == 0 && *disputeSeeds >= enoughForEveryKind && occurred[kind] == 0 {
			t.Errorf("no %s has occurred during a dispute", kind)
		}
	}
	if *seedFlag == 0 && *disputeSeeds > 0 && len(occurred) == 0 {
		t.Error("the simulation tests too little")
	}
}
