package sim

import (
	"flag"
	"math"
	"slices"
	"sort"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Replicas lag for up to minutes, and then the primary is lost. With durability.maxLoss, a failover loses at most that
// span of acknowledged writes (G13). In any cluster, no stale replica replaces a primary that is coming back (G14).

var boundSeeds = flag.Int("bound-seeds", 8, "how many seeds to run with a loss bound, and with lagging replicas")

// writeTimes is the truth about when writes were made and acknowledged.
type writeTimes struct {
	made, acknowledged map[int]time.Duration
	author             map[int]*server
	losses             int // failovers that have lost acknowledged writes within a bound
}

// timeWrites is called at the end of an event-loop iteration, whose writes count from its beginning.
func (s *server) timeWrites() {
	times := &s.world.times
	if times.made == nil {
		times.made, times.acknowledged = map[int]time.Duration{}, map[int]time.Duration{}
		times.author = map[int]*server{}
	}
	for _, write := range s.untimed {
		times.made[write], times.author[write] = host{s.thread()}.TurnBegan()-s.skew, s
	}
	s.untimed = s.untimed[:0]
}

const noBound time.Duration = math.MaxInt64

// promise is the grace period that a primary is held to in one epoch.
type promise struct {
	epoch uint64
	grace time.Duration
	// exceededAt is when a write was last seen to be unsafe beyond the lower bound that the primary phases in.
	exceededAt time.Duration
}

// settlingTime is how long a lower bound may have held in truth before the primary has to know that.
const settlingTime = 2 * time.Second

// updatePromise takes in the present terms. A primary that gets a lower bound must keep the earlier one, and the lower one
// from when a status has called the terms settled, or the bound has held for settlingTime, whatever the primary says.
func (s *server) updatePromise(settled bool) {
	terms, epoch := s.node.Sync(), s.machine.RoleEpoch()
	asked := terms.MaxLoss
	if terms.Replicas == 0 {
		asked = noBound
	}
	phasesIn := epoch == s.promised.epoch && terms.MaxLoss > 0 && asked < s.promised.grace && !settled
	if !phasesIn {
		s.promised = promise{epoch, asked, s.world.now}
	}
}

// holderCount is how many replicas make a write safe. A larger number applies to new writes at once. It applies to earlier
// writes when a status has called the terms settled, because only then does the operator store it for elections. That status is due
// as soon as a write from after the change is as old as the bound, and a later one is acknowledged: see checkGrace.
type holderCount struct {
	epoch          uint64
	earlier, asked int
	raisedAt       time.Duration
	isDue          bool // the next status has to call the terms settled
}

func (s *server) updateHolderCount(settled bool) {
	count, asked, epoch := &s.holderCount, s.node.Sync().Replicas, s.machine.RoleEpoch()
	isRaised := epoch == count.epoch && count.earlier > 0 && asked > count.earlier
	if settled || !isRaised {
		*count = holderCount{epoch: epoch, earlier: asked, asked: asked}
	} else if asked != count.asked {
		count.asked, count.raisedAt, count.isDue = asked, s.world.now, false
	}
}

func (c holderCount) ofWriteAt(made time.Duration) int {
	if made <= c.raisedAt {
		return c.earlier
	}
	return c.asked
}

// checkGrace fails if a client learns of an unsafe write while a write as old as the primary's bound is unsafe, too.
func (s *server) checkGrace(write int) {
	w, terms := s.world, s.node.Sync()
	if s.machine == nil || !s.machine.ActingPrimary() {
		return
	}
	s.updatePromise(false)
	s.updateHolderCount(false)
	if terms.MaxLoss == 0 {
		return
	}
	safe := func(write int) bool {
		holders := w.holders(write, s)
		if w.times.author[write] != s {
			holders++ // an earlier primary
		}
		return holders >= s.holderCount.ofWriteAt(w.times.made[write]) && (s.aof == nil || s.keeps(write, servertest.PodLoss))
	}
	youngFrom := func(age time.Duration) int {
		return sort.Search(len(s.writes), func(i int) bool { return w.now-w.times.made[s.writes[i]] < age })
	}
	if terms.MaxLoss < s.promised.grace {
		if young := youngFrom(terms.MaxLoss); young > 0 && !safe(s.writes[young-1]) {
			s.promised.exceededAt = w.now
		}
		s.updatePromise(w.now-s.promised.exceededAt >= settlingTime)
	}
	grace := s.promised.grace
	if grace == noBound {
		return
	}
	if young := youngFrom(grace); young > 0 && !safe(min(write, s.writes[young-1])) {
		w.fail("G13: %s acknowledged write %d while write %d was unsafe after %v", s.name, write, s.writes[young-1], grace)
	} else if count := &s.holderCount; young > 0 && count.asked > count.earlier {
		count.isDue = count.isDue || w.times.made[min(write, s.writes[young-1])] > count.raisedAt
	}
}

// checkBound looks at the data of a primary that has just been committed.
func (w *world) checkBound(s *server, step decide.Step) {
	cluster := w.api.cluster
	bound := cluster.Status.LossBound
	if bound == nil || !cluster.Spec.Durability.NeedsReplicas() || w.clients.givenUp[step.Epoch] {
		if len(missing(w.clients.line, s.writes)) > 0 || s.boot != step.Choice.BootID {
			clear(w.times.acknowledged) // the next election is not to blame for this loss
		}
		return
	}
	lost := missing(w.clients.line, s.writes)
	if s.boot != step.Choice.BootID || len(lost) == 0 {
		return
	}
	for _, write := range slices.Backward(lost) {
		if at, acknowledged := w.times.acknowledged[write]; acknowledged {
			if span := at - w.times.made[lost[0]]; span > bound.MaxLoss.Duration {
				w.fail("G13: %s was chosen without %v of acknowledged writes, and the bound is %v", s.name, span, bound.MaxLoss.Duration)
			}
			w.times.losses++
			return
		}
	}
}

func withinBound(d time.Duration) v1alpha1.DurabilitySpec {
	return v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityAsync, MaxLoss: &metav1.Duration{Duration: d}}
}

// changeBound is a user who sets, changes or removes the bound.
func (w *world) changeBound() {
	d := withinBound([]time.Duration{2 * time.Second, 3 * time.Second, time.Minute}[w.rng.IntN(3)])
	switch w.rng.IntN(8) {
	case 0:
		d.MaxLoss = nil
	case 1:
		d.Mode = v1alpha1.DurabilityQuorum
	case 2:
		d.MinSyncReplicas = new(int32(1 + w.rng.IntN(2)))
	}
	if d.Mode != v1alpha1.DurabilityQuorum {
		w.clients.answered = nil
	}
	w.say("maxLoss is to be %v", d.MaxLoss)
	w.api.promise(d)
}

// impairReplicas has all replicas, or all but one, lag for a while. It returns the one that is spared, or nil.
func (w *world) impairReplicas(d time.Duration, spareOne bool) (spared *server) {
	primary := w.clients.primary
	for _, s := range w.servers {
		switch {
		case s == primary || !s.hasPod:
		case spareOne && spared == nil:
			spared = s
		case w.chance(33):
			w.slowDownLink(primary.name, s.name, d)
		case w.chance(50):
			w.slowDownReplica(s, d)
		default:
			w.cutPair(primary.name, s.name, d)
		}
	}
	return spared
}

// newLaggingWorld has a healthy cluster with replicas and an AOF, to which no random fault comes.
func newLaggingWorld(seed uint64, m mutation) *world {
	m.appendOnly, m.outage = true, true
	w := newWorld(seed, m)
	w.api.scale(max(2, w.api.cluster.Spec.Instances))
	w.mustSoon("begin", w.isWhole)
	return w
}

// loseServer ends a process, and starts the next one later, perhaps on an empty volume.
func (w *world) loseServer(s *server, away time.Duration, keepsVolume bool) {
	if !s.alive {
		return
	}
	s.crash([]servertest.Crash{servertest.Kill, servertest.PodLoss}[w.rng.IntN(2)])
	w.after(away, func() {
		if s.alive {
			return // peace has come first
		}
		if !keepsVolume {
			w.say("the data files of %s are lost", s.name)
			s.disk.snapshot, s.disk.aof = nil, servertest.ModelDisk{}
		}
		if s.hasPod {
			s.start()
		}
	})
}

func (w *world) recoverFromLag() {
	w.slow = slowness{}
	w.peace()
	w.mustSoon("recover", func() bool { return w.isWhole() || w.waitsForAHuman() })
}

// boundedLag plays a seed with a bound: twice in a row replicas lag, and the primary is lost up to three times.
func boundedLag(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{bounded: true})
	defer w.end()
	w.every(4*time.Second, w.person)
	for round := 0; round < 2 && w.broken == "" && !w.waitsForAHuman(); round++ {
		lag := 3*time.Second + w.upTo(w.upTo(3*time.Minute))
		spared := w.impairReplicas(lag+time.Minute, w.chance(40))
		w.run(w.now + lag)
		if w.chance(30) {
			w.clients.primary.disk.stalledUntil = w.now + 4*time.Second
			w.run(w.now + 4*time.Second)
		}
		if w.chance(50) {
			w.changeBound()
			w.run(w.now + w.upTo(time.Second))
		}
		if spared != nil {
			w.loseServer(spared, w.upTo(5*time.Second), w.chance(50))
		}
		for range 1 + w.rng.IntN(3) {
			w.loseServer(w.clients.primary, w.upTo(3*time.Second), w.chance(60))
			w.run(w.now + 3*time.Second + w.upTo(5*time.Second))
		}
		w.recoverFromLag()
	}
	return w
}

// staleReplicas plays a seed without a bound: twice in a row all replicas lag, and the primary restarts with its volume.
func staleReplicas(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{})
	defer w.end()
	for round := 0; round < 2 && w.broken == ""; round++ {
		lag, primary, epoch := w.upTo(w.upTo(3*time.Minute)), w.clients.primary, w.clients.epoch
		w.impairReplicas(lag+10*time.Second, false)
		w.run(w.now + lag)
		if w.clients.epoch != epoch {
			w.recoverFromLag()
			continue // the primary has been replaced for its silence
		}
		// The margin covers a status that takes long to reach the operator.
		old := slices.DeleteFunc(slices.Clone(primary.writes), func(write int) bool {
			return w.now-w.times.made[write] < instance.StaleAfter+3*time.Second || slices.Contains(primary.untimed, write)
		})
		primary.disk.loadTime = w.upTo(30 * time.Second)
		w.loseServer(primary, w.upTo(6*time.Second), true)
		for deadline := w.now + time.Minute; w.clients.epoch == epoch && w.now < deadline && w.broken == ""; {
			w.run(w.now + 100*time.Millisecond)
		}
		if lost := missing(old, w.clients.primary.writes); len(lost) > 0 {
			w.fail("G14: %s has replaced %s, which is coming back, and lacks %d old writes",
				w.clients.primary.name, primary.name, len(lost))
		}
		if w.clients.primary == primary {
			w.occurs("lag", "the primary leads again")
		}
		w.recoverFromLag()
	}
	return w
}

func TestTheBoundHoldsThroughRandomFaults(t *testing.T) {
	playSeeds(t, *boundSeeds, scenario(mutation{bounded: true}))
}

func TestTheBoundHoldsWhenReplicasLag(t *testing.T) {
	losses := 0
	playSeeds(t, *boundSeeds, func(seed uint64) *world {
		w := boundedLag(seed)
		losses += w.times.losses
		return w
	})
	t.Logf("%d failovers have lost acknowledged writes within the bound", losses)
	if losses == 0 && *seedFlag == 0 {
		t.Error("the simulation tests too little")
	}
}

// In these seeds, minSyncReplicas is raised while the second replica lags by more than the bound.
func TestTheBoundHoldsWhileMoreReplicasAreAskedFor(t *testing.T) {
	seeds := []uint64{249, 256}
	playSeeds(t, len(seeds), func(i uint64) *world { return boundedLag(seeds[i%2]) })
}

func TestNoStaleReplicaReplacesAPrimaryThatComesBack(t *testing.T) {
	playSeeds(t, *boundSeeds, staleReplicas)
}

// Replicas extend the lease from when the primary sent what they acknowledge. So G3 excepts replicas that lag by more.
func TestWithoutTheAPIOnlyReplicasThatKeepUpSustainTheLease(t *testing.T) {
	for _, lagging := range []bool{false, true} {
		w := newLaggingWorld(1, mutation{})
		t.Cleanup(w.end)
		w.smooth = true
		primary := w.clients.primary
		for _, o := range w.operators {
			w.cutPair(o.name, apiName, time.Minute)
		}
		for _, s := range w.servers {
			if lagging && s != primary {
				w.slowDownLink(primary.name, s.name, time.Minute)
			}
		}
		accepting := 0
		const samples = 500
		for range samples {
			w.run(w.now + 100*time.Millisecond)
			if primary.takesWrites() {
				accepting++
			}
		}
		t.Logf("replicas lag: %t; the primary accepts writes at %d of %d moments", lagging, accepting, samples)
		if w.broken != "" || (accepting < samples) != lagging {
			t.Errorf("replicas lag: %t, and the primary has stopped: %t. %s", lagging, accepting < samples, w.broken)
		}
		w.recoverFromLag()
		if w.broken != "" || w.clients.primary != primary {
			t.Errorf("after the outage %s leads, want %s. %s", w.clients.primary.name, primary.name, w.broken)
		}
	}
}
