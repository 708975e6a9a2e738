// Package revealed finds out which writes a reply shows. In quorum mode it waits until those are safe,
// which package commit decides. The reactor owns the Writes.
package revealed

import (
	"hash/maphash"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Writes is when keys were last written. The zero value, for a server that is not in quorum mode,
// records nothing.
type Writes struct {
	seed maphash.Seed
	// New writes go to young. When all writes in old are safe, young takes its place. So no write is removed by itself.
	young, old generation

	fresh  []place       // of keys whose write is not in the stream yet
	many   bool          // many keys have changed at once, and that is not in the stream yet
	all    commit.Ticket // every read depends on the stream up to here: its end at the promotion, or after the last flush
	newest commit.Ticket // the largest of all these
}

// place is a hash of a key and its database. It has 64 bits, so that in practice no read waits for another key.
type place uint64

// generation has the newest write to each key during a part of the stream.
type generation struct {
	written map[place]commit.Ticket
	newest  commit.Ticket
}

const (
	// usualKeys is from how many keys on a generation ends. Such a map stays in the processor's cache.
	usualKeys = 512
	// mostKeys bounds a generation to about 5 MiB. Beyond that, all reads wait for its writes.
	mostKeys = 1 << 17
	// libraries is where the libraries of functions have their place among the keys.
	libraries place = 0
)

// Since begins to record at the end of the stream. Perhaps no other instance has the present data yet.
func Since(end commit.Ticket) Writes {
	return Writes{seed: maphash.MakeSeed(), young: newGeneration(), old: newGeneration(), all: end, newest: end}
}

func newGeneration() generation { return generation{written: map[place]commit.Ticket{}} }

func (q *Writes) placeOf(db int, key []byte) place {
	return place(maphash.Bytes(q.seed, key)) + place(db)
}

func (q *Writes) lastWrite(p place) commit.Ticket {
	if t, found := q.young.written[p]; found {
		return t
	}
	return q.old.written[p]
}

// Forget frees the memory of writes that are safe.
func (q *Writes) Forget(isSafe func(commit.Ticket) bool) {
	if len(q.young.written) < usualKeys || !isSafe(q.old.newest) {
		return
	}
	q.old, q.young = q.young, q.old
	if len(q.young.written) > 4*usualKeys {
		q.young = newGeneration() // a map never shrinks
	}
	clear(q.young.written)
}

// Recording reports whether the server is in quorum mode.
func (q *Writes) Recording() bool { return q.young.written != nil }

// Newest is what a reply shows that depends on all keys.
func (q *Writes) Newest() commit.Ticket { return q.newest }

// Changed records a write to a key. Its effect enters the stream later.
func (q *Writes) Changed(db int, key []byte) {
	if q.Recording() {
		q.fresh = append(q.fresh, q.placeOf(db, key))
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
			q.Changed(call.DBIndex, call.Args[ref.Index])
		}
	}
}

// Unsettled reports whether changes wait for Settle.
func (q *Writes) Unsettled() bool { return len(q.fresh) > 0 || q.many }

// Settle gives those changes the end of the stream, which has their effects now.
func (q *Writes) Settle(end commit.Ticket) {
	if q.many || len(q.young.written)+len(q.fresh) > mostKeys {
		q.all, q.young, q.old, q.fresh = end, newGeneration(), newGeneration(), nil
	}
	for _, p := range q.fresh {
		q.young.written[p] = end
	}
	q.young.newest, q.newest, q.fresh, q.many = end, end, q.fresh[:0], false
}

// By returns the newest write that the reply to a call shows.
func (q *Writes) By(class admit.Class, call *command.Call, refs *keys.Refs) commit.Ticket {
	switch {
	case class&admit.ShowsLibraries != 0:
		return max(q.all, q.lastWrite(libraries))
	case call.Spec.Categories&command.CatScripting != 0:
		return 0 // each of a script's calls counts by itself
	}
	found := refs.Of(call.Spec, call.Args)
	if len(found) == 0 || readsOthers(call.Spec) {
		return q.newest // SCAN, DBSIZE and the like read all keys
	}
	seen := q.all
	for _, ref := range found {
		seen = max(seen, q.lastWrite(q.placeOf(call.DBIndex, call.Args[ref.Index])))
	}
	return seen
}

// readsOthers reports whether a command may read keys that are not among its arguments, as SORT
// does with GET, or keys of another database.
func readsOthers(spec *command.Spec) bool {
	if spec.Name == "move" || spec.Name == "copy" {
		return true
	}
	for i := range spec.KeySpecs {
		if k := &spec.KeySpecs[i]; k.Find.How == command.FindUnknown || k.Flags&command.KeyIncomplete != 0 {
			return true
		}
	}
	return false
}
