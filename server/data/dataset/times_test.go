package dataset

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

var timedKey = []byte("timed")

// timedHash is a keyspace with one hash, whose field i expires at 1+i.
func timedHash(t *testing.T, fields int) *store.Keyspace {
	ks := store.New(store.Options{Databases: 1, Seed: 1})
	t.Cleanup(ks.Close)
	w := ks.DB(0).EditHash(timedKey)
	for i := range fields {
		w.Set(fieldName(i), nil)
		w.SetTime(fieldName(i), int64(1+i))
	}
	return ks
}

func fieldName(i int) []byte { return fmt.Append(nil, "field:", i) }

// discardingCut spells large values in parts, and keeps none of the bytes.
func discardingCut(t *testing.T, ks *store.Keyspace) *store.Cut {
	cut, err := ks.Cut(func(int, store.Entry) { t.Error("the hash is spelled as a whole") })
	if err != nil {
		t.Fatal(err)
	}
	enc := &rdb.Encoder{Full: 4096}
	enc.HandOver = func() { enc.Buf = enc.Buf[:0] }
	cut.Parts = func(_ int, e store.Entry) func(int) bool { return Begin(enc, e, rdb.NoAccess) }
	return cut
}

func liveHeap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// The names and times of all fields waited for the last field, which doubled the memory of a process.
func TestTheTimesOfAHashThatIsSavedAreNotHeldASecondTime(t *testing.T) {
	cut := discardingCut(t, timedHash(t, 200_000)) // the notes have 4 MB
	before := liveHeap()
	for !cut.Step(20_000) {
		if held := liveHeap() - before; held > 512<<10 {
			t.Fatalf("%d bytes are held", held)
		}
	}
}

func TestTheTimesThatAHashLosesWhileItIsSavedAreCounted(t *testing.T) {
	const fields = 10_000
	for name, end := range map[string]func(*store.Cut){
		"until the cut is complete": func(c *store.Cut) {
			for !c.Step(100) {
			}
		},
		"until the cut is aborted": (*store.Cut).Abort,
	} {
		t.Run(name, func(t *testing.T) {
			ks := timedHash(t, fields)
			cut := discardingCut(t, ks)
			w, lost := ks.DB(0).EditHash(timedKey), 0
			for i := 1; i < fields; i++ {
				w.Delete(fieldName(i))
				lost += len(fieldName(i)) + 9
			}
			if got := cut.Settled(); got < lost || got > lost+lost/10 {
				t.Errorf("%d bytes are counted for %d of names and times", got, lost)
			}
			if end(cut); cut.Settled() != 0 {
				t.Errorf("%d bytes are still counted", cut.Settled())
			}
		})
	}
}

// timedModel is what a hash must hold, with changes to both.
type timedModel struct {
	random *rand.Rand
	names  int
	times  int64 // new ones are below this
	fields map[string]timedValue
}

type timedValue struct {
	value string
	at    int64
}

func (m *timedModel) change(db *store.DB, op int) {
	name := fieldName(m.random.IntN(m.names))
	if name[len(name)-1] == '7' && m.random.IntN(50) == 0 {
		name = append(name, make([]byte, 3000)...)
	}
	w := db.EditHash(timedKey)
	was, there := m.fields[string(name)]
	value := strings.Repeat("v", m.random.IntN(3)*20)
	switch op {
	case 0:
		w.Set(name, []byte(value))
		m.fields[string(name)] = timedValue{value, 0}
	case 1:
		w.Update(name, []byte(value))
		m.fields[string(name)] = timedValue{value, was.at}
	case 2:
		w.Delete(name)
		delete(m.fields, string(name))
	default:
		if !there {
			w.Set(name, nil)
		}
		was.at = m.random.Int64N(m.times)
		w.SetTime(name, was.at)
		m.fields[string(name)] = was
	}
}

func TestAFileHasTheTimesOfTheMomentOfTheCutWhateverHappensToTheFields(t *testing.T) {
	for seed := range uint64(24) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			ks, loaded := store.New(store.Options{Databases: 1, Seed: seed + 1}), store.New(store.Options{Databases: 1, Seed: 99})
			defer ks.Close()
			defer loaded.Close()
			// With few different times the names decide the order.
			m := &timedModel{rand.New(rand.NewPCG(seed, 2)), 4000, []int64{3, 1000, store.MaxFieldTime / 2}[seed%3], map[string]timedValue{}}
			for range 12_000 {
				m.change(ks.DB(0), m.random.IntN(6))
			}
			want := maps.Clone(m.fields)
			w := &partsWriter{}
			cut, err := ks.Cut(w.emit)
			if err != nil {
				t.Fatal(err)
			}
			cut.Parts = w.parts
			m.names, m.times = m.names+500, 2*m.times
			for step := 0; !cut.Step(20); step++ {
				for range 1 << (seed % 4 * 2) {
					m.change(ks.DB(0), m.random.IntN(6))
					if seed%8 == 2 { // the hash shrinks, and compaction moves what is left
						m.change(ks.DB(0), 2)
						m.change(ks.DB(0), 2)
					}
				}
				if seed%5 == 0 && step == 10*int(seed) {
					ks.DB(0).Delete(timedKey)
					clear(m.fields)
				}
				ks.Step(100)
			}
			if err := load(loaded, w.file()); err != nil {
				t.Fatal(err)
			}
			checkTimedHash(t, "the file", loaded, want)
			checkTimedHash(t, "the keyspace", ks, m.fields)
			if w.begun != 1 || cut.Settled() != 0 {
				t.Errorf("%d values were spelled in parts, and %d bytes are still counted", w.begun, cut.Settled())
			}
			checkEmpties(t, ks)
		})
	}
}

func checkTimedHash(t *testing.T, what string, ks *store.Keyspace, want map[string]timedValue) {
	t.Helper()
	got := 0
	if e, ok := ks.DB(0).Find(timedKey); ok {
		e.Hash().EachWithTime(func(field, value []byte, at int64) bool {
			if its, ok := want[string(field)]; !ok || its != (timedValue{string(value), at}) {
				t.Fatalf("%s has %.20q as %q until %d, want %v", what, field, value, at, its)
			}
			got++
			return true
		})
	}
	if got != len(want) {
		t.Errorf("%s has %d fields, want %d", what, got, len(want))
	}
}
