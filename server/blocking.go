package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/blocked"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// keyWait is a command that waits for keys. Package blocked says when to try it again.
type keyWait struct {
	c        *conn
	spec     *command.Spec
	args     [][]byte // copies
	timedOut func(*command.Call)
	spent    time.Duration  // executing it so far
	sent     int            // bytes of the request
	retry    *reactor.Timer // nil unless there is a time to look again

	// These are part of the struct, so that most waits need only one allocation.
	blocking blocking
	places   blocked.Wait
}

// awaitKeys parks c with the command that has just called Block.
func (s *Server) awaitKeys(c *conn, call *command.Call, spec *command.Spec, took time.Duration) {
	if c.blocked != nil {
		c.blocked.keys.spent += took // and keeps its places and its deadline
		s.retryAt(c.blocked.keys, call.Waiting.Retry)
		return
	}
	w := &keyWait{c: c, spec: spec, timedOut: call.Waiting.TimedOut, spent: took, sent: call.RequestBytes}
	args := call.Args
	if call.Waiting.Args != nil {
		args = call.Waiting.Args
	}
	w.args = keepArgs(args)
	kept := keptBytes(w.args) + s.observers.Blocked.Join(&w.places, w, c.db, call.Waiting)
	var t *reactor.Timer
	if at := call.Waiting.Deadline; at != 0 {
		wait := milliseconds(at - s.clock.UnixMilli)
		t = s.reactor.After(wait, func() { s.unblock(c, unblockTimeout) })
	}
	w.blocking = blocking{kind: "keys", timer: t, keys: w, bytes: kept, unblock: func(why unblockReason) { s.keyWaitEnded(w, why) }}
	s.block(c, &w.blocking)
	s.retryAt(w, call.Waiting.Retry)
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
		s.observers.Blocked.SignalKeysOf(&w.places)
		s.serveReady()
	})
}

// serveReady retries the waits for keys that have changed. It does nothing while a command is being
// executed, such as a slow script during which other clients are answered: it may change the key again.
func (s *Server) serveReady() {
	if s.observers.Blocked.Due() && s.executing.client == nil && s.scripts.run == nil && !s.loader.Loading() && !s.stopped {
		s.beginNow()
		s.observers.Blocked.Serve()
	}
}

// Retry implements blocked.Client.
func (w *keyWait) Retry() (tried bool) {
	c, s := w.c, w.c.server
	if c.has(flagCloseNow | flagCloseAfterReply) {
		return false // the server is ending, and what the command removes would be lost
	}
	inv := s.executing.call
	switch v := s.verdict(inv, admit.Unblocked, c, w.spec, w.args); v.Action {
	case admit.Run:
		if s.clientSizes.tight { // the replies of the clients before were large
			s.buffers.MapEarly(&c.out)
		}
		hadRoom := cap(c.out.Buf)
		s.run(c, inv, v, w.spec, w.args, w.sent)
		s.delivered(c, hadRoom)
	case admit.Wait:
		return false
	case admit.Proxy, admit.Disconnect:
		s.unblock(c, unblockDemoted)
	default:
		why := s.refused(inv, admit.Unblocked, c, w.spec, w.args, v.Reason)
		s.served(w)
		s.reject(c, w.spec, v.Action, why)
	}
	return true
}

func (w *keyWait) leave() {
	w.retry.Stop()
	w.c.server.observers.Blocked.Remove(&w.places)
}

// dismissal is where the command goes after a change of role.
func (w *keyWait) dismissal() admit.Action {
	c, s := w.c, w.c.server
	return admit.Dismiss(admit.Command{Entry: admit.Unblocked, Class: s.classes[w.spec.ID()], Flags: w.spec.Flags,
		Session: c.standing() | flagIf(s.passable(c), admit.Portable)}, s.state()).Action
}

// served ends a wait whose command writes the reply itself.
func (s *Server) served(w *keyWait) {
	w.leave()
	s.unblocked(w.c)
}

// keyWaitEnded ends a wait from outside.
func (s *Server) keyWaitEnded(w *keyWait, why unblockReason) {
	w.leave()
	if why == unblockClosed {
		return
	}
	c := w.c
	before := len(c.out.Buf)
	call := s.newInvocation() // another client's command may have ended the wait
	call.Spec = w.spec
	s.prepare(c, call, w.args, c.db, w.sent)
	switch why {
	case unblockTimeout:
		w.timedOut(&call.Call)
	case unblockError:
		call.Fail(unblockedByCommand)
	case unblockDemoted:
		where := w.dismissal()
		if where == admit.Proxy {
			s.passOn(c, w.args)
			return
		}
		if where == admit.Redirect {
			call.Fail(s.explain(w.spec, admit.AtPrimary))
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
	c.cachingUsed(w.spec)
}

// dismissKeyWaits ends all waits for keys because of a change of role. Clients that will soon
// learn the address of the next primary stay until then. Clients that only read stay if they have
// asked for a replica's data by READONLY. With readersStay, all of them do: a replica that only changes
// its primary still has the keys that they wait for.
func (s *Server) dismissKeyWaits(readersStay bool) {
	stay := false
	for _, waiting := range s.observers.Blocked.Clients() {
		w := waiting.(*keyWait)
		switch c := w.c; {
		case w.spec.Flags&command.Write == 0 && (readersStay || c.has(flagReadonly)):
		case w.dismissal() == admit.Wait:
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
