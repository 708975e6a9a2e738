package sim

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"
)

// A primary without its replicas lives on the operator's grants. Whether it has stopped then depends on what the
// operators conclude about each other, and faults at random would seldom ask them. These ones aim at that.

var leaderSeeds = flag.Int("leader-seeds", 40, "how many histories with faults of the leader to run")

// leaderFaults strike a primary and the operator that leads.
var leaderFaults = map[string]func(w *world, primary *server, leader *operator, lasts time.Duration){
	"strand":        (*world).strand,
	"strand-leader": (*world).strandLeader,
	"depose-leader": (*world).deposeLeader,
	"starve-leader": (*world).starveLeader,
}

var randomLeaderFaults = strings.Fields(`strand strand strand strand-leader strand-leader depose-leader depose-leader
	stop-operator kill-operator freeze-operator slow-api`)

// aftermath is how long a failover may need to show two primaries.
const aftermath = 4 * time.Second

func (w *world) cutFromReplicas(primary *server, d time.Duration) {
	for _, s := range w.servers {
		if s != primary {
			w.cutPair(primary.name, s.name, d)
		}
	}
}

// strand cuts the primary from its replicas, and later from the operators too.
func (w *world) strand(primary *server, _ *operator, lasts time.Duration) {
	alone := 2*time.Second + lasts/4
	w.cutFromReplicas(primary, alone+aftermath+apiTimeout)
	w.quietUntil = w.now + alone + aftermath
	w.after(alone, func() {
		for _, o := range w.operators {
			o.rejected(primary)
			w.cutPair(primary.name, o.name, 2*time.Second)
		}
	})
}

// strandLeader leaves the leader alone with the primary. The API server's last answers may still reach it, late.
func (w *world) strandLeader(primary *server, leader *operator, lasts time.Duration) {
	w.cutFromReplicas(primary, lasts/2+aftermath)
	w.quietUntil = w.now + lasts/2 + aftermath
	for _, o := range w.operators {
		if o != leader {
			w.cutPair(o.name, primary.name, lasts/2+aftermath)
			w.cutPair(o.name, leader.name, lasts/2+aftermath)
		}
	}
	leader.slowAPI = slowLink{answers: lasts / 2, until: w.now + lasts/2 + aftermath}
}

// deposeLeader leaves the leader with the replicas, and its successor with the primary. The old leader gets back to
// the API server before it has looked at the lock again.
func (w *world) deposeLeader(primary *server, leader *operator, lasts time.Duration) {
	away := 2*time.Second + lasts/4
	w.cutFromReplicas(primary, away+aftermath)
	w.quietUntil = w.now + away + aftermath
	w.cutPair(leader.name, primary.name, away+aftermath)
	w.cutPair(leader.name, apiName, away)
	for _, o := range w.operators {
		if o != leader {
			w.cutPair(o.name, leader.name, away+aftermath)
		}
	}
}

// electionSent returns how long the request to store an election is held up, and what happens when it is stored. If
// it is held up, its sender gives up or is killed, and the primary is back meanwhile.
func (w *world) electionSent(sender *operator) (late time.Duration, stored func()) {
	primary := w.clients.primary
	if !w.mutation.leaders || primary == nil || w.now >= peaceFrom || !w.chance(50) {
		return 0, func() {}
	}
	late = apiTimeout + w.upTo(2*time.Second)
	w.say("the election is held up for %v", late.Round(time.Millisecond))
	w.quietUntil = max(w.quietUntil, w.now+late+aftermath)
	for _, o := range w.operators {
		w.heal(o.name, primary.name)
	}
	w.cutFromReplicas(primary, late+aftermath)
	if w.chance(50) {
		w.after(0, func() { w.killOperator(sender, 500*time.Millisecond) })
	}
	return late, func() {
		// The leader may have granted since. It is cut off before it hears of the election.
		if i := slices.IndexFunc(w.operators, func(o *operator) bool { return o.identity == w.api.lock.Holder }); i >= 0 {
			w.strandLeader(primary, w.operators[i], 0)
			w.cutPair(w.operators[i].name, apiName, aftermath)
		}
	}
}

func TestOnePrimaryWritesWhileOperatorsChange(t *testing.T) {
	playSeeds(t, *leaderSeeds, func(seed uint64) *world { return run(seed, mutation{leaders: true}) })
}
