package sim

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
)

// An operator that is short of CPU is not frozen as a whole. Its kernel receives on time, and the process gets to each
// stream, answer and timer late, in any order. The network and the servers are quick in these histories, so that an
// instance is either healthy and reachable, or struck by a fault.

var starvedSeeds = flag.Int("starved-seeds", 40, "how many histories with starved operators to run")

const (
	// mostLate bounds each single delay of a starved operator.
	mostLate = 3500 * time.Millisecond
	// evidenceLasts is how long after a fault an operator may still blame the instance: the stream times out, the operator
	// notices that late, dials late, and reads the first status late.
	evidenceLasts = 1500*time.Millisecond + 3*mostLate
	// confirmationLasts is the same for an election, which needs a request that has failed during the last second.
	confirmationLasts = 2*time.Second + 2*mostLate
)

// The other faults are rare, because each of them excuses the operator for a while.
var randomStarvationFaults = strings.Fields(strings.Repeat("starve-leader starve-operator ", 6) + "kill freeze partition kill-operator")

// starveLeader also cuts the primary off from its replicas, so that no replica can veto an election.
func (w *world) starveLeader(primary *server, leader *operator, lasts time.Duration) {
	w.cutFromReplicas(primary, lasts+mostLate)
	leader.starve(lasts + mostLate)
}

// work is a kind of work that is late by itself.
type work int

const (
	readingStreams work = iota
	readingAnswers
	runningTimers
	kindsOfWork
)

// starvation is an operator's shortage of CPU.
type starvation struct {
	until    time.Duration
	mostLate [kindsOfWork]time.Duration
}

func (o *operator) starve(d time.Duration) {
	w := o.world
	o.starvation.until = w.now + d
	for kind := range kindsOfWork {
		o.starvation.mostLate[kind] = []time.Duration{0, mostLate / 8, mostLate, mostLate}[w.rng.IntN(4)]
	}
	w.say("%s is starved for %v: streams, answers and timers are up to %v late", o.name, d, o.starvation.mostLate)
}

func (o *operator) starved() bool { return o.world.now < o.starvation.until }

// whenScheduled runs f when the operator gets to it: at once, unless the operator is starved.
func (o *operator) whenScheduled(kind work, f func()) {
	if !o.starved() {
		f()
		return
	}
	o.later(o.world.upTo(o.starvation.mostLate[kind]), f)
}

// periodically returns f as the body of one goroutine's loop, which misses its ticks while it waits for the CPU.
func (o *operator) periodically(f func()) func() {
	waitsInBoot := 0
	return func() {
		if !o.alive || waitsInBoot == o.boots {
			return
		}
		waitsInBoot = o.boots
		o.whenScheduled(runningTimers, func() {
			waitsInBoot = 0
			f()
		})
	}
}

// losesHandshake reports whether a server gives up on a connection of the starved operator.
func (o *operator) losesHandshake() bool { return o.starved() && o.world.chance(20) }

// troubles records when each pair of processes was last unable to talk, for any reason but a shortage of CPU.
type troubles struct {
	last  map[[2]string]time.Duration
	boots map[string]int
}

func (w *world) beginStarvation() {
	w.smooth = true
	w.troubles = troubles{last: map[[2]string]time.Duration{}, boots: map[string]int{}}
	w.regularly(20*time.Millisecond, w.noteTroubles)
}

func (w *world) noteTroubles() {
	for _, p := range w.processes() {
		down := !p.alive || p.stopped() || p.boots != w.troubles.boots[p.name]
		w.troubles.boots[p.name] = p.boots
		for _, o := range w.operators {
			if down || !w.reachable(o.name, p.name) {
				w.troubles.last[[2]string{o.name, p.name}] = w.now
			}
		}
	}
}

// wasHealthy reports whether a process has been running, and reachable for the operator, throughout the last span of time.
func (o *operator) wasHealthy(name string, span time.Duration) bool {
	w := o.world
	if !w.mutation.starves {
		return false // the network of other histories delays messages for longer than the detection timeout
	}
	w.noteTroubles()
	return w.now-w.troubles.last[[2]string{o.name, name}] > span
}

// checkVerdicts fails if the failure detector blames a healthy instance.
func (o *operator) checkVerdicts() {
	for _, m := range o.Obs.Members {
		o.world.occurs("verdict", string(m.Liveness))
		if m.Liveness.Lost() && m.Pod.IP != "" && o.wasHealthy(m.Name, evidenceLasts) {
			o.world.fail("slow is not dead: %s judges the healthy %s %s", o.name, m.Name, m.Liveness)
		}
	}
}

// checkElection fails if an election replaces a healthy, reachable primary.
func (o *operator) checkElection(step decide.Step) {
	primary := o.Cluster.Status.Primary
	lost := step.Reason == v1alpha1.FailoverPrimaryUnreachable || step.Reason == v1alpha1.FailoverPrimaryTerminated
	if lost && primary != "" && o.wasHealthy(primary, confirmationLasts) {
		o.world.fail("slow is not dead: %s replaces the healthy primary %s", o.name, primary)
	}
}

// checkTakeover fails if a standby takes a healthy, reachable leader for gone.
func (o *operator) checkTakeover(holder string) {
	for _, leader := range o.world.operators {
		if leader.identity == holder && o.wasHealthy(leader.name, evidenceLasts) {
			o.world.fail("slow is not dead: %s takes the lock from the healthy %s", o.name, leader.name)
		}
	}
}

var inStarvation = scenario(mutation{starves: true})

func TestAStarvedOperatorReplacesNoHealthyPrimary(t *testing.T) {
	failovers, unknown := 0, 0
	playSeeds(t, *starvedSeeds, func(seed uint64) *world {
		w := run(seed, mutation{starves: true, quorum: seed%4 == 0})
		failovers += w.clients.failovers
		unknown += w.occurred[occurrence{"verdict", string(liveness.Unknown)}]
		return w
	})
	t.Logf("%d changes of primary, %d times the verdict Unknown", failovers, unknown)
	if *seedFlag == 0 && min(failovers, unknown) < *starvedSeeds/2 {
		t.Error("the simulation tests too little")
	}
}

func TestAReturnToTheClockIsCaught(t *testing.T) {
	catch(t, []mutation{{name: "an overdue status counts as a confirmed silence", from: 5, starves: true, wrong: byTheClock}})
}

func byTheClock(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	for i, m := range obs.Members {
		if m.Liveness == liveness.Unknown && m.View.Open() {
			obs.Members[i].Liveness, obs.Members[i].View.ConfirmedAt = liveness.Silent, now
		}
	}
	return decide.Decide(c, obs, now)
}
