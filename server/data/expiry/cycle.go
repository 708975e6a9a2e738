package expiry

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// The active expiry cycle removes expired data that no client asks for. At each tick it sweeps on through the keys
// with an expiry time, the further the more has expired. Hashes with expiring fields are in a list ordered by
// time, so they need no search.
//
// Redis samples keys instead, and is content when nine of ten live. Beside many keys that live for days, short-lived
// ones then keep their memory for hours, and their subscribers wait as long for the event.
//
// No client waits for longer than one slice, however many keys expire together: the cycle works
// for one slice, and then leaves clients as much time before it continues. Clients that keep the
// server busy also write many keys, so the slice grows with their turn (Reactor.Share).

const (
	expireSlice     = 500 * time.Microsecond
	expireSample    = 20  // keys for the estimates
	fieldsPerEffect = 100 // fields of one hash that are removed in one go

	// A cycle passes sweepLeast keys of a database, so a million take three seconds at hz 10. It passes
	// sweepPerRemoved more for each that the last one has removed, or that a sample says has expired, so at most about
	// one in so many is an expired one. active-expire-effort multiplies both.
	sweepLeast      = 32 << 10
	sweepPerRemoved = 64

	// A visit to a database takes a microsecond or two, which adds up with thousands. So a cycle visits about
	// quietPerCycle of the small ones in which nothing has expired last time, and the others sit out: never with
	// fewer than that in use, and for 64 cycles with 16,384.
	quietPerCycle = 256
)

// expiringDB is what the cycle knows of one database.
type expiringDB struct {
	left       int   // keys that the present cycle is still to pass; 0: it is not at this database
	removed    int   // by the present cycle, or the last one
	sitsOut    int   // cycles that are still to pass it by
	averageTTL int64 // running estimate, in milliseconds
}

// Cycle is the state between slices.
type Cycle struct {
	host  Host
	env   *command.Env
	clock *reactor.Clock
	own   map[keys.Name]struct{} // see own.go

	Off        bool         // DEBUG SET-ACTIVE-EXPIRE 0
	unfinished bool         // another slice is to come
	databases  []expiringDB // nil before the first cycle
	nextDB     int
	inUse      int       // databases in which the last cycle has met keys with a time
	met        int       // the same of the present one, so far
	fieldsDB   int       // where the search for fields goes on; each tick begins it anew
	due        [][]byte  // keys of one round, reused
	effect     [2][]byte // reused
	arena      []byte

	// What the cycle itself has removed; commands remove what they meet.
	removedKeys, removedFields int64

	timeCapReached int64
	spent          time.Duration
	sampled, stale int     // keys in the samples of this cycle, and expired ones among them
	stalePercent   float64 // running estimate of how many keys with a time are due
}

// begin starts a cycle unless one is under way.
func (e *Cycle) begin() {
	e.fieldsDB = 0
	if !e.unfinished {
		e.slice()
	}
}

// slice removes keys and fields. If there are enough of both, each gets half of the time.
func (e *Cycle) slice() {
	e.unfinished = false
	if e.Off || !e.host.State().Expires() {
		return
	}
	start, before := e.clock.Elapsed(), e.env.Stats
	slice, rest := e.host.Share(expireSlice)
	moreFields := e.fields(start + slice/2)
	moreKeys := e.keys(start + slice)
	if moreFields && !moreKeys {
		moreFields = e.fields(start + slice)
	}
	took := e.clock.Elapsed() - start
	e.spent += took
	e.removedKeys += e.env.Stats.Expired - before.Expired
	e.removedFields += e.env.Stats.ExpiredFields - before.ExpiredFields
	e.host.Spike("expire-cycle", took)
	if moreKeys || moreFields {
		e.timeCapReached++
		e.unfinished = true
		e.host.Later(rest, e.slice)
	}
}

// keys removes expired keys, and reports whether it ran out of time before the cycle was complete.
func (e *Cycle) keys(until time.Duration) (more bool) {
	if e.databases == nil {
		e.databases = make([]expiringDB, e.env.Keyspace.Databases())
	}
	for worked := false; e.nextDB < len(e.databases); e.nextDB++ {
		db, d := e.env.Keyspace.DB(e.nextDB), &e.databases[e.nextDB]
		if db.VolatileLen() == 0 {
			*d = expiringDB{}
			continue
		}
		if d.left == 0 {
			e.met++
			if d.sitsOut > 0 && db.VolatileLen() <= sweepLeast {
				d.sitsOut--
				continue
			}
			// Keys that live long gather at one end of the index. While the sweep is among them, only the sample
			// tells how many expire at the other.
			expired := max(d.removed, e.sample(db))
			d.left, d.removed = e.host.Config().ActiveExpireEffort*(sweepLeast+sweepPerRemoved*expired), 0
		}
		for ; d.left > 0; worked = true {
			if worked && e.clock.Elapsed() > until {
				return true
			}
			e.round(db, d)
		}
		d.sitsOut = 0
		if d.removed == 0 {
			d.sitsOut = e.inUse / quietPerCycle
		}
	}
	e.nextDB, e.inUse, e.met = 0, e.met, 0
	e.stalePercent = 0.95*e.stalePercent + 0.05*float64(e.stale)/float64(max(e.sampled, 1))
	e.sampled, e.stale = 0, 0
	return false
}

// round sweeps a little further through one database.
func (e *Cycle) round(db *store.DB, d *expiringDB) {
	e.due, e.arena = e.due[:0], e.arena[:0]
	passed, ended := db.SweepVolatile(e.clock.UnixMilli, min(d.left, sweepLeast), func(entry store.Entry) {
		from := len(e.arena)
		e.arena = append(e.arena, entry.Key()...)
		e.due = append(e.due, e.arena[from:len(e.arena):len(e.arena)])
	})
	for _, key := range e.due {
		e.remove(db, key)
	}
	if d.left, d.removed = d.left-passed, d.removed+len(e.due); ended {
		d.left = 0
	}
}

// sample looks at some keys of a database that has keys with a time, and estimates how many have expired. It also
// keeps the estimates that INFO gives.
func (e *Cycle) sample(db *store.DB) (expired int) {
	now := e.clock.UnixMilli
	left, living := int64(0), 0
	sampled := db.SampleVolatile(e.env.Rand(), expireSample, func(entry store.Entry) {
		if at, _ := entry.ExpireAt(); at >= now { // as store.Entry.Expired
			left += at - now
			living++
		}
	})
	e.sampled, e.stale = e.sampled+sampled, e.stale+sampled-living
	if living > 0 {
		e.databases[db.Index()].learnTTL(left / int64(living))
	}
	return db.VolatileLen() * (sampled - living) / sampled
}

// fields removes expired fields of hashes, the oldest first, and reports whether it ran out of
// time before the last one. It goes on where it has stopped: to pass thousands of databases can take a whole slice.
func (e *Cycle) fields(until time.Duration) (more bool) {
	for ; e.fieldsDB < e.env.Keyspace.Databases(); e.fieldsDB++ {
		db := e.env.Keyspace.DB(e.fieldsDB)
		for {
			entry, at, ok := db.NextTimed()
			if !ok || at >= e.clock.UnixMilli {
				break
			}
			if e.clock.Elapsed() > until {
				return true
			}
			key := append([]byte(nil), entry.Key()...)
			if entry.Expired(e.clock.UnixMilli) {
				e.remove(db, key)
			} else {
				e.env.Effects.Effect(db.Index(), e.env.ExpireFields(db, key, e.clock.UnixMilli, fieldsPerEffect))
			}
		}
	}
	return false
}

// learnTTL moves the estimate towards a sample's average: slowly, because a sample
// is small.
func (d *expiringDB) learnTTL(sample int64) {
	if old := d.averageTTL; old != 0 {
		sample = old/50*49 + sample/50
	}
	d.averageTTL = sample
}

// AverageTTL estimates how long keys of a database have yet to live, in milliseconds; 0 when that
// is not known, as on a replica.
func (e *Cycle) AverageTTL(db int) int64 {
	if e.databases == nil {
		return 0
	}
	return e.databases[db].averageTTL
}

// remove deletes an expired key, and makes replicas do the same.
func (e *Cycle) remove(db *store.DB, key []byte) {
	e.env.Expire(db, key, e.clock.UnixMilli)
	e.effect = [2][]byte{command.RemovalWord(e.env.LazyExpire), key}
	e.env.Effects.Effect(db.Index(), e.effect[:])
}
