package watch

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
)

// Changed is called for a key that was modified, removed or replaced.
func (w *Table) Changed(db int, key []byte) {
	if len(w.byKey) > 0 {
		_, exists := w.keyspace.DB(db).Find(key)
		w.change(keys.Name{DB: db, Key: string(key)}, change{before: true, after: exists})
	}
}

// Removing is called before many keys vanish. Existing keys change by that, and missing keys do not.
func (w *Table) Removing(some keys.Set) {
	for k := range w.byKey {
		if some(k) {
			exists, _ := w.find(k.DB, k.Key)
			w.change(k, change{before: exists})
		}
	}
}

// Leaving is called when another server may change some keys, also those that do not exist yet.
func (w *Table) Leaving(some keys.Set) {
	for k := range w.byKey {
		if some(k) {
			w.change(k, change{before: true, after: true})
		}
	}
}

// Added is called after many keys were loaded. Each of them that exists now has changed.
func (w *Table) Added(some keys.Set) {
	for k := range w.byKey {
		if some(k) {
			exists, expired := w.find(k.DB, k.Key)
			w.change(k, change{after: exists, expired: expired})
		}
	}
}

// Swapped is called after two databases have traded places. Every key that exists in either has changed.
func (w *Table) Swapped(a, b int) {
	for k := range w.byKey {
		if k.DB == a || k.DB == b {
			before, _ := w.find(a+b-k.DB, k.Key)
			after, expired := w.find(k.DB, k.Key)
			w.change(k, change{before, after, expired})
		}
	}
}

// change describes what has happened to a watched key. If the earlier state of the key is
// unknown, it counts as a value.
type change struct {
	before, after bool // there was, or is, a value, even an expired one
	expired       bool // the value that is there now has expired
}

// change invalidates the transactions of the clients that watch a key. A key that had already
// expired when a client watched it did not exist for that client. So it has not changed when it
// vanishes, nor when another expired value replaces it.
func (w *Table) change(k keys.Name, what change) {
	if !what.before && !what.after {
		return
	}
	for _, watch := range slices.Backward(w.byKey[k]) { // remove moves the last one, which has had its turn
		switch {
		case watch.expired && !what.after:
			watch.expired = false
		case watch.expired && what.expired:
		case !what.before && what.expired:
			watch.expired = true
		default:
			watch.c.dirty = true
			w.remove(watch) // otherwise each further write would visit all who have lost already
			watch.at = -1
		}
	}
}
