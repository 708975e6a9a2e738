package sim

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/liveness"
	"github.com/lockstep-db/lockstep/server/servertest"
)

var (
	seedFlag = flag.Uint64("seed", 0, "run this seed alone, and print its transcript")
	seeds    = flag.Int("seeds", 200, "how many seeds to run")
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // the heap is tiny, and would be collected all the time
	m.Run()
}

// mutation is a way of being wrong. The zero value is the product as it is.
type mutation struct {
	name string
	// from is the first seed to run: where the mistake was caught before, so that
	// the test need not search for long.
	from uint64
	// wrong decides in the product's place; nil: it is right.
	wrong func(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision
	// answersEarly: clients learn of writes that only the primary has.
	answersEarly bool

	// quorum is no mistake: the cluster is to acknowledge what replicas hold.
	quorum bool
	// auto is none either: with quorum, the mode is Auto.
	auto bool
	// bounded is none either: the cluster has durability.maxLoss.
	bounded bool
	// leases is no mistake either: the spec asks for longer and shorter ones.
	leases bool
	// leaders is none either: the faults aim at the operators' leases and lock.
	leaders bool
	// starves is none either: the operators are short of CPU, and the network is quick.
	starves bool
	// disks is none either: disks hang, crawl and shut down.
	disks bool
	// Nor are these: a primary syncs each write, all servers lose their power once, all volumes go back once.
	syncsWrites, losesPower, rollsBack bool
	// Nor is this: the status is restored from a backup once.
	restoresStatus bool
	// Nor is this: all servers are killed once, and no other fault comes.
	outage bool
	// Nor is this: users pause, hibernate and fence, volumes are lost, and there may be an archive and a standby.
	disasters bool
	// Nor is this: among those disasters, volume claims are rebuilt, deleted and lost.
	volumes bool
	// Nor is this: data goes wrong silently, and the servers take part in consistency checks.
	corrupts bool
	// Nor is this: the primary's data is wrong from the start, and users act while the operator waits for their answer.
	disputes bool
	// drains is no mistake either: the operator reports after each reconcile, and the status decides about evictions.
	drains bool
	// lasting is none either: the faults last, and Kubernetes has its default timers.
	lasting bool
	// unguarded: a standby takes any full resync.
	unguarded bool
	// appendOnly gives the servers an AOF for sure. Otherwise most seeds do.
	appendOnly bool
	// script has the faults of a kept transcript; nil: they are random.
	script []fault
}

// newEmptyWorld has no cluster yet.
func newEmptyWorld(rng *rand.Rand, m mutation) *world {
	w := &world{timeline: &timeline{rng: rng}, cut: map[[2]string]time.Duration{}, unschedulable: map[*server]bool{}, mutation: m}
	w.clients = clients{committed: map[uint64]string{}, promoted: map[uint64]string{}, lost: map[uint64]int64{}, givenUp: map[uint64]bool{}}
	return w
}

// newWorld has a cluster that is about to begin, two operators and clients. The caller has to end it.
func newWorld(seed uint64, m mutation) *world {
	w := newEmptyWorld(rand.New(rand.NewPCG(seed, 7)), m)
	w.transcript, w.faultDice = []string{m.heading(seed)}, rand.New(rand.NewPCG(seed, 8))
	w.settings = settings(m.appendOnly || m.quorum || m.bounded || m.outage || w.chance(60), "everysec")
	if m.syncsWrites || w.chance(30) {
		w.settings.AppendFsync = "always"
	}
	instances := []int{3, 3, 3, 5, 2, 1}[w.rng.IntN(6)]
	if m.quorum || m.bounded {
		instances = max(2, instances)
	}
	if m.leaders {
		instances = 3
	}
	// Where faults are rare, the cluster gets further with changes of its size.
	w.calm = []int{25, 90}[w.rng.IntN(2)]
	if m.starves {
		instances, w.calm = max(3, instances), 80
	}
	if m.leaders {
		w.calm = 25
	}
	w.api = newAPIServer(w, int32(instances))
	if m.quorum {
		w.api.cluster.Spec.Durability.Mode = m.mode()
	}
	if m.bounded {
		w.api.cluster.Spec.Durability = withinBound([]time.Duration{2 * time.Second, time.Minute}[w.rng.IntN(2)])
	}
	if m.disasters {
		w.now = disastersFrom - 2*time.Second
	} else if !m.leaders && !m.starves {
		instances += 2 // to scale up
	}
	w.populate(instances, 2)
	w.regularly(writeEvery, w.write)
	if m.corrupts {
		w.beginCorruption()
	}
	if m.starves {
		w.beginStarvation()
	}
	return w
}

// populate adds the operators, and servers of which those run that the spec asks for.
func (w *world) populate(servers, operators int) {
	for n := 1; n <= servers; n++ {
		if s := w.addServer(n); n > int(w.api.cluster.Spec.Instances) {
			s.stop()
		}
	}
	tickEvery, statusEvery := 20*time.Millisecond, 100*time.Millisecond
	if w.mutation.lasting { // thousands of situations have to be quick
		tickEvery, statusEvery = 60*time.Millisecond, 400*time.Millisecond
	}
	for n := 1; n <= operators; n++ {
		o := w.addOperator(n)
		w.every(tickEvery, o.periodically(o.tick))
		probeLeader, lock := o.periodically(o.probeLeader), o.periodically(o.lock)
		w.every(250*time.Millisecond, func() {
			probeLeader()
			lock()
		})
		w.every(200*time.Millisecond, o.periodically(o.renew))
		for _, s := range w.servers {
			tendStream := o.periodically(func() { o.tendStream(s) })
			if w.mutation.lasting {
				w.regularly(50*time.Millisecond, func() { o.pushNews(s) })
			}
			w.every(statusEvery, func() {
				tendStream()
				o.listen(s)
			})
		}
	}
	for _, s := range w.servers {
		w.every(map[bool]time.Duration{false: 2 * time.Second, true: 20 * time.Second}[w.settings.AppendOnly], s.save)
	}
}

// run plays a seed: faults for a while, then peace, in which the cluster has to come
// back by itself.
func run(seed uint64, m mutation) *world {
	if m.disasters {
		return disasters(seed, m)
	}
	w := newWorld(seed, m)
	defer w.end()
	w.run(faultsFrom)
	if m.rollsBack {
		w.rollBack()
		w.after(10*time.Second, w.person)
		w.after(11*time.Second, w.person)
		w.run(faultsFrom + 15*time.Second) // without other faults: an operator that restarts forgets what it has seen
	}
	if m.losesPower {
		w.after(w.upTo(20*time.Second), w.blackout)
	}
	if m.restoresStatus {
		w.after(w.upTo(10*time.Second), w.backUpStatus)
		w.regularly(3*time.Second, w.chooseData)
	}
	if m.disputes {
		w.beginDispute()
		w.regularly(3*time.Second, w.chooseData)
	}
	w.every(700*time.Millisecond, w.nextFaults)
	switch {
	case m.corrupts:
		w.every(30*time.Second, w.scale) // scheduled checks wait for new instances
	case !m.leaders && !m.starves:
		w.every(4*time.Second, w.scale)
	}
	if m.quorum {
		w.every(6*time.Second, w.changeDurability)
		w.every(2*time.Second, w.person)
	}
	if m.bounded {
		w.every(6*time.Second, func() {
			if w.now < peaceFrom {
				w.changeBound()
			}
		})
		w.every(2*time.Second, w.person)
	}
	if m.leases {
		w.every(5*time.Second, w.changeLease)
	}
	w.run(40 * time.Second)
	w.peace()
	for w.run(46 * time.Second); w.now < 75*time.Second && !w.isWhole(); { // the longest fault lasts six seconds
		w.run(w.now + time.Second)
	}
	if m.corrupts {
		w.awaitSameData()
	}
	if w.broken == "" {
		w.checkRecovered()
	}
	if w.smooth = true; w.broken == "" && !w.undecided {
		w.checkAtRest(4 * time.Second)
		w.checkReplicas()
	}
	return w
}

// end gives back what the servers have.
func (w *world) end() {
	for _, s := range w.allServers() {
		if s.alive {
			s.node.Close()
		}
	}
	for _, o := range w.operators {
		o.kill()
	}
	if w.standby != nil {
		for _, o := range w.standby.operators {
			o.kill()
		}
	}
}

func (w *world) processes() []*process {
	var all []*process
	for _, s := range w.servers {
		all = append(all, &s.process)
	}
	for _, o := range w.operators {
		all = append(all, &o.process)
	}
	return all
}

const (
	faultsFrom = 8 * time.Second
	peaceFrom  = 40 * time.Second
)

// scale changes the number of instances by one or two. Orders that arrive late are
// hard on that.
func (w *world) scale() {
	now := int(w.api.cluster.Spec.Instances)
	least := 1
	if (w.mutation.quorum || w.mutation.bounded) && w.api.cluster.Spec.Durability.Mode != v1alpha1.DurabilityAuto {
		least = 2 // the API server asks for that
	}
	next := max(least, min(now+[]int{-2, -1, 1, 2}[w.rng.IntN(4)], len(w.servers)))
	if w.now < peaceFrom && next != now {
		w.api.scale(int32(next))
		w.congest(w.upTo(6 * time.Second))
	}
}

// congest has many messages take long for a while.
func (w *world) congest(d time.Duration) {
	if w.now >= faultsFrom && w.now < peaceFrom {
		w.say("messages are held up")
		w.congested = max(w.congested, w.now+d)
	}
}

// votersAdded lets a change of the voters often meet with the loss of the primary: what
// this still reckons with has to be enough for what elections reckon with from now on.
// What the primary or the operator has not learned yet, it learns soon, so most losses come
// at once.
func (w *world) votersAdded() {
	if w.now < faultsFrom || w.now >= peaceFrom || w.mutation.lasting || w.chance(30) {
		return
	}
	w.after(w.upTo(w.upTo(200*time.Millisecond)), func() {
		if w.clients.primary != nil {
			w.split(w.clients.primary, 3*time.Second+w.upTo(3*time.Second))
		}
	})
}

// chosen lets a choice often meet with the end of the process that was chosen. The next
// process of the instance has what its disk has, and that may be less.
func (w *world) chosen(s *server) {
	if w.now >= faultsFrom && w.now < peaceFrom && !w.mutation.outage && w.chance(20) {
		w.after(w.upTo(10*time.Millisecond), func() { w.crashServer(s, servertest.PowerLoss) })
	}
}

// peace ends all faults.
func (w *world) peace() {
	w.say("peace")
	clear(w.cut)
	for _, p := range w.processes() {
		p.frozen = 0
	}
	for _, s := range w.servers {
		if !s.alive && s.hasPod {
			s.start()
		}
	}
	for _, o := range w.operators {
		o.slowAPI, o.starvation = slowLink{}, starvation{}
		if !o.alive {
			o.start()
		}
	}
}

// isWhole reports whether the cluster has recovered, and the operator has nothing left to do.
func (w *world) isWhole() bool {
	writers, linked := w.census()
	c := w.api.cluster
	changing := slices.ContainsFunc(w.servers, func(s *server) bool { return s.hasPod && (s.deleting || s.image != c.Spec.Image) })
	_, asked := c.Annotations[v1alpha1.AnnotationSwitchover]
	return writers == 1 && linked == int(c.Spec.Instances)-1 && len(c.Status.Voters) == linked+1 && c.Status.Failover == nil &&
		!changing && !asked && w.leadersStep().Why == decide.WhyActing
}

func (w *world) census() (writers, linked int) {
	for _, s := range w.servers {
		if s.takesWrites() {
			writers++
		}
		if s.linked() {
			linked++
		}
	}
	return writers, linked
}

// checkRecovered asks whether the cluster is whole again.
func (w *world) checkRecovered() {
	writers, linked := w.census()
	instances := int(w.api.cluster.Spec.Instances)
	if w.waitsForAHuman() {
		w.undecided, w.lostAll = true, w.asksToStartEmpty()
		isVoterWithCopy := func(s *server) bool { return slices.Contains(w.api.cluster.Status.Voters, s.name) && w.hasCopy(s) }
		if w.lostAll && slices.ContainsFunc(w.servers, isVoterWithCopy) {
			w.fail("G10: the operator asks to start empty, and a voter has a copy")
		}
		w.followAdviceToTheEnd()
		return
	}
	if !w.isWhole() {
		st := w.api.cluster.Status
		w.fail("G7: after 35 s of peace %d servers take writes and %d of %d follow; epoch %d, primary %q, failover %+v, step %+v", writers, linked, instances-1, st.Epoch, st.Primary, st.Failover, w.leadersStep())
	}
}

// checkReplicas fails if a replica at rest has other data than its primary. Volumes that have gone back in time can
// cause that, which is why the guarantees assume that they do not.
func (w *world) checkReplicas() {
	primary := w.routedTo()
	for _, s := range w.servers {
		if s.linked() && !w.mutation.rollsBack && !slices.Equal(s.writes, primary.writes) {
			w.fail("G6: %s follows %s, and only the first %d of its %d writes are the primary's", s.name, primary.name, commonPrefix(s.writes, primary.writes), len(s.writes))
		}
	}
}

// waitsForAHuman reports whether the operator says that instances hold contradicting
// data, or none. It is the end of some stories in which snapshots were lost.
func (w *world) waitsForAHuman() bool {
	return w.leadersStep().Why == decide.WhyDiverged || w.asksToStartEmpty()
}

// playSeeds plays the first seeds, or the one of -seed with its transcript.
func playSeeds(t *testing.T, count int, play func(seed uint64) *world) {
	t.Helper()
	first := *firstHistory
	if *seedFlag != 0 {
		first, count = *seedFlag, 1
	}
	for seed := first; seed < first+uint64(count); seed++ {
		if w := play(seed); w.broken != "" {
			t.Errorf("seed %d: %s\n%s", seed, w.broken, w.told())
		} else if *seedFlag != 0 {
			t.Log(w.told())
		}
	}
}

func TestGuaranteesHoldThroughRandomFaults(t *testing.T) {
	if *seedFlag != 0 {
		w := run(*seedFlag, mutation{})
		t.Log(strings.Join(w.transcript, "\n"))
		if w.broken != "" {
			t.Fatal(w.broken)
		}
		return
	}
	failovers, undecided := 0, 0
	for seed := uint64(1); seed <= uint64(*seeds); seed++ {
		w := run(seed, mutation{})
		failovers += w.clients.failovers
		if w.undecided && !w.lostAll {
			undecided++
		}
		if w.broken != "" {
			t.Fatalf("seed %d: %s\n%s", seed, w.broken, strings.Join(w.transcript, "\n"))
		}
	}
	if failovers < *seeds {
		t.Errorf("only %d changes of primary in %d seeds: the simulation tests too little", failovers, *seeds)
	}
	if undecided > *seeds/20 {
		t.Errorf("%d of %d seeds end with a question to a human", undecided, *seeds)
	}
	t.Logf("%d changes of primary in %d seeds; %d seeds end with a question to a human", failovers, *seeds, undecided)
}

// Each of these mistakes has to be caught. A simulation that lets one pass proves
// nothing about the product.
func TestMistakesAreCaught(t *testing.T) {
	catch(t, []mutation{
		{name: "the lease of the old primary is not waited out", from: 168, wrong: withoutLeaseWait},
		{name: "instances are believed to be fenced that were not told", from: 9, wrong: withoutFencing},
		{name: "offsets are compared before lineage", from: 65, wrong: offsetBeforeLineage},
		{name: "a primary that was restarted gets its role back without an election", wrong: restartedStays},
	})
}

func catch(t *testing.T, mistakes []mutation) {
	for _, m := range mistakes {
		t.Run(strings.ReplaceAll(m.name, " ", "_"), func(t *testing.T) {
			for seed := max(m.from, 1); seed < m.from+1000; seed++ {
				if w := run(seed, m); w.broken != "" {
					t.Logf("seed %d: %s", seed, w.broken)
					return
				}
			}
			t.Error("nobody has noticed")
		})
	}
}

func withoutLeaseWait(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	d := decide.Decide(c, obs, now)
	if d.Step.Why != decide.WhyLeaseRunning {
		return d
	}
	// The same with a lease of no length.
	short := c.DeepCopy()
	short.Spec.Failover.LeaseDuration.Duration, short.Status.LeaseMillis = time.Nanosecond, 0
	if f := short.Status.Failover; f != nil {
		f.FromLeaseMillis = 0
	}
	for i := range obs.Members {
		if st := obs.Members[i].View.Status; st != nil && st.Lease != nil {
			without := *st
			without.Lease = nil
			obs.Members[i].View.Status = &without
		}
	}
	return decide.Decide(short, obs, now)
}

func withoutFencing(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	f := c.Status.Failover
	if f != nil && f.Phase == v1alpha1.FailoverElecting {
		for i := range obs.Members {
			if st := obs.Members[i].View.Status; st != nil && st.Epoch < uint64(f.Epoch) {
				believed := *st
				believed.Epoch, believed.ObeyedEpoch = uint64(f.Epoch), uint64(f.Epoch)
				obs.Members[i].View.Status = &believed
			}
		}
	}
	return decide.Decide(c, obs, now)
}

func offsetBeforeLineage(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	d := decide.Decide(c, obs, now)
	if d.Step.Kind != decide.StepCommit || !d.Step.Choice.Standing.Eligible() {
		return d
	}
	for _, m := range obs.Members {
		st := m.View.Status
		if st == nil || !decide.Obeys(st, d.Step.Epoch) || m.Liveness != liveness.Heard || *st.Offset <= d.Step.Choice.Offset {
			continue
		}
		d.Step.Choice.Name, d.Step.Choice.InstanceID, d.Step.Choice.BootID = m.Name, st.InstanceID, st.BootID
		d.Step.Choice.Offset, d.Step.Choice.History = *st.Offset, st.History.ReplicationID
	}
	return d
}

// restartedStays takes a primary with a new process for the one that was committed.
func restartedStays(c *v1alpha1.LockstepCluster, obs decide.Observation, now time.Time) decide.Decision {
	blind := c.DeepCopy()
	if m, ok := obs.Member(c.Status.Primary); ok && m.View.Status != nil {
		blind.Status.PrimaryBootID = m.View.Status.BootID
	}
	return decide.Decide(blind, obs, now)
}

func TestASeedAlwaysTellsTheSameStory(t *testing.T) {
	first, second := run(11, mutation{}), run(11, mutation{})
	if a, b := fmt.Sprint(first.transcript), fmt.Sprint(second.transcript); a != b {
		t.Error("two runs of one seed differ: something in the simulation does not follow from the seed")
	}
}
