// Package tracking is the server's side of client-side caching. A client that tracks gets a message
// when keys that it may have cached become invalid. In the default mode these are keys that it has
// read, and it gets one message for each; in broadcast mode they are all keys with a prefix that its user may read.
//
// A Table remembers only the name of a key, and not the database. So a client that works on several
// may get needless messages. The reactor owns it. It knows neither sockets nor data.
package tracking

import (
	"maps"
	"reflect"
	"slices"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Client is the Session of a call, as this package sees it.
type Client interface {
	ID() int64
	User() *acl.User
	RESP3() bool
	// Listens reports whether it has subscribed to a channel.
	Listens() bool
	// Push sends a message, which is encoded as a push of RESP3.
	Push(message []byte)
}

// Host is the server as a Table sees it.
type Host interface {
	// Client returns a connected client, or nil.
	Client(id int64) Client
	// Executing is the ID of the client whose command is running; 0: there is none.
	Executing() int64
	// MaxTrackedKeys is tracking-table-max-keys; 0: no limit.
	MaxTrackedKeys() int64
}

// Table knows which client may have cached which key.
type Table struct {
	// Rehook is called when Clients has changed.
	Rehook func()

	host     Host
	trackers map[int64]*Tracker // by client ID
	readers  map[string][]int64 // by key: client IDs, in order
	items    int                // IDs in readers
	keyBytes int                // of the names in readers
	room     keys.Peak          // of readers
	stale    int                // at most so many of the items are of clients that have stopped since the last sweep began
	sweep    *reflect.MapIter   // through readers; nil: none is under way
	prefixes map[string]*prefixWatch
	lengths  []prefixLength // of the prefixes, ascending: a write looks up its key once for each
	changed  []*prefixWatch // those that have keys
}

// New returns a table in which nobody tracks.
func New(host Host) *Table { return &Table{host: host, Rehook: func() {}} }

// Clients is how many track.
func (t *Table) Clients() int { return len(t.trackers) }

// Of returns the tracker of a client; nil: it does not track.
func (t *Table) Of(id int64) *Tracker {
	if t.trackers == nil {
		return nil // saves every command a call
	}
	return t.trackers[id]
}

// Size returns the numbers of keys, of their readers, and of prefixes.
func (t *Table) Size() (tracked, readers, prefixes int) {
	return len(t.readers), t.items, len(t.prefixes)
}

// Ran remembers the keys that a command has read for a client, also within a script.
func (t *Table) Ran(id int64, spec *command.Spec, args [][]byte, refs *keys.Refs) {
	if !spec.Has(command.ReadOnly) || spec.Categories&(command.CatScripting|command.CatPubSub) != 0 {
		return
	}
	c := t.trackers[id]
	if c == nil || !c.remembers() {
		return
	}
	for _, ref := range refs.Of(spec, args) {
		t.remember(args[ref.Index], id)
		c.reads++
	}
	t.Trim()
}

// Changed is called for a key that the running command has changed.
func (t *Table) Changed(db int, key []byte) { t.invalidate(db, key, t.trackers[t.host.Executing()]) }

// Dropped is for expiry and eviction, which are no client's own write.
func (t *Table) Dropped(db int, key []byte) { t.invalidate(db, key, nil) }

// invalidate has the client that has changed the key in by, if that tracks.
func (t *Table) invalidate(db int, key []byte, by *Tracker) {
	t.notePrefixes(db, key, by)
	t.invalidateReaders(key, by)
}

// InvalidateAll is called when many keys vanish, or get other values, at once.
func (t *Table) InvalidateAll() {
	for _, id := range slices.Sorted(maps.Keys(t.trackers)) {
		t.tell(t.trackers[id], nil)
	}
	t.readers, t.items, t.keyBytes, t.room = nil, 0, 0, 0
	t.stale, t.sweep = 0, nil
}

// remember notes a reader of a key. Before the list of readers grows, it drops those that are not connected any
// more: a key that is never written would collect every connection that a pool has ever had.
func (t *Table) remember(key []byte, id int64) {
	ids := t.readers[string(key)]
	at, known := slices.BinarySearch(ids, id)
	switch had := len(ids); {
	case known:
		return
	case had == 0:
		t.keyBytes += len(key)
	case had == cap(ids):
		ids = slices.DeleteFunc(ids, func(id int64) bool { return t.host.Client(id) == nil })
		t.items -= had - len(ids)
		ids = slices.Grow(ids, len(ids)/2) // so that the next look is far away
		at, _ = slices.BinarySearch(ids, id)
	}
	if t.readers == nil {
		t.readers = map[string][]int64{}
	}
	t.readers[string(key)] = slices.Insert(ids, at, id)
	t.items++
}

// Memory is about how many bytes the table of keys occupies.
func (t *Table) Memory() int64 {
	const perKey, perID = 80, 12 // with the room that a map and a slice keep free
	return int64(t.keyBytes + perKey*len(t.readers) + perID*t.items)
}

// trackingEvictions is how many keys leave the table at a time, which takes some milliseconds.
// The table can be so far above its limit only after the limit was lowered.
const trackingEvictions = 5000

// Trim keeps the table below tracking-table-max-keys: it evicts keys, and tells the
// clients that have cached them that they are invalid. Each read calls it, and so does the cron
// after the limit was lowered.
func (t *Table) Trim() {
	most := t.host.MaxTrackedKeys()
	if most == 0 || int64(len(t.readers)) <= most {
		return // even to find the first key takes long in a map that was much fuller
	}
	evicted := 0
	for key := range t.readers {
		if int64(len(t.readers)) <= most || evicted == trackingEvictions {
			return
		}
		t.invalidateReaders([]byte(key), nil)
		evicted++
	}
}

// invalidateReaders sends an invalidation to the clients that have read a key, and forgets them.
// by is the client that has changed the key, which needs no message if it has asked for
// NOLOOP. When the server only evicts the key from the table, such a client does need one.
// Redis and Valkey send it none if its own read fills the table, so it keeps its cached value for
// ever.
func (t *Table) invalidateReaders(key []byte, by *Tracker) {
	ids, known := t.readers[string(key)]
	if !known {
		return
	}
	t.readers = keys.Without(t.readers, string(key), &t.room)
	t.items -= len(ids)
	t.keyBytes -= len(key)
	var list []byte
	for _, id := range ids {
		c := t.trackers[id]
		// The client may have stopped tracking, or changed its mode.
		if c == nil || c.broadcast || c.noLoop && c == by {
			continue
		}
		if list == nil {
			list = keyList(key)
		}
		t.tell(c, list)
	}
}
