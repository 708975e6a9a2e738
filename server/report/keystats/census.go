package keystats

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
)

const (
	// longestMatched is the longest name that is compared with globs. A name can have 512 MB, and a comparison
	// takes up to the product of both lengths.
	longestMatched = 1024
	largestKept    = 20
)

// question is what a walk is to find out.
type question struct {
	match   []byte // nil: all keys
	globs   []string
	sample  int // names
	largest int // keys
	// sampleOther limits the sample to the keys that match no glob.
	sampleOther bool
}

// tally sums up some keys.
type tally struct {
	keys, bytes                     int64
	persistentKeys, persistentBytes int64 // of those without a TTL
	types                           uint8 // has bit 1<<t for each store.Type t
}

func (t *tally) add(e store.Entry, size int64) {
	t.keys++
	t.bytes += size
	t.types |= 1 << e.Type()
	if _, expires := e.ExpireAt(); !expires {
		t.persistentKeys++
		t.persistentBytes += size
	}
}

// census is the answer to a question, as far as a walk has come.
type census struct {
	question
	matcher matcher

	visited   int64
	databases []databaseTallies // in the order of their numbers; only those in which a key was visited
	unseen    tally             // expired keys and those of hidden slots, which no client sees
	// The samples are priority samples (Duffield, Lund and Thorup): a key's priority is its weight divided by a uniform
	// random number. So each key of bySize stands for max(its size, bySize.threshold) bytes, without bias.
	byCount, bySize, biggest ranking
}

type databaseTallies struct {
	index   int
	groups  []tally // one for each glob, and last the one for all other keys
	visited int64   // this database's part of the census's sum, like the next
	unseen  tally
}

func newCensus(q question) *census {
	return &census{
		question: q, matcher: newMatcher(q.globs),
		byCount: ranking{most: q.sample - q.sample/2}, bySize: ranking{most: q.sample / 2}, biggest: ranking{most: q.largest},
	}
}

func (c *census) find(database int) (at int, found bool) {
	return slices.BinarySearchFunc(c.databases, database, func(d databaseTallies, index int) int { return d.index - index })
}

// forget takes the keys of a database out of the census.
func (c *census) forget(database int) {
	at, found := c.find(database)
	if !found {
		return
	}
	gone := c.databases[at]
	c.databases = slices.Delete(c.databases, at, at+1)
	c.visited -= gone.visited
	c.unseen.keys -= gone.unseen.keys
	c.unseen.bytes -= gone.unseen.bytes
	for _, r := range []*ranking{&c.byCount, &c.bySize, &c.biggest} {
		r.forget(database)
		if len(c.databases) == 0 {
			*r = ranking{most: r.most}
		}
	}
}

// add counts a key. now is in Unix milliseconds.
func (c *census) add(db *store.DB, e store.Entry, now int64) {
	at, found := c.find(db.Index())
	if !found {
		c.databases = slices.Insert(c.databases, at, databaseTallies{index: db.Index(), groups: make([]tally, len(c.globs)+1)})
	}
	tallies := &c.databases[at]
	c.visited++
	tallies.visited++
	name := e.Key()
	if c.match != nil && (len(name) > longestMatched || !command.Match(c.match, name)) {
		return
	}
	size := int64(e.Size())
	if e.Expired(now) || db.Keyspace().Hides(name) {
		c.unseen.add(e, size)
		tallies.unseen.add(e, size)
		return
	}
	group := c.matcher.groupOf(name)
	tallies.groups[group].add(e, size)

	if c.biggest.admits(float64(size)) {
		c.biggest.add(describe(db, e, size), float64(size))
	}
	if c.sample == 0 || len(name) > longestMatched || (c.sampleOther && group < len(c.globs)) {
		return
	}
	luck := 1 / (1 - rand.Float64())
	if c.byCount.admits(luck) {
		c.byCount.add(describe(db, e, size), luck)
	}
	if priority := luck * float64(size); c.bySize.admits(priority) {
		c.bySize.add(describe(db, e, size), priority)
	}
}

// keyFacts describe one key.
type keyFacts struct {
	name         string // cut at keymetrics.MaxNameBytes
	nameBytes    int    // of the whole name
	database     int
	kind         store.Type
	length, size int64
	expireAt     int64 // Unix milliseconds; 0: never
}

func describe(db *store.DB, e store.Entry, size int64) keyFacts {
	name := e.Key()
	expireAt, _ := e.ExpireAt()
	return keyFacts{
		name: string(name[:min(len(name), keymetrics.MaxNameBytes)]), nameBytes: len(name),
		database: db.Index(), kind: e.Type(), length: lengthOf(e), size: size, expireAt: expireAt,
	}
}

// lengthOf is the number of a collection's items, or of a string's bytes.
func lengthOf(e store.Entry) int64 {
	switch e.Type() {
	case store.TypeList:
		return int64(e.List().Len())
	case store.TypeSet:
		return int64(e.Set().Len())
	case store.TypeSortedSet:
		return int64(e.SortedSet().Len())
	case store.TypeHash:
		return int64(e.Hash().Len())
	case store.TypeStream:
		return e.Stream().Length
	default:
		return int64(e.StringLen())
	}
}

// matcher finds the first glob that matches a name. It tries only those that can begin with the name's first byte.
type matcher struct {
	globs   [][]byte
	byFirst [256][]uint8 // indexes of globs, ascending
}

func newMatcher(globs []string) (m matcher) {
	for i, glob := range globs {
		m.globs = append(m.globs, []byte(glob))
		wildcardFirst := strings.IndexByte(`*?[\`, glob[0]) >= 0
		for first := range m.byFirst {
			if wildcardFirst || byte(first) == glob[0] {
				m.byFirst[first] = append(m.byFirst[first], uint8(i))
			}
		}
	}
	return m
}

// groupOf returns the index of the glob, or the number of globs if none matches.
func (m *matcher) groupOf(name []byte) int {
	if len(name) > 0 && len(name) <= longestMatched {
		for _, i := range m.byFirst[name[0]] {
			if command.Match(m.globs[i], name) {
				return int(i)
			}
		}
	}
	return len(m.globs)
}
