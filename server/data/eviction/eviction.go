// Package eviction removes keys while more than maxmemory is in use. It does not keep the
// keys in order of their use: it samples some, remembers the best candidates of all
// samples so far, and removes the best of these (as Redis does, whose directives
// tune it).
//
// The reactor owns an Evictor. It changes data as commands do, through their environment, and knows no client.
package eviction

import (
	"math"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// Host is the server as an Evictor sees it.
type Host interface {
	Config() *config.Config
	State() admit.State
	// Turn counts the iterations of the event loop.
	Turn() int64
	// Overhead is how many bytes outside the keyspace count towards maxmemory.
	Overhead() int64
	// AwaitGrowth reports whether writes wait for a higher maxmemory, so that no key has to go.
	AwaitGrowth() bool
	// Evicting is called for each key, before its effect.
	Evicting()
	// Later calls f after d.
	Later(d time.Duration, f func())
	// ResumeWrites is called when HoldsWrites may have ended.
	ResumeWrites()
	// Spike reports a duration to the latency monitor.
	Spike(event string, took time.Duration)
}

// Evictor keeps a keyspace below maxmemory.
type Evictor struct {
	host  Host
	env   *command.Env
	clock *reactor.Clock

	stuck  bool // no key could be removed when memory was last short
	policy evictionPolicy
	pool   evictionPool
	effect [2][]byte // reused, so that a full cache makes no garbage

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
	volatile bool                                   // only keys that have an expiry time
	none     bool                                   // noeviction
	choose   func(v *Evictor, e store.Entry) uint64 // the higher, the better a candidate; nil: at random
}

// New returns an evictor for the keyspace of env.
func New(host Host, env *command.Env, clock *reactor.Clock) *Evictor {
	v := &Evictor{host: host, env: env, clock: clock}
	v.Configure()
	return v
}

// HoldsWrites reports whether clients' writes have to wait until eviction has caught up.
func (v *Evictor) HoldsWrites() bool { return v.holds }

// Exhausted reports whether memory is above maxmemory, with nothing left to evict.
func (v *Evictor) Exhausted() bool {
	return v.host.Config().Maxmemory > 0 && v.Excess() > 0 && (v.policy.none || v.stuck)
}

// Used is how many bytes count against maxmemory.
func (v *Evictor) Used() int64 { return v.Excess() + v.host.Config().Maxmemory }

// Evicted is the number of keys removed.
func (v *Evictor) Evicted() int64 { return v.evicted }

// ResetStats is CONFIG RESETSTAT.
func (v *Evictor) ResetStats() { v.evicted, v.exceeded, v.since = 0, 0, 0 }

// Configure follows the configuration.
func (v *Evictor) Configure() {
	name := v.host.Config().MaxmemoryPolicy
	p := evictionPolicy{volatile: strings.HasPrefix(name, "volatile-"), none: name == "noeviction"}
	switch {
	case strings.HasSuffix(name, "-lru"), strings.HasSuffix(name, "-lrm"):
		p.choose = (*Evictor).idleness
	case strings.HasSuffix(name, "-lfu"):
		p.choose = (*Evictor).rareness
	case strings.HasSuffix(name, "-ttl"):
		p.choose = (*Evictor).nearness
	}
	v.env.LFU, v.env.LRM = strings.HasSuffix(name, "-lfu"), strings.HasSuffix(name, "-lrm")
	v.env.LFULogFactor, v.env.LFUDecay = v.host.Config().LFULogFactor, v.host.Config().LFUDecayTime
	v.policy = p
	v.pool = evictionPool{} // scores of different policies do not compare
	v.turn, v.leastLag = -1, 0
	if v.host.Config().Maxmemory == 0 {
		v.within() // no longer needed
	}
}

func (v *Evictor) idleness(e store.Entry) uint64 {
	return uint64(command.IdleSeconds(e, v.clock.UnixMilli))
}

func (v *Evictor) rareness(e store.Entry) uint64 {
	return uint64(255 - v.env.Frequency(e.Access(), v.clock.UnixMilli))
}

func (v *Evictor) nearness(e store.Entry) uint64 {
	at, _ := e.ExpireAt()
	return math.MaxUint64 - uint64(max(0, at))
}

// Excess is by how many bytes memory exceeds maxmemory; not positive when it
// does not. The replication log and waiting messages do not count, because evictions
// make them grow, so that each evicted key would cost the next one. Nor do replies,
// because they are gone in a moment, and evicted data would not come back.
// maxmemory-clients and client-output-buffer-limit limit them. Nor do requests that have yet
// to run: once they are data they would count twice, until clients are measured again. Nor does
// deleted data that a snapshot still needs, because no eviction can free it.
//
// Only the entries change from one command to the next; the rest is computed once
// per turn of the loop.
func (v *Evictor) Excess() int64 {
	entries := int64(v.env.Keyspace.Entries())
	if turn := v.host.Turn(); v.turn != turn {
		v.turn = turn
		v.fixed = int64(v.env.Keyspace.MemoryStats().Used()) - entries + v.host.Overhead()
	}
	return entries - int64(v.env.Keyspace.Withheld()) + v.fixed - v.host.Config().Maxmemory
}

// OutOfMemory makes room when more than maxmemory is in use, and reports whether
// commands that need memory must be refused because that failed.
func (v *Evictor) OutOfMemory() bool {
	if v.Excess() <= 0 {
		v.within()
		return false
	}
	if v.since == 0 {
		v.since = v.clock.Elapsed()
	}
	v.stuck = !v.evict()
	return v.stuck
}

// within records that memory is below maxmemory from now on. It runs before most
// commands, so it reads the clock only when that is news.
func (v *Evictor) within() {
	v.leastLag = 0
	if v.since != 0 {
		v.exceeded += v.clock.Elapsed() - v.since
		v.since = 0
	}
}

// evict removes keys until no more than maxmemory is in use, or until its time is over; then a
// timer continues. It returns false when it can remove nothing, and writes do not wait for growth either.
func (v *Evictor) evict() bool {
	state := v.host.State()
	if state.Any(admit.Following) && v.host.Config().ReplicaIgnoreMaxmemory {
		v.leastLag = 0
		return true // a replica holds what its primary holds
	}
	if !state.Evicts() {
		return true // not now; the server refuses writes for another reason
	}
	start := v.clock.Elapsed()
	defer func() { v.host.Spike("eviction-cycle", v.clock.Elapsed()-start) }()
	limit := evictionTime(v.host.Config().MaxmemoryTenacity)
	for n := 0; v.Excess() > 0; n++ {
		// Memory of deleted data comes first.
		if v.env.Keyspace.Reclaim(evictionReclaim) < evictionReclaim {
			v.turn = -1 // tables may have become smaller, too
		} else if v.host.AwaitGrowth() {
			break
		} else if v.policy.none || state.Any(admit.Importing) || !v.evictOne() {
			return false
		}
		if n%16 == 15 && v.clock.Elapsed()-start > limit {
			v.noteLag(v.Excess(), v.host.Config().Maxmemory)
			v.Soon()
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
func (v *Evictor) noteLag(lag, maxmemory int64) {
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

// Soon evicts in the next iteration of the event loop, without waiting for a command.
func (v *Evictor) Soon() {
	if v.waiting {
		return
	}
	v.waiting = true
	v.host.Later(0, func() {
		held := v.holds
		v.waiting, v.holds = false, false
		if v.host.Config().Maxmemory > 0 {
			v.OutOfMemory()
		}
		if held {
			v.host.ResumeWrites()
		}
	})
}

// evictOne removes the best candidate, if there is one.
func (v *Evictor) evictOne() bool {
	db, key, ok := v.evictionCandidate()
	if !ok {
		return false
	}
	v.env.TouchDropped(db.Index(), key)
	db.Delete(key)
	v.evicted++
	v.host.Evicting()
	v.effect = [2][]byte{command.RemovalWord(v.host.Config().LazyfreeLazyEviction), key}
	v.env.Effects.Effect(db.Index(), v.effect[:])
	if v.env.Notify != nil {
		v.env.Notify(command.EventEvicted, "evicted", db.Index(), key)
	}
	return true
}

// Info adds the time above maxmemory to INFO stats.
func (v *Evictor) Info(b *telemetry.Info) {
	now := time.Duration(0)
	if v.since != 0 {
		now = v.clock.Elapsed() - v.since
	}
	b.Field("total_eviction_exceeded_time", (v.exceeded + now).Milliseconds())
	b.Field("current_eviction_exceeded_time", now.Milliseconds())
}
