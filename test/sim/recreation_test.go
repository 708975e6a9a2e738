package sim

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// A cluster is deleted and created again over some of its volumes, of which some are stale, beside its archive (G10).

var recreationSeeds = flag.Int("recreation-seeds", 16, "how many histories to run in which a cluster is created again")

// createAgain deletes the cluster with its pods, and applies the same manifest.
func (w *world) createAgain() {
	w.say("the cluster is deleted and created again")
	for _, s := range w.servers {
		s.stop()
		s.nodeDown = false
	}
	w.api.change(func(c *v1alpha1.LockstepCluster) {
		c.UID, c.Annotations, c.Status = types.UID(fmt.Sprint("created-", versionOf(c))), nil, v1alpha1.LockstepClusterStatus{}
		v1alpha1.SetDefaults(c) // the CRD has defaults for the status too
	})
	w.api.restoreLock()
	w.recreated, w.quietUntil = true, w.now+5*time.Second
	for _, o := range w.operators {
		o.start()
	}
}

// checkFirstChoice fails if a cluster that was created again goes on with less than another copy has.
func (w *world) checkFirstChoice(s *server, step decide.Step) {
	c, line := w.api.cluster, w.clients.line
	if !w.recreated || c.Status.Failover.From != "" || s.boot != step.Choice.BootID {
		return
	}
	held := commonPrefix(s.writes, line)
	if w.archive != nil && held < commonPrefix(w.archive.latest, line) {
		w.fail("G10: %s is to be the first primary with %d writes, and the archive has %d", s.name, held, len(w.archive.latest))
	}
	for _, other := range w.servers {
		if more := commonPrefix(other.held(), line); other.hasPod && !other.condemned && more > held {
			w.fail("G10: %s is to be the first primary with %d writes, and %s has %d", s.name, held, other.name, more)
		}
	}
	if c.Annotations[v1alpha1.AnnotationAcceptLoss] == "0" {
		w.clients.givenUp[step.Epoch] = true
	}
	if s.disk.restored {
		w.occurs("first primary", "archive")
	} else {
		w.occurs("first primary", "volume")
	}
	s.disk.restored = false
}

// recreation plays a seed: twice in a row, some instances fall behind and the volumes of others are lost.
func recreation(seed uint64) *world {
	w := newDisasterWorld(seed, mutation{disasters: true, appendOnly: true, quorum: seed%2 == 0})
	defer w.end()
	w.addArchive()
	w.smooth = true
	w.run(peaceFrom)
	w.regularly(time.Second, func() {
		if w.leadersStep().Why == decide.WhyWouldLose && w.leader().report.Cluster.Status.Failover.From == "" {
			w.occurs("first primary", "asked")
			w.api.acceptLoss(0)
		}
	})
	for range 2 {
		w.leaveSomeVolumes()
		w.createAgain()
		w.after(w.upTo(4*time.Second), w.disturbFirstElection)
		w.mustSoon("go on", w.isWhole)
		w.run(w.now + 5*time.Second)
	}
	return w
}

// leaveSomeVolumes keeps at least one. Without any, the manifest says what the next cluster begins with.
func (w *world) leaveSomeVolumes() {
	members := w.servers[:w.api.cluster.Spec.Instances]
	kept := members[w.rng.IntN(len(members))]
	if kept.linked() && w.chance(70) {
		w.changeModes(func(spec *v1alpha1.LockstepClusterSpec) { spec.FencedInstances = []string{kept.name} })
		w.run(w.now + 8*time.Second)
	}
	for _, s := range members {
		if s != kept && w.chance(70) {
			s.loseVolume()
		}
	}
	w.changeModes(func(spec *v1alpha1.LockstepClusterSpec) { spec.FencedInstances = nil })
}

// disturbFirstElection is a second event between the comparison and its result.
func (w *world) disturbFirstElection() {
	victim := w.servers[w.rng.IntN(len(w.servers))]
	switch event := w.rng.IntN(4); {
	case w.api.cluster.Status.Primary != "" || slices.ContainsFunc(w.servers, (*server).canWrite):
	case event == 0 && victim.alive:
		victim.crash(servertest.Kill)
		w.after(time.Second, func() {
			if !victim.alive && victim.hasPod {
				victim.start()
			}
		})
	case event == 1:
		w.killOperator(w.operators[w.rng.IntN(len(w.operators))], time.Second)
	case event == 2:
		w.archive.down = true
		w.after(5*time.Second, func() { w.archive.down = false })
	}
}

func TestAClusterThatIsCreatedAgainGoesOnWithTheBestCopy(t *testing.T) {
	outcomes := map[string]int{}
	playSeeds(t, *recreationSeeds, func(seed uint64) *world {
		w := recreation(seed)
		for what, times := range w.occurred {
			if what.kind == "first primary" {
				outcomes[what.name] += times
			}
		}
		return w
	})
	t.Log(outcomes)
	if *seedFlag == 0 && *recreationSeeds >= 16 && len(outcomes) < 3 {
		t.Error("the simulation tests too little")
	}
}
