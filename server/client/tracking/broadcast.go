package tracking

import (
	"bytes"
	"slices"
	"strings"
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
	keys    map[string]*Tracker // keys that changed in this turn, and the client that changed them; nil: several, or none that tracks
}

// notePrefixes keeps a changed key for the next Broadcast.
func (t *Table) notePrefixes(key []byte, by *Tracker) {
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
		if first, noted := w.keys[string(key)]; !noted {
			w.keys[string(key)] = by
		} else if first != nil && first != by {
			w.keys[string(key)] = nil // with NOLOOP, each has to hear of the other's write
		}
	}
}

// Broadcast sends the keys that have changed in this turn to the clients in broadcast
// mode.
func (t *Table) Broadcast() {
	if len(t.changed) == 0 {
		return
	}
	slices.SortFunc(t.changed, func(a, b *prefixWatch) int { return strings.Compare(a.prefix, b.prefix) })
	for _, w := range t.changed {
		keys := w.changes()
		everything := keyList(keys...)
		var writers []*Tracker // only NOLOOP needs them
		for _, c := range w.members {
			if c.noLoop && writers == nil {
				writers = w.writers(keys)
			}
			if !c.noLoop || !slices.Contains(writers, c) {
				t.sendInvalid(c, everything)
			} else if others := changedByOthers(keys, writers, c); len(others) > 0 {
				t.sendInvalid(c, keyList(others...))
			}
		}
		if len(w.keys) > keepChanges {
			w.keys = map[string]*Tracker{}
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

// writers returns for each key the client that has changed it.
func (w *prefixWatch) writers(keys [][]byte) []*Tracker {
	writers := make([]*Tracker, len(keys))
	for i, key := range keys {
		writers[i] = w.keys[string(key)]
	}
	return writers
}

// changedByOthers returns the keys without those that only c has changed.
func changedByOthers(keys [][]byte, writers []*Tracker, c *Tracker) (others [][]byte) {
	for i, key := range keys {
		if writers[i] != c {
			others = append(others, key)
		}
	}
	return others
}
