package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// shardSet is a set of shards. Its own world has no servers: it is the network between the shards and the set's operators.
type shardSet struct {
	*world
	template
	spec    shardset.Spec
	state   shardset.State // as the API server has it
	version int

	shards, retired []*shard
	setOperators    []*setOperator
	decided         shardset.Decision // the last one on the present state
	entries         []entry           // by the numbers of writes
	seeds           map[string][]int  // the writes with which shards begin: restored ones, and those on leftovers
	leftovers
	// atMoment, unless nil, is called at each record and message of a move.
	atMoment func(moment string)
	truth
}

// template is what all shards have in common.
type template struct {
	instances                int
	quorum, archives, adopts bool
	snapshotsOnly            bool
	amongLeftovers           bool
}

// shard is a cluster of a set.
type shard struct {
	*world
	set      *shardSet
	uid      string
	deleting bool      // a person has deleted it
	ghost    *slotHost // the last one; nil: there is none
	lastTake move.Message

	line             []int          // the writes of the last primary
	pinned, archived slots.Position // the highest so far, whatever has become of etcd and the archive
}

// newShardSet has a set that is about to begin, without faults. The caller has to end it.
func newShardSet(seed uint64, shards int, t template) *shardSet {
	w := &world{timeline: &timeline{rng: rand.New(rand.NewPCG(seed, 9))}, cut: map[[2]string]time.Duration{}, smooth: true}
	w.now, w.losses.outcomes = peaceFrom, map[string]int{} // clusters inflict no faults on themselves from then on
	w.say("seed %d: %d shards of %+v", seed, shards, t)
	set := &shardSet{world: w, template: t, entries: make([]entry, 1), truth: truth{excused: map[int]bool{}}}
	set.spec = shardset.Spec{Name: "big", Shards: shards, RedirectFor: time.Second, BatchBytes: 6000 * slotBytes}
	if t.adopts {
		set.spec.Adopt = "old"
		set.create("old").api.cluster.Annotations = map[string]string{v1alpha1.AnnotationAdopting: "big"}
	}
	if t.amongLeftovers {
		set.scatterLeftovers()
	}
	w.every(time.Second, set.followAdvice)
	// No lock keeps them apart, and the second is slow: it stands for a former leader.
	for i, pace := range []time.Duration{240 * time.Millisecond, 2 * time.Second} {
		o := &setOperator{set: set, process: process{world: w, name: fmt.Sprint("set-operator-", i+1)}}
		o.start()
		set.setOperators = append(set.setOperators, o)
		w.every(pace, o.tick)
	}
	w.every(200*time.Millisecond, set.write)
	return set
}

// slotBytes is the memory that a primary reports for each slot.
const slotBytes = 1 << 10

func (set *shardSet) end() {
	for _, sh := range slices.Concat(set.shards, set.retired) {
		sh.end()
	}
}

func (set *shardSet) named(name string) *shard {
	if i := slices.IndexFunc(set.shards, func(sh *shard) bool { return sh.name() == name }); i >= 0 {
		return set.shards[i]
	}
	return nil
}

// create adds a cluster. It has one operator, and a slower one than other worlds, since a history has many clusters.
func (set *shardSet) create(name string) *shard {
	w := &world{timeline: set.timeline, cut: map[[2]string]time.Duration{}, smooth: set.smooth, mutation: mutation{disasters: true}}
	w.settings = settings(!set.snapshotsOnly, "everysec")
	w.clients = clients{committed: map[uint64]string{}, promoted: map[uint64]string{}, lost: map[uint64]int64{}, givenUp: map[uint64]bool{}}
	w.api = newAPIServer(w, int32(set.instances))
	set.enlist(w, name)
	if set.quorum {
		w.api.cluster.Spec.Durability.Mode = v1alpha1.DurabilityQuorum
	}
	for n := range set.instances {
		w.every(10*time.Second, w.addServer(n+1).save)
	}
	if writes := set.seeds[name]; len(writes) > 0 {
		w.servers[0].beginWith(writes)
	}
	o := w.addOperator(1)
	w.every(120*time.Millisecond, func() {
		if _, linked := w.census(); !w.shard.hasPrimary() || linked < set.instances-1 || !o.renewing() || w.chance(6) {
			o.tick()
		}
	})
	w.every(700*time.Millisecond, o.lock)
	w.every(400*time.Millisecond, o.renew)
	for _, s := range w.servers {
		w.every(450*time.Millisecond, func() {
			o.tendStream(s)
			o.listen(s)
		})
	}
	if set.archives {
		w.addArchive()
	}
	w.every(3*time.Second, w.shard.attend)
	return w.shard
}

// enlist makes a shard of a cluster that has no servers yet.
func (set *shardSet) enlist(w *world, name string) {
	w.timeline, w.losses = set.timeline, losses{rolledBack: map[int]bool{}, outcomes: set.losses.outcomes}
	w.shard = &shard{world: w, set: set, uid: fmt.Sprint(name, set.now)}
	w.api.cluster.Name, w.api.cluster.Labels = name, map[string]string{v1alpha1.LabelShardSet: set.spec.Name}
	set.shards = append(set.shards, w.shard)
}

func (set *shardSet) remove(sh *shard, discard bool) {
	set.note("a shard is deleted")
	if discard && sh.hasLeftovers(sh.line) {
		set.fail("S8: the volumes of %s are deleted with somebody else's data", sh.name())
	}
	ledger := set.contentOf(sh.line).ledger
	held := ledger.Held()
	if set.etcdRestored && ledger.Last.Step == slots.Gave {
		held = held.Minus(ledger.Last.Slots) // the target has them, and no set is left that would have this copy deleted
	}
	if len(held) > 0 && !sh.wentBack() && !sh.hasLeftovers(sh.line) {
		set.fail("S6: %s is deleted with slots %s", sh.name(), held)
	}
	sh.loseAllVolumes()
	sh.deleted = true
	set.shards, set.retired = slices.DeleteFunc(set.shards, func(o *shard) bool { return o == sh }), append(set.retired, sh)
}

// hasPrimary reports whether the one that the status names takes writes.
func (sh *shard) hasPrimary() bool {
	s, status := sh.routedTo(), &sh.api.cluster.Status
	return s.takesWrites() && status.Failover == nil && s.machine.RoleEpoch() == uint64(status.Epoch)
}

// wentBack reports whether the last primary lacks a record that was pinned.
func (sh *shard) wentBack() bool { return sh.set.contentOf(sh.line).ledger.Position() < sh.pinned }

// pin is the compare-and-swap of the floor. Elections write the same object.
func (sh *shard) pin(p shardset.Pin) {
	if c := sh.api.cluster; uint64(c.Status.Epoch) != p.Epoch || c.SlotFloor() != int64(p.Was) {
		return
	}
	floor := int64(v1alpha1.SlotFloorUnassigned)
	if p.Floor != instance.FloorUnassigned {
		floor, sh.pinned = int64(p.Floor), p.Floor
	}
	sh.say("the floor of %s is %d", sh.name(), floor)
	sh.api.change(func(c *v1alpha1.LockstepCluster) { c.Status.SlotFloor = floor })
}

// setOperator decides on caches, of which each part lags by itself.
type setOperator struct {
	process
	set     *shardSet
	spec    shardset.Spec
	state   shardset.State
	version int
	seen    shardset.Observation
}

func (o *setOperator) start() {
	o.alive, o.boots = true, o.boots+1
	o.spec, o.state, o.version, o.seen = o.set.spec, o.set.state, o.set.version, nil
}

func (o *setOperator) observe() {
	set, seen := o.set, shardset.Observation{}
	current := func() bool { return set.smooth || set.chance(80) }
	if current() && set.reachable(o.name, apiName) {
		o.spec, o.state, o.version = set.spec, set.state, set.version
	}
	for _, sh := range set.shards {
		c, known := o.seen[sh.name()]
		if stored := sh.api.cluster; !known || current() && set.reachable(o.name, apiName) {
			c.UID, c.Epoch, c.Floor = sh.uid, uint64(stored.Status.Epoch), slots.Position(stored.SlotFloor())
			c.Settled, c.Replicas, c.ArchivedUntil = stored.Status.Failover == nil, len(sh.servers)-1, sh.archivedUntil()
			c.Deleting = sh.deleting
		}
		switch s := sh.routedTo(); {
		case !current():
		case sh.ghost != nil && !set.smooth && set.chance(10):
			c.Primary = &instance.Status{Role: instance.RolePrimary, Epoch: sh.ghost.epoch, RoleEpoch: sh.ghost.epoch, Offset: new(int64)}
			if sh.ghost.describe(c.Primary); sh.ghost.epoch >= c.Epoch {
				c.Primary = nil // it would be taken for the primary of a stream that it does not write
			}
		case !s.alive || s.stopped() || !set.reachable(o.name, sh.name()):
			c.Primary = nil
		default:
			c.Primary, c.Endpoint = s.status(), &instance.Endpoint{Host: s.name, Name: sh.name()}
			c.Primary.Keys = new(s.slots.Keys(slots.All()))
			c.Primary.Memory = &instance.Memory{UsedBytes: int64(s.slots.view.Served.Len()) * slotBytes}
		}
		seen[sh.name()] = c
	}
	o.seen = seen
}

func (o *setOperator) tick() {
	if !o.alive || o.stopped() {
		return
	}
	o.observe()
	set, version := o.set, o.version
	d := o.decide()
	if version == set.version {
		set.decided = d
	}
	if !d.Changed {
		o.act(d, version)
		return
	}
	o.callAPI(func() {
		if version == set.version {
			set.store(d)
			o.act(d, set.version)
		}
	})
}

func (o *setOperator) callAPI(f func()) { o.set.deliver(apiName, &o.process, f) }

func (set *shardSet) store(d shardset.Decision) {
	before, m := set.state.Move, d.State.Move
	set.state, set.version = d.State, set.version+1
	text := ""
	for _, h := range d.State.Shards {
		text += fmt.Sprintf(" %s[%s at %d, assigning %d]", h.Name, h.Slots, h.Position, h.Assigning)
	}
	set.say("the set stores%s: %s", text, d.Message)
	if m != nil && (before == nil || before.Phase != m.Phase) {
		set.note("a move is " + string(m.Phase))
		set.reach(string(m.Phase))
	}
}

func (set *shardSet) reach(moment string) {
	if set.atMoment != nil {
		set.atMoment(moment)
	}
}

func (o *setOperator) act(d shardset.Decision, version int) {
	set := o.set
	for _, name := range d.Create {
		if set.named(name) == nil && version == set.version {
			set.create(name)
		}
	}
	for _, sh := range slices.Clone(set.shards) {
		if slices.Contains(d.Delete, sh.name()) {
			set.remove(sh, slices.Contains(d.Discard, sh.name()))
		}
	}
	for _, p := range d.Pins {
		if sh := set.named(p.Shard); sh != nil {
			o.callAPI(func() { sh.pin(p) })
		}
	}
	for _, order := range d.Orders {
		if sh := set.named(order.Shard); sh != nil && o.alive && set.reachable(o.name, order.Shard) {
			sh.send(order.SlotOrder)
		}
	}
}

// send brings an order to whoever takes itself for the primary, and often once more much later.
func (sh *shard) send(o instance.SlotOrder) {
	arrive := func() { sh.routedTo().slots.obey(o) }
	sh.after(sh.set.delay(), arrive)
	if !sh.smooth && sh.chance(30) {
		sh.after(sh.upTo(10*time.Second), arrive)
	}
	if ghost := sh.ghost; ghost != nil {
		ghost.Later(sh.set.delay(), func() { ghost.obey(o) })
	}
}
