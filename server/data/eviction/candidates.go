package eviction

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
)

func (v *Evictor) evictionCandidate() (db *store.DB, key []byte, ok bool) {
	for range maxSampleRounds {
		if v.policy.choose == nil {
			if db, key, ok = v.randomCandidate(); !ok || !v.env.Keyspace.Hides(key) {
				return db, key, ok
			}
			continue
		}
		if (v.pool.ahead <= 0 || v.pool.n == 0) && !v.fillPool() {
			return nil, nil, false
		}
		for {
			c, any := v.pool.take()
			if !any {
				break // all candidates were gone, so take new samples
			}
			d := v.env.Keyspace.DB(c.db)
			if e, exists := d.Find(c.key); exists && !v.env.Keyspace.Hides(c.key) {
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
// second one finds a candidate, unless keys are hidden: while slots move, most of them can be.
const maxSampleRounds = 256

// fillPool offers the pool a sample of each database, and reports whether there were any keys.
func (v *Evictor) fillPool() bool {
	n := v.host.Config().MaxmemorySamples
	v.pool.ahead, v.pool.due = min(v.pool.ahead, 0), 0
	for i := range v.env.Keyspace.Databases() {
		db, seen := v.env.Keyspace.DB(i), 0
		if db.Len() == 0 {
			continue
		}
		offer := func(e store.Entry) { v.pool.offer(i, e.Key(), v.policy.choose(v, e)) }
		if v.policy.volatile {
			seen = db.SampleVolatile(v.env.Rand(), n, offer)
		} else {
			seen = db.Sample(v.env.Rand(), n, offer)
		}
		v.pool.ahead, v.pool.due = v.pool.ahead+seen, v.pool.due+min(seen, n)
	}
	return v.pool.due > 0
}

// randomCandidate takes the databases in turn.
func (v *Evictor) randomCandidate() (db *store.DB, key []byte, ok bool) {
	for range v.env.Keyspace.Databases() {
		v.nextDB = (v.nextDB + 1) % v.env.Keyspace.Databases()
		db = v.env.Keyspace.DB(v.nextDB)
		if v.policy.volatile {
			db.SampleVolatile(v.env.Rand(), 1, func(e store.Entry) { key, ok = bytes.Clone(e.Key()), true })
		} else if e, any := db.RandomEntry(v.env.Rand()); any {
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
