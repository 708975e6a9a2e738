package snapshot

import (
	"encoding/hex"
	"fmt"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// batch is a run of entries on its way from the parser to the reactor. The bytes of all
// of them are in one arena, so that a batch is two allocations.
type batch struct {
	arena []byte
	items []item
	lent  []byte // the value of the last item, if it is large: it stays in the reader's buffer
}

type item struct {
	kind     rdb.Kind // entry, a further part of it, a note about it, function, or how many keys to expect
	db       int
	keyEnd   int       // in the arena; the key begins where the previous item ended
	valueEnd int       // in the arena
	value    rdb.Value // without its bytes
	expireAt int64
	used     rdb.Access
}

// The reactor applies a batch in one turn of the loop, so its size bounds the turn.
const (
	batchItems = 1024
	batchBytes = 256 << 10
)

// batches is how many there are: one that is filled, one that is applied, and one between them.
const batches = 3

// keepArena is how large an arena may be that is used again. A larger one has held a large value.
const keepArena = 2 * batchBytes

// leastLent is the size from which on a value is not copied into a batch. The parser waits until it is applied,
// so that a load needs memory for one such value beside the data, and not for one in each batch.
const leastLent = 1 << 20

// leastEntry is how many bytes an entry takes in a file at least: its type, and the lengths of its
// key and value.
const leastEntry = 3

func (b *batch) full() bool {
	return len(b.items) >= batchItems || len(b.arena) >= batchBytes || b.lent != nil
}

func itemOf(rec *rdb.Record) item {
	return item{kind: rec.Kind, db: rec.DB, value: rec.Value, expireAt: rec.ExpireAt,
		used: rdb.Access{IdleSeconds: rec.IdleSeconds, Frequency: rec.Frequency}}
}

// isApplied reports whether an auxiliary field of this name is part of the data, which the position and the hash secret are not.
func isApplied(name []byte) bool { return dataset.IsNote(name) || string(name) == slots.LedgerField }

func (b *batch) add(rec *rdb.Record) {
	it := itemOf(rec)
	b.arena = append(b.arena, rec.Key...)
	it.keyEnd = len(b.arena)
	if len(rec.Value.Data) >= leastLent {
		b.lent = rec.Value.Data
	} else {
		b.arena = append(b.arena, rec.Value.Data...)
	}
	it.valueEnd = len(b.arena)
	it.value.Data = nil
	b.items = append(b.items, it)
}

// expect notes that a database will get so many keys.
func (b *batch) expect(db int, keys int64) {
	b.items = append(b.items, item{kind: rdb.KindResizeDB, db: db, keyEnd: len(b.arena), valueEnd: len(b.arena), value: rdb.Value{Count: keys}})
}

// empty makes room for other entries. It returns how many bytes it leaves to the garbage collector.
func (b *batch) empty() (garbage int) {
	b.items, b.arena = b.items[:0], b.arena[:0]
	if cap(b.arena) > keepArena {
		garbage, b.arena = cap(b.arena), nil
	}
	garbage, b.lent = garbage+cap(b.lent), nil
	return garbage
}

func (l *Load) apply(b *batch) {
	from := 0
	for i := range b.items {
		if i%store.PrefetchBatch == 0 {
			l.prefetch(b, i, from)
		}
		it := &b.items[i]
		key := b.arena[from:it.keyEnd]
		it.value.Data = b.arena[it.keyEnd:it.valueEnd]
		if b.lent != nil && i == len(b.items)-1 {
			it.value.Data = b.lent
		}
		from = it.valueEnd
		err := l.applyItem(it, key)
		it.value.Data = nil // the item is used again, and would keep a large buffer from the collector
		if err != nil {
			l.fail(err)
			return
		}
	}
}

// prefetch has the processor fetch the memory that the next entries need, from item i on, whose key
// begins at from.
func (l *Load) prefetch(b *batch, i, from int) {
	if b.items[i].db >= len(l.options.Into) {
		return
	}
	db := l.options.Into[b.items[i].db] // nearly always that of the others, too
	if !db.PrefetchPays() {
		return
	}
	var hashes [store.PrefetchBatch]store.Hash
	next := b.items[i:min(i+len(hashes), len(b.items))]
	for n := range next {
		hashes[n] = l.owner.Keyspace.Hash(b.arena[from:next[n].keyEnd])
		from = next[n].valueEnd
	}
	db.Prefetch(hashes[:len(next)])
}

func (l *Load) applyItem(it *item, key []byte) error {
	into := l.options.Into
	switch {
	case it.kind == rdb.KindResizeDB:
		if it.db < len(into) { // otherwise its first key is an error
			into[it.db].Expect(int(it.value.Count))
		}
		return nil
	case it.kind == rdb.KindFunction:
		if err := l.options.Library(it.value.Data); err != nil {
			return fmt.Errorf("load function library: %w", err)
		}
		return nil
	case it.kind == rdb.KindAux && string(key) == slots.LedgerField:
		l.Ledger = string(it.value.Data)
		_, err := slots.ParseLedger(l.Ledger)
		return err
	case it.kind == rdb.KindAux && string(key) == notedSecret:
		if secret, err := hex.DecodeString(string(it.value.Data)); err == nil && len(secret) == len(store.HashSecret{}) {
			l.owner.Keyspace.AdoptSecret(store.HashSecret(secret))
		}
		return nil // the data is whole without it
	case it.db >= len(into):
		return fmt.Errorf("load key %s into database %d: %w", rdb.KeyHint(key), it.db, noSuchDB(len(into)))
	case it.kind == rdb.KindEntry:
		return l.applyEntry(it, key)
	case it.kind == rdb.KindAux:
		return dataset.LoadNote(into[it.db], key, it.value.Data)
	case l.leftOut: // with the first part
		return nil
	}
	if err := l.loader.More(&it.value); err != nil {
		return fmt.Errorf("load key %s into database %d: %w", rdb.KeyHint(key), it.db, err)
	}
	if !it.value.More {
		l.setAccess(into[it.db], key)
	}
	return nil
}

// setAccess gives a key the use that the file has noted. It follows the last part, before which a list
// or a string has no key.
func (l *Load) setAccess(db *store.DB, key []byte) {
	if e, ok := db.Find(key); ok {
		e.SetAccess(l.options.Access(l.used))
	}
}

// applyEntry loads a value, or the first part of it.
func (l *Load) applyEntry(it *item, key []byte) error {
	db := l.options.Into[it.db]
	l.leftOut = true
	switch {
	case it.value.Empty():
		l.Empty++
		return nil
	case l.options.Expired != nil && it.expireAt != 0 && it.expireAt <= l.owner.Clock.UnixMilli:
		l.Expired++
		l.options.Expired(it.db, key)
		return nil
	}
	l.leftOut = false
	_, exists := db.Find(key)
	if exists && l.options.Replace {
		exists = !db.Delete(key)
	}
	err := errDuplicateKey
	if !exists {
		err = l.loader.Load(db, key, &it.value, it.expireAt)
	}
	if err != nil {
		return fmt.Errorf("load key %s into database %d: %w", rdb.KeyHint(key), it.db, err)
	}
	if l.used = it.used; !it.value.More {
		l.setAccess(db, key)
	}
	l.Keys++
	return nil
}
