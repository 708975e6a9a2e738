package export

import (
	"bytes"
	"strconv"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// elementBytes is how many bytes take about as long as a short element.
const elementBytes = 512

// emitLarge is the cut's Parts. It keeps the slot busy until the value is complete.
func (e *Export) emitLarge(db int, entry store.Entry) (more func(n int) (done bool)) {
	slot := slots.Of(entry.Key())
	if db != 0 || !e.moving[slot] || !dataset.Large(entry) {
		return nil
	}
	if e.busy[slot] == nil {
		e.busy[slot] = &busySlot{}
	}
	busy, pieces := e.busy[slot], e.pieces(entry)
	busy.values++
	return func(n int) bool {
		if !pieces(n) {
			return false
		}
		e.keys++
		if busy.values--; busy.values == 0 {
			e.seal()
			e.out = append(e.out, busy.effects...)
			e.held -= len(busy.effects)
			delete(e.busy, slot)
		}
		return true
	}
}

// pieces freezes a value, and returns a function that emits about n more of its elements.
func (e *Export) pieces(entry store.Entry) func(n int) (done bool) {
	x := &extension{key: bytes.Clone(entry.Key()), out: &e.out, held: &e.held}
	var more func(n int) bool
	switch entry.Type() {
	case store.TypeStream:
		return e.stream(entry)
	case store.TypeString:
		more = x.text(entry.StringBytes(nil))
	case store.TypeList:
		more = x.list(entry.Freeze(nil).List())
	case store.TypeSet:
		more = x.collection("SADD", entry, func(m store.Element) { x.add(m.Name) })
	case store.TypeSortedSet:
		more = x.collection("ZADD", entry, func(m store.Element) { x.add(resp.AppendDouble(x.number[:0], m.Score), m.Name) })
	case store.TypeHash:
		more = x.collection("HSET", entry, x.field)
	}
	at, volatile := entry.ExpireAt()
	return func(n int) bool {
		if !more(n) {
			return false
		}
		if x.flush(); volatile {
			e.Append([]byte("PEXPIREAT"), x.key, strconv.AppendInt(nil, at, 10))
		}
		return true
	}
}

// stream emits one command at a time. Ordinary ones could not make a deleted entry pending.
func (e *Export) stream(entry store.Entry) func(int) (done bool) {
	var enc rdb.Encoder
	next := dataset.StreamPieces(&enc, entry, accessOf(entry))
	return func(int) (done bool) {
		for enc.Buf = rdb.AppendHeader(emptied(enc.Buf)); !done && len(enc.Buf) < commandBytes; {
			done = next()
		}
		e.Append(rdb.Embed(rdb.ExtendCommand, enc.Buf)...)
		return done
	}
}

// An extension gathers elements into ordinary commands that add them to one key.
type extension struct {
	key  []byte
	out  *[]byte // gets the commands
	held *int    // counts what is gathered

	command string
	args    resp.Writer // behind the key
	count   int         // of args
	times   []byte      // commands that follow, for the TTLs of the fields in args
	size    int         // this one's share of held
	number  [32]byte    // scratch
}

func (x *extension) add(element ...[]byte) {
	for _, arg := range element {
		x.args.Bulk(arg)
	}
	x.count += len(element)
	if x.account(); x.count >= commandItems || x.size >= commandBytes {
		x.flush()
	}
}

func (x *extension) flush() {
	if x.count == 0 {
		return
	}
	w := resp.Writer{Buf: *x.out}
	w.Array(2 + x.count)
	w.BulkString(x.command)
	w.Bulk(x.key)
	*x.out = append(append(w.Buf, x.args.Buf...), x.times...)
	x.args.Buf, x.times, x.count = emptied(x.args.Buf), emptied(x.times), 0
	x.account()
}

func (x *extension) account() {
	size := len(x.args.Buf) + len(x.times)
	*x.held += size - x.size
	x.size = size
}

func (x *extension) text(rest []byte) func(int) bool {
	return func(int) bool {
		n := min(len(rest), commandBytes)
		*x.out = resp.AppendCommand(*x.out, []byte("APPEND"), x.key, rest[:n])
		rest = rest[n:]
		return len(rest) == 0
	}
}

func (x *extension) list(l store.List) func(n int) bool {
	x.command = "RPUSH"
	next := 0
	return func(n int) bool {
		for it := l.From(next); n > 0 && it.Valid(); it.Step() {
			element := it.Get(x.number[:0])
			x.add(element)
			next, n = next+1, n-1-len(element)/elementBytes
		}
		return next == l.Len()
	}
}

func (x *extension) collection(command string, entry store.Entry, add func(store.Element)) func(n int) bool {
	x.command = command
	frozen := entry.Freeze(add)
	weight := 1 + entry.Size()/frozen.Len()/elementBytes
	return func(n int) bool { return frozen.More(max(1, n/weight)) }
}

func (x *extension) field(f store.Element) {
	if f.ExpireAt != 0 {
		at := strconv.AppendInt(x.number[:0], f.ExpireAt, 10)
		x.times = resp.AppendCommand(x.times, []byte("HPEXPIREAT"), x.key, at, []byte("FIELDS"), []byte("1"), f.Name)
	}
	x.add(f.Name, f.Value)
}
