package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/store"
)

// The active expiry cycle removes expired data that no client asks for. It samples keys with an
// expiry time, deletes those that have expired, and stays with a database as long as many of the
// sample had. Hashes with expiring fields are in a list ordered by time, so they need no search.
//
// No client waits for longer than one slice, however many keys expire together: the cycle works
// for one slice, and then leaves clients as much time before it continues. Clients that keep the
// server busy also write many keys, so the slice grows with their turn (Reactor.Share).

const (
	expireSlice     = 500 * time.Microsecond
	expireSample    = 20  // keys per round at effort 1, a quarter more per step of effort
	expireStale     = 10  // percent of a sample that may be due before another round is worth it
	fieldsPerEffect = 100 // fields of one hash that are removed in one go
)

// expireCycle is the state between slices.
type expireCycle struct {
	off    bool           // DEBUG SET-ACTIVE-EXPIRE 0
	timer  *reactor.Timer // not nil: there is more to remove
	nextDB int
	due    [][]byte // keys of one sample, reused
	arena  []byte

	// What the cycle itself has removed; commands remove what they meet.
	removedKeys, removedFields int64

	timeCapReached int64
	spent          time.Duration
	averageTTL     []int64 // running estimate by database, in milliseconds
	stalePercent   float64 // running estimate of how many keys with a time are due
}

// begin starts a cycle unless one is under way.
func (e *expireCycle) begin(s *Server) {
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
	s.spike("expire-cycle", took)
	if moreKeys || moreFields {
		e.timeCapReached++
		e.timer = s.reactor.After(rest, func() { e.slice(s) })
	}
}

// keys removes expired keys, and reports whether it ran out of time while many were left.
func (e *expireCycle) keys(s *Server, until time.Duration) (more bool) {
	if e.averageTTL == nil {
		e.averageTTL = make([]int64, s.keyspace.Databases())
	}
	sampled, due := 0, 0
	defer func() { e.estimate(sampled, due) }()
	for range s.keyspace.Databases() {
		db := s.keyspace.DB(e.nextDB)
		if db.VolatileLen() == 0 {
			e.averageTTL[db.Index()] = 0
		}
		for db.VolatileLen() > 0 {
			n, d := e.round(s, db)
			sampled, due = sampled+n, due+d
			if d*100 <= n*(expireStale-(s.config.ActiveExpireEffort-1)) {
				break
			}
			if s.clock.Elapsed() > until {
				return true
			}
		}
		e.nextDB = (e.nextDB + 1) % s.keyspace.Databases()
	}
	return false
}

func (e *expireCycle) estimate(sampled, due int) {
	now := 0.0
	if sampled > 0 {
		now = float64(due) / float64(sampled)
	}
	e.stalePercent = now*0.05 + e.stalePercent*0.95
}

// round samples one database once.
func (e *expireCycle) round(s *Server, db *store.DB) (sampled, due int) {
	e.due, e.arena = e.due[:0], e.arena[:0]
	n := expireSample + expireSample/4*(s.config.ActiveExpireEffort-1)
	now := s.clock.UnixMilli
	left, living := int64(0), int64(0)
	sampled = db.SampleVolatile(s.env.Rand(), n, func(entry store.Entry) {
		at, volatile := entry.ExpireAt()
		if !volatile {
			return
		}
		if at >= now { // as store.Entry.Expired
			left += at - now
			living++
			return
		}
		from := len(e.arena)
		e.arena = append(e.arena, entry.Key()...)
		e.due = append(e.due, e.arena[from:len(e.arena):len(e.arena)])
	})
	for _, key := range e.due {
		s.expire(db, key)
	}
	if living > 0 {
		e.learnTTL(db.Index(), left/living)
	}
	return sampled, len(e.due)
}

// fields removes expired fields of hashes, the oldest first, and reports whether it ran out of
// time before the last one.
func (e *expireCycle) fields(s *Server, until time.Duration) (more bool) {
	for i := range s.keyspace.Databases() {
		db := s.keyspace.DB(i)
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
				s.effects.Effect(i, s.env.ExpireFields(db, key, s.clock.UnixMilli, fieldsPerEffect))
			}
		}
	}
	return false
}

// expiresItself reports whether this is a primary that may change its data by itself.
func (s *Server) expiresItself() bool {
	return !s.stopped && !s.loading && !s.keepsStill() && s.repl.Leads() && !s.importing() && s.mayOriginate()
}

// learnTTL moves the estimate for a database towards a sample's average: slowly, because a sample
// is small.
func (e *expireCycle) learnTTL(db int, sample int64) {
	if old := e.averageTTL[db]; old != 0 {
		sample = old/50*49 + sample/50
	}
	e.averageTTL[db] = sample
}

// averageOf estimates how long keys of a database have yet to live, in milliseconds; 0 when that
// is not known, as on a replica.
func (e *expireCycle) averageOf(db int) int64 {
	if e.averageTTL == nil {
		return 0
	}
	return e.averageTTL[db]
}

// expire deletes an expired key, and makes replicas do the same.
func (s *Server) expire(db *store.DB, key []byte) {
	s.env.Expire(db, key, s.clock.UnixMilli)
	s.effects.Effect(db.Index(), [][]byte{command.RemovalWord(s.env.LazyExpire), key})
}
