package tracking

import (
	"bytes"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/client/acl"
)

// prefixLength says how many prefixes have so many bytes.
type prefixLength struct{ bytes, prefixes int }

// countPrefix notes a prefix that comes (n = 1) or goes (n = -1).
func (t *Table) countPrefix(n int, prefix string) {
	at, known := slices.BinarySearchFunc(t.lengths, len(prefix), func(l prefixLength, bytes int) int { return l.bytes - bytes })
	if !known {
		t.lengths = slices.Insert(t.lengths, at, prefixLength{bytes: len(prefix)})
	}
	if t.lengths[at].prefixes += n; t.lengths[at].prefixes == 0 {
		t.lengths = slices.Delete(t.lengths, at, at+1)
	}
}

// prefixWatch is a prefix in broadcast mode.
type prefixWatch struct {
	prefix  string
	members []*Tracker
	keys    map[string]change // that changed in this turn
	writers map[*Tracker]bool // the tracking clients that changed any of them
}

// change is what has happened to the keys of one name.
type change struct {
	by       *Tracker // the client that changed them; nil: several, or none that tracks
	db       int
	otherDBs []int
}

// concerns reports whether c has to hear of the change, and may: the name of a key is often a secret itself.
func (ch change) concerns(c *Tracker, key []byte) bool {
	if c.noLoop && ch.by == c {
		return false
	}
	user := c.client.User()
	return user.Reads(ch.db, key) || slices.ContainsFunc(ch.otherDBs, func(db int) bool { return user.Reads(db, key) })
}

// notePrefixes keeps a changed key for the next Broadcast.
func (t *Table) notePrefixes(db int, key []byte, by *Tracker) {
	for _, length := range t.lengths {
		if length.bytes > len(key) {
			break
		}
		w := t.prefixes[string(key[:length.bytes])]
		if w == nil {
			continue
		}
		if len(w.keys) == 0 {
			t.changed = append(t.changed, w)
		}
		ch, noted := w.keys[string(key)]
		if !noted {
			ch = change{by: by, db: db}
		}
		if ch.by != by {
			ch.by = nil // with NOLOOP, each has to hear of the other's write
		}
		if db != ch.db && !slices.Contains(ch.otherDBs, db) {
			ch.otherDBs = append(ch.otherDBs, db)
		}
		w.keys[string(key)] = ch
		if by != nil {
			w.writers[by] = true
		}
	}
}

// Broadcast sends the keys that have changed in this turn to the clients in broadcast
// mode whose users may read them. Call it also before a client's permissions change, so that each change is judged by
// the permissions of its moment.
func (t *Table) Broadcast() {
	if len(t.changed) == 0 {
		return
	}
	slices.SortFunc(t.changed, func(a, b *prefixWatch) int { return strings.Compare(a.prefix, b.prefix) })
	for _, w := range t.changed {
		keys := w.changes()
		lists := map[audience][]byte{}
		for _, c := range w.members {
			group := w.audienceOf(c)
			list, made := lists[group]
			if !made {
				list = w.listFor(c, keys)
				lists[group] = list
			}
			if list != nil {
				t.sendInvalid(c, list)
			}
		}
		clear(w.writers)
		if len(w.keys) > keepChanges {
			w.keys = map[string]change{}
		} else {
			clear(w.keys)
		}
	}
	clear(t.changed)
	t.changed = t.changed[:0]
}

// keepChanges is for how many keys a prefix keeps room between turns. A map never shrinks, and each
// turn visits all of its room, which takes a few microseconds at this size.
const keepChanges = 1024

// changes returns the changed keys in order.
func (w *prefixWatch) changes() [][]byte {
	keys := make([][]byte, 0, len(w.keys))
	for key := range w.keys {
		keys = append(keys, []byte(key))
	}
	slices.SortFunc(keys, bytes.Compare)
	return keys
}

// audience is the members that get the same message: those of one user, but for each that leaves out its own writes.
type audience struct {
	user   *acl.User
	writer *Tracker
}

func (w *prefixWatch) audienceOf(c *Tracker) audience {
	if c.noLoop && w.writers[c] {
		return audience{writer: c}
	}
	return audience{user: c.client.User()}
}

// listFor encodes the changed keys that concern c; nil if none does.
func (w *prefixWatch) listFor(c *Tracker, keys [][]byte) []byte {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key []byte) bool { return !w.keys[string(key)].concerns(c, key) })
	if len(keys) == 0 {
		return nil
	}
	return keyList(keys...)
}
