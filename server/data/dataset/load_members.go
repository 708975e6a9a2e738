package dataset

import (
	"fmt"
	"iter"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// The functions here load hashes, sets and sorted sets that a snapshot has element by element, in rdb.FormElements.
// A small one is stored in one step. A large one gets its elements in batches, so that the processor fetches their
// buckets together.

// smallCollection is up to how many fields or members a collection is stored in one step: the most that the default
// limits keep packed.
const smallCollection = 512

// isSmall reports whether v is all of a small value.
func (l *Loader) isSmall(v *rdb.Value) bool { return l.db == nil && v.Count <= smallCollection }

// batches gives the elements of v, so many at a time. They refer to v.Data.
func (l *Loader) batches(v *rdb.Value, size int) iter.Seq[[][]byte] {
	return func(yield func([][]byte) bool) {
		batch, more := l.elements, true
		flush := func() {
			more = yield(batch)
			clear(batch) // the elements would keep a large value from the garbage collector
			batch = batch[:0]
		}
		for element := range v.Elements() {
			batch = append(batch, element)
			if len(batch) == size {
				flush()
			}
			if !more {
				break
			}
		}
		if len(batch) > 0 {
			flush()
		}
		l.elements = batch
	}
}

func (l *Loader) addSet(db *store.DB, key []byte, v *rdb.Value) error {
	set := db.EditSet(key)
	if l.isSmall(v) {
		for members := range l.batches(v, smallCollection) {
			if set.AddAll(members) < len(members) {
				return duplicate(firstRepeated(members, 1))
			}
		}
		return nil
	}
	set.ExpectMany(int(v.Count))
	for members := range l.batches(v, store.PrefetchBatch) {
		set.Anticipate(members, 1, int(v.Count))
		for _, member := range members {
			if !set.Add(member) {
				return duplicate(member)
			}
		}
	}
	return nil
}

func (l *Loader) addHash(db *store.DB, key []byte, v *rdb.Value) error {
	if v.Form == rdb.FormTimed {
		return addTimedHash(db, key, v)
	}
	hash := db.EditHash(key)
	if l.isSmall(v) {
		for pairs := range l.batches(v, 2*smallCollection) {
			if hash.SetAll(pairs) < len(pairs)/2 {
				return duplicate(firstRepeated(pairs, 2))
			}
		}
		return nil
	}
	hash.ExpectMany(int(v.Count))
	for pairs := range l.batches(v, 2*store.PrefetchBatch) {
		hash.Anticipate(pairs, 2, int(v.Count))
		for i := 0; i < len(pairs); i += 2 {
			if !hash.Set(pairs[i], pairs[i+1]) {
				return duplicate(pairs[i])
			}
		}
	}
	return nil
}

func (l *Loader) addSortedSet(db *store.DB, key []byte, v *rdb.Value) error {
	// A value that will be large is stored as such from the start, as in Redis: in packed
	// form a score of -0 would become 0.
	longest := 0
	if v.Count <= int64(db.Limits().SortedSetEntries) {
		for member := range v.Scored() {
			longest = max(longest, len(member))
		}
	}
	w := db.EditSortedSet(key)
	w.Expect(int(v.Count), longest)
	if member, ok := w.Load(anticipating(&w, v)); !ok {
		return duplicate(member)
	}
	return nil
}

// anticipating is v.Scored, and tells w of each batch of members before it gives the first of them.
func anticipating(w *store.SortedSetEdit, v *rdb.Value) iter.Seq2[[]byte, float64] {
	return func(yield func([]byte, float64) bool) {
		var members [store.PrefetchBatch][]byte
		var scores [store.PrefetchBatch]float64
		give := func(n int) (more bool) {
			w.Anticipate(members[:n], 1, int(v.Count))
			for i := range n {
				if !yield(members[i], scores[i]) {
					return false
				}
			}
			return true
		}
		n := 0
		for member, score := range v.Scored() {
			members[n], scores[n] = member, score
			n = (n + 1) % len(members)
			if n == 0 && !give(len(members)) {
				return
			}
		}
		give(n)
	}
}

func duplicate(name []byte) error { return fmt.Errorf("%.40q: %w", name, ErrDuplicate) }

// firstRepeated returns the first name that is equal to an earlier one. Every step-th of the elements is a name.
func firstRepeated(elements [][]byte, step int) []byte {
	seen := map[string]bool{}
	for i := 0; i < len(elements); i += step {
		if seen[string(elements[i])] {
			return elements[i]
		}
		seen[string(elements[i])] = true
	}
	return nil
}
