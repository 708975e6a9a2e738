package server

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/store"
)

// Quorum mode: a client learns of a write only when enough replicas have it, so that no automatic
// failover can lose it. The server runs commands at once, and holds back only replies: to writes,
// and to reads of keys whose newest write too few replicas have. The replies of one connection
// stay in order, and do not delay other connections.

// quorum decides which replies wait. It does nothing without terms from the operator.
type quorum struct {
	on   bool
	held int64 // enough replicas have the stream up to here, so replies that depend on no more may leave

	// written is the end of the stream after the newest write to a key. The key's hash
	// gives the index. If two keys share one, a read may wait needlessly.
	written []int64
	fresh   []uint32 // indexes in written of keys whose write is not in the stream yet
	emptied bool     // a whole database has changed, and that change is not in the stream yet
	all     int64    // every read depends on the stream up to here, which was its end at the promotion, or after the last flush
	newest  int64    // the largest of all these

	began int64 // the end of the stream when the mode began

	refs    []command.KeyRef // reused
	waiting []*conn
	movedAt time.Duration // when held last grew, the first reply began to wait, or the replicas were excused
	excused bool          // a long command has begun this wait anew
	stuck   bool          // movedAt is too long ago: new writes are refused
}

const (
	// quorumSlots is far above the number of writes that are on their way to replicas.
	quorumSlots = 1 << 16
	// quorumLibraries is where the libraries of functions have their place among the keys.
	quorumLibraries = 0
	// quorumPatience is how many lease durations replies wait for silent replicas. By then a
	// cut-off primary has been replaced, and waiting clients must learn that something is wrong.
	quorumPatience = 4
)

const (
	errNoQuorum   command.ReplyError = "NOREPLICAS Too few replicas acknowledge writes, so this write was not executed. It can be tried again."
	errMayBeStale command.ReplyError = "MASTERDOWN Another instance may be the primary by now, and have newer data. Connect again to reach the primary."
)

// setSync makes the operator's terms for acknowledging writes effective.
func (s *Server) setSync(t link.SyncTerms) {
	q := &s.quorum
	s.repl.SetSync(t)
	on := t.Replicas > 0
	switch {
	case on && !q.on:
		// Perhaps no other instance has the present data yet.
		end := s.repl.LastChange()
		*q = quorum{on: true, written: make([]int64, quorumSlots), all: end, newest: end, began: end, held: s.repl.Held()}
		s.hookEnv()
		s.bufferLog()
	case !on && q.on:
		waiting := q.waiting
		*q = quorum{}
		s.hookEnv()
		s.bufferLog()
		for _, c := range waiting {
			c.flags &^= flagAwaitsQuorum
			s.wantWrite(c)
		}
	}
}

// endSync ends quorum mode when a role ends or begins. Clients that still wait get no
// answer.
func (s *Server) endSync() {
	s.giveUpWaiting()
	s.setSync(link.SyncTerms{})
}

func syncTerms(epoch uint64, t *instance.SyncTerms) link.SyncTerms {
	if t == nil || t.Replicas == 0 {
		return link.SyncTerms{Epoch: epoch}
	}
	return link.SyncTerms{Replicas: t.Replicas, Instances: t.Instances, Epoch: epoch}
}

// changed records a write to a key. Its effect enters the stream later.
func (q *quorum) changed(key store.Hash) { q.fresh = append(q.fresh, uint32(key%quorumSlots)) }

// seesAll is called for a reply that depends on all keys.
func (q *quorum) seesAll(c *conn) { c.seen = max(c.seen, q.newest) }

// settle sets the end of the stream as the offset of all changes so far.
func (q *quorum) settle(end int64) {
	if q.emptied {
		q.emptied, q.all, q.newest = false, end, end
	}
	if len(q.fresh) == 0 {
		return
	}
	for _, place := range q.fresh {
		q.written[place] = end
	}
	q.newest = end
	q.fresh = q.fresh[:0]
}

// settleChanges does that, except within a transaction or a script, whose effects are not in the stream yet.
func (s *Server) settleChanges() {
	if s.effects.depth == 0 {
		s.quorum.settle(s.repl.LastChange())
	}
}

// revealed returns up to where the stream has to be safe before c's replies leave. In quorum mode that includes what
// c has read, also for the log on disk: an election may rely on that log alone.
func (s *Server) revealed(c *conn) int64 {
	if !s.quorum.on {
		return c.writeOffset
	}
	// An offset above the last change belongs to an earlier history. Nobody syncs for the heartbeats behind that change.
	return min(max(c.seen, c.writeOffset), s.repl.LastChange())
}

// logHas reports whether the log on disk, if there is one, is known to be safe up to an offset.
func (s *Server) logHas(offset int64) bool { return s.aof.log == nil || offset <= s.aof.safe }

// noteSeen records how much of the stream the client has seen. It is called after every command,
// also within transactions and scripts, because the reply of the whole depends on all of them.
func (s *Server) noteSeen(spec *command.Spec, args [][]byte) {
	q, c := &s.quorum, s.executing.client
	if spec.Flags&command.Write != 0 && spec.Categories&command.CatStream != 0 {
		// What changes a consumer group does not touch the key: WATCH must not see it.
		q.refs = spec.AppendKeyRefs(q.refs[:0], args)
		for _, ref := range q.refs {
			q.changed(s.keyspace.Hash(args[ref.Index]))
		}
	}
	libraries := showsLibraries(spec)
	if libraries && spec.Flags&command.Write != 0 {
		q.changed(quorumLibraries)
	}
	s.settleChanges()
	if c == nil || !libraries && spec.Flags&(command.ReadOnly|command.Write) == 0 {
		return
	}
	s.hasWritten(c) // a replaced primary must not show old data, either
	if q.newest <= q.held && s.logHas(q.newest) || c.writeOffset >= q.newest {
		return // all writes are safe; or the reply waits for all writes anyway
	}
	if libraries {
		c.seen = max(c.seen, q.all, q.written[quorumLibraries])
	}
	if spec.Categories&command.CatScripting != 0 {
		return // noteSeen is called for each command of a script
	}
	q.refs = spec.AppendKeyRefs(q.refs[:0], args)
	seen := q.all
	if len(q.refs) == 0 {
		seen = q.newest // SCAN, DBSIZE and the like read all keys
	}
	for _, ref := range q.refs {
		seen = max(seen, q.written[s.keyspace.Hash(args[ref.Index])%quorumSlots])
	}
	if readsOthers(spec) {
		seen = q.newest
	}
	c.seen = max(c.seen, seen)
}

// showsLibraries reports whether the reply to a command depends on the libraries of functions.
func showsLibraries(spec *command.Spec) bool {
	if spec.Categories&command.CatScripting == 0 {
		return false
	}
	return spec.Name == "fcall" || spec.Name == "fcall_ro" || spec.Parent() != nil && spec.Parent().Name == "function"
}

// readsOthers reports whether a command may read keys that are not among its arguments, as SORT
// does with GET.
func readsOthers(spec *command.Spec) bool {
	for i := range spec.KeySpecs {
		if k := &spec.KeySpecs[i]; k.Find.How == command.FindUnknown || k.Flags&command.KeyIncomplete != 0 {
			return true
		}
	}
	return false
}

// awaitsQuorum reports whether c's replies have to wait for replicas. It sends those that need
// not wait.
func (s *Server) awaitsQuorum(c *conn) bool {
	q := &s.quorum
	need := s.revealed(c)
	if need <= q.held || c.has(flagReplica) {
		return false
	}
	s.sendSafeReplies(c, need)
	if c.mark.offset <= q.held {
		s.waitForDisk(c) // the oldest replies wait for nothing else
	}
	if !c.has(flagAwaitsQuorum) {
		q.beginWait(s.clock.Mono)
		c.flags |= flagAwaitsQuorum
		q.waiting = append(q.waiting, c)
		s.expectAck(len(q.waiting))
	}
	s.ignoreRoom(c)
	return true
}

// beginWait starts the time that replicas have for an answer, unless a reply waits already.
func (q *quorum) beginWait(now time.Duration) {
	if len(q.waiting) == 0 {
		q.movedAt, q.excused = now, false
	}
}

// settleQuorum sends the replies whose writes enough replicas have by now.
func (s *Server) settleQuorum() {
	q := &s.quorum
	q.settle(s.repl.LastChange())
	if !s.managed.machine.ActingPrimary() {
		// Replicas no longer acknowledge to this server. It cannot know whether the next
		// primary has its last writes, so it answers nothing.
		s.giveUpWaiting()
		return
	}
	if now, lease := s.clock.Mono, s.repl.Lease(); now-s.reactor.TurnBegan() >= lease && now-q.movedAt >= quorumPatience*lease && !q.excused {
		// During a long command it is the server that does not listen. That excuses the replicas only once: the
		// server reads between two such commands, and a series of them must not keep clients waiting for ever.
		q.movedAt, q.excused = now, true
	}
	held := s.repl.Held()
	if held == q.held {
		return
	}
	q.held, q.movedAt, q.excused = held, s.clock.Mono, false
	if q.stuck && held >= q.newest {
		q.stuck = false
		s.log.Noticef("Enough replicas acknowledge writes again")
		s.statusChanged()
	}
	left := q.waiting[:0]
	for _, c := range q.waiting {
		if c.mark.offset > held && !c.has(flagClosed) {
			left = append(left, c)
			continue
		}
		c.flags &^= flagAwaitsQuorum
		s.hasWritten(c) // the lease may have ended since it was checked
		s.wantWrite(c)
	}
	clear(q.waiting[len(left):])
	q.waiting = left
}

// giveUpWaiting closes the connections whose replies wait, because nobody knows whether their
// writes survive.
func (s *Server) giveUpWaiting() {
	q := &s.quorum
	for _, c := range q.waiting {
		c.flags &^= flagAwaitsQuorum
		if !c.has(flagClosed) {
			c.flags |= flagCloseNow
			s.wantWrite(c)
		}
	}
	clear(q.waiting)
	q.waiting = q.waiting[:0]
}

// watchQuorum is called once a second. When replicas have been silent for too long, it ends the
// waits, and makes the server refuse new writes instead of executing them.
func (s *Server) watchQuorum() {
	q := &s.quorum
	patience := quorumPatience * s.repl.Lease()
	if !q.on || len(q.waiting) == 0 && !s.surge.unheld || s.clock.Mono-q.movedAt < patience {
		return
	}
	if !q.stuck {
		q.stuck = true
		s.log.Warningf("Fewer than %d replicas have acknowledged the last writes for %v: %d connections are closed, since nobody knows whether these writes will last, and new ones are refused",
			s.repl.Sync().Replicas, patience, len(q.waiting))
		s.publish() // whoever is sent away finds the reason in the status
	}
	s.giveUpWaiting()
}

// mayBeStale reports whether another primary may have newer data. Only quorum mode promises that
// no read returns old data, so only there does a primary without a lease refuse reads.
func (s *Server) mayBeStale() bool {
	return s.quorum.on && !s.managed.machine.MayReply(s.leaseTime())
}
