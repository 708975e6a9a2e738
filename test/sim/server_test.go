package sim

import (
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// server is one instance: the real commit core, with its role machine and replication. The data and the disk are
// simulated; see data_test.go and disk_test.go.
type server struct {
	process
	id           string
	ip           string
	bit          uint8 // stands for it in a set of servers
	disk         disk
	startedIn    int              // the pod of its last process
	highestEpoch uint64           // that its volume has ever had
	inherited    map[string][]int // the data at each of its promotions, by the new history
	condemned    bool             // it was excluded, and has neither got other data nor agreed since
	claim        claim
	lasting      lasting
	pod
	memory
}

// memory is what ends with the process.
type memory struct {
	boot    string
	config  config.Config
	core    *servertest.Core
	ledger  *role.Ledger         // nil: standalone
	machine *role.Machine        // the core's, for reading
	node    *link.Node           // likewise
	aof     *servertest.ModelLog // nil: there is none
	sockets []*socket            // the oldest first
	data
	checker       checker
	setAsideError string

	connected    [3]*connection // nil: the client connects when it next has something to say
	decided      servertest.Decisions
	turnIsOpen   bool // more events come before the end of this iteration
	paused       bool
	stopping     bool        // it has got SIGTERM
	leftOrigin   bool        // by a cutover
	saidGoodBye  bool        // it exits in order
	closeReached []*operator // those whose connection was still open when the close of the last process arrived
	diskWorks    bool
	diskWatch
	staleNow time.Duration // the cached clock of an iteration that a freeze has interrupted; 0: there is none
	relay    *relay        // nil unless it is the primary of a standby
	slots    *slotHost     // nil unless it is part of a shard

	// For checkReply.
	terms                 int // counts the changes of what a reply promises
	syncReplicas          int
	buffered              bool // the operator lets shared memory count
	alone                 bool
	bufferedUpTo          int // the last write before that has ended
	promised              promise
	holderCount           holderCount
	untimed               []int         // the writes of this iteration
	handedOverUntil       time.Duration // on its clock; until then replies may leave without a lease
	excusedAt, resyncedAt time.Duration
	keptAtResync          map[int]bool
}

func (w *world) addServer(n int) *server {
	s := &server{id: hexID(fmt.Sprintf("id%d", n)), ip: fmt.Sprintf("10.0.0.%d", n), bit: 1 << n, inherited: map[string][]int{}}
	s.process = process{world: w, name: fmt.Sprintf("%s-%d", w.name(), n), skew: w.upTo(time.Hour)}
	s.disk.state.InstanceID = s.id
	w.servers = append(w.servers, s)
	s.hasPod = true
	s.start()
	return s
}

func (w *world) serverAt(address string) *server {
	if address == sourceService.Address() {
		return w.source.routedTo()
	}
	for _, s := range w.servers {
		if (instance.Endpoint{Host: s.ip, Port: 6379}).Address() == address {
			return s
		}
	}
	panic("no server at " + address)
}

// hexID makes a name look like an ID.
func hexID(name string) string {
	id := fmt.Sprintf("%x", name)
	for len(id) < 40 {
		id += "0"
	}
	return id[:40]
}

// start begins a new process with what is on the disk.
func (s *server) start() {
	if s.seeding() || s.nodeDown || s.deleting || s.lacksNode() || !s.mount() {
		return
	}
	if !s.mountsDevice() || !s.runsContainer() {
		return
	}
	s.alive, s.frozen, s.startedIn = true, 0, s.pods
	s.boots++
	s.memory = memory{boot: hexID(fmt.Sprintf("%s boot %04d", s.name, s.boots)), config: s.world.settings}
	if s.config.Managed {
		s.ledger = role.NewLedger(s.disk.state, &s.disk)
	}
	h := host{s.thread()}
	s.core = servertest.NewCore(servertest.CoreOptions{Host: h, Logger: h, Ledger: s.ledger, BootID: s.boot, NewID: func() string {
		s.world.nextID++
		return hexID(fmt.Sprintf("%d%s", s.world.nextID, s.name))
	}})
	s.machine, s.node = s.core.Machine(), s.core.Node()
	s.joinShard()
	s.load()
	h.every(time.Second, s.core.Tick)
	h.every(2*time.Second, s.syncLog)
	h.every(200*time.Millisecond, func() {
		s.core.NoticeFencing()
		s.tendLog()
	})
}

// load reads what is on the disk. Meanwhile the server answers the operator.
func (s *server) load() {
	loaded := func() {
		s.loading = false
		s.restore()
		s.world.say("%s starts with %d writes of history %.12s, epoch %d", s.name, len(s.writes), s.node.History().ID, s.disk.state.Epoch)
	}
	if s.disk.loadTime == 0 {
		loaded()
		return
	}
	s.world.say("%s loads for %v", s.name, s.disk.loadTime.Round(time.Millisecond))
	s.loading, s.loadingSince = true, s.world.now
	host{s.thread()}.After(s.disk.loadTime, loaded)
}

// starting reports whether the process has yet to load what is on its disk.
func (s *server) starting() bool { return s.loading && s.machine.Role() == instance.RoleUnassigned }

// thread is the one on which a process of a server does everything.
type thread struct {
	*server
	life int
}

func (s *server) thread() thread { return thread{s, s.boots} }

func (t thread) lives() bool { return t.alive && t.boots == t.life }

// run has the server do something in one turn of its loop: now, or when it is not stopped
// any more.
func (t thread) run(f func()) {
	switch {
	case !t.lives():
	case t.stopped():
		t.world.after(t.frozen-t.world.now+t.world.upTo(5*time.Millisecond), func() { t.run(f) })
	default:
		t.noteExcuses()
		t.endInterruptedTurn()
		f()
		t.mayEndTurn()
	}
}

// mayEndTurn ends the iteration, or now and then lets it go on for the events of the next moments.
func (t thread) mayEndTurn() {
	switch w := t.world; {
	case t.turnIsOpen:
	case w.mutation.disasters && w.now >= faultsFrom && w.now < peaceFrom && w.rng.IntN(15_000) == 0:
		t.interruptTurn(w.upTo(4 * time.Second))
	case !w.smooth && w.chance(3):
		t.turnIsOpen = true
		host{t}.After(w.upTo(3*time.Millisecond), func() { t.turnIsOpen = false })
	default:
		t.endTurn()
	}
}

// interruptTurn freezes the process after it has executed commands, and before it decides about their replies.
func (t thread) interruptTurn(d time.Duration) {
	t.staleNow = t.clock()
	t.world.freeze(&t.process, d)
	t.run(func() {})
}

func (t thread) endInterruptedTurn() {
	if t.staleNow != 0 {
		t.endTurn()
		t.staleNow = 0
		t.noteExcuses() // a write that the turn has queued counts as waiting since before the freeze
	}
}

func (t thread) every(d time.Duration, f func()) {
	t.world.after(t.world.upTo(d), func() {
		if t.lives() {
			t.run(f)
			t.every(d, f)
		}
	})
}

func (s *server) kill() { s.crash(servertest.Kill) }

// crash ends the process. Its kernel closes its connections.
func (s *server) crash(how servertest.Crash) {
	w := s.world
	s.disk.aof.SimulateCrash(how, w.rng.IntN(3))
	w.say("%s is killed", s.name)
	s.alive, s.closeReached, w.losses.lastCrash = false, nil, w.now
	for _, k := range s.connections() {
		k.Close()
	}
	s.node.Close()
	s.slots.depose()
	if s.nodeDown {
		return
	}
	s.reportEnd()
	boot, end := s.boots, instance.FailureClosed
	if s.saidGoodBye {
		end = instance.FailureEnded
	}
	for _, o := range w.operators {
		w.deliver(s.name, &o.process, func() { o.severed(s, boot, end) })
	}
}

// connections are the open ones, in an order that follows from the seed.
func (s *server) connections() (all []*socket) {
	for _, o := range s.world.allServers() {
		for _, k := range s.sockets {
			if k.peer.on.server == o {
				all = append(all, k)
			}
		}
	}
	return all
}

// resetLinks ends the connections with another server, as a firewall does.
func (s *server) resetLinks(to *server) {
	for _, k := range s.connections() {
		if k.peer.on.server == to {
			k.reset()
		}
	}
}

// stop ends the process in order, because its pod is deleted.
func (s *server) stop() {
	s.hasPod = false
	if !s.alive {
		return
	}
	s.saidGoodBye = true
	if s.save(); s.aof != nil {
		s.core.SetStopping(true)
		s.core.Commit()
		for more := true; more; {
			more = s.aof.Step()
		}
		s.aof.Sync()
		p := s.aof.Progress()
		s.disk.orderly = p.Complete && p.Err == nil && s.node.CaughtUp()
	}
	s.crash(servertest.PodLoss)
}

func (s *server) canWrite() bool {
	return s.alive && !s.stopped() && s.machine != nil && s.machine.CanWrite(s.clock())
}

// takesWrites reports whether the product would admit a write.
func (s *server) takesWrites() bool {
	if !s.alive || s.stopped() || s.machine == nil || (s.deleting && s.lastCopyFor > 0) {
		return false
	}
	runs, _, _ := servertest.Admits(s.core, s.clock(), true)
	return runs
}

// linked reports whether the server follows another one and is connected.
func (s *server) linked() bool { return s.alive && s.node.Follows() && !s.node.Stale() }

// status is what the server tells of itself.
func (s *server) status() *instance.Status {
	keys, rate, now := int64(len(s.writes)), peakRate, s.clock()
	st := &instance.Status{BootID: s.boot, Name: s.name, ClusterUID: s.ledger.ClusterUID(), Keys: &keys, Stopping: s.stopping}
	s.core.Describe(st, now)
	s.describeOrigin(st)
	s.slots.describe(st)
	s.describeChecks(st)
	s.describeCopy(st)
	st.Window.WriteBytesPerSecond = &rate
	if s.starting() {
		st.Writes, st.Loading = instance.WritesLoading, &instance.Progress{DoneBytes: (s.world.now - s.loadingSince).Milliseconds()}
	}
	if at, ever := s.core.LastAck(); ever {
		st.LastAckAgeMillis = new((now - at).Milliseconds())
	}
	if err := s.core.Failure(); err != nil {
		if st.DiskError = err.Error(); st.Writes == instance.WritesAllowed {
			st.Refusal = &instance.Refusal{Reason: instance.RefusesDisk, Message: st.DiskError}
		}
	}
	if s.core.Stuck() && st.Refusal == nil && st.Writes == instance.WritesAllowed {
		st.Refusal = &instance.Refusal{Reason: instance.RefusesReplicas, Message: "too few replicas acknowledge writes"}
	}
	s.describeDisk(st)
	if st.Sync != nil && s.machine.ActingPrimary() {
		s.updatePromise(st.Sync.Settled)
		s.updateHolderCount(st.Sync.Settled)
		if s.holderCount.isDue {
			s.world.fail("G13: %s does not call its terms settled, although enough replicas have all earlier writes", s.name)
		}
	}
	return st
}

// The core carries out the operator's requests. As the instance API does, these functions store the epoch first.

// belong stores an epoch, and whose the volume is.
func (s *server) belong(epoch uint64, clusterUID string) {
	_ = s.ledger.RaiseIn(epoch, clusterUID) // storeEpoch has reported a failure
}

func (s *server) fence(r instance.FenceRequest, answer func(*instance.Error)) {
	s.belong(r.Epoch, r.ClusterUID)
	s.core.Fence(r, answer)
}

func (s *server) promote(r instance.PromoteRequest) *instance.Error {
	s.belong(r.Epoch, r.ClusterUID)
	before := s.machine.RoleEpoch()
	err := s.core.Promote(r, nil)
	if s.machine.RoleEpoch() != before {
		s.noteTerms()
		if s.world.api != nil && r.Origin == nil {
			s.world.promoted(s, r.Epoch)
		}
	}
	if err == nil {
		s.slots.promoted(r)
	}
	return err
}

func (s *server) follow(r instance.FollowRequest) *instance.Error {
	s.belong(r.Epoch, r.ClusterUID)
	return s.followAndRepair(r)
}

func (s *server) setTerms(r instance.TermsRequest) *instance.Error {
	err := s.core.SetTerms(r)
	if err == nil {
		s.noteTerms()
	}
	return err
}

func (s *server) noteTerms() {
	n := s.node.Sync().Replicas
	if !s.core.Quorum() {
		n = 0 // checkGrace has the rule for a loss bound
	}
	if s.buffered {
		s.bufferedUpTo = s.world.clients.next
	}
	if t := s.node.Sync(); n != s.syncReplicas || t.Buffered != s.buffered || t.Alone != s.alone {
		s.syncReplicas, s.buffered, s.alone, s.terms = n, t.Buffered, t.Alone, s.terms+1
	}
}
