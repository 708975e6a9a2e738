// Package watch knows which client has sent WATCH for which key, and whose transaction must fail.
// The reactor owns a Table. All that it knows of a client is its Set.
package watch

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// Table has the watches of all clients.
type Table struct {
	// Rehook is called when Clients has changed.
	Rehook func()

	keyspace *store.Keyspace
	clock    *reactor.Clock
	byKey    map[keys.Name][]*watch
	room     keys.Peak // of byKey
	clients  int
}

// Set has those of one client. The zero value has none.
type Set struct {
	watches []*watch
	bytes   int
	dirty   bool
}

// Len is the number of keys.
func (c *Set) Len() int { return len(c.watches) }

// Bytes is about how much memory the watches occupy.
func (c *Set) Bytes() int { return c.bytes }

// Dirty reports whether one of the keys has changed.
func (c *Set) Dirty() bool { return c.dirty }

// watch is one client's interest in one key.
type watch struct {
	keys.Name
	c       *Set
	at      int  // among the watches of the key; -1: no longer, because it has failed the transaction
	expired bool // the key had already expired when the client watched it
}

// New returns a table without watches.
func New(keyspace *store.Keyspace, clock *reactor.Clock) *Table {
	return &Table{keyspace: keyspace, clock: clock, byKey: map[keys.Name][]*watch{}, Rehook: func() {}}
}

// Clients is how many watch a key.
func (w *Table) Clients() int { return w.clients }

// Keys is the number of keys whose change would fail a transaction.
func (w *Table) Keys() int { return len(w.byKey) }

// Add is WATCH for one key.
func (w *Table) Add(c *Set, db int, key []byte) {
	k := keys.Name{DB: db, Key: string(key)}
	others := w.byKey[k]
	shorter := others // a watch that exists is on both lists
	if len(c.watches) < len(others) {
		shorter = c.watches
	}
	if c.dirty || slices.ContainsFunc(shorter, func(old *watch) bool { return old.c == c && old.Name == k }) {
		return
	}
	_, expired := w.find(db, k.Key)
	added := &watch{k, c, len(others), expired}
	w.byKey[k], c.watches = append(others, added), append(c.watches, added)
	c.bytes += keys.Interest(k.Key)
	if len(c.watches) == 1 {
		w.clients++
		w.Rehook()
	}
}

// Clear is UNWATCH.
func (w *Table) Clear(c *Set) {
	if len(c.watches) == 0 {
		return
	}
	for _, gone := range c.watches {
		w.remove(gone)
	}
	*c = Set{}
	w.clients--
	w.Rehook()
}

// Spoiled reports whether EXEC must do nothing: a watched key has changed, or has expired since.
func (w *Table) Spoiled(c *Set) bool {
	return c.dirty || slices.ContainsFunc(c.watches, func(k *watch) bool {
		_, expired := w.find(k.DB, k.Key)
		return expired && !k.expired
	})
}

func (w *Table) find(db int, key string) (exists, expired bool) {
	e, ok := w.keyspace.DB(db).Find([]byte(key))
	return ok, ok && e.Expired(w.clock.UnixMilli)
}

// remove takes a watch off the list of its key.
func (w *Table) remove(gone *watch) {
	if gone.at < 0 {
		return
	}
	all := w.byKey[gone.Name]
	last := len(all) - 1
	if last == 0 {
		w.byKey = keys.Without(w.byKey, gone.Name, &w.room)
		return
	}
	all[last].at = gone.at
	all[gone.at], all[last] = all[last], nil
	w.byKey[gone.Name] = all[:last]
}
