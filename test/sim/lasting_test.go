package sim

import (
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/oracle"
)

// Faults that last until the test ends them, and the truth about them in the terms of the oracle.

const (
	// lagBuildsUp is how long a link of half the write rate takes to put its replica more than 10 s behind.
	lagBuildsUp = 24 * time.Second
	// longResync is how long a snapshot takes in the state "resync".
	longResync = 20 * time.Second
	// podStart is the longest time until a new pod's server runs: the operator's patience with a back-off or the old server's
	// last seconds, a deletion, a creation and a start.
	podStart = 7 * time.Second
	forGood  = time.Hour
)

// lasting is what ails an instance, whatever its pod.
type lasting struct {
	crashes, frozen, diskHangs bool
	diskFails                  bool          // each write, also after a new mount
	nodeCutAt                  time.Duration // 0 while its node is connected
	slowSnapshots              bool          // its full resyncs take longResync
	forgot                     time.Duration // see oracle.Instance
}

// state is one of the states of an instance. One that takes time to come about has a lead: it begins that much earlier.
type state struct {
	name  string
	lead  time.Duration
	begin func(w *world, s *server)
	// hasCrashed says that the state follows earlier crashes, which the pod's status shows.
	hasCrashed bool
}

var (
	well = state{name: "well", begin: func(*world, *server) {}}

	statesOfAnyInstance = []state{
		well,
		{name: "killed", begin: func(_ *world, s *server) { s.killKeepingPod() }},
		{name: "backed-off", begin: func(_ *world, s *server) { s.restarts = 5; s.killForgetting() }, hasCrashed: true},
		{name: "crash-loop", begin: func(_ *world, s *server) { s.lasting.crashes = true; s.killForgetting() }},
		{name: "frozen", begin: func(_ *world, s *server) { s.lasting.frozen = true; s.prolongFaults() }},
		{name: "node-cut", begin: (*world).cutNode},
		{name: "node-off", begin: func(w *world, s *server) { w.powerOff(s) }},
		{name: "pending", begin: func(w *world, s *server) { w.evictForGood(s) }},
		{name: "disk-hangs", begin: func(_ *world, s *server) { s.lasting.diskHangs = true; s.prolongFaults() }},
		{name: "shut-down", begin: func(_ *world, s *server) { s.shutDownFileSystem() }},
		{name: "volume-lost", begin: func(w *world, s *server) { s.loseVolume(); s.lasting.forgot = w.now }},
	}
	statesOfAReplica = append(slices.Clone(statesOfAnyInstance),
		state{name: "lags", lead: lagBuildsUp, begin: func(w *world, s *server) { w.slowDownLink(w.peerOf(s).name, s.name, forGood) }},
		state{name: "resync", lead: 4 * time.Second, begin: (*world).beginLongResync},
		state{name: "cut-off", begin: func(w *world, s *server) { w.cutPair(w.peerOf(s).name, s.name, forGood) }},
	)
	plannedMoves = []state{
		{name: "pod-deleted", begin: func(_ *world, s *server) { s.deletePod() }},
		{name: "switchover", begin: func(w *world, s *server) { w.askForSwitchover(s, 0) }},
		{name: "update", begin: func(w *world, s *server) { w.update(s, 0) }},
	}
	// scaleDown is the planned move that needs three instances, since Quorum and maxLoss keep two.
	scaleDown = state{name: "scale-down", begin: func(w *world, _ *server) { w.api.scale(w.api.cluster.Spec.Instances - 1) }}
)

// peerOf is the primary, or the first primary if the instance has succeeded that one.
func (w *world) peerOf(s *server) *server {
	if s == w.clients.primary {
		return w.servers[0]
	}
	return w.clients.primary
}

// killKeepingPod costs a server nothing that its AOF and the pod's shared memory have.
func (s *server) killKeepingPod() {
	if s.aof == nil {
		s.killForgetting()
		return
	}
	s.killContainer()
}

func (s *server) killForgetting() {
	if s != s.world.clients.primary {
		s.lasting.forgot = s.world.now
	}
	s.killContainer()
}

// prolongFaults renews a freeze and a hang. The world puts events off until their end, so that end must stay near.
func (s *server) prolongFaults() {
	w := s.world
	if s.lasting.frozen {
		s.frozen = w.now + 5*time.Second
	}
	if s.lasting.diskHangs {
		s.disk.hungUntil, s.disk.stalledUntil = w.now+5*time.Second, w.now+5*time.Second
	}
	if s.lasting.frozen || s.lasting.diskHangs {
		w.after(4*time.Second, s.prolongFaults)
	}
}

func (w *world) evictForGood(s *server) {
	if s != w.clients.primary {
		s.lasting.forgot = w.now + lateClients // nobody can tell what it had until it is back
	}
	w.unschedulable[s] = true
	w.drain(s, 0)
}

func (w *world) cutNode(s *server) {
	s.lasting.nodeCutAt = w.now
	for _, p := range w.processes() {
		if p.name != s.name {
			w.cutPair(s.name, p.name, forGood)
		}
	}
}

func (w *world) powerOff(s *server) {
	s.lasting.frozen, s.lasting.forgot = false, w.now
	w.loseNode(s, forGood)
}

func (w *world) beginLongResync(s *server) {
	w.peerOf(s).lasting.slowSnapshots = s != w.clients.primary
	s.loseVolume()
	s.lasting.forgot = w.now
}

// snapshotTime is how long a full resync from this server takes.
func (s *server) snapshotTime() time.Duration {
	if s.lasting.slowSnapshots {
		return longResync
	}
	return 0
}

// endLastingFaults repairs everything, and waits for frozen processes and hung disks to go on. A file system that has shut down
// stays so, because a new mount is the operator's job.
func (w *world) endLastingFaults() {
	w.say("the faults end")
	w.healedAt = w.now
	for _, s := range w.servers {
		w.healedAt = max(w.healedAt, s.frozen, s.disk.hungUntil)
	}
	clear(w.cut)
	clear(w.unschedulable)
	w.slow = slowness{}
	for _, s := range w.servers {
		if s.nodeDown {
			s.lasting.forgot = w.now // nobody could know of the power loss before
		}
		if s.lasting.diskFails {
			s.failDisk(nil)
		}
		s.lasting = lasting{forgot: s.lasting.forgot}
		s.nodeDown, s.cordoned = false, false
		if !s.alive && s.hasPod {
			s.start()
		}
	}
	w.run(w.healedAt)
}

// failDisk has each write return an error from now on, or none.
func (s *server) failDisk(err error) {
	s.lasting.diskFails, s.disk.err = err != nil, err
	if s.aof != nil {
		s.aof.WriteErr = err
	}
}

func (s *server) shutDownFileSystem() { s.disk.shutDown, s.aof.WriteErr = true, syscall.EROFS }

// shutDownUnnoticed shuts down the file system of a server that writes nothing more before its next sync.
func (s *server) shutDownUnnoticed() {
	aof := s.aof
	s.disk.shutDown, aof.SyncErr = true, syscall.EROFS
	var awaitSync func()
	awaitSync = func() {
		if aof.SyncErr == nil {
			aof.WriteErr = syscall.EROFS
		} else if s.aof == aof {
			s.world.after(time.Millisecond, awaitSync)
		}
	}
	awaitSync()
}

// truth describes the world to the oracle.
func (w *world) truth() oracle.State {
	c, primary := w.api.cluster, w.clients.primary
	state := oracle.State{
		Lease: c.Spec.Failover.LeaseDuration.Duration, PodStart: podStart,
		Leads:   primary.alive && primary.machine.ActingPrimary() && c.Status.Failover == nil,
		Evicted: primary.deleting || primary.lacksNode(),
	}
	_, switchesOver := c.Annotations[v1alpha1.AnnotationSwitchover]
	state.Moves = switchesOver || primary.image != c.Spec.Image || len(c.Status.Voters) > int(c.Spec.Instances)
	if c.Spec.Storage.Ephemeral {
		state.HandOn = gracePeriod
	}
	if c.Spec.Durability.NeedsReplicas() {
		state.MinSync = int(c.Spec.Instances) / 2
	}
	if w.promisesAuto() {
		state.Adapts, state.MinSync = true, int(c.Status.SyncReplicas) // checkCopies holds the cluster to that number
	}
	if bound := c.Spec.Durability.MaxLoss; bound != nil {
		state.MaxLoss = bound.Duration
	}
	state.Instances = []oracle.Instance{primary.truth()}
	for _, s := range w.servers {
		if s != primary && slices.Contains(c.Status.Voters, s.name) {
			state.Instances = append(state.Instances, s.truth())
		}
	}
	return state
}

func (s *server) truth() oracle.Instance {
	w, primary := s.world, s.world.clients.primary
	i := oracle.Instance{Name: s.name, Has: w.newestOf(s.held()), Forgot: s.lasting.forgot}
	switch {
	case s.lasting.frozen || s.nodeDown || s.lasting.nodeCutAt > 0:
		i.Process = oracle.Silent
	case s.lasting.crashes || w.unschedulable[s]:
		i.Process = oracle.Exited
	case !s.alive || s.deleting:
		i.Process = oracle.Restarts
	}
	i.Synced = i.Has
	switch {
	case s.lasting.diskHangs, s.lasting.diskFails:
		i.Disk = oracle.Hangs
	case s.disk.shutDown:
		synced := s.disk.aof.Clone()
		synced.SimulateCrash(servertest.PowerLoss, 0)
		i.Disk, i.Synced = oracle.NeedsMount, w.newestOf(writesOn(&synced))
	}
	for _, other := range w.servers {
		if !w.reachable(s.name, other.name) && !other.nodeDown && other.lasting.nodeCutAt == 0 {
			i.CutFrom = append(i.CutFrom, other.name)
		}
	}
	if s != primary && i.Has == oracle.NoData {
		i.CatchUp = primary.snapshotTime() + failoverStep
	}
	if s != primary && w.slow.links[pair(s.name, primary.name)] > w.now {
		i.CatchUp += 3*(w.now-i.Has) + failoverStep // the link carries half of the writes
	}
	return i
}

// failoverStep covers the orders that precede a resync.
const failoverStep = 2 * time.Second

// newestOf returns when the last write was made that a copy shares with the last primary.
func (w *world) newestOf(writes []int) time.Duration {
	shared := commonPrefix(writes, w.clients.line)
	if shared == 0 {
		return oracle.NoData
	}
	if made, timed := w.times.made[writes[shared-1]]; timed {
		return made
	}
	return w.now
}

// checkSuccessor fails if an instance is committed although a usable one has more.
func (w *world) checkSuccessor(s *server) {
	comingBack := w.healedAt > 0 && w.now < w.healedAt+failoverStep // an election cannot know who is about to answer again
	if w.clients.primary == nil || comingBack {
		return
	}
	if better := w.truth().BetterThan(s.truth()); better != "" {
		w.fail("G17: %s is chosen, although %s is usable and has more", s.name, better)
	}
	for _, other := range w.truth().Instances {
		if s.truth().Has == oracle.NoData && other.Process == oracle.Runs && other.Has != oracle.NoData {
			w.fail("G17: the empty %s is chosen, although %s runs and has data", s.name, other.Name)
		}
	}
	old, unbounded := w.clients.primary, w.isPlainAsync()
	isReplaced := w.api.cluster.Status.Failover.Reason == v1alpha1.FailoverPrimaryBlocked && w.clients.accepted == 0
	if lost := missing(old.writes, s.writes); unbounded && isReplaced && len(lost) > 0 {
		w.fail("G17: %s replaces the running primary %s, and lacks %d of its writes", s.name, old.name, len(lost))
	}
}

// checkRemount fails if the operator replaces a pod whose memory has a write that no disk and no other running instance has.
// The newest writes may go in a failover of plain Async, which would lose them anyway. A primary that has only just failed still
// counts as a holder, because no operator can know better.
func (w *world) checkRemount(s *server) {
	if w.now-w.losses.lastCrash < failoverStep {
		return
	}
	inLine := s.writes[:commonPrefix(s.writes, w.clients.line)]
	replaceable := func(other *server) bool {
		succeeds := w.isPlainAsync() && w.api.cluster.Status.Failover != nil && !other.disk.shutDown
		return other != s && other.alive && (succeeds || len(missing(inLine, other.writes)) == 0)
	}
	if i := s.truth(); s.alive && i.Has > i.Synced && !slices.ContainsFunc(w.servers, replaceable) {
		w.fail("G17: the pod of %s goes, and only its memory has the last writes", s.name)
	}
}

func (w *world) isPlainAsync() bool {
	d := w.api.cluster.Spec.Durability
	return d.Mode == v1alpha1.DurabilityAsync && d.MaxLoss == nil
}
