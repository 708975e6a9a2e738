package snapshot

import (
	"fmt"
	"hash/maphash"
	"io"
	"math"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Sift reads a damaged snapshot again, and has Salvage leave out what can be read, but not loaded: a key for the
// second time, a damaged value, or one with an element twice. A block of zeros reads as many of them. It returns how
// many keys that are. Unlike Examine, it needs memory for each key and for the largest collection.
func (c *Contents) Sift(file io.Reader) (refused int64, err error) {
	scratch := store.New(store.Options{Databases: 1})
	defer scratch.Close()
	t := trial{scratch: scratch, seen: map[trialKey]bool{}, seed: maphash.MakeSeed()}
	defer t.loader.Abandon()
	var entry int64 // where the last one begins
	var flaw error  // of the last record
	r := rdb.NewReader(file)
	r.CutLongStrings()
	r.SkipFlaws(func(err error) { flaw = err })
	for ; r.Consumed() < c.whole; flaw = nil {
		before := max(r.Consumed(), magicAndVersion)
		rec, err := r.Next()
		if err != nil {
			return 0, fmt.Errorf("read the damaged snapshot again: %w", err)
		}
		if rec.Kind == rdb.KindEntry {
			entry = before
		}
		switch {
		case flaw != nil:
			t.loader.Abandon()
			t.err = flaw
		case rec.Kind == rdb.KindEntry:
			t.begin(&rec)
		case rec.Kind == rdb.KindMore:
			t.more(&rec)
		default:
			if rec.Kind == rdb.KindAux && dataset.IsNote(rec.Key) && !t.takesNote(&rec) {
				c.leaveOut(span{before, r.Consumed()})
			}
			continue
		}
		if t.err != nil && !rec.Value.More {
			c.leaveOut(span{entry, r.Consumed()})
			refused++
		}
	}
	c.Keys -= refused
	return refused, nil
}

// leaveOut joins spans that touch, because zeros make one for every three bytes.
func (c *Contents) leaveOut(s span) {
	if n := len(c.leftOut); n > 0 && c.leftOut[n-1].to == s.from {
		c.leftOut[n-1].to = s.to
		return
	}
	c.leftOut = append(c.leftOut, s)
}

// trial loads one value after the other as a start would, and keeps only the last.
type trial struct {
	scratch *store.Keyspace
	loader  dataset.Loader
	seen    map[trialKey]bool
	seed    maphash.Seed

	key     []byte // of the last value
	skipped bool   // it is not loaded: a start passes over it, or cannot refuse it
	err     error  // why a start refuses it
}

// trialKey stands for a key, whose name may be long.
type trialKey struct {
	db   int
	name uint64
}

func (t *trial) begin(rec *rdb.Record) {
	db := t.scratch.DB(0)
	db.Delete(t.key)
	t.scratch.Reclaim(math.MaxInt)
	t.key, t.skipped, t.err = append(t.key[:0], rec.Key...), rec.Value.Empty(), nil
	switch key := (trialKey{rec.DB, maphash.Bytes(t.seed, rec.Key)}); {
	case t.skipped:
	case t.seen[key]:
		t.err = errDuplicateKey
	case rec.Value.Type == rdb.TypeString:
		// Any bytes make a string, and a few bytes of a file can stand for 512 MiB of them.
		t.seen[key], t.skipped = true, true
	default:
		t.err = t.loader.Load(db, rec.Key, &rec.Value, rec.ExpireAt)
		t.seen[key] = t.err == nil
	}
}

func (t *trial) more(rec *rdb.Record) {
	if !t.skipped && t.err == nil {
		t.err = t.loader.More(&rec.Value)
	}
}

func (t *trial) takesNote(rec *rdb.Record) bool {
	return t.err == nil && dataset.LoadNote(t.scratch.DB(0), rec.Key, rec.Value.Data) == nil
}
