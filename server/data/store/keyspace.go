package store

import (
	"cmp"

	"github.com/lockstep-db/lockstep/internal/slots"
)

// Keyspace is a set of numbered databases. It is owned by one goroutine.
type Keyspace struct {
	arena  *arena
	hash   *hasher
	dbs    []*DB
	beside []*DB // what is to take the place of dbs; nil: nothing is
	cut    *Cut
	marks  cutMarks
	doomed []*space // contents of cleared databases, to be freed by Step
	// Limits say how long collections stay packed. The owner may change them at
	// any time; values that exist are held as they are until they are changed.
	Limits Limits
	// Added is called for every new key, also when a key gets a new name or another
	// database. It must not use the Keyspace. nil: no call.
	Added func(db int, key []byte)
	// compactFrom is the size class at which Step looks next for sparse spans.
	compactFrom int
	owners      owners

	producing     []*Stream // those that remember entries of producers, in no order
	nextProducing int       // the one of them to look at next for old entries

	generation  uint64 // see Generation
	hashIsFixed bool   // see AdoptSecret

	sharded bool // see slots.go
	hidden  slots.Set
}

// A space is what a database holds. SWAPDB exchanges the spaces of two
// databases; FLUSHDB gives a database a new one.
type space struct {
	ks       *Keyspace
	table    table
	volatile volatileIndex
	timed    *schedule // nil: no hash has had a field with a time
	cut      cutProgress
	counts   *slotCounts // nil: this is no shard
	id       int         // of the database that holds it, or is to hold it, or held it last
}

// New makes an empty keyspace.
func New(o Options) *Keyspace {
	if o.Databases == 0 {
		o.Databases = 16
	}
	k := &Keyspace{arena: newArena(), hash: newHasher(cmp.Or(o.Secret, randomSecret()), o.Seed), Limits: DefaultLimits()}
	k.hashIsFixed = o.Secret != HashSecret{} || o.Seed != 0
	for i := range o.Databases {
		k.dbs = append(k.dbs, &DB{ks: k, id: i, space: k.newSpace(i)})
	}
	return k
}

func (k *Keyspace) newSpace(id int) *space {
	s := &space{
		id:       id,
		ks:       k,
		table:    table{arena: k.arena, hash: k.hash},
		volatile: volatileIndex{arena: k.arena},
	}
	if k.sharded && id == 0 {
		s.counts = &slotCounts{complete: true}
	}
	return s
}

// Databases is the number of databases.
func (k *Keyspace) Databases() int { return len(k.dbs) }

// Len is the number of keys in all databases.
func (k *Keyspace) Len() int {
	n := 0
	for _, db := range k.dbs {
		n += db.Len()
	}
	return n
}

// DB returns database i, 0 <= i < Databases().
func (k *Keyspace) DB(i int) *DB { return k.dbs[i] }

// Generation changes whenever the contents of a database are replaced as a whole: by Clear, FlushAll, Swap or
// TakeBeside. A cursor of Scan means nothing in another generation.
func (k *Keyspace) Generation() uint64 { return k.generation }

func (k *Keyspace) replaced(dbs ...*DB) {
	k.generation++
	for _, db := range dbs {
		db.generation = k.generation
	}
}

// Hash is the hash of key, for Prefetch.
func (k *Keyspace) Hash(key []byte) Hash { return Hash(k.hash.sum(key)) }

// Swap exchanges the contents of databases i and j (SWAPDB).
func (k *Keyspace) Swap(i, j int) {
	k.replaced(k.dbs[i], k.dbs[j])
	k.dbs[i].space, k.dbs[j].space = k.dbs[j].space, k.dbs[i].space
	k.dbs[i].space.id, k.dbs[j].space.id = i, j
}

// FlushAll removes every key of every database (FLUSHALL). Memory is given
// back by later calls of Step, and by those that add keys.
func (k *Keyspace) FlushAll() {
	k.replaced(k.dbs...)
	old := make([]*space, len(k.dbs))
	for i, db := range k.dbs {
		old[i], db.space = db.space, k.newSpace(i)
	}
	k.discard(old...)
}

// Close gives all memory back to the operating system. Nothing reached from
// the Keyspace may be used afterwards.
func (k *Keyspace) Close() {
	k.arena.close()
	*k = Keyspace{}
}

// Step does a bounded amount of deferred work (freeing the keys of cleared
// databases, giving memory back to the operating system, compacting sparse
// memory) and reports whether more is left. budget is in units of roughly 100 ns;
// the server calls it from its cron and when it is idle. Entries are void after
// it.
func (k *Keyspace) Step(budget int) (more bool) {
	budget = k.countSlots(k.Reclaim(budget))
	if budget > 0 {
		budget -= k.arena.releaseEmptySpans() * dropCost
		for _, db := range k.dbs {
			t := &db.space.table
			for ; budget > 0 && t.sparse(); budget -= mergeCost {
				t.merge()
			}
			t.release()
		}
	}
	for budget > 0 && k.arena.idle.bytes > 0 && (k.arena.idle.due > 0 || k.arena.tooIdle()) {
		bytes := k.arena.giveBack()
		if k.arena.idle.due > 0 {
			k.arena.idle.due -= bytes
		}
		budget -= max(dropCost, bytes/pageSize*pageCost)
	}
	defer k.owners.forget()
	for budget > 0 {
		cost := k.compact(budget)
		if cost == 0 {
			return false
		}
		budget -= cost
	}
	return true
}

// Reclaim is the part of Step that frees deleted values. A caller that deletes keys in
// order to free memory calls it. It returns the rest of the budget; if that is positive,
// nothing more is waiting.
func (k *Keyspace) Reclaim(budget int) (left int) {
	for budget > 0 && len(k.doomed) > 0 {
		budget -= k.reap(budget)
	}
	for budget > 0 && len(k.arena.objects.orphans) > 0 {
		budget -= k.arena.releaseOrphan(budget)
	}
	return budget
}

// ReclaimFresh frees the collection that was deleted or replaced last, if that has happened since the
// last call, and as far as some 50 µs allow. Its memory is then still in the processor's caches, and
// the next write uses it again. Entries are void after it.
func (k *Keyspace) ReclaimFresh() {
	const budget = 512
	if o := &k.arena.objects; o.fresh {
		o.fresh = false
		if len(o.orphans) > 0 {
			k.arena.releaseOrphan(budget)
		}
	}
}

// What pieces of Step's work cost, in its units.
const (
	pageCost = 2  // dropping one
	dropCost = 20 // dropping a span
	moveCost = 2  // finding and moving an entry
	// searchCost is that of asking one more database for an entry.
	searchCost = 1
	// mergeCost is that of taking a bucket out of a table that has few entries.
	mergeCost = 1
)

// discard frees spaces that no database refers to any more, as soon as no cut needs them. A caller that has
// several passes them at once, see Cut.detach.
func (k *Keyspace) discard(spaces ...*space) {
	var needed []*space
	for _, s := range spaces {
		switch {
		case s.cut.waiting:
			needed = append(needed, s)
		case s.table.buckets > 0 || s.timed != nil:
			k.doomed = append(k.doomed, s)
		}
	}
	if len(needed) > 0 {
		k.cut.detach(needed)
	}
}

// appendFilled appends the spaces of the databases that have keys, also of those of Beside.
func (k *Keyspace) appendFilled(spaces []*space) []*space {
	for _, dbs := range [][]*DB{k.dbs, k.beside} {
		for _, db := range dbs {
			if db.Len() > 0 {
				spaces = append(spaces, db.space)
			}
		}
	}
	return spaces
}

// reap frees at least one bucket, and up to about budget entries, of a doomed
// space. There must be one.
func (k *Keyspace) reap(budget int) (cost int) {
	s := k.doomed[len(k.doomed)-1]
	if s.volatile.segments != nil {
		s.volatile.release()
	}
	if s.timed != nil {
		k.arena.objects.remove(s.timed.object)
		s.timed = nil
	}
	cost, done := s.table.demolish(max(budget, 1), k.arena.discard)
	if done {
		k.doomed = k.doomed[:len(k.doomed)-1]
	}
	return cost
}
