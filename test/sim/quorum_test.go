package sim

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Quorum mode: clients are answered when enough replicas hold what they wrote, and from then on
// every primary has to have it (G4). Users change the mode and the number of replicas, and a
// person accepts a loss where the operator asks for that.

var quorumSeeds = flag.Int("quorum-seeds", 60, "how many seeds to run in quorum mode")

// promises is what clients were told.
type promises struct {
	answered []int        // writes that were acknowledged, in their order
	accepted int64        // the epoch of the primary whose last writes a person has given up; 0: none
	asked    int64        // the epoch for which the operator asked for that when it was last looked at
	alone    map[int]bool // writes that no replica had when they were acknowledged
	given    int          // how often a loss was accepted
}

// promising reports whether an answer is a promise: the mode is in force, and elections go by it.
func (w *world) promising() bool {
	if w.api == nil {
		return false // a story without an operator
	}
	c := w.api.cluster
	return w.promisesAuto() || (c.Spec.Durability.ResolvedMode() != v1alpha1.DurabilityAsync && c.Status.SyncReplicas > 0)
}

func (w *world) answered(s *server, write int) {
	if !w.promising() {
		return
	}
	w.checkCopies(s, write)
	c := &w.clients
	if s != c.primary && len(missing([]int{write}, c.line)) > 0 {
		w.fail("G4: %s acknowledged write %d, which %s, the primary since, does not have", s.name, write, c.primary.name)
	}
	if at, known := slices.BinarySearch(c.answered, write); !known { // two primaries may answer by turns
		c.answered = slices.Insert(c.answered, at, write)
	}
}

// missing are those of some writes that are not among others. Both are in their order.
func missing(some, others []int) (not []int) {
	i := 0
	for _, n := range some {
		for i < len(others) && others[i] < n {
			i++
		}
		if i == len(others) || others[i] != n {
			not = append(not, n)
		}
	}
	return not
}

// keptPromises looks at the data of a new primary.
func (w *world) keptPromises(s *server, epoch uint64) {
	c := &w.clients
	lost := missing(c.answered, s.writes)
	if len(lost) == 0 {
		return
	}
	if !c.givenUp[epoch] && !w.isExcusedInAuto(lost, epoch) {
		w.fail("G4: %s became the primary of epoch %d without %d of %d acknowledged writes, the first of them %d", s.name, epoch, len(lost), len(c.answered), lost[0])
		return
	}
	w.say("%d acknowledged writes are given up", len(lost))
	c.answered = missing(c.answered, lost)
}

// person looks at the cluster now and then. What the operator has asked for twice it gets.
func (w *world) person() {
	c := &w.clients
	epoch := int64(0)
	if w.asksToStartEmpty() {
		w.followAdvice()
		return
	}
	if w.leadersStep().Why == decide.WhyWouldLose {
		status := w.leader().report.Cluster.Status
		epoch = status.Epoch
		if status.Failover.Electing() {
			epoch = status.Failover.FromEpoch
		}
	}
	if epoch != 0 && epoch == c.asked && epoch != c.accepted {
		w.say("a person accepts that writes of epoch %d may be lost", epoch)
		c.accepted = epoch
		c.given++
		w.api.acceptLoss(epoch)
	}
	c.asked = epoch
}

func (w *world) asksToStartEmpty() bool {
	step := w.leadersStep()
	return step.Why == decide.WhyWouldLose && strings.Contains(step.Message, v1alpha1.AnnotationStartEmpty)
}

// changeDurability is a user who changes the promise.
func (w *world) changeDurability() {
	if w.now >= peaceFrom {
		return
	}
	if w.mutation.auto {
		w.changeAuto()
		return
	}
	d := v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityQuorum}
	switch w.rng.IntN(6) {
	case 0:
		d.Mode = v1alpha1.DurabilityAsync
		w.clients.answered = nil
	case 1, 2:
		n := int32(1 + w.rng.IntN(2))
		d.MinSyncReplicas = &n
	}
	w.api.promise(d)
}

func TestQuorumWritesSurviveRandomFaults(t *testing.T) {
	if *seedFlag != 0 {
		w := run(*seedFlag, mutation{quorum: true})
		t.Log(strings.Join(w.transcript, "\n"))
		if w.broken != "" {
			t.Fatal(w.broken)
		}
		return
	}
	failovers, answered, given := 0, 0, 0
	for seed := uint64(1); seed <= uint64(*quorumSeeds); seed++ {
		w := run(seed, mutation{quorum: true})
		failovers, answered, given = failovers+w.clients.failovers, answered+len(w.clients.answered), given+w.clients.given
		if w.broken != "" {
			t.Fatalf("seed %d: %s\n%s", seed, w.broken, strings.Join(w.transcript, "\n"))
		}
	}
	t.Logf("%d changes of primary in %d seeds, %d acknowledged writes at their ends; a person had to accept a loss %d times", failovers, *quorumSeeds, answered, given)
	if failovers < *quorumSeeds || answered < 100**quorumSeeds {
		t.Error("the simulation tests too little")
	}
}

func TestMistakesOfQuorumModeAreCaught(t *testing.T) {
	catch(t, []mutation{
		{name: "writes are acknowledged before replicas hold them", quorum: true, answersEarly: true},
		{name: "an election goes on with too few voters", from: 41, quorum: true, wrong: withTooFewVoters},
		{name: "a vote counts of an instance that was restarted with less", from: 196, quorum: true, wrong: withForgetfulVoters},
		{name: "more is promised than the primary keeps", from: 5, quorum: true, wrong: withLargePromise},
	})
}

// withTooFewVoters elects as in mode Async.
func withTooFewVoters(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	d := decide.Decide(c, obs, now)
	if d.Step.Why != decide.WhyWouldLose {
		return d
	}
	careless := c.DeepCopy()
	careless.Status.SyncReplicas = 0
	return decide.Decide(careless, obs, now)
}

// withForgetfulVoters believes that instances never lose anything.
func withForgetfulVoters(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	for i := range obs.Members {
		if st := obs.Members[i].View.Status; st != nil {
			believed := *st
			believed.CaughtUp = true
			obs.Members[i].View.Status = &believed
		}
	}
	return decide.Decide(c, obs, now)
}

// withLargePromise has elections go by two replicas, without having told the primary.
func withLargePromise(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	d := decide.Decide(c, obs, now)
	if !d.Step.Acts() && c.Status.SyncReplicas == 1 && d.Promise == nil {
		d.Promise = &decide.StoredPromise{SyncReplicas: 2}
	}
	return d
}
