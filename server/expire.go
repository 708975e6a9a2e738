package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/store"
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

// expireCycle is the state between slices.
type expireCycle struct {
	off       bool           // DEBUG SET-ACTIVE-EXPIRE 0
	timer     *reactor.Timer // not nil: there is more to remove
	databases []expiringDB   // nil before the first cycle
	nextDB    int
	inUse     int      // databases in which the last cycle has met keys with a time
	met       int      // the same of the present one, so far
	fieldsDB  int      // where the search for fields goes on; each tick begins it anew
	due       [][]byte // keys of one round, reused
	arena     []byte

	// What the cycle itself has removed; commands remove what they meet.
	removedKeys, removedFields int64

	timeCapReached int64
	spent          time.Duration
	sampled, stale int     // keys in the samples of this cycle, and expired ones among them
	stalePercent   float64 // running estimate of how many keys with a time are due
}

// begin starts a cycle unless one is under way.
func (e *expireCycle) begin(s *Server) {
	e.fieldsDB = 0
	if e.timer == nil {
		e.slice(s)
	}
}

// slice removes keys and fields. If there are enough of both, each gets half of the time.
func (e *expireCycle) slice(s *Server) {
	e.timer = nil
	if e.off || !s.expiresItself() {
		return
	}
	start, before := s.clock.Elapsed(), s.env.Stats
	slice, rest := s.reactor.Share(expireSlice)
	moreFields := e.fields(s, start+slice/2)
	moreKeys := e.keys(s, start+slice)
	if moreFields && !moreKeys {
		moreFields = e.fields(s, start+slice)
	}
	took := s.clock.Elapsed() - start
	e.spent += took
	e.removedKeys += s.env.Stats.Expired - before.Expired
	e.removedFields += s.env.Stats.ExpiredFields - before.ExpiredFields
	s.telemetry.Spike("expire-cycle", took)
	if moreKeys || moreFields {
		e.timeCapReached++
		e.timer = s.reactor.After(rest, func() { e.slice(s) })
	}
}

// keys removes expired keys, and reports whether it ran out of time before the cycle was complete.
func (e *expireCycle) keys(s *Server, until time.Duration) (more bool) {
	if e.databases == nil {
		e.databases = make([]expiringDB, s.keyspace.Databases())
	}
	for worked := false; e.nextDB < len(e.databases); e.nextDB++ {
		db, d := s.keyspace.DB(e.nextDB), &e.databases[e.nextDB]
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
			expired := max(d.removed, e.sample(s, db))
			d.left, d.removed = s.config.ActiveExpireEffort*(sweepLeast+sweepPerRemoved*expired), 0
		}
		for ; d.left > 0; worked = true {
			if worked && s.clock.Elapsed() > until {
				return true
			}
			e.round(s, db, d)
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
func (e *expireCycle) round(s *Server, db *store.DB, d *expiringDB) {
	e.due, e.arena = e.due[:0], e.arena[:0]
	passed, ended := db.SweepVolatile(s.clock.UnixMilli, min(d.left, sweepLeast), func(entry store.Entry) {
		from := len(e.arena)
		e.arena = append(e.arena, entry.Key()...)
		e.due = append(e.due, e.arena[from:len(e.arena):len(e.arena)])
	})
	for _, key := range e.due {
		s.expire(db, key)
	}
	if d.left, d.removed = d.left-passed, d.removed+len(e.due); ended {
		d.left = 0
	}
}

// sample looks at some keys of a database that has keys with a time, and estimates how many have expired. It also
// keeps the estimates that INFO gives.
func (e *expireCycle) sample(s *Server, db *store.DB) (expired int) {
	now := s.clock.UnixMilli
	left, living := int64(0), 0
	sampled := db.SampleVolatile(s.env.Rand(), expireSample, func(entry store.Entry) {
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
func (e *expireCycle) fields(s *Server, until time.Duration) (more bool) {
	for ; e.fieldsDB < s.keyspace.Databases(); e.fieldsDB++ {
		db := s.keyspace.DB(e.fieldsDB)
		for {
			entry, at, ok := db.NextTimed()
			if !ok || at >= s.clock.UnixMilli {
				break
			}
			if s.clock.Elapsed() > until {
				return true
			}
			key := append([]byte(nil), entry.Key()...)
			if entry.Expired(s.clock.UnixMilli) {
				s.expire(db, key)
			} else {
				s.effects.Effect(db.Index(), s.env.ExpireFields(db, key, s.clock.UnixMilli, fieldsPerEffect))
			}
		}
	}
	return false
}

// expiresItself reports whether this is a primary that may change its data by itself.
func (s *Server) expiresItself() bool {
	return !s.stopped && !s.loading && !s.keepsStill() && s.repl.Leads() && !s.importing() && s.mayOriginate()
}

// learnTTL moves the estimate towards a sample's average: slowly, because a sample
// is small.
func (d *expiringDB) learnTTL(sample int64) {
	if old := d.averageTTL; old != 0 {
		sample = old/50*49 + sample/50
	}
	d.averageTTL = sample
}

// averageOf estimates how long keys of a database have yet to live, in milliseconds; 0 when that
// is not known, as on a replica.
func (e *expireCycle) averageOf(db int) int64 {
	if e.databases == nil {
		return 0
	}
	return e.databases[db].averageTTL
}

// expire deletes an expired key, and makes replicas do the same.
func (s *Server) expire(db *store.DB, key []byte) {
	s.env.Expire(db, key, s.clock.UnixMilli)
	s.effects.Effect(db.Index(), [][]byte{command.RemovalWord(s.env.LazyExpire), key})
}
