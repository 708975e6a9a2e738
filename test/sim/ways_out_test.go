package sim

import (
	"flag"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Instances stay away for good. While one instance runs, the operator either elects a primary by itself, or its message has a
// command that leads to one, and no volume has to be deleted (G16). Nor does a failover lose writes for nothing (G15).

var wayOutSeeds = flag.Int("way-out-seeds", 24, "how many seeds to run in which instances stay away")

var annotateCommand = regexp.MustCompile(`kubectl annotate lsc \S+ -n \S+ --overwrite((?: lockstep\.dev/[a-z-]+=[\w-]+)+)`)

// followAdvice is a person who runs the first command in the condition PrimaryAvailable. The person knows nothing else of the
// product, and vouches only for what is true.
func (w *world) followAdvice() {
	status, _ := w.reported()
	available := slices.IndexFunc(status.Conditions, func(c metav1.Condition) bool { return c.Type == v1alpha1.ConditionPrimaryAvailable })
	if available < 0 {
		return
	}
	command := annotateCommand.FindStringSubmatch(status.Conditions[available].Message)
	if command == nil {
		return
	}
	oldPrimary := status.Primary
	if status.Failover.Electing() {
		oldPrimary = status.Failover.From
	}
	if strings.Contains(command[1], v1alpha1.AnnotationPrimaryStopped) && w.server(oldPrimary).mayLead() {
		return
	}
	w.say("a person runs: %s", command[0])
	w.api.change(func(c *v1alpha1.LockstepCluster) {
		for _, annotation := range strings.Fields(command[1]) {
			key, value, _ := strings.Cut(annotation, "=")
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, key, value)
			w.occurs("advice", key)
			if key == v1alpha1.AnnotationAcceptLoss || key == v1alpha1.AnnotationStartEmpty {
				w.clients.accepted, _ = strconv.ParseInt(value, 10, 64) // a wrong number ends no wait
			}
		}
	})
}

// mayLead reports whether the process still runs that was promoted.
func (s *server) mayLead() bool { return s.alive && s.machine.Role() == instance.RolePrimary }

func (w *world) hasPrimary() bool {
	primary := w.clients.primary
	return primary.alive && primary.machine.ActingPrimary() && w.leadersStep().Why == decide.WhyActing
}

// awaitPrimary reports whether the cluster gets a primary within a time.
func (w *world) awaitPrimary(within time.Duration) bool {
	for deadline := w.now + within; w.broken == "" && w.now < deadline; {
		w.run(w.now + 250*time.Millisecond)
		if w.hasPrimary() {
			return true
		}
	}
	return false
}

// followAdviceToTheEnd fails unless the advice leads to a primary. One wait may follow another, each with its own command.
func (w *world) followAdviceToTheEnd() {
	for range 4 {
		w.followAdvice()
		if w.awaitPrimary(5 * time.Second) {
			return
		}
	}
	w.fail("G16: the advice leads to no primary; the step is %+v", w.leadersStep())
}

// sendAway ends an instance's process. Its volume stays, on a node that is off or that takes no pod.
func (w *world) sendAway(s *server) {
	w.say("%s stays away", s.name)
	w.unschedulable[s] = true
	if w.chance(50) {
		w.loseNode(s, time.Hour)
		return
	}
	s.crash(servertest.PodLoss)
	s.hasPod = false
}

// leadsAgainAlone has the primary restart and lead again, several times, while no replica hears of it.
func (w *world) leadsAgainAlone(times int) {
	primary := w.clients.primary
	w.cutFromReplicas(primary, time.Hour)
	w.run(w.now + 14*time.Second)
	for n := 0; n < times && w.clients.primary == primary; n++ { // in mode Quorum a replica has all that counts
		epoch := w.clients.epoch
		w.loseServer(primary, w.upTo(2*time.Second), true)
		w.mustSoon("get its primary back", func() bool { return w.clients.epoch > epoch && w.hasPrimary() })
	}
}

// earlierHistory plays a seed in which the replicas have missed several promotions, and the primary then stays away. The
// replicas hold a prefix of its data, so one of them leads in the end, and nobody is asked.
func earlierHistory(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{})
	defer w.end()
	w.smooth = true
	primary := w.clients.primary
	w.leadsAgainAlone(2 + w.rng.IntN(3))
	if w.broken != "" || w.clients.primary != primary {
		return w
	}
	w.sendAway(primary)
	if !w.awaitPrimary(time.Minute) {
		w.fail("G16: no replica of an earlier history is promoted; the step is %+v", w.leadersStep())
	} else if w.api.cluster.Status.LastFailover.BytesLost == nil {
		w.fail("G5: the report has no figure for the loss")
	}
	return w
}

// awayForGood plays a seed in which a cluster of any durability gets into trouble, and then loses its primary and perhaps more.
func awayForGood(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{quorum: seed%3 == 1, bounded: seed%3 == 2})
	defer w.end()
	switch w.rng.IntN(4) {
	case 0:
		w.impairReplicas(time.Minute, w.chance(50))
		w.run(w.now + w.upTo(20*time.Second))
	case 1:
		w.smooth = true
		old := w.clients.primary
		w.leadsAgainAlone(1 + w.rng.IntN(2))
		w.runUntil(func() bool { return old.alive }) // a replica may have taken over sooner
	case 2:
		w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Failover.Automatic = new(false) })
	}
	primary := w.clients.primary
	others := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return s == primary || !s.alive })
	w.rng.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	w.sendAway(primary)
	for _, s := range others[1:] {
		if w.chance(50) {
			w.sendAway(s)
		}
	}
	if w.chance(30) {
		survivor := others[0]
		w.say("%s starts again on an empty volume", survivor.name)
		survivor.kill()
		survivor.wipe()
		survivor.start()
	}
	if w.awaitPrimary(time.Minute) {
		w.checkWorthTheLoss()
	} else {
		w.followAdviceToTheEnd()
	}
	return w
}

// checkWorthTheLoss fails if an automatic failover has lost acknowledged writes, and writes do not resume.
func (w *world) checkWorthTheLoss() {
	lost := w.times.losses
	w.slow = slowness{}
	clear(w.cut)
	for deadline := w.now + 20*time.Second; lost > 0 && !w.clients.primary.takesWrites() && w.broken == ""; w.run(w.now + time.Second) {
		if w.now > deadline {
			w.fail("G15: the failover to %s has lost writes, and that primary accepts none", w.clients.primary.name)
		}
	}
}

func TestAReplicaOfAnEarlierHistoryIsACandidate(t *testing.T) {
	playSeeds(t, *wayOutSeeds/4, earlierHistory)
}

func TestEveryOutageHasAWayOut(t *testing.T) {
	advice := map[string]int{}
	playSeeds(t, *wayOutSeeds, func(seed uint64) *world {
		w := awayForGood(seed)
		for _, key := range []string{v1alpha1.AnnotationAcceptLoss, v1alpha1.AnnotationPrimaryStopped, v1alpha1.AnnotationSwitchover} {
			advice[key] += w.occurred[occurrence{"advice", key}]
		}
		return w
	})
	for key, times := range advice {
		t.Logf("%s was advised %d times", key, times)
		if times == 0 && *seedFlag == 0 {
			t.Error("the simulation tests too little")
		}
	}
}
