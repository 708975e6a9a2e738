package sim

import (
	"flag"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
)

var shardSeeds = flag.Int("shard-seeds", 60, "how many histories of a set of shards to run")

// turmoil is the part of a history in which a set is scaled and struck.
type turmoil struct {
	*shardSet
	until     time.Duration
	disasters bool // volumes are lost
}

// shardHistory plays a seed: a set is scaled under faults, and then has to come to rest.
func shardHistory(seed uint64) *shardSet {
	dice := rand.New(rand.NewPCG(seed, 10))
	t := template{instances: []int{1, 2, 2, 3, 3}[dice.IntN(5)], archives: dice.IntN(2) == 0, adopts: dice.IntN(8) == 0}
	t.quorum = t.instances > 1 && dice.IntN(3) == 0
	t.snapshotsOnly = !t.quorum && dice.IntN(10) == 0
	t.amongLeftovers = seed%4 == 0
	set := newShardSet(seed, 1+dice.IntN(2), t)
	defer set.end()
	set.await("begin", func() bool { return set.state.LastMove > 0 })
	// If etcd and a shard's data both go back to a snapshot, nothing is left that knows of a move.
	turmoil{set, set.now + 13*time.Second, dice.IntN(3) == 0}.play(dice.IntN(4) == 0 && !t.snapshotsOnly)
	if set.awaitBalance(); set.archives && set.broken == "" {
		for _, until := range set.restorableTimes() {
			set.checkRestore(until)
		}
	}
	return set
}

func (t turmoil) play(restoresEtcd bool) {
	t.setSmooth(false)
	t.often(time.Second, t.scale)
	t.often(8*time.Second, func() { t.strike(t.anyShard()) })
	// Faults at random times would seldom meet the few moments that matter.
	t.atMoment = func(string) {
		if t.chance(9) {
			t.strike(t.party())
		}
	}
	if restoresEtcd {
		t.often(16*time.Second, func() {
			restore := t.backUpEtcd()
			t.after(t.upTo(t.until-t.now), restore)
		})
	}
	t.run(t.until)
	t.atMoment = nil
	t.setSmooth(true)
	for _, sh := range t.shards {
		sh.peace()
	}
}

func (t turmoil) often(d time.Duration, f func()) {
	t.every(d, func() {
		if t.now < t.until {
			f()
		}
	})
}

func (set *shardSet) setSmooth(smooth bool) {
	set.smooth = smooth
	for _, sh := range set.shards {
		sh.smooth = smooth
	}
}

// scale keeps slots moving, and now and then changes its mind in the middle of a move.
func (t turmoil) scale() {
	if why := t.decided.Why; why == shardset.WhyBalanced || why == shardset.WhyRedirecting || t.chance(5) {
		t.scaleTo(1 + (t.spec.Shards+t.rng.IntN(2))%3)
	}
}

func (set *shardSet) scaleTo(shards int) {
	set.say("the set is to have %d shards", shards)
	set.spec.Shards, set.version, set.decided = shards, set.version+1, shardset.Decision{}
}

func (t turmoil) anyShard() *shard { return t.shards[t.rng.IntN(len(t.shards))] }

// party is a shard of the open move, if there is one.
func (t turmoil) party() *shard {
	if m := t.state.Move; m != nil {
		if sh := t.named([]string{m.From, m.To}[t.rng.IntN(2)]); sh != nil {
			return sh
		}
	}
	return t.anyShard()
}

// strike may be called in the middle of a server's turn, so whatever ends a process comes as an event of its own.
func (t turmoil) strike(sh *shard) {
	lasts, operator := t.upTo(4*time.Second), t.setOperators[t.rng.IntN(4)/3]
	switch n := t.rng.IntN(16); {
	case t.now < t.quietUntil:
	case n < 4 && t.disasters:
		sh.unlessQuiet(0, sh.loseVolumes)
		if t.chance(50) { // the next one comes during the repair
			again := t.party()
			again.unlessQuiet(min(time.Second+lasts, t.until-t.now), again.loseVolumes)
		}
	case n < 8:
		sh.loseTail(t.upTo(1200*time.Millisecond), 2*time.Second+lasts)
	case n < 10:
		sh.unlessQuiet(0, func() { sh.inflict(sh.randomFault(t.rng)) })
	case n < 12:
		for _, other := range t.shards {
			t.cutPair(sh.name(), other.name(), lasts)
		}
	case n == 12:
		t.cutPair(operator.name, []string{apiName, sh.name()}[t.rng.IntN(2)], lasts)
	case n == 13:
		operator.kill(lasts)
	case n == 14:
		t.say("orders and transfers are held up")
		t.congested = t.now + lasts
	default:
		t.after(0, func() { sh.routedTo().slots.machine.Spoil(errNoMemory) })
	}
}

func (sh *shard) unlessQuiet(after time.Duration, fault func()) {
	sh.after(after, func() {
		if !sh.deleted && sh.now >= sh.set.quietUntil {
			fault()
		}
	})
}

// loseTail keeps what the primary writes from now on from its replicas, and then takes its power for a while.
func (sh *shard) loseTail(after, lasts time.Duration) {
	primary, noticed := sh.routedTo(), sh.chance(30)
	for _, s := range sh.servers {
		if s != primary {
			if sh.cutPair(primary.name, s.name, after+lasts); noticed {
				primary.resetLinks(s)
			}
		}
	}
	sh.unlessQuiet(after, func() {
		if primary.alive {
			primary.crash(servertest.PowerLoss)
		}
		sh.after(lasts, func() {
			if !primary.alive && primary.hasPod {
				primary.start()
			}
		})
	})
}

// loseVolumes takes all of them, or all but one.
func (sh *shard) loseVolumes() {
	spared := sh.rng.IntN(3 * len(sh.servers))
	for i, s := range sh.servers {
		if i != spared {
			s.loseVolume()
		}
	}
}

func (o *setOperator) kill(lasts time.Duration) {
	o.set.say("%s is killed", o.name)
	o.alive = false
	o.set.after(lasts, o.start)
}

// backUpEtcd returns what puts the set and its clusters back to what is stored now. Orders that are under way still
// arrive. Clusters that were created since stay, as if somebody had brought them back.
func (set *shardSet) backUpEtcd() (restore func()) {
	spec, state, statuses := set.spec, set.state, map[*shard]*v1alpha1.LockstepClusterStatus{}
	for _, sh := range set.shards {
		if decide.HadPrimary(&sh.api.cluster.Status) {
			statuses[sh] = sh.api.cluster.Status.DeepCopy()
		}
	}
	return func() {
		set.note("etcd is restored")
		set.spec, set.state, set.version, set.decided = spec, state, set.version+1, shardset.Decision{}
		set.etcdRestored, set.quietUntil = true, set.now+4*time.Second
		for _, sh := range set.shards {
			if statuses[sh] != nil {
				for _, s := range sh.servers {
					if s.seeding() {
						s.hasPod = false // the backup does not have that pod
					}
				}
				sh.restoreStatus(statuses[sh])
			}
		}
		for _, o := range set.setOperators {
			o.start()
		}
	}
}

// attend is a person who does what the conditions ask for, and under stress does not wait for the floor.
func (sh *shard) attend() {
	set := sh.set
	if set.decided.Why == shardset.WhySlotsMissing && set.etcdRestored && set.spec.AcceptLoss == nil {
		set.note("a person accepts that slots are missing")
		set.spec.AcceptLoss = slots.All()
	}
	if sh.hasPrimary() {
		return
	}
	sh.answer()
	if step := sh.leadersStep(); !sh.smooth && step.Why == decide.WhyNoCandidate && strings.Contains(step.Message, v1alpha1.AnnotationAcceptLoss) {
		set.note("a person forces a promotion")
		sh.clients.accepted = int64(sh.clients.epoch)
		sh.api.acceptLoss(sh.clients.accepted)
	}
}

func TestShardsKeepTheirInvariants(t *testing.T) {
	first, count, outcomes := *firstHistory, *shardSeeds, map[string]int{}
	if *seedFlag != 0 {
		first, count = *seedFlag, 1
	}
	for seed := first; seed < first+uint64(count); seed++ {
		set := shardHistory(seed)
		if set.broken != "" {
			t.Errorf("seed %d: %s\n%s", seed, set.broken, set.told())
		}
		for outcome, n := range set.losses.outcomes {
			outcomes[outcome] += n
		}
	}
	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		t.Logf("%7d times %s", outcomes[outcome], outcome)
	}
	if count >= 60 && (outcomes["a move is Done"] < count || outcomes["a move is Undone"] < count/4) {
		t.Error("the simulation tests too little")
	}
}

func TestShardHistoriesThatOnceLostData(t *testing.T) {
	for seed, story := range map[uint64]string{
		109:  "a shard loses its volume between its first slots and its first floor",
		193:  "a restored resource takes its own volumes for foreign data, beside an archive that has more",
		819:  "an outdated status of a move's source begins a repair",
		1322: "etcd goes back to before a shard's first floor, and the shard loses its volume",
		3065: "etcd goes back to the middle of a promotion, and the replica has more than the primary",
		6964: "etcd goes back to the middle of a restore, and an empty instance has to restore again",
		7559: "etcd goes back to the middle of a restore, and the same instance has to restore again",
	} {
		if set := shardHistory(seed); set.broken != "" {
			t.Errorf("seed %d, in which %s: %s\n%s", seed, story, set.broken, set.told())
		}
	}
}

func TestASeedAlwaysTellsTheSameStoryOfShards(t *testing.T) {
	if !slices.Equal(shardHistory(3).transcript, shardHistory(3).transcript) {
		t.Error("two runs of one seed differ: something in the simulation does not follow from the seed")
	}
}
