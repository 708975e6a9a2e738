package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/store"
)

func (s *Server) cmdWatch(call *command.Call) {
	c := call.Session.(*conn)
	if c.has(flagMulti) {
		call.Fail(errWatchInMulti)
		return
	}
	if !c.has(flagDirtyCAS) { // the transaction has already failed
		for _, key := range call.Args[1:] {
			s.watch.add(s, c, c.db, key)
		}
	}
	call.Out.OK()
}

func (s *Server) cmdUnwatch(call *command.Call) {
	c := call.Session.(*conn)
	s.unwatchAll(c)
	c.flags &^= flagDirtyCAS
	call.Out.OK()
}

// watchTable knows which client watches which key. Commands consult it only while it is
// not empty.
type watchTable struct {
	byKey   map[watchedKey][]*watch
	room    mapRoom // of byKey
	clients int     // that watch any
}

type watchedKey struct {
	db  int
	key string
}

// watch is one client's interest in one key.
type watch struct {
	watchedKey
	c       *conn
	at      int  // among the watches of the key; -1: no longer, because it has failed the transaction
	expired bool // the key had already expired when the client watched it
}

func (w *watchTable) add(s *Server, c *conn, db int, key []byte) {
	if w.byKey == nil {
		w.byKey = map[watchedKey][]*watch{}
	}
	k := watchedKey{db, string(key)}
	others := w.byKey[k]
	shorter := others // a watch that exists is on both lists
	if len(c.watches) < len(others) {
		shorter = c.watches
	}
	if slices.ContainsFunc(shorter, func(old *watch) bool { return old.c == c && old.watchedKey == k }) {
		return
	}
	added := &watch{k, c, len(others), expired(s.keyspace.DB(db), key, s.clock.UnixMilli)}
	w.byKey[k], c.watches = append(others, added), append(c.watches, added)
	c.interested(1, k.key)
	if len(c.watches) == 1 {
		w.clients++
		s.hookEnv()
	}
}

// remove takes a watch off the list of its key.
func (w *watchTable) remove(gone *watch) {
	if gone.at < 0 {
		return
	}
	all := w.byKey[gone.watchedKey]
	last := len(all) - 1
	if last == 0 {
		w.byKey = without(w.byKey, gone.watchedKey, &w.room)
		return
	}
	all[last].at = gone.at
	all[gone.at], all[last] = all[last], nil
	w.byKey[gone.watchedKey] = all[:last]
}

func expired(db *store.DB, key []byte, now int64) bool {
	e, ok := db.Find(key)
	return ok && e.Expired(now)
}

// anyExpired reports whether a key that c watches has expired since.
func (w *watchTable) anyExpired(s *Server, c *conn) bool {
	for _, k := range c.watches {
		if !k.expired && expired(s.keyspace.DB(k.db), []byte(k.key), s.clock.UnixMilli) {
			return true
		}
	}
	return false
}

func (s *Server) unwatchAll(c *conn) {
	if len(c.watches) == 0 {
		return
	}
	for _, w := range c.watches {
		c.interested(-1, w.key)
		s.watch.remove(w)
	}
	c.watches = nil
	s.watch.clients--
	s.hookEnv()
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
func (w *watchTable) change(k watchedKey, what change) {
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
			watch.c.flags |= flagDirtyCAS
			w.remove(watch) // otherwise each further write would visit all who have lost already
			watch.at = -1
		}
	}
}
