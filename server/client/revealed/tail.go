package revealed

import (
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Tail finds the keys of the last writes in the AOF, for which a restarted primary had not heard from its replicas. All other keys can
// be read before a replica is back. A nil Tail knows of no such position, so every key may be unsafe.
type Tail struct {
	id      string // of the history in which safe is an offset
	safe    int64
	through int64 // the writes are known up to this offset
	db      int   // that the stream has selected there
	writes  Writes
	refs    keys.Refs
}

// TailBehind returns the Tail of a stream that was safe up to an offset in the history id, or nil for an offset of 0.
func TailBehind(id string, offset int64) *Tail {
	if offset == 0 {
		return nil
	}
	return &Tail{id: id, safe: offset, through: offset, writes: Since(0)}
}

// ContinuesAt reports whether the command that begins at an offset has to be passed to Add.
func (t *Tail) ContinuesAt(offset int64) bool {
	return t != nil && offset == t.through && len(t.writes.fresh) <= mostKeys
}

// Add takes a command of size bytes. spec is nil if the command is unknown, and db is the database that the replay has selected.
func (t *Tail) Add(spec *command.Spec, args [][]byte, size, db int) {
	if t.through == t.safe {
		t.db = db // later ones may lag, because a SELECT in a transaction waits for EXEC
	}
	t.through += int64(size)
	t.refs.Reset()
	switch {
	case spec == nil:
		t.writes.ChangedMany()
	case spec.Name == "select":
		selected, _ := resp.ParseInt(args[1]) // the replay fails if this is no number
		t.db = int(selected)
	case spec.Flags&command.Write == 0:
	case len(t.refs.Of(spec, args)) == 0 || readsOthers(spec):
		t.writes.ChangedMany()
	default:
		for _, ref := range t.refs.Of(spec, args) {
			t.writes.Changed(t.db, args[ref.Index])
		}
	}
}

// Resume is Since for a primary whose data has this history, and whose last write ends at the offset lastWrite.
func (t *Tail) Resume(history replication.History, lastWrite int64, end commit.Ticket) Writes {
	if t == nil || t.through < lastWrite || !history.Includes(t.id, min(t.safe, lastWrite)) {
		return Since(end)
	}
	if t.writes.Unsettled() {
		t.writes.Settle(end)
	}
	return t.writes
}
