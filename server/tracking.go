package server

import (
	"bytes"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/resp"
)

// Client-side caching. A client that tracks gets a message when keys that it may have cached
// become invalid. In the default mode these are keys that it has read, and it gets one message
// for each; in broadcast mode they are all keys with a prefix. Clients that do not track pay
// nothing: while nobody tracks, commands do not report the keys that they change (hookEnv).
//
// The server remembers only the name of the key that a client has read, and not the database. So
// a client that works on several may get needless messages.

// tracker holds the options of a connection that tracks.
type tracker struct {
	redirect              int64 // the client ID that gets the messages instead; 0: the connection itself
	broken                bool  // the client of redirect is gone
	broadcast             bool
	optIn, optOut, noLoop bool
	caching               bool     // CLIENT CACHING, for the next command or transaction
	prefixes              []string // of broadcast mode, sorted
}

// tracking knows which client may have cached which key.
type tracking struct {
	clients  int
	keys     map[string][]int64 // client IDs, in order
	items    int                // IDs in keys
	keyBytes int                // of the names in keys
	room     mapRoom            // of keys
	prefixes map[string]*prefixWatch
	lengths  []prefixLength // of the prefixes, ascending: a write looks up its key once for each
	changed  []*prefixWatch // those that have keys
}

// prefixLength says how many prefixes have so many bytes.
type prefixLength struct{ bytes, prefixes int }

// countPrefix notes a prefix that comes (n = 1) or goes (n = -1).
func (t *tracking) countPrefix(n int, prefix string) {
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
	members []*conn
	keys    map[string]*conn // keys that changed in this turn, and the client that changed them; nil: several, or the server itself
}

// remembers reports whether the server has to remember the keys that c reads.
func (t *tracker) remembers() bool {
	return !t.broadcast && !(t.optIn && !t.caching) && !(t.optOut && t.caching)
}

// track remembers the keys that the last command of the current connection has read. For
// commands within a script it is called for each of them.
func (s *Server) track(spec *command.Spec, args [][]byte) {
	c := s.executing.client
	if c == nil || c.tracking == nil || !c.tracking.remembers() {
		return
	}
	if !spec.Has(command.ReadOnly) || spec.Categories&(command.CatScripting|command.CatPubSub) != 0 {
		return
	}
	for _, ref := range spec.KeyRefs(args) {
		s.tracking.remember(args[ref.Index], c.id, s.conns)
	}
	s.boundTracking()
}

// remember notes a reader of a key. Before the list of readers grows, it drops those that are not connected any
// more: a key that is never written would collect every connection that a pool has ever had.
func (t *tracking) remember(key []byte, id int64, connected map[int64]*conn) {
	ids := t.keys[string(key)]
	at, known := slices.BinarySearch(ids, id)
	switch had := len(ids); {
	case known:
		return
	case had == 0:
		t.keyBytes += len(key)
	case had == cap(ids):
		ids = slices.DeleteFunc(ids, func(id int64) bool { return connected[id] == nil })
		t.items -= had - len(ids)
		ids = slices.Grow(ids, len(ids)/2) // so that the next look is far away
		at, _ = slices.BinarySearch(ids, id)
	}
	if t.keys == nil {
		t.keys = map[string][]int64{}
	}
	t.keys[string(key)] = slices.Insert(ids, at, id)
	t.items++
}

// memory is about how many bytes the table of keys occupies.
func (t *tracking) memory() int64 {
	const perKey, perID = 80, 12 // with the room that a map and a slice keep free
	return int64(t.keyBytes + perKey*len(t.keys) + perID*t.items)
}

// trackingEvictions is how many keys leave the table at a time, which takes some milliseconds.
// The table can be so far above its limit only after the limit was lowered.
const trackingEvictions = 5000

// boundTracking keeps the table below tracking-table-max-keys: it evicts keys, and tells the
// clients that have cached them that they are invalid. Each read calls it, and so does the cron
// after the limit was lowered.
func (s *Server) boundTracking() {
	most := s.config.TrackingTableMaxKeys
	if most == 0 || int64(len(s.tracking.keys)) <= most {
		return // even to find the first key takes long in a map that was much fuller
	}
	evicted := 0
	for key := range s.tracking.keys {
		if int64(len(s.tracking.keys)) <= most || evicted == trackingEvictions {
			return
		}
		s.invalidateReaders([]byte(key), nil)
		evicted++
	}
}

// invalidateDropped is for expiry and eviction, which are no client's own write.
func (s *Server) invalidateDropped(key []byte) { s.invalidate(key, nil) }

// invalidate is called for every key that changes while any client tracks. by is the client that
// has changed it, or nil.
func (s *Server) invalidate(key []byte, by *conn) {
	t := &s.tracking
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
	s.invalidateReaders(key, by)
}

// invalidateReaders sends an invalidation to the clients that have read a key, and forgets them.
// by is the client that has changed the key, which needs no message if it has asked for
// NOLOOP. When the server only evicts the key from the table, such a client does need one.
// Redis and Valkey send it none if its own read fills the table, so it keeps its cached value for
// ever.
func (s *Server) invalidateReaders(key []byte, by *conn) {
	t := &s.tracking
	ids, known := t.keys[string(key)]
	if !known {
		return
	}
	t.keys = without(t.keys, string(key), &t.room)
	t.items -= len(ids)
	t.keyBytes -= len(key)
	var list []byte
	for _, id := range ids {
		c := s.conns[id]
		// The client may have stopped tracking, or changed its mode.
		if c == nil || c.tracking == nil || c.tracking.broadcast || c.tracking.noLoop && c == by {
			continue
		}
		if c == s.executing.client {
			s.executing.pushes.invalid = append(s.executing.pushes.invalid, bytes.Clone(key))
			continue
		}
		if list == nil {
			list = keyList(key)
		}
		s.sendInvalid(c, list)
	}
}

// keyList encodes keys as an array, which is the same in both protocols.
func keyList(keys ...[]byte) []byte {
	w := resp.Writer{}
	w.Array(len(keys))
	for _, key := range keys {
		w.Bulk(key)
	}
	return w.Buf
}

// noKeys stands for all keys, in the protocol of the client that tracks.
func noKeys(c *conn) []byte {
	w := resp.Writer{Proto: c.out.Proto}
	w.Null()
	return w.Buf
}

// forgetAll is called when all keys of a database vanish, or get other values, at once.
func (s *Server) forgetAll() {
	if s.tracking.clients == 0 {
		return
	}
	for _, c := range s.connsWhere(func(c *conn) bool { return c.tracking != nil }) {
		if c == s.executing.client {
			s.executing.pushes.invalid = append(s.executing.pushes.invalid, nil)
		} else {
			s.sendInvalid(c, noKeys(c))
		}
	}
	s.tracking.keys, s.tracking.items, s.tracking.keyBytes, s.tracking.room = nil, 0, 0, 0
}

// releaseInvalid tells c, after the reply, which keys its own command has invalidated.
func (s *Server) releaseInvalid(c *conn, keys [][]byte) {
	if c.tracking == nil {
		return // its command has ended the tracking
	}
	for _, key := range keys {
		if key == nil {
			s.sendInvalid(c, noKeys(c))
		} else {
			s.sendInvalid(c, keyList(key))
		}
	}
}

const invalidateChannel = "__redis__:invalidate"

// sendInvalid tells c, or the client to which c redirects its messages, that the encoded keys are
// invalid. A RESP2 connection gets this only if it is subscribed to channels.
func (s *Server) sendInvalid(c *conn, keys []byte) {
	to := c
	w := resp.Writer{Proto: 3}
	if id := c.tracking.redirect; id != 0 {
		if to = s.conns[id]; to == nil {
			c.tracking.broken = true
			if c.out.RESP3() {
				w.Push(2)
				w.BulkString("tracking-redir-broken")
				w.Int(id)
				s.push(c, w.Buf)
			}
			return
		}
	}
	switch {
	case to.out.RESP3():
		w.Push(2)
		w.BulkString("invalidate")
	case c.tracking.redirect != 0 && to.listens():
		w.Push(3)
		w.BulkString("message")
		w.BulkString(invalidateChannel)
	default:
		return
	}
	w.Raw(keys)
	s.push(to, w.Buf)
}

// broadcastInvalid sends the keys that have changed in this turn to the clients in broadcast
// mode.
func (s *Server) broadcastInvalid() {
	t := &s.tracking
	slices.SortFunc(t.changed, func(a, b *prefixWatch) int { return strings.Compare(a.prefix, b.prefix) })
	for _, w := range t.changed {
		keys := w.changes()
		everything := keyList(keys...)
		var writers []*conn // only NOLOOP needs them
		for _, c := range w.members {
			if c.tracking.noLoop && writers == nil {
				writers = w.writers(keys)
			}
			if !c.tracking.noLoop || !slices.Contains(writers, c) {
				s.sendInvalid(c, everything)
			} else if others := changedByOthers(keys, writers, c); len(others) > 0 {
				s.sendInvalid(c, keyList(others...))
			}
		}
		if len(w.keys) > keepChanges {
			w.keys = map[string]*conn{}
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
func (w *prefixWatch) writers(keys [][]byte) []*conn {
	writers := make([]*conn, len(keys))
	for i, key := range keys {
		writers[i] = w.keys[string(key)]
	}
	return writers
}

// changedByOthers returns the keys without those that only c has changed.
func changedByOthers(keys [][]byte, writers []*conn, c *conn) (others [][]byte) {
	for i, key := range keys {
		if writers[i] != c {
			others = append(others, key)
		}
	}
	return others
}

// startTracking makes c track with the options o, which are valid.
func (s *Server) startTracking(c *conn, o *tracker) {
	t := &s.tracking
	if o.broadcast && len(o.prefixes) == 0 {
		o.prefixes = []string{""} // also when there are earlier prefixes
	}
	if old := c.tracking; old == nil {
		t.clients++
	} else {
		o.caching = old.caching
		if o.broadcast {
			o.prefixes = append(o.prefixes, old.prefixes...)
		}
	}
	slices.Sort(o.prefixes)
	o.prefixes = slices.Compact(o.prefixes)
	c.tracking = o
	for _, prefix := range o.prefixes {
		w := t.prefixes[prefix]
		if w == nil {
			w = &prefixWatch{prefix: prefix, keys: map[string]*conn{}}
			if t.prefixes == nil {
				t.prefixes = map[string]*prefixWatch{}
			}
			t.prefixes[prefix] = w
			t.countPrefix(1, prefix)
		}
		if !slices.Contains(w.members, c) {
			w.members = append(w.members, c)
			c.interested(1, prefix)
		}
	}
	s.hookEnv()
}

// stopTracking is CLIENT TRACKING OFF. The table forgets a key that c has read when the
// key changes, or when the last client stops tracking.
func (s *Server) stopTracking(c *conn) {
	o := c.tracking
	if o == nil {
		return
	}
	t := &s.tracking
	for _, prefix := range o.prefixes {
		w := t.prefixes[prefix]
		if i := slices.Index(w.members, c); i >= 0 {
			w.members = slices.Delete(w.members, i, i+1)
			c.interested(-1, prefix)
		}
		if len(w.members) == 0 {
			delete(t.prefixes, prefix)
			t.countPrefix(-1, prefix)
		}
	}
	c.tracking = nil
	if t.clients--; t.clients == 0 {
		*t = tracking{}
	}
	s.hookEnv()
}
