// Package export turns the keys of some slots, and their later changes, into commands that rebuild them on another
// server. The target executes these as a primary's stream, and passes them on as they are. Each leaves sound
// values behind, so the target can make a snapshot between any two.
//
// One rule gives the order: an effect follows the whole values that its keys had at the cut. No earlier effect has
// named a key that is yet to be emitted, so values may overtake effects. Effects therefore go out during the walk,
// and wait only while a large value of their slot is under way.
//
// The goroutine that owns the keyspace owns an Export. The package knows neither sockets nor clocks.
package export

import (
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// A command ends with the key or element that takes it to one of these. The target needs some 0.2 ms for it.
const (
	commandBytes = 64 << 10
	commandItems = 1024
)

// keptBytes is how large an empty buffer may stay.
const keptBytes = 4 << 20

// Export is the source's side of one move.
type Export struct {
	db     *store.DB
	table  *command.Table
	moving [slots.Count]bool
	cut    *store.Cut // nil: the walk is over
	keys   int64

	out      []byte // whole commands
	consumed int    // of out

	batch   rdb.Encoder // a file of small keys, without its end
	batched int         // keys in it
	behind  []byte      // effects that follow the batch; empty while that is

	busy map[slots.Slot]*busySlot
	held int // bytes of their effects, and of the unfinished commands of large values

	refs []command.KeyRef // reused
}

// A busySlot has large values under way.
type busySlot struct {
	values  int
	effects []byte
}

// Begin makes the cut of database 0, which is the only one of a shard. The error is store.ErrCutActive.
func Begin(ks *store.Keyspace, table *command.Table, moving slots.Set) (*Export, error) {
	e := &Export{db: ks.DB(0), table: table, busy: map[slots.Slot]*busySlot{}}
	cut, err := ks.Cut(e.emit)
	if err != nil {
		return nil, err
	}
	e.cut, cut.Parts = cut, e.emitLarge
	for slot := range moving.Each() {
		e.moving[slot] = true
	}
	return e, nil
}

// Step walks over about so many keys, or elements of a large one. Once it reports true the cut is released, and
// Output has everything.
func (e *Export) Step(entries int) (walked bool) {
	if e.cut != nil && e.cut.Step(entries) {
		e.cut = nil
		e.seal()
	}
	return e.cut == nil
}

// Output returns the bytes that are ready. They end with a whole command, and are valid until the Export or the
// keyspace is next changed.
func (e *Export) Output() []byte { return e.out[e.consumed:] }

// Consume drops the first n bytes of Output.
func (e *Export) Consume(n int) {
	e.consumed += n
	if rest := e.Output(); len(rest) == 0 {
		e.out, e.consumed = emptied(e.out), 0
	} else if len(rest) < e.consumed { // so that fewer bytes are moved than are sent
		e.out, e.consumed = append(e.out[:0], rest...), 0
	}
}

// Append adds a command of the caller's to Output.
func (e *Export) Append(args ...[]byte) { e.out = resp.AppendCommand(e.out, args...) }

// Buffered is how many bytes wait, Output included. An element of a collection is not divided, so one Step can add as
// much as the largest has. Deleted collections that the cut still needs are in store.Keyspace.Withheld instead.
func (e *Export) Buffered() int {
	n := len(e.Output()) + len(e.batch.Buf) + len(e.behind) + e.held
	if e.cut != nil {
		n += e.cut.Kept() + e.cut.Settled()
	}
	return n
}

// Keys is how many keys of the cut have been emitted whole.
func (e *Export) Keys() int64 { return e.keys }

// Abort releases the cut and the buffers. Nothing is exported any more.
func (e *Export) Abort() {
	if e.cut != nil {
		e.cut.Abort()
	}
	*e = Export{table: e.table, keys: e.keys}
}

func (e *Export) emit(db int, entry store.Entry) {
	if db != 0 || !e.moving[slots.Of(entry.Key())] {
		return
	}
	if e.batched == 0 {
		e.batch.Buf = rdb.AppendHeader(e.batch.Buf)
	}
	dataset.Encode(&e.batch, entry, accessOf(entry))
	e.keys++
	if e.batched++; e.batched == commandItems || len(e.batch.Buf) >= commandBytes {
		e.seal()
		e.cut.Enough()
	}
}

func accessOf(entry store.Entry) rdb.Access {
	return rdb.Access{IdleSeconds: int64(entry.Access()), Frequency: -1}
}

// seal moves the batch, and the effects behind it, to Output.
func (e *Export) seal() {
	if e.batched == 0 {
		return
	}
	e.Append(rdb.Embed(rdb.KeysCommand, e.batch.Buf)...)
	e.out = append(e.out, e.behind...)
	e.batch.Buf, e.batched, e.behind = emptied(e.batch.Buf), 0, emptied(e.behind)
}

func emptied(buf []byte) []byte {
	if cap(buf) > keptBytes {
		return nil
	}
	return buf[:0]
}
