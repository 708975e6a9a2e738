package dataset

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// TestALargeValueIsSpelledInPartsAsItWas walks a cut in small steps over large values
// while everything changes, these values most of all: what comes out is the data of the
// moment of the cut.
func TestALargeValueIsSpelledInPartsAsItWas(t *testing.T) {
	for seed := range uint64(6) {
		dialect := []rdb.Dialect{rdb.Common, rdb.ForRedis, rdb.ForValkey}[seed%3]
		t.Run(fmt.Sprintf("seed %d, dialect %d", seed, dialect), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			ks, loaded := store.New(store.Options{Databases: 2, Seed: 1}), store.New(store.Options{Databases: 2, Seed: 2})
			defer ks.Close()
			defer loaded.Close()
			for i := range 60_000 {
				c := changer{ks.DB(i % 2), random, i}
				c.add(c.name())
			}
			want := describe(ks)
			w := &partsWriter{}
			w.enc.Dialect = dialect
			cut, err := ks.Cut(w.emit)
			if err != nil {
				t.Fatal(err)
			}
			cut.Parts = w.parts
			for i := 60_000; !cut.Step(50); i++ {
				for range 1 + seed*4 {
					c := changer{ks.DB(random.IntN(2)), random, i}
					c.change(c.name())
				}
				disturb(ks, random, i, seed)
			}
			for ks.Step(1_000_000) {
			}
			if err := load(loaded, w.file()); err != nil {
				t.Fatal(err)
			}
			got := describe(loaded)
			for key, value := range want {
				if got[key] != value {
					t.Errorf("%s: the file holds %.300s, want %.300s", key, got[key], value)
				}
			}
			if len(got) != len(want) {
				t.Errorf("the file holds %d keys, want %d", len(got), len(want))
			}
			if w.begun < 5 {
				t.Errorf("%d values were spelled in parts", w.begun)
			}
			checkEmpties(t, ks)
		})
	}
}

// A write that comes during a snapshot must not have to wait until its collection is out,
// which took 250 ms for a sorted set of three million members.
func TestAWriteToALargeValueSpellsOnlyWhatItChanges(t *testing.T) {
	for _, key := range []string{"hash", "set", "zset", "list", "xstream"} {
		t.Run(key, func(t *testing.T) {
			ks := store.New(store.Options{Databases: 1, Seed: 1})
			defer ks.Close()
			random := rand.New(rand.NewPCG(1, 1))
			const elements = 50_000
			for i := range elements {
				changer{ks.DB(0), random, i}.add([]byte(key + "0"))
			}
			enc, whole := &rdb.Encoder{}, &partsWriter{}
			cut, err := ks.Cut(whole.emit)
			if err != nil {
				t.Fatal(err)
			}
			cut.Parts = func(_ int, e store.Entry) func(int) bool { return Begin(enc, e, rdb.NoAccess) }
			changer{ks.DB(0), random, elements}.change([]byte(key + "0"))
			changer{ks.DB(0), random, elements + 1}.change([]byte(key + "0"))
			if early := len(enc.Buf); early == 0 || early > 1000 || whole.begun != 0 || len(whole.enc.Buf) != 0 {
				t.Errorf("two changes had %d bytes spelled, and %d as a whole", early, len(whole.enc.Buf))
			}
			for i := range 100 {
				changer{ks.DB(0), random, 2*elements + i}.add([]byte(key + "0"))
			}
			if named := key != "list" && key != "xstream"; named != (cut.Settled() > 0) {
				t.Errorf("%d bytes are counted for the names of new elements", cut.Settled())
			}
			for !cut.Step(1000) {
			}
			if cut.Settled() != 0 {
				t.Errorf("%d bytes are still counted for names", cut.Settled())
			}
			if len(enc.Buf) < 5*elements {
				t.Errorf("only %d bytes were spelled in all", len(enc.Buf))
			}
		})
	}
}

// checkEmpties checks that nothing is held any more for a cut that has ended.
func checkEmpties(t *testing.T, ks *store.Keyspace) {
	t.Helper()
	ks.FlushAll()
	for ks.Step(1_000_000) {
	}
	if m := ks.MemoryStats(); m.Entries != 0 {
		t.Errorf("%d bytes are still held after a flush", m.Entries)
	}
}

func TestACutThatIsAbortedHoldsNoLargeValue(t *testing.T) {
	ks := store.New(store.Options{Databases: 2, Seed: 1})
	defer ks.Close()
	random := rand.New(rand.NewPCG(1, 1))
	for i := range 60_000 {
		c := changer{ks.DB(i % 2), random, i}
		c.add(c.name())
	}
	w := &partsWriter{}
	for range 3 {
		cut, err := ks.Cut(w.emit)
		if err != nil {
			t.Fatal(err)
		}
		cut.Parts = w.parts
		for i := 60_000; i < 62_000; i++ {
			c := changer{ks.DB(i % 2), random, i}
			c.change(c.name())
		}
		cut.Step(500)
		cut.Abort()
	}
	if w.begun < 15 {
		t.Errorf("%d values were begun", w.begun)
	}
	checkEmpties(t, ks)
}

// describe says of every key what a snapshot has to keep.
func describe(ks *store.Keyspace) map[string]string {
	all := map[string]string{}
	for i := range ks.Databases() {
		ks.DB(i).Each(func(e store.Entry) bool {
			at, _ := e.ExpireAt()
			text := fmt.Sprintf("%v, expires at %d", OfValue(e), at)
			switch e.Type() {
			case store.TypeHash:
				times := uint64(0)
				e.Hash().EachTime(func(field []byte, at int64) bool {
					times += crc64.Checksum(fmt.Append(field, at), crc64.MakeTable(crc64.ECMA))
					return true
				})
				text += fmt.Sprintf(", times %x", times)
			case store.TypeStream: // the digest does not look at groups
				text += fmt.Sprintf(", payload %x", sha256.Sum256(Dump(&rdb.Encoder{}, e)))
			}
			all[fmt.Sprintf("%d/%s", i, e.Key())] = text
			return true
		})
	}
	return all
}

// disturb does now and then to a whole key what leaves its value without one.
func disturb(ks *store.Keyspace, random *rand.Rand, i int, seed uint64) {
	switch random.IntN(300) {
	case 0:
		ks.DB(0).Delete(fmt.Appendf(nil, "hash%d", random.IntN(2)))
	case 1:
		ks.DB(1).Rename([]byte("zset0"), []byte("zset1"))
	case 2:
		ks.DB(1).SetExpire([]byte("list1"), int64(i+1))
	case 3:
		ks.DB(0).Copy([]byte("xstream0"), ks.DB(1), []byte("xstream1"))
	case 4:
		ks.DB(0).SetString([]byte("list0"), []byte("no list any more"), 0)
	case 5:
		if seed == 3 {
			ks.FlushAll()
		}
	}
	ks.Step(100)
}

// changer changes the value at a key, whose name says of which type it is.
type changer struct {
	db     *store.DB
	random *rand.Rand
	i      int // of the change
}

func (c changer) name() []byte {
	name := []string{"hash", "set", "zset", "list", "xstream", "string"}[c.random.IntN(6)]
	if name == "string" {
		return fmt.Appendf(nil, "string%d", c.random.IntN(600))
	}
	return fmt.Appendf(nil, "%s%d", name, c.random.IntN(2))
}

func (c changer) element(i int) []byte { return fmt.Appendf(nil, "element:%d", i) }

// some is an element that has probably been added.
func (c changer) some() []byte { return c.element(c.random.IntN(c.i + 1)) }

func (c changer) add(key []byte) {
	p := c.element(c.i)
	switch string(key[:2]) {
	case "ha":
		w := c.db.EditHash(key)
		w.Set(p, p[8:])
		if c.i%5 == 0 && key[4] == '1' {
			w.SetTime(p, int64(c.i+1))
		}
	case "se":
		w := c.db.EditSet(key)
		w.Add(p)
	case "zs":
		w := c.db.EditSortedSet(key)
		w.Add(p, float64(c.i%100), 0)
	case "li":
		c.db.ListPush(key, c.i%2 == 0, bytes.Repeat(p, 20))
	case "xs":
		s := c.stream(key)
		id := store.StreamID{Ms: uint64(c.i + 1)}
		if s.LastID.Less(id) {
			s.Append(id, [][]byte{[]byte("field"), bytes.Repeat(p, 3)})
		}
		if g := s.Group([]byte("g")); c.i%3 == 0 {
			g.Deliver(id, g.Consumers()[c.i%2], int64(c.i), 1)
		}
	default:
		c.db.SetString(key, p, 0)
	}
}

func (c changer) stream(key []byte) *store.Stream {
	if e, ok := c.db.Find(key); ok {
		return c.db.EditStream(e)
	}
	s := c.db.CreateStream(key, 0)
	g := s.AddGroup([]byte("g"), store.StreamID{}, 0)
	g.AddConsumer([]byte("a"), 1)
	g.AddConsumer([]byte("b"), 1)
	return s
}

// change does anything that can be done to a value of the type.
func (c changer) change(key []byte) {
	if e, ok := c.db.Find(key); !ok || c.random.IntN(3) == 0 || key[0] == 'l' && e.Type() != store.TypeList {
		if !ok || key[0] != 'l' || e.Type() == store.TypeList {
			c.add(key)
		}
		return
	}
	p := c.some()
	switch string(key[:2]) {
	case "ha":
		w := c.db.EditHash(key)
		switch c.random.IntN(4) {
		case 0:
			w.Set(p, bytes.Repeat(p, c.random.IntN(5)))
		case 1:
			w.Update(p, []byte("kept its time"))
		case 2:
			w.SetTime(p, int64(c.random.IntN(2)*c.i))
		case 3:
			w.Delete(p)
		}
	case "se":
		w := c.db.EditSet(key)
		w.Remove(p)
		if c.random.IntN(2) == 0 {
			w.Add(p)
		}
	case "zs":
		c.changeSortedSet(key, p)
	case "li":
		c.changeList(key)
	case "xs":
		c.changeStream(key)
	}
}

func (c changer) changeSortedSet(key, p []byte) {
	w := c.db.EditSortedSet(key)
	switch c.random.IntN(4) {
	case 0, 1:
		w.Add(p, float64(c.random.IntN(100))+0.5, 0)
	case 2:
		w.Remove(p)
	case 3:
		n := w.SortedSet().Len()
		w.RemoveRange(c.random.IntN(n), 1)
	}
}

func (c changer) changeList(key []byte) {
	e, _ := c.db.Find(key)
	n := e.List().Len()
	i := c.random.IntN(n)
	switch c.random.IntN(7) {
	case 0:
		c.db.ListPop(key, e, true, 1+c.random.IntN(3))
	case 1:
		c.db.ListPop(key, e, false, 1+c.random.IntN(3))
	case 2, 3:
		c.db.ListSet(key, i, fmt.Appendf(nil, "set:%d", c.i))
	case 4:
		c.db.ListInsert(key, i%2 == 0, elementAt(e, i), bytes.Repeat([]byte("inserted"), c.random.IntN(2000)))
	case 5:
		c.db.ListRemove(key, 1-i%3, elementAt(e, i))
	case 6:
		c.db.ListTrim(key, e, c.random.IntN(3), n-1-c.random.IntN(3))
	}
}

func elementAt(e store.Entry, i int) []byte {
	it := e.List().From(i)
	return bytes.Clone(it.Get(nil))
}

func (c changer) changeStream(key []byte) {
	s := c.stream(key)
	g, id := s.Group([]byte("g")), store.StreamID{Ms: uint64(c.random.IntN(c.i + 1))}
	switch c.random.IntN(5) {
	case 0:
		s.Delete(id)
	case 1:
		s.Trim(store.StreamTrim{MaxLength: s.Length - 2})
	case 2:
		g.Acknowledge(id)
	case 3:
		if pending, _, ok := g.NextPending(id); ok {
			g.Delivery(pending).Count++
			g.Deliver(pending, g.Consumers()[c.random.IntN(2)], int64(c.i), 7)
		}
	case 4:
		g.LastID, g.Consumers()[0].Seen = id, int64(c.i)
	}
}

// partsWriter does with a cut what a server does.
type partsWriter struct {
	enc   rdb.Encoder
	begun int
}

func (w *partsWriter) emit(db int, e store.Entry) {
	enc := rdb.Encoder{Dialect: w.enc.Dialect}
	Encode(&enc, e, rdb.NoAccess)
	w.add(db, enc.Buf)
}

func (w *partsWriter) add(db int, entry []byte) {
	w.enc.Buf = append(rdb.AppendSelectDB(w.enc.Buf, db, 0, 0), entry...)
}

func (w *partsWriter) parts(db int, e store.Entry) func(n int) bool {
	if !Large(e) {
		return nil
	}
	w.begun++
	enc := &rdb.Encoder{Dialect: w.enc.Dialect}
	more := Begin(enc, e, rdb.NoAccess)
	return func(n int) bool {
		done := more(n)
		if done {
			w.add(db, enc.Buf)
		}
		return done
	}
}

func (w *partsWriter) file() []byte {
	file := append(w.enc.Dialect.AppendHeader(nil), w.enc.Buf...)
	return rdb.AppendEOF(file, rdb.Checksum(0, file))
}

func load(ks *store.Keyspace, file []byte) error {
	var l Loader
	for r := rdb.NewReader(bytes.NewReader(file)); ; {
		rec, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case rec.Kind == rdb.KindEntry:
			if _, exists := ks.DB(rec.DB).Find(rec.Key); exists {
				return fmt.Errorf("%q is there twice", rec.Key)
			}
			err = l.Load(ks.DB(rec.DB), rec.Key, &rec.Value, rec.ExpireAt)
		case rec.Kind == rdb.KindMore:
			err = l.More(&rec.Value)
		case rec.Kind == rdb.KindAux && IsNote(rec.Key):
			err = LoadNote(ks.DB(rec.DB), rec.Key, rec.Value.Data)
		}
		if err != nil {
			return fmt.Errorf("%q: %w", rec.Key, err)
		}
	}
}
