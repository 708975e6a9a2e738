// Package revealed finds out which writes a reply shows. In quorum mode it waits until those are safe,
// which package commit decides. The reactor owns the Writes.
package revealed

import (
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Writes is when keys were last written. The zero value, for a server that is not in quorum mode,
// records nothing.
type Writes struct {
	keyspace *store.Keyspace
	// written is the ticket of the newest write to a key. The key's hash gives the index. If two keys
	// share one, a read may wait needlessly.
	written []commit.Ticket
	fresh   []uint32      // indexes in written of keys whose write is not in the stream yet
	many    bool          // many keys have changed at once, and that is not in the stream yet
	all     commit.Ticket // every read depends on the stream up to here: its end at the promotion, or after the last flush
	newest  commit.Ticket // the largest of all these
}

const (
	// buckets is far above the number of writes that are on their way to replicas.
	buckets = 1 << 16
	// libraries is where the libraries of functions have their place among the keys.
	libraries = 0
)

// Since begins to record at the end of the stream. Perhaps no other instance has the present data yet.
func Since(keyspace *store.Keyspace, end commit.Ticket) Writes {
	return Writes{keyspace: keyspace, written: make([]commit.Ticket, buckets), all: end, newest: end}
}

// Recording reports whether the server is in quorum mode.
func (q *Writes) Recording() bool { return q.written != nil }

// Newest is what a reply shows that depends on all keys.
func (q *Writes) Newest() commit.Ticket { return q.newest }

// Changed records a write to a key. Its effect enters the stream later.
func (q *Writes) Changed(key []byte) {
	if q.Recording() {
		q.fresh = append(q.fresh, uint32(q.keyspace.Hash(key)%buckets))
	}
}

// ChangedMany records a write to any number of keys.
func (q *Writes) ChangedMany() { q.many = q.Recording() }

// Wrote records what a writing command changes without touching a key: a library, or a consumer
// group, which WATCH must not see.
func (q *Writes) Wrote(class admit.Class, call *command.Call, refs *keys.Refs) {
	switch {
	case class&admit.ShowsLibraries != 0:
		q.fresh = append(q.fresh, libraries)
	case call.Spec.Categories&command.CatStream != 0:
		for _, ref := range refs.Of(call.Spec, call.Args) {
			q.Changed(call.Args[ref.Index])
		}
	}
}

// Unsettled reports whether changes wait for Settle.
func (q *Writes) Unsettled() bool { return len(q.fresh) > 0 || q.many }

// Settle gives those changes the end of the stream, which has their effects now.
func (q *Writes) Settle(end commit.Ticket) {
	if q.many {
		q.all = end
	}
	for _, bucket := range q.fresh {
		q.written[bucket] = end
	}
	q.newest, q.fresh, q.many = end, q.fresh[:0], false
}

// By returns the newest write that the reply to a call shows.
func (q *Writes) By(class admit.Class, call *command.Call, refs *keys.Refs) commit.Ticket {
	switch {
	case class&admit.ShowsLibraries != 0:
		return max(q.all, q.written[libraries])
	case call.Spec.Categories&command.CatScripting != 0:
		return 0 // each of a script's calls counts by itself
	}
	found := refs.Of(call.Spec, call.Args)
	if len(found) == 0 || readsOthers(call.Spec) {
		return q.newest // SCAN, DBSIZE and the like read all keys
	}
	seen := q.all
	for _, ref := range found {
		seen = max(seen, q.written[q.keyspace.Hash(call.Args[ref.Index])%buckets])
	}
	return seen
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
