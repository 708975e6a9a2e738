package server

import (
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/store"
)

// In quorum mode the reply to a read waits until the writes that it reveals are safe. This file finds out
// which those are; package commit decides when they are safe.

// keyWrites is when keys were last written. It is empty unless the server is in quorum mode.
type keyWrites struct {
	// written is the ticket of the newest write to a key. The key's hash gives the index. If two keys
	// share one, a read may wait needlessly.
	written []commit.Ticket
	fresh   []uint32      // indexes in written of keys whose write is not in the stream yet
	emptied bool          // a whole database has changed, and that change is not in the stream yet
	all     commit.Ticket // every read depends on the stream up to here, which was its end at the promotion, or after the last flush
	newest  commit.Ticket // the largest of all these

	refs []command.KeyRef // reused
}

const (
	// quorumSlots is far above the number of writes that are on their way to replicas.
	quorumSlots = 1 << 16
	// quorumLibraries is where the libraries of functions have their place among the keys.
	quorumLibraries = 0
)

const (
	errNoQuorum   command.ReplyError = "NOREPLICAS Too few replicas acknowledge writes, so this write was not executed. It can be tried again."
	errMayBeStale command.ReplyError = "MASTERDOWN Another instance may be the primary by now, and have newer data. Connect again to reach the primary."
)

// QuorumChanged implements commit.Host.
func (h linkHost) QuorumChanged() {
	s := h.s
	if s.keyWrites = (keyWrites{}); s.core.Quorum() {
		end := s.core.LastChange() // perhaps no other instance has the present data yet
		s.keyWrites = keyWrites{written: make([]commit.Ticket, quorumSlots), all: end, newest: end}
	}
	s.hookEnv()
}

func (q *keyWrites) tracked() bool { return q.written != nil }

// changed records a write to a key. Its effect enters the stream later.
func (q *keyWrites) changed(key store.Hash) { q.fresh = append(q.fresh, uint32(key%quorumSlots)) }

// seesAll is called for a reply that depends on all keys.
func (q *keyWrites) seesAll(c *conn) { c.session.Seen = max(c.session.Seen, q.newest) }

// settle sets the end of the stream as the ticket of all changes so far.
func (q *keyWrites) settle(end commit.Ticket) {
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
	if q := &s.keyWrites; (len(q.fresh) > 0 || q.emptied) && s.effects.depth == 0 {
		q.settle(s.core.LastChange())
	}
}

// noteSeen records how much of the stream the client has seen. It is called after every command,
// also within transactions and scripts, because the reply of the whole depends on all of them.
func (s *Server) noteSeen(spec *command.Spec, args [][]byte) {
	q, c := &s.keyWrites, s.executing.client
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
	if c.session.Wrote >= q.newest || s.core.Settled(q.newest) {
		return // the reply waits for all writes anyway, or they are safe
	}
	if libraries {
		c.session.Seen = max(c.session.Seen, q.all, q.written[quorumLibraries])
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
	c.session.Seen = max(c.session.Seen, seen)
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

// mayBeStale reports whether another primary may have newer data. Only quorum mode promises that
// no read returns old data, so only there does a primary without a lease refuse reads.
func (s *Server) mayBeStale() bool {
	return s.core.Quorum() && !s.managed.machine.MayReply(s.leaseTime())
}
