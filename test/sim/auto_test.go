package sim

import (
	"flag"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Mode Auto (G18): an acknowledged write is on two instances or on the primary's disk, and the operator gives none up that a voter
// still has, or that was on a lone primary's disk.

var autoSeeds = flag.Int("auto-seeds", 8, "how many seeds to run of each kind of history in mode Auto")

var (
	inAuto        = scenario(mutation{quorum: true, auto: true})
	autoScenarios = []func(uint64) *world{
		inAuto, aloneAndBack, powerLossOfAll,
		scenario(mutation{quorum: true, auto: true, losesPower: true}), scenario(mutation{quorum: true, auto: true, leaders: true}),
	}
)

func (m *mutation) mode() v1alpha1.DurabilityMode {
	if m.auto {
		return v1alpha1.DurabilityAuto
	}
	return v1alpha1.DurabilityQuorum
}

// promisesAuto reports whether the status says that mode Auto is in force, and nobody has asked for a weaker one.
func (w *world) promisesAuto() bool {
	c := w.api.cluster
	hasReplicas := max(int(c.Spec.Instances), len(c.Status.Voters)) > 1
	return c.Status.SyncTarget != nil && c.Spec.Durability.ResolvedMode() != v1alpha1.DurabilityAsync && hasReplicas
}

// changeAuto is a user who mostly asks for mode Auto.
func (w *world) changeAuto() {
	d := v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityAuto}
	switch choice := w.rng.IntN(8); {
	case choice == 0:
		d.Mode, w.clients.answered = v1alpha1.DurabilityAsync, nil
	case choice == 1 && w.api.cluster.Spec.Instances > 1:
		d.Mode = v1alpha1.DurabilityQuorum
	}
	w.api.promise(d)
}

// checkCopies fails if an acknowledged write has fewer copies than the stored status tells elections.
func (w *world) checkCopies(s *server, write int) {
	if !w.promisesAuto() || s != w.clients.primary {
		return
	}
	holders, promised := w.holders(write, s), int(w.api.cluster.Status.SyncReplicas)
	if w.times.author[write] != s {
		holders++ // an earlier primary
	}
	if holders < promised {
		w.fail("G18: %s acknowledged write %d when %d replicas had it, and the status promises %d", s.name, write, holders, promised)
	}
	if holders > 0 {
		return
	}
	if s.aof != nil && !s.keeps(write, servertest.PowerLoss) {
		w.fail("G18: %s acknowledged write %d, which is neither on a replica nor synced", s.name, write)
	}
	if w.clients.alone == nil {
		w.clients.alone = map[int]bool{}
	}
	w.clients.alone[write] = true
}

// isExcusedInAuto judges acknowledged writes that an election has lost without a person. It fails unless mode Auto allows that loss.
func (w *world) isExcusedInAuto(lost []int, epoch uint64) bool {
	c := w.api.cluster
	if !w.mutation.auto {
		return false
	}
	if !w.promising() {
		return true // the cluster has shrunk to one instance
	}
	for _, s := range w.servers {
		if slices.Contains(c.Status.Voters, s.name) && len(missing(lost, s.held())) < len(lost) {
			w.fail("G18: epoch %d begins without %d acknowledged writes, and %s still has some", epoch, len(lost), s.name)
		}
	}
	if slices.ContainsFunc(lost, func(write int) bool { return w.clients.alone[write] }) && !c.Spec.Storage.Ephemeral {
		w.fail("G18: epoch %d begins without writes that a lone primary had synced, and nobody was asked", epoch)
	}
	if f := c.Status.Failover; f != nil && uint64(f.Epoch) == epoch && f.AcknowledgedWritesKept {
		w.fail("G18: epoch %d begins without %d acknowledged writes, and reports that all were kept", epoch, len(lost))
	}
	w.occurs("auto", "bounded loss")
	return true
}

// giveUpAtCommit applies a person's consent to the writes that the chosen instance lacks. They stay given up if that instance ends
// before its promotion. The operator then need not ask again, and the consent covers no other write.
func (w *world) giveUpAtCommit(chosen *server) {
	c := &w.clients
	c.answered = missing(c.answered, missing(c.answered, chosen.held()))
}

// targetStored lets a change between "with replicas" and "alone" often meet with a second fault, at any step of that change.
func (w *world) targetStored(was, next *v1alpha1.LockstepCluster) {
	isOneInstance := next.Spec.Instances == 1 && len(next.Status.Voters) == 1
	if was.Status.SyncTarget != nil && next.Status.SyncReplicas == 0 && (next.Status.SyncTarget == nil || isOneInstance) {
		w.clients.answered = nil // the mode has ended
	}
	if was.Status.SyncReplicas == 0 && next.Status.SyncReplicas > 0 { // what a replica has got since is no longer a lone primary's
		maps.DeleteFunc(w.clients.alone, func(write int, _ bool) bool { return w.holders(write, w.times.author[write]) > 0 })
	}
	changes := next.Status.SyncTarget != nil && was.Status.SyncTarget != nil &&
		(next.Status.SyncTarget.Replicas != was.Status.SyncTarget.Replicas || next.Status.SyncReplicas != was.Status.SyncReplicas)
	if !changes {
		return
	}
	w.occurs("auto", map[bool]string{true: "alone", false: "with replicas"}[next.Status.SyncReplicas == 0])
	if w.now < faultsFrom || w.now >= peaceFrom || w.mutation.outage || w.chance(50) {
		return
	}
	w.after(w.upTo(w.upTo(300*time.Millisecond)), w.secondFault)
}

func (w *world) secondFault() {
	primary, leader, lasts := w.clients.primary, w.leader(), time.Second+w.upTo(3*time.Second)
	if leader == nil || primary == nil {
		return
	}
	switch w.rng.IntN(6) {
	case 0:
		w.crashServer(primary, servertest.PowerLoss)
	case 1:
		w.split(primary, lasts)
	case 2:
		w.killOperator(leader, lasts)
	case 3:
		w.loseReplicas(lasts)
	default: // the operator's next write may arrive after it has changed its mind
		leader.slowAPI = slowLink{requests: apiTimeout + w.upTo(2*time.Second), until: w.now + w.upTo(400*time.Millisecond)}
		w.after(w.upTo(time.Second), func() { w.loseReplicas(lasts + 2*apiTimeout) })
	}
}

// loseReplicas ends or freezes all replicas for a while.
func (w *world) loseReplicas(away time.Duration) {
	for _, s := range w.servers {
		switch {
		case s == w.clients.primary || w.now >= peaceFrom:
		case w.chance(50):
			w.freeze(&s.process, away)
		default:
			w.loseServer(s, away, true)
		}
	}
}

// aloneAndBack plays a seed in which the primary loses all replicas again and again.
func aloneAndBack(seed uint64) *world {
	w := newWorld(seed, mutation{quorum: true, auto: true})
	defer w.end()
	w.run(faultsFrom)
	w.every(2*time.Second, w.person)
	for w.now < peaceFrom && w.broken == "" {
		w.loseReplicas(w.upTo(3 * time.Second))
		w.run(w.now + 2*time.Second + w.upTo(5*time.Second))
	}
	w.peace()
	w.mustSoon("keep two copies again", func() bool { return w.isWhole() && w.api.cluster.Status.SyncReplicas > 0 })
	return w
}

// powerLossOfAll plays a seed in which all nodes lose their power, with replicas or after the primary has gone on alone. Nobody is asked.
func powerLossOfAll(seed uint64) *world {
	w := newLaggingWorld(seed, mutation{quorum: true, auto: true})
	defer w.end()
	w.mustSoon("keep two copies", func() bool { return w.api.cluster.Status.SyncReplicas > 0 })
	if w.chance(50) {
		w.loseReplicas(5 * time.Second)
		w.run(w.now + 3*time.Second)
	}
	for _, s := range w.servers {
		if s.alive {
			s.crash(servertest.PowerLoss)
			w.after(w.upTo(3*time.Second), s.start)
		}
	}
	w.run(w.now + 5*time.Second)
	if !w.awaitPrimary(30 * time.Second) {
		w.fail("G18: no primary after a power loss; the step is %+v", w.leadersStep())
	}
	return w
}

// primaryLosesItsPod plays a seed in which the last writes are only in the primary's shared memory and in a replica that freezes.
// The primary's AOF then proves nothing in a new pod, so the operator has to wait for the replica.
func primaryLosesItsPod(seed uint64) *world {
	w, primary, holder := withOneHolder(seed)
	defer w.end()
	holder.lasting.frozen = true
	holder.prolongFaults()
	primary.crash(servertest.PodLoss)
	w.after(time.Second, primary.start)
	w.run(w.now + 20*time.Second)
	w.endLastingFaults()
	w.mustSoon("recover", w.isWhole)
	return w
}

// primaryKeepsCrashing plays a seed in which the replica loses its power instead, so that the pod in back-off has the only copy.
func primaryKeepsCrashing(seed uint64) *world {
	w, primary, holder := withOneHolder(seed)
	defer w.end()
	pod := primary.pods
	w.powerOff(holder)
	primary.lasting.crashes = true
	primary.killContainer()
	w.run(w.now + 3*time.Minute)
	if primary.pods != pod {
		w.fail("G18: the pod of %s was replaced, and only its shared memory had the last writes", primary.name)
	}
	w.endLastingFaults()
	w.mustSoon("recover", w.isWhole)
	return w
}

// withOneHolder returns a cluster of three in which one replica is cut off, at a moment when the primary's file lacks acknowledged writes.
func withOneHolder(seed uint64) (w *world, primary, holder *server) {
	w = newLastingWorld(situation{durability: auto, primary: well, replicas: []state{well, well}}, seed)
	primary = w.clients.primary
	replicas := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return s == primary })
	w.cutPair(primary.name, replicas[1].name, forGood)
	w.run(w.now + 3*time.Second)
	for until := w.now + 10*time.Second; primary.keeps(w.clients.answered[len(w.clients.answered)-1], servertest.PodLoss); {
		w.run(w.now + time.Millisecond)
		if w.now > until || w.broken != "" {
			w.fail("every reply of %s waits for the AOF's file", primary.name)
			break
		}
	}
	return w, primary, replicas[0]
}

func TestWritesInSharedMemoryAreNotGivenUp(t *testing.T) {
	playSeeds(t, 3, primaryLosesItsPod)
	playSeeds(t, 2, primaryKeepsCrashing)
}

// A new primary in mode Quorum has no replica, so its terms never settle. Mode Auto is the way out that keeps most of the promise.
func TestAutoBeginsInAQuorumWithoutReplicas(t *testing.T) {
	playSeeds(t, 2, func(seed uint64) *world {
		w := newLastingWorld(situation{durability: "quorum", primary: well, replicas: []state{well, well}}, seed)
		defer w.end()
		for _, s := range w.servers {
			if s != w.clients.primary {
				w.evictForGood(s)
			}
		}
		w.run(w.now + 20*time.Second)
		w.clients.primary.killContainer()
		w.run(w.now + 10*time.Second)
		w.mutation.auto = true
		w.api.promise(durabilityOf(auto))
		if !w.serves(5*time.Second, time.Second) {
			w.fail("G18: no write after the change to mode Auto: %s", w.primaryAvailable().Message)
		}
		return w
	})
}

func TestWritersFareNoWorseThanInQuorum(t *testing.T) {
	crawls := state{name: "crawls", begin: func(w *world, s *server) { w.crawlDisk(s, forGood) }}
	named := func(name string) state {
		return statesOfAReplica[slices.IndexFunc(statesOfAReplica, func(s state) bool { return s.name == name })]
	}
	for _, states := range [][]state{
		{crawls, well, well}, {well, crawls, crawls}, {crawls, crawls, crawls}, {well, well, named("resync")}, {well, well, named("lags")},
	} {
		acknowledged := map[string]int{}
		for _, mode := range []string{auto, "quorum"} {
			s := situation{durability: mode, primary: states[0], replicas: states[1:]}
			w := newLastingWorld(s, 1)
			w.strike(s, together)
			before := len(w.clients.answered)
			w.run(w.now + 15*time.Second)
			acknowledged[mode] = len(w.clients.answered) - before
			if w.broken != "" {
				t.Errorf("%s: %s", s, w.broken)
			}
			w.end()
		}
		t.Log(states[0].name, states[1].name, states[2].name, acknowledged)
		if acknowledged[auto] < acknowledged["quorum"]-1 { // one write may be under way
			t.Errorf("beside %s, %s and %s, the acknowledged writes are %v", states[0].name, states[1].name, states[2].name, acknowledged)
		}
	}
}

// In this seed, a cluster in mode Quorum was changed to Auto and to one instance during an outage, and elected as in mode Async.
func TestAQuorumsPromiseLastsUntilAutoBegins(t *testing.T) {
	playSeeds(t, 1, func(uint64) *world { return scenario(mutation{quorum: true, auto: true, losesPower: true})(408) })
}

// In this seed, the old primary had the most after a power loss of all nodes, and was slower than the others to obey the election.
func TestAPrimaryThatHasLostItsLastWritesIsStillAwaited(t *testing.T) {
	playSeeds(t, 1, func(uint64) *world { return powerLossOfAll(851) })
}

// In this seed, an order to go on alone arrived after a deposed operator had raised the promise, on the strength of its own old order.
func TestALateOrderLeavesNoPrimaryAloneUnnoticed(t *testing.T) {
	playSeeds(t, 1, func(uint64) *world { return scenario(mutation{quorum: true, auto: true, losesPower: true})(54) })
}

func TestAutoKeepsItsPromises(t *testing.T) {
	occurred := map[string]int{}
	for _, play := range autoScenarios {
		playSeeds(t, *autoSeeds, func(seed uint64) *world {
			w := play(seed)
			for _, what := range []string{"alone", "with replicas", "bounded loss"} {
				occurred[what] += w.occurred[occurrence{"auto", what}]
			}
			return w
		})
	}
	t.Log(occurred)
	if *seedFlag == 0 && (occurred["alone"] < *autoSeeds || occurred["with replicas"] < *autoSeeds || occurred["bounded loss"] == 0) {
		t.Error("the simulation tests too little")
	}
}
