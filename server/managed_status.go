package server

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process"
	"github.com/lockstep-db/lockstep/server/report/admin"
)

const (
	// publishInterval is how old a published status can be while the reactor is neither busy nor idle.
	publishInterval = 100 * time.Millisecond
	// announceEvery is how often watchers get a status in which only numbers are new. It is shorter than
	// instance.WatchInterval, so that even a busy machine sends its line in time, and a multiple of
	// publishInterval, so that a server with few requests does not wake up for it alone.
	announceEvery = 4 * publishInterval
	// publishPause is the shortest time between two publications: a busy server changes
	// more often than any reader can follow.
	publishPause = 2 * time.Millisecond
)

// statusBoard holds what the reactor publishes, for other goroutines to read at any time. The
// reactor never changes anything on it; it only replaces it.
type statusBoard struct {
	status  atomic.Pointer[instance.Status]
	numbers atomic.Pointer[admin.Counters]

	mu      sync.Mutex
	changed chan struct{} // guarded by mu; closed when a status differs from the previous one in more than numbers
}

func (b *statusBoard) init() {
	b.changed = make(chan struct{})
	b.status.Store(&instance.Status{Role: instance.RoleUnassigned, Writes: instance.WritesLoading})
	b.numbers.Store(&admin.Counters{})
}

func (b *statusBoard) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.changed
}

func (b *statusBoard) put(st *instance.Status) {
	previous := b.status.Swap(st)
	if !sameStanding(previous, st) {
		b.announce()
	}
}

// announce has the watchers look at the present status.
func (b *statusBoard) announce() {
	b.mu.Lock()
	defer b.mu.Unlock()
	close(b.changed)
	b.changed = make(chan struct{})
}

// counters returns the numbers of the metrics. It reads the memory of the process only now,
// because that is a system call that only a scrape needs.
func (b *statusBoard) counters() admin.Counters {
	c := *b.numbers.Load()
	c.ResidentBytes = process.ResidentMemory()
	return c
}

// sameStanding compares what a watcher must learn at once. Times, and numbers that grow with
// every write, can wait for the next heartbeat.
func sameStanding(a, b *instance.Status) bool {
	if a.Role != b.Role || a.Epoch != b.Epoch || a.ObeyedEpoch != b.ObeyedEpoch || a.RoleEpoch != b.RoleEpoch || a.Writes != b.Writes ||
		a.DiskError != b.DiskError || (a.Refusal == nil) != (b.Refusal == nil) || a.Refusal != nil && *a.Refusal != *b.Refusal ||
		a.Stopping != b.Stopping || a.History != b.History || (a.Offset == nil) != (b.Offset == nil) || (a.Loading == nil) != (b.Loading == nil) ||
		a.Window.CapacityBytes != b.Window.CapacityBytes || (a.SavedTail == nil) != (b.SavedTail == nil) || a.Divergence != b.Divergence ||
		a.CaughtUp != b.CaughtUp || (a.Upstream == nil) != (b.Upstream == nil) || len(a.Replicas) != len(b.Replicas) || !a.Sync.SameStanding(b.Sync) || !reflect.DeepEqual(a.Users, b.Users) ||
		!a.Shard.SameStanding(b.Shard) || !a.Check.SameStanding(b.Check) {
		return false
	}
	if a.Origin != nil && b.Origin != nil && a.Origin.SourceFull != b.Origin.SourceFull {
		return false
	}
	if a.Flush != b.Flush || a.Reads != b.Reads {
		return false
	}
	if a.DiskVerdict() != b.DiskVerdict() || a.DiskIsShutDown() != b.DiskIsShutDown() {
		return false
	}
	if a.Copy != nil && b.Copy != nil && *a.Copy != *b.Copy {
		return false
	}
	if a.Lease != nil && b.Lease != nil && a.Lease.Sustained && !b.Lease.Sustained {
		return false // the operator has to renew the lease now
	}
	if (a.Origin == nil) != (b.Origin == nil) || (a.Origin != nil && (a.Origin.Left != b.Origin.Left ||
		a.Origin.Standby.SourceDemoted != b.Origin.Standby.SourceDemoted ||
		a.Origin.Obstacle != b.Origin.Obstacle || a.Origin.Differences != b.Origin.Differences || a.Origin.Revision != b.Origin.Revision)) {
		return false
	}
	if a.Upstream != nil && (a.Upstream.State != b.Upstream.State || a.Upstream.Address != b.Upstream.Address ||
		a.Upstream.FullSyncs != b.Upstream.FullSyncs || a.Upstream.PartialSyncs != b.Upstream.PartialSyncs) {
		return false
	}
	for i := range a.Replicas {
		if a.Replicas[i].InstanceID != b.Replicas[i].InstanceID || a.Replicas[i].State != b.Replicas[i].State ||
			a.Replicas[i].Address != b.Replicas[i].Address {
			return false
		}
	}
	return true
}

// statusChanged has a new status published in this turn of the loop or soon after.
func (s *Server) statusChanged() {
	s.periodic.Wake()
	m := &s.managed
	if m.pending != nil || m.stop == nil {
		return
	}
	wait := max(0, m.published+publishPause-s.clock.Elapsed())
	m.pending = s.reactor.After(wait, func() { s.publish() })
}

// managedTick runs every publishInterval, or less often while the server is idle.
func (s *Server) managedTick() {
	s.core.KeepClaim()
	s.core.NoticeFencing()
	s.managed.growth.sample(s.clock.Elapsed(), s.repl.Offset())
	s.managed.board.numbers.Store(s.counters())
	s.aof.WatchVolume()
	if s.managed.copies != nil && !s.loader.Loading() {
		s.managed.copies.Tick()
	}
	s.repl.freshness.Tick(s.clock.Mono)
	s.managed.mover.Tick()
	s.settle(s.publish())
	s.expectTick(s.managed.published) // settle may have put it off
}

// expectTick records from when on the reactor counts as stalled, unless it publishes.
func (s *Server) expectTick(published time.Duration) {
	s.managed.beat.Store(int64(published + s.periodic.Stretch(publishInterval)))
}

// announce sends the watchers a status of this moment, which an idle server has yet to make.
func (s *Server) announce() {
	if s.managed.published < s.reactor.TurnBegan() {
		s.publish()
	}
	s.managed.board.announce()
}

// publish makes a status of this moment and returns a copy that the caller owns.
func (s *Server) publish() *instance.Status {
	m := &s.managed
	m.pending.Stop()
	m.pending = nil
	now := s.clock.Elapsed()
	m.published = now
	s.expectTick(now)
	st := s.makeStatus(now)
	m.board.put(st)
	s.awaitLeaseEnd(now)
	return s.currentStatus()
}

// awaitLeaseEnd publishes a status when the lease ends. Usually the lease has been renewed by the
// time the timer fires; then it waits again.
func (s *Server) awaitLeaseEnd(now time.Duration) {
	m := &s.managed
	if m.machine == nil || m.leaseEnd != nil {
		return
	}
	if end, ok := m.machine.LeaseEnd(now); ok {
		m.leaseEnd = s.reactor.After(end-now, func() {
			m.leaseEnd = nil
			s.publish()
		})
	}
}

func (s *Server) makeStatus(now time.Duration) *instance.Status {
	m := &s.managed
	st := &instance.Status{
		BootID: s.runID, Name: s.config.InstanceName, Cluster: s.config.Cluster, Version: Version(),
	}
	st.Stopping, st.Hurries, st.Flush = s.stopping != nil, s.stopping != nil && s.stopping.hurries, s.lastFlush
	st.TLS = s.tls.port != 0
	s.core.Describe(st, now)
	tail := s.receiver.Tail()
	st.Volume, st.TailBytes, st.SavedTail = s.aof.Volume(), tail.Bytes, tail.Saved
	st.Disk, st.DiskError = s.diskHealth()
	st.Recency.TailEndUnixMillis = tail.EndUnixMillis
	st.Window.WriteBytesPerSecond = m.growth.perSecond()
	if m.machine != nil {
		s.managedStatus(st, now)
	} else {
		s.standaloneStatus(st)
	}
	if s.loader.Loading() {
		st.Writes = instance.WritesLoading
		st.Offset = nil
		st.Loading = s.loadProgress()
	}
	keys := int64(s.keyspace.Len())
	st.Keys, st.Libraries = &keys, s.functions.Libraries()
	return st
}

// managedStatus adds what only an operator needs, and the core does not know.
func (s *Server) managedStatus(st *instance.Status, now time.Duration) {
	st.Users, st.Reads = s.usersState(), s.readVerdict(now)
	if declared := s.managed.declared; declared != nil {
		st.Config = declared.State(s.config)
	}
	st.Memory = &instance.Memory{
		UsedBytes: s.eviction.Used(), MaxBytes: s.config.Maxmemory, EvictedKeys: s.eviction.Evicted(), ReplayBytes: s.aof.ReplayMemory(),
		WritesDelayed: s.managed.backpressure.Waiting(),
		WantedBytes:   s.managed.backpressure.Wanted(),
	}
	st.Databases = s.keyspace.Databases()
	st.HighestDatabase = st.Databases - 1
	for st.HighestDatabase > 0 && s.keyspace.DB(st.HighestDatabase).Len() == 0 {
		st.HighestDatabase--
	}
	if st.Writes == instance.WritesAllowed || st.Writes == instance.WritesOrigin {
		st.Refusal = s.refusal(now)
	}
	st.Origin = s.managed.relay.State()
	if st.Origin != nil {
		st.Origin.AwaitsLog = s.aof.On() && st.Log == nil
	}
	st.KnowsStandby = true
	st.Check, st.Copy = s.repl.checks.State(), s.managed.copies.State()
	st.Shard = s.managed.mover.Describe()
	st.Shard.MapVersion = s.managed.node.MapVersion()
}

func (s *Server) readVerdict(now time.Duration) instance.ReadVerdict {
	if s.config.ReplicaServeStaleData == "yes" {
		return instance.ReadsAnyAge
	}
	return s.repl.freshness.Reads(now)
}

// standaloneStatus fills in the role of a server without an operator.
func (s *Server) standaloneStatus(st *instance.Status) {
	s.managed.seq++
	st.Seq = s.managed.seq
	st.InstanceID = s.runID
	st.Role, st.Writes = instance.RolePrimary, instance.WritesAllowed
	if s.isReplica() {
		st.Role, st.Writes = instance.RoleReplica, instance.WritesReplica
	}
}

// currentStatus returns the last published status, updated with what can be read without
// the reactor. Any goroutine may call it, and owns the result.
func (s *Server) currentStatus() *instance.Status {
	m := &s.managed
	st := *m.board.status.Load()
	now := s.clock.Elapsed()
	if stall := now - time.Duration(m.beat.Load()); stall >= 100*time.Millisecond {
		st.ReactorStallMillis = stall.Milliseconds()
	}
	if at, ever := s.core.LastAck(); ever {
		age := max(0, now-at).Milliseconds()
		st.LastAckAgeMillis = &age
	}
	if m.ledger != nil {
		st.Epoch, st.ClusterUID = m.ledger.Stored(), m.ledger.ClusterUID()
		if st.Role != instance.RoleUnassigned && m.ledger.Seen() > st.RoleEpoch {
			st.Writes = instance.WritesFenced
		}
	}
	return &st
}

// counters gathers the numbers of the metrics.
func (s *Server) counters() *admin.Counters {
	c := &admin.Counters{
		Commands:            s.stats.Commands,
		ConnectionsAccepted: s.stats.Connections,
		ConnectionsRefused:  s.stats.Rejected,
		Connections:         int64(len(s.conns)),
		BytesIn:             s.stats.NetInput,
		BytesOut:            s.stats.NetOutput,
		KeysExpired:         s.env.Stats.Expired,
		KeyspaceHits:        s.env.Stats.Hits,
		KeyspaceMisses:      s.env.Stats.Misses,
		DatasetBytes:        int64(s.keyspace.MemoryStats().Used()),
		SyncsFull:           s.repl.Stats.Full,
		SyncsPartial:        s.repl.Stats.Partial,
		SyncsRefused:        s.repl.Stats.Refused,
		Started:             s.started,
		Unsynced:            s.aof.UnsyncedFor(),
	}
	for i := range s.keyspace.Databases() {
		db := s.keyspace.DB(i)
		if n := db.Len(); n > 0 {
			c.Databases = append(c.Databases, admin.DatabaseCounters{Index: int64(i), Keys: int64(n), Volatile: int64(db.VolatileLen())})
		}
	}
	return c
}

// scrapePatience is how long a scrape waits for a busy reactor before it goes without the usage.
const scrapePatience = time.Second

// scrape returns the numbers of the metrics, with those that are too many to gather at every tick. Any goroutine
// may call it.
func (s *Server) scrape() admin.Counters {
	c, usage := s.managed.board.counters(), make(chan *admin.Usage, 1)
	s.reactor.Post(func() {
		u := s.telemetry.Usage()
		u.UsedMemoryBytes, u.MaxMemoryBytes = s.eviction.Excess()+s.config.Maxmemory, s.config.Maxmemory
		u.EvictedKeys, u.EvictedClients = s.eviction.Evicted(), s.stats.EvictedClients
		u.GrowthWait, u.DroppedRequests = s.managed.backpressure.Total(), s.stats.DroppedRequests
		u.BlockedClients, u.MaxClients = int64(s.stats.Blocked), int64(s.config.MaxClients)
		u.Links = map[string]admin.LinkUsage{}
		for _, f := range s.repl.Replicas() { // oldest first, so one that has reconnected counts by its new link
			plain, wire := f.Sent()
			u.Links[f.String()] = admin.LinkUsage{PlainBytes: plain, WireBytes: wire}
		}
		if s.shard != nil {
			u.Shard = s.shard.Usage(s.keyspace.DB(0))
		}
		u.Keys = s.managed.keyStats.Usage()
		usage <- u
	})
	select {
	case c.Usage = <-usage:
	case <-time.After(scrapePatience):
	}
	return c
}

// growth measures how fast the stream grows, over about ten seconds.
type growth struct {
	ends [growthSamples]int64
	at   [growthSamples]time.Duration
	n    int // samples taken so far
}

// growthSamples at one every publishInterval are ten seconds.
const growthSamples = 101

func (g *growth) sample(now time.Duration, end int64) {
	if g.n > 0 && end < g.ends[(g.n-1)%growthSamples] {
		g.n = 0 // with another history, earlier samples mean nothing
	}
	g.ends[g.n%growthSamples], g.at[g.n%growthSamples] = end, now
	g.n++
}

// perSecond returns nil until it has measured for a second.
func (g *growth) perSecond() *float64 {
	if g.n == 0 {
		return nil
	}
	newest, oldest := (g.n-1)%growthSamples, 0
	if g.n > growthSamples {
		oldest = g.n % growthSamples
	}
	for g.at[newest]-g.at[(oldest+1)%growthSamples] >= growthSamples*publishInterval {
		oldest = (oldest + 1) % growthSamples // the samples of an idle server reach further back
	}
	span := g.at[newest] - g.at[oldest]
	if span < time.Second {
		return nil
	}
	rate := float64(g.ends[newest]-g.ends[oldest]) / span.Seconds()
	return &rate
}
