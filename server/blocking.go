package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/reactor"
)

// Clients that wait for keys (command.Call.Block).
//
// A command that makes a key ready calls Env.Ready, which records the key if a
// client waits for it. When the command has ended, with its transaction or script,
// serveReady runs the blocked commands again, in the order in which they began to
// wait. Keys that these make ready come afterwards. So no client sees a transaction
// half done, and no client overtakes another.

// keyWaits knows which client waits for which key.
type keyWaits struct {
	queues   map[watchedKey]*waitQueue // of keys that clients wait for; never empty
	room     mapRoom                   // of queues
	ready    []*waitQueue              // keys that have changed since serveReady last checked them
	gone     int                       // waits that end also when a key vanishes
	goneKeys int                       // keys for which there is such a wait
	putOff   bool                      // a queue may be put off
	timed    int                       // waits with a deadline
	busy     bool                      // serveReady is running
}

// waitQueue holds the waits for one key, in the order in which they began.
type waitQueue struct {
	key         watchedKey
	first, last *waitPlace
	count       int
	gone        int  // how many of them end also when the key vanishes
	ready       bool // is in keyWaits.ready
	putOff      bool // the key has changed while one of its waits could not run
}

// waitPlace is a wait's place in the queue of one of its keys.
type waitPlace struct {
	wait       *keyWait
	queue      *waitQueue
	prev, next *waitPlace
}

// keyWait is a blocked command.
type keyWait struct {
	c      *conn
	spec   *command.Spec
	args   [][]byte // copies
	wait   command.Wait
	places []waitPlace    // one for each key
	spent  time.Duration  // executing it so far
	sent   int            // bytes of the request
	retry  *reactor.Timer // nil unless there is a time to look again

	// These are part of the struct, so that most waits need only one allocation.
	blocking blocking
	place    [1]waitPlace
}

// awaitKeys parks c with the command that has just called Block.
func (s *Server) awaitKeys(c *conn, call *command.Call, spec *command.Spec, took time.Duration) {
	if c.blocked != nil {
		c.blocked.keys.spent += took // and keeps its places and its deadline
		s.retryAt(c.blocked.keys, call.Waiting.Retry)
		return
	}
	w := &keyWait{c: c, spec: spec, wait: *call.Waiting, spent: took, sent: call.RequestBytes}
	args := call.Args
	if w.wait.Args != nil {
		args = w.wait.Args
	}
	w.args = keepArgs(args)
	s.waits.join(w, c.db)
	kept := keptBytes(w.args) + argumentBytes(w.wait.Keys) + len(w.places)*interestOverhead
	w.wait.Keys, w.wait.Args = nil, nil // they alias what was just executed
	var t *reactor.Timer
	if at := w.wait.Deadline; at != 0 {
		s.waits.timed++
		wait := milliseconds(at - s.clock.UnixMilli)
		t = s.reactor.After(wait, func() { s.unblock(c, unblockTimeout) })
	}
	w.blocking = blocking{kind: "keys", timer: t, keys: w, bytes: kept, unblock: func(why unblockReason) { s.keyWaitEnded(w, why) }}
	s.block(c, &w.blocking)
	s.hookEnv()
	s.retryAt(w, w.wait.Retry)
}

// retryAt checks a wait's keys again at a time in Unix milliseconds, 0 for never. Some waits can
// end then although no key has changed.
func (s *Server) retryAt(w *keyWait, at int64) {
	w.retry.Stop()
	if at == 0 {
		return
	}
	wait := milliseconds(max(at-s.clock.UnixMilli, 1))
	w.retry = s.reactor.After(wait, func() {
		for i := range w.places {
			s.waits.note(w.places[i].queue)
		}
		s.serveReady()
	})
}

func (k *keyWaits) join(w *keyWait, db int) {
	if k.queues == nil {
		k.queues = map[watchedKey]*waitQueue{}
	}
	w.places = w.place[:0]
	if n := len(w.wait.Keys); n > 1 {
		w.places = make([]waitPlace, 0, n) // never grows: queues point into it
	}
	for _, key := range w.wait.Keys {
		id := watchedKey{db, string(key)}
		q := k.queues[id]
		if q == nil {
			q = &waitQueue{key: id}
			k.queues[id] = q
		}
		if q.last != nil && q.last.wait == w {
			continue // the key was named twice
		}
		w.places = append(w.places, waitPlace{wait: w, queue: q, prev: q.last})
		p := &w.places[len(w.places)-1]
		if q.last != nil {
			q.last.next = p
		} else {
			q.first = p
		}
		q.last = p
		q.count++
		if w.wait.Gone {
			if q.gone++; q.gone == 1 {
				k.goneKeys++
			}
		}
	}
	if w.wait.Gone {
		k.gone++
	}
}

func (k *keyWaits) leave(w *keyWait) {
	w.retry.Stop()
	for i := range w.places {
		p := &w.places[i]
		q := p.queue
		if p.prev != nil {
			p.prev.next = p.next
		} else {
			q.first = p.next
		}
		if p.next != nil {
			p.next.prev = p.prev
		} else {
			q.last = p.prev
		}
		q.count--
		if w.wait.Gone {
			if q.gone--; q.gone == 0 {
				k.goneKeys--
			}
		}
		if q.count == 0 {
			k.queues = without(k.queues, q.key, &k.room)
		}
	}
	if w.wait.Gone {
		k.gone--
	}
	if w.wait.Deadline != 0 {
		k.timed--
	}
}

// signal records that a key has changed in a way that may end waits for it.
func (k *keyWaits) signal(db int, key []byte) {
	if q := k.queues[watchedKey{db, string(key)}]; q != nil {
		k.note(q)
	}
}

func (k *keyWaits) note(q *waitQueue) {
	if !q.ready {
		q.ready = true
		k.ready = append(k.ready, q)
	}
}

// changed is called for every change of a key, including its deletion.
func (k *keyWaits) changed(db int, key []byte) {
	if k.gone == 0 {
		return
	}
	if q := k.queues[watchedKey{db, string(key)}]; q != nil && q.gone > 0 {
		k.note(q)
	}
}

// signalAll does the same for all keys of a database, or of all databases when db
// is negative, because their values may have changed.
func (k *keyWaits) signalAll(db int) {
	for id, q := range k.queues {
		if db < 0 || id.db == db {
			k.note(q)
		}
	}
}

// signalPutOff signals the keys again that have changed while commands were held back. It leaves the others
// alone: a wait that ran again might be refused, although nothing has happened to its key.
func (k *keyWaits) signalPutOff() {
	if !k.putOff {
		return
	}
	k.putOff = false
	for _, q := range k.queues {
		if q.putOff {
			k.note(q)
		}
	}
}

// serveReady retries the waits for keys that have changed, until no more keys
// change. It does nothing while a command is being executed, such as a slow script
// during which other clients are answered.
func (s *Server) serveReady() {
	k := &s.waits
	if len(k.ready) == 0 || k.busy || s.executing.client != nil || s.loading || s.stopped {
		return
	}
	k.busy = true
	s.beginNow()
	for i := 0; i < len(k.ready); i++ {
		q := k.ready[i]
		k.ready[i] = nil
		q.ready, q.putOff = false, false
		s.serveQueue(q)
	}
	k.ready = k.ready[:0]
	k.busy = false
}

// serveQueue goes through a queue once. During that, only served waits leave it, each in its
// turn.
func (s *Server) serveQueue(q *waitQueue) {
	var next *waitPlace
	for p := q.first; p != nil; p = next {
		next = p.next
		e, found := s.keyspace.DB(q.key.db).Find([]byte(q.key.key))
		if found && e.Expired(s.clock.UnixMilli) {
			found = false
			if s.expiresItself() {
				s.expire(s.keyspace.DB(q.key.db), []byte(q.key.key))
			}
		}
		if !found && q.gone == 0 {
			return // taken by those before
		}
		if w := p.wait; (w.wait.Gone || found && e.Type() == w.wait.Type) && !s.tryAgain(w) {
			q.putOff, s.waits.putOff = true, true
		}
	}
}

// tryAgain runs a blocked command again. The command passes the gates again, because the client
// may no longer be allowed to run it. The result is false if it has to be tried later.
func (s *Server) tryAgain(w *keyWait) (tried bool) {
	c := w.c
	switch {
	case c.has(flagCloseNow | flagCloseAfterReply):
		return false // the server is ending, and what the command removes would be lost
	case s.writesHeld() && s.mustPause(c, w.spec, w.args):
		return false // unpauseClients signals again
	}
	if refusal := s.gate(c, w.spec, w.args); refusal != "" {
		switch {
		case s.redirectSoon(c, w):
			return false
		case (refusal == errLeaseOver || refusal == errMayBeStale) && s.core.AwaitsLease():
			return false // endDoubt signals again
		case s.refusedForGood(refusal):
			s.unblock(c, unblockDemoted)
		default:
			s.served(w)
			s.reject(c, w.spec, refusal)
		}
		return true
	}
	s.run(c, s.executing.call, w.spec, w.args, w.sent)
	return true
}

// served ends a wait whose command writes the reply itself.
func (s *Server) served(w *keyWait) {
	s.waits.leave(w)
	s.unblocked(w.c)
	s.hookEnv()
}

// keyWaitEnded ends a wait from outside.
func (s *Server) keyWaitEnded(w *keyWait, why unblockReason) {
	s.waits.leave(w)
	s.hookEnv()
	if why == unblockClosed {
		return
	}
	c := w.c
	if why == unblockDemoted && w.spec.Flags&command.Write != 0 {
		if _, known := s.successor(c); known {
			s.passOn(c, w.args)
			return
		}
	}
	before := len(c.out.Buf)
	call := &command.Call{Env: &s.env, Spec: w.spec} // another client's command may have ended the wait
	s.prepare(c, call, w.spec, w.args, c.db, w.sent)
	switch why {
	case unblockTimeout:
		w.wait.TimedOut(call)
	case unblockError:
		call.Fail(unblockedByCommand)
	case unblockDemoted:
		if c.has(flagRedirect) && s.repl.Follows() {
			call.Fail(s.redirectReply())
			break
		}
		// The client came for the primary, and finds it by connecting again. That is all it needs to know in a
		// cluster: workers of Celery and rq would take an error for a fault, and end.
		if s.managed.machine == nil {
			call.Fail(unblockedByDemote)
		}
		s.closeAfterReply(c)
	}
	s.account(c, call, w.spec, w.spent, before)
	s.sendReply(c, before)
	if c.tracking != nil {
		c.cachingUsed(w.spec)
	}
}

// dismissKeyWaits ends all waits for keys because of a change of role. Clients that will soon
// learn the address of the next primary stay until then. Clients that only read stay if they have
// asked for a replica's data by READONLY. With readersStay, all of them do: a replica that only changes
// its primary still has the keys that they wait for.
func (s *Server) dismissKeyWaits(readersStay bool) {
	var all []*conn
	for _, q := range s.waits.queues {
		for p := q.first; p != nil; p = p.next {
			all = append(all, p.wait.c)
		}
	}
	stay := false
	for _, c := range all {
		switch {
		case c.blocked == nil || c.blocked.keys == nil: // it waited for two keys
		case c.blocked.keys.spec.Flags&command.Write == 0 && (readersStay || c.has(flagReadonly)):
		case s.redirectSoon(c, c.blocked.keys):
			stay = true
		default:
			s.unblock(c, unblockDemoted)
		}
	}
	if stay {
		s.reactor.After(commit.HandoverPatience, func() {
			if s.leaderless() {
				s.dismissKeyWaits(readersStay)
			}
		})
	}
}

// redirectSoon reports whether this server is handing over, or has just done so, and can pass c on to the
// next primary in a moment, or send it there if it understands redirects.
func (s *Server) redirectSoon(c *conn, w *keyWait) bool {
	if later, _ := s.successor(c); later && w.spec.Flags&command.Write != 0 {
		return true
	}
	return c.has(flagRedirect) && s.redirects(c, w.spec, w.args) == redirectLater
}
