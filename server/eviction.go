package server

import (
	"bytes"
	"math"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/telemetry"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/store"
)

// Eviction removes keys while more than maxmemory is in use. It does not keep the
// keys in order of their use: it samples some, remembers the best candidates of all
// samples so far, and removes the best of these (as Redis does, whose directives
// tune it).
type eviction struct {
	stuck  bool // no key could be removed when memory was last short
	policy evictionPolicy
	pool   evictionPool

	turn    int64 // the turn of the loop in which fixed was computed
	fixed   int64 // bytes in use besides the entries
	nextDB  int   // where random policies continue
	waiting bool  // a timer will continue

	// See noteLag. Only the timer ends holds, so it runs while that is set.
	leastLag int64 // bytes; 0: eviction has not run out of time since memory was last below maxmemory
	holds    bool  // writes wait for eviction

	evicted  int64
	since    time.Duration // when more than maxmemory came into use; 0: it is not
	exceeded time.Duration // all earlier times above the limit
}

type evictionPolicy struct {
	volatile bool                                  // only keys that have an expiry time
	none     bool                                  // noeviction
	choose   func(s *Server, e store.Entry) uint64 // the higher, the better a candidate; nil: at random
}

// applyEviction follows the configuration.
func (s *Server) applyEviction() {
	name := s.config.MaxmemoryPolicy
	p := evictionPolicy{volatile: strings.HasPrefix(name, "volatile-"), none: name == "noeviction"}
	switch {
	case strings.HasSuffix(name, "-lru"), strings.HasSuffix(name, "-lrm"):
		p.choose = (*Server).idleness
	case strings.HasSuffix(name, "-lfu"):
		p.choose = (*Server).rareness
	case strings.HasSuffix(name, "-ttl"):
		p.choose = (*Server).nearness
	}
	s.env.LFU, s.env.LRM = strings.HasSuffix(name, "-lfu"), strings.HasSuffix(name, "-lrm")
	s.env.LFULogFactor, s.env.LFUDecay = s.config.LFULogFactor, s.config.LFUDecayTime
	s.eviction.policy = p
	s.eviction.pool = evictionPool{} // scores of different policies do not compare
	s.eviction.turn, s.eviction.leastLag = -1, 0
	if s.config.Maxmemory == 0 {
		s.eviction.within(&s.clock) // no longer needed
	}
}

func (s *Server) idleness(e store.Entry) uint64 {
	return uint64(command.IdleSeconds(e, s.clock.UnixMilli))
}

func (s *Server) rareness(e store.Entry) uint64 {
	return uint64(255 - s.env.Frequency(e.Access(), s.clock.UnixMilli))
}

func (s *Server) nearness(e store.Entry) uint64 {
	at, _ := e.ExpireAt()
	return math.MaxUint64 - uint64(max(0, at))
}

// memoryToFree is by how many bytes memory exceeds maxmemory; not positive when it
// does not. The replication log and waiting messages do not count, because evictions
// make them grow, so that each evicted key would cost the next one. Nor do replies,
// because they are gone in a moment, and evicted data would not come back.
// maxmemory-clients and client-output-buffer-limit limit them. Nor do requests that have yet
// to run: once they are data they would count twice, until clients are measured again. Nor does
// deleted data that a snapshot still needs, because no eviction can free it: see snapshotOverhang.
//
// Only the entries change from one command to the next; the rest is computed once
// per turn of the loop.
func (s *Server) memoryToFree() int64 {
	v := &s.eviction
	entries := int64(s.keyspace.Entries())
	if v.turn != s.stats.Turns {
		v.turn = s.stats.Turns
		v.fixed = int64(s.keyspace.MemoryStats().Used()) - entries + s.memory.clients + s.tracking.memory() + s.scriptMemory() + baseMemory
	}
	return entries - int64(s.keyspace.Withheld()) + v.fixed - s.config.Maxmemory
}

// snapshotOverhang is for how many bytes of the deleted data that a snapshot still needs there is no room
// below maxmemory. They count as the snapshot's buffers, whose limits then keep the process within its memory.
// A snapshot must be under way.
func (s *Server) snapshotOverhang() int64 {
	withheld := int64(s.keyspace.Withheld())
	if withheld == 0 || s.config.Maxmemory == 0 {
		return 0
	}
	return min(withheld, max(0, s.memoryToFree()+withheld-s.repl.snapshot.excess))
}

// outOfMemory makes room when more than maxmemory is in use, and reports whether
// commands that need memory must be refused because that failed.
func (s *Server) outOfMemory() bool {
	v := &s.eviction
	if s.memoryToFree() <= 0 {
		v.within(&s.clock)
		return false
	}
	if v.since == 0 {
		v.since = s.clock.Elapsed()
	}
	v.stuck = !s.evict()
	return v.stuck
}

// within records that memory is below maxmemory from now on. It runs before most
// commands, so it reads the clock only when that is news.
func (v *eviction) within(clock *reactor.Clock) {
	v.leastLag = 0
	if v.since != 0 {
		v.exceeded += clock.Elapsed() - v.since
		v.since = 0
	}
}

// evict removes keys until no more than maxmemory is in use, or until its time is over; then a
// timer continues. It returns false when it can remove nothing.
func (s *Server) evict() bool {
	if s.isReplica() && s.config.ReplicaIgnoreMaxmemory {
		s.eviction.leastLag = 0
		return true // a replica holds what its primary holds
	}
	if s.loading || s.keepsStill() || !s.isReplica() && !s.mayOriginate() {
		return true // not now; the server refuses writes for another reason
	}
	v := &s.eviction
	start := s.clock.Elapsed()
	defer func() { s.telemetry.Spike("eviction-cycle", s.clock.Elapsed()-start) }()
	limit := evictionTime(s.config.MaxmemoryTenacity)
	for n := 0; s.memoryToFree() > 0; n++ {
		// Memory of deleted data comes first.
		if s.keyspace.Reclaim(evictionReclaim) < evictionReclaim {
			v.turn = -1 // tables may have become smaller, too
		} else if v.policy.none || s.importing() || !s.evictOne() {
			return false
		}
		if n%16 == 15 && s.clock.Elapsed()-start > limit {
			v.noteLag(s.memoryToFree(), s.config.Maxmemory)
			s.evictLater()
			return true
		}
	}
	v.leastLag = 0
	return true
}

// noteLag takes in how many bytes are still to be freed when the time for eviction is over. A write of
// 100 KB may need the room of a thousand keys, which takes longer than a command may wait. So one client
// could fill the memory without end: writes wait while the lag has grown by a part of maxmemory. A lag
// that only falls, as after maxmemory was lowered, holds nobody up.
func (v *eviction) noteLag(lag, maxmemory int64) {
	const part = 32
	if v.leastLag == 0 || lag < v.leastLag {
		v.leastLag = max(lag, 1)
	}
	v.holds = v.holds || lag-v.leastLag > maxmemory/part
}

// evictionReclaim is how much is freed between two looks at the clock, in units of
// the store's Step.
const evictionReclaim = 1000

// evictionTime is how long eviction may delay one command. maxmemory-eviction-tenacity (0 to 100)
// sets it on Redis' scale: half a millisecond at 10, 15 % more for each further step, and no
// limit at 100.
func evictionTime(tenacity int) time.Duration {
	switch {
	case tenacity >= 100:
		return math.MaxInt64
	case tenacity <= 10:
		return 50 * time.Microsecond * time.Duration(tenacity)
	}
	return time.Duration(500 * math.Pow(1.15, float64(tenacity-10)) * float64(time.Microsecond))
}

func (s *Server) evictLater() {
	if s.eviction.waiting {
		return
	}
	s.eviction.waiting = true
	s.reactor.After(0, func() {
		held := s.eviction.holds
		s.eviction.waiting, s.eviction.holds = false, false
		if s.config.Maxmemory > 0 && !s.stopped {
			s.outOfMemory()
		}
		if held {
			s.resumeWrites()
		}
	})
}

// evictOne removes the best candidate, if there is one.
func (s *Server) evictOne() bool {
	db, key, ok := s.evictionCandidate()
	if !ok {
		return false
	}
	s.env.TouchDropped(db.Index(), key)
	db.Delete(key)
	s.eviction.evicted++
	if s.isReplica() {
		s.core.Bypass()
	}
	s.effects.Effect(db.Index(), [][]byte{command.RemovalWord(s.config.LazyfreeLazyEviction), key})
	if s.env.Notify != nil {
		s.env.Notify(command.EventEvicted, "evicted", db.Index(), key)
	}
	return true
}

func (s *Server) evictionCandidate() (db *store.DB, key []byte, ok bool) {
	v := &s.eviction
	if v.policy.choose == nil {
		return s.randomCandidate()
	}
	for range maxSampleRounds {
		if (v.pool.ahead <= 0 || v.pool.n == 0) && !s.fillPool() {
			return nil, nil, false
		}
		for {
			c, any := v.pool.take()
			if !any {
				break // all candidates were gone, so take new samples
			}
			d := s.keyspace.DB(c.db)
			if e, exists := d.Find(c.key); exists {
				if _, volatile := e.ExpireAt(); volatile || !v.policy.volatile {
					v.pool.ahead -= v.pool.due
					return d, c.key, true
				}
			}
		}
	}
	return nil, nil, false
}

// maxSampleRounds bounds the search. Each round offers at least one key that exists, so the
// second one always finds a candidate.
const maxSampleRounds = 4

// fillPool offers the pool a sample of each database, and reports whether there were any keys.
func (s *Server) fillPool() bool {
	v, n := &s.eviction, s.config.MaxmemorySamples
	v.pool.ahead, v.pool.due = min(v.pool.ahead, 0), 0
	for i := range s.keyspace.Databases() {
		db, seen := s.keyspace.DB(i), 0
		if db.Len() == 0 {
			continue
		}
		offer := func(e store.Entry) { v.pool.offer(i, e.Key(), v.policy.choose(s, e)) }
		if v.policy.volatile {
			seen = db.SampleVolatile(s.env.Rand(), n, offer)
		} else {
			seen = db.Sample(s.env.Rand(), n, offer)
		}
		v.pool.ahead, v.pool.due = v.pool.ahead+seen, v.pool.due+min(seen, n)
	}
	return v.pool.due > 0
}

// randomCandidate takes the databases in turn.
func (s *Server) randomCandidate() (db *store.DB, key []byte, ok bool) {
	v := &s.eviction
	for range s.keyspace.Databases() {
		v.nextDB = (v.nextDB + 1) % s.keyspace.Databases()
		db = s.keyspace.DB(v.nextDB)
		if v.policy.volatile {
			db.SampleVolatile(s.env.Rand(), 1, func(e store.Entry) { key, ok = bytes.Clone(e.Key()), true })
		} else if e, any := db.RandomEntry(s.env.Rand()); any {
			key, ok = bytes.Clone(e.Key()), true
		}
		if ok {
			return db, key, true
		}
	}
	return nil, nil, false
}

// evictionPool holds the best candidates of all samples, the best one last.
type evictionPool struct {
	entries [evictionPoolSize]candidate
	n       int

	// A sample may have more keys than maxmemory-samples asks for, and then serves more than one eviction.
	due   int // how many keys are to be looked at for each
	ahead int // how many have been, beyond those for the evictions so far
}

const evictionPoolSize = 16

type candidate struct {
	db    int
	key   []byte // the pool's own
	score uint64
}

// offer keeps a key if it is better than one that the pool holds, or if there is room.
func (p *evictionPool) offer(db int, key []byte, score uint64) {
	if p.n == evictionPoolSize && score <= p.entries[0].score {
		return
	}
	for i := range p.n {
		if p.entries[i].db == db && string(p.entries[i].key) == string(key) {
			return
		}
	}
	if p.n == evictionPoolSize { // the worst candidate makes room, and its memory is reused
		worst := p.entries[0].key
		copy(p.entries[:], p.entries[1:])
		p.n--
		p.entries[p.n] = candidate{key: worst}
	}
	at := p.n
	spare := p.entries[at].key
	for at > 0 && p.entries[at-1].score > score {
		p.entries[at] = p.entries[at-1]
		at--
	}
	p.entries[at] = candidate{db: db, key: append(spare[:0], key...), score: score}
	p.n++
}

// take removes the best candidate. Its key is valid until the next offer.
func (p *evictionPool) take() (candidate, bool) {
	if p.n == 0 {
		return candidate{}, false
	}
	p.n--
	return p.entries[p.n], true
}

func (s *Server) infoEviction(b *telemetry.Info) {
	v := &s.eviction
	now := time.Duration(0)
	if v.since != 0 {
		now = s.clock.Elapsed() - v.since
	}
	b.Field("total_eviction_exceeded_time", (v.exceeded + now).Milliseconds())
	b.Field("current_eviction_exceeded_time", now.Milliseconds())
}
