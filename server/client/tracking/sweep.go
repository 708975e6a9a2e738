package tracking

import (
	"reflect"
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
)

// A client that stops tracking stays among the readers of its keys, because the table cannot look them up by client.
// Those entries count towards maxmemory, so a sweep removes them.

const (
	// sweepShare is the part of the entries that has to be stale for a sweep to begin: a sixteenth.
	sweepShare = 16
	// sweepWork is how many entries one step looks at, in about 2 ms. A key counts as keyWork of them.
	sweepWork = 200_000
	keyWork   = 20
)

// Sweep removes some entries of clients that no longer track. The cron calls it.
func (t *Table) Sweep() {
	if t.sweep == nil {
		if t.stale == 0 || t.stale*sweepShare < t.items {
			return
		}
		// Unlike a range loop, this iterator can pause. If the map is rebuilt meanwhile, the old one still has the names.
		t.sweep, t.stale = reflect.ValueOf(t.readers).MapRange(), 0
	}
	for work := 0; work < sweepWork; work += keyWork {
		if !t.sweep.Next() {
			t.sweep = nil
			return
		}
		work += t.dropStale(t.sweep.Key().String())
	}
}

// dropStale returns how many readers the key had.
func (t *Table) dropStale(key string) (had int) {
	ids := t.readers[key]
	had = len(ids)
	ids = slices.DeleteFunc(ids, func(id int64) bool { return t.trackers[id] == nil })
	t.items -= had - len(ids)
	switch {
	case len(ids) == had:
	case len(ids) == 0:
		t.readers = keys.Without(t.readers, key, &t.room)
		t.keyBytes -= len(key)
	default:
		t.readers[key] = slices.Clone(ids)
	}
	return had
}
