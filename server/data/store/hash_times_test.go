package store

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
)

type timedField struct {
	value string
	at    int64
}

// timedHashes drives hashes whose fields have times beside maps that they must be
// indistinguishable from.
type timedHashes struct {
	t      *testing.T
	k      *Keyspace
	rng    *rand.Rand
	want   map[string]map[string]timedField
	cut    *Cut
	frozen map[string]map[string]timedField // what the cut has yet to emit
}

func (t *timedDict) blocks() int { return t.members.blocks() + t.times.blocks() }

func timesOf(e Entry) map[string]timedField {
	all := map[string]timedField{}
	e.Hash().Each(func(field, value []byte) bool {
		all[string(field)] = timedField{value: string(value)}
		return true
	})
	e.Hash().EachTime(func(field []byte, at int64) bool {
		all[string(field)] = timedField{all[string(field)].value, at}
		return true
	})
	return all
}

func (h *timedHashes) key() string { return []string{"a", "hash", "of a long name"}[h.rng.IntN(3)] }

func (h *timedHashes) step() {
	db, key := h.k.DB(0), h.key()
	field := fmt.Sprint("f", h.rng.IntN(30))
	if h.rng.IntN(5) == 0 {
		field = fmt.Sprint(h.rng.IntN(30))
	}
	at := int64(h.rng.IntN(20))
	was, there := h.want[key][field]
	w := db.EditHash([]byte(key))
	switch op := h.rng.IntN(100); {
	case op < 40:
		value := fmt.Sprint(h.rng.IntN(1 << h.rng.IntN(30)))
		if h.rng.IntN(100) == 0 {
			value = strings.Repeat("long", 20<<h.rng.IntN(8))
		}
		set, now := w.Set, timedField{value: value}
		if h.rng.IntN(2) == 0 {
			set, now.at = w.Update, was.at
		}
		if h.want[key] == nil {
			h.want[key] = map[string]timedField{}
		}
		h.want[key][field] = now
		if added := set([]byte(field), []byte(value)); added == there {
			h.t.Fatalf("set %s of %s: new: %v", field, key, added)
		}
	case op < 50:
		h.setTimes(&w, h.want[key], at)
	case op < 70:
		if found := w.SetTime([]byte(field), at); found != there {
			h.t.Fatalf("set the time of %s of %s: found: %v", field, key, found)
		}
		if there {
			h.want[key][field] = timedField{was.value, at}
		}
	case op < 90:
		if removed := w.Delete([]byte(field)); removed != there {
			h.t.Fatalf("delete %s of %s: %v", field, key, removed)
		}
		delete(h.want[key], field)
		if len(h.want[key]) == 0 {
			delete(h.want, key)
		}
	default:
		h.rare(op, key)
	}
}

// setTimes offers a time to several fields, some of them twice, and allows it for most.
func (h *timedHashes) setTimes(w *HashEdit, want map[string]timedField, at int64) {
	var fields [][]byte
	for range 8 {
		fields = append(fields, fmt.Append(nil, "f", h.rng.IntN(30)))
	}
	w.SetTimes(fields, at, func(i int, was int64, found bool) bool {
		f, there := want[string(fields[i])]
		if found != there || was != f.at {
			h.t.Fatalf("%s has the time %d, found: %v; want %v", fields[i], was, found, f)
		}
		allowed := h.rng.IntN(4) > 0
		if allowed && there {
			want[string(fields[i])] = timedField{f.value, at}
		}
		return allowed
	})
}

func (h *timedHashes) rare(op int, key string) {
	db, other := h.k.DB(0), h.key()
	switch op {
	case 90:
		if db.Copy([]byte(key), db, []byte(other)) && key != other {
			h.want[other] = maps.Clone(h.want[key])
		}
	case 91:
		if db.Rename([]byte(key), []byte(other)) && key != other {
			h.want[other] = h.want[key]
			delete(h.want, key)
		}
	case 92:
		db.SetExpire([]byte(key), 1)
	case 93:
		db.Persist([]byte(key))
	case 94:
		if h.rng.IntN(10) == 0 {
			db.SetString([]byte(key), []byte("no hash any more"), 0)
			db.Delete([]byte(key))
			delete(h.want, key)
		}
	case 95:
		if h.rng.IntN(30) == 0 {
			db.Clear()
			clear(h.want)
		}
	case 96, 97:
		h.k.Step(300)
	case 98:
		if h.cut == nil {
			h.frozen = map[string]map[string]timedField{}
			for key, fields := range h.want {
				h.frozen[key] = maps.Clone(fields)
			}
			h.cut, _ = h.k.Cut(func(_ int, e Entry) {
				if got := timesOf(e); !maps.Equal(got, h.frozen[string(e.Key())]) {
					h.t.Fatalf("the cut has %s as %v; want %v", e.Key(), got, h.frozen[string(e.Key())])
				}
				delete(h.frozen, string(e.Key()))
			})
		} else if h.cut.Step(1) {
			if h.cut = nil; len(h.frozen) > 0 {
				h.t.Fatalf("the cut left out %v", h.frozen)
			}
		}
	}
}

// check compares everything that can be asked at one moment.
func (h *timedHashes) check(now int64) {
	db, timed, next := h.k.DB(0), 0, int64(0)
	for key, want := range h.want {
		e, ok := db.Find([]byte(key))
		if !ok {
			h.t.Fatalf("%s is missing", key)
		}
		if got := timesOf(e); !maps.Equal(got, want) {
			h.t.Fatalf("%s is %v; want %v", key, got, want)
		}
		v, first, living := e.HashAt(now), int64(0), 0
		for field, f := range want {
			if f.at != 0 && (first == 0 || f.at < first) {
				first = f.at
			}
			over := f.at != 0 && f.at < now
			if !over {
				living++
			}
			value, ok := v.Get([]byte(field), nil)
			at, found := v.Time([]byte(field))
			if ok == over || v.Has([]byte(field)) == over || found == over || !over && (string(value) != f.value || at != f.at) {
				h.t.Fatalf("at %d, %s of %s is %q until %d, %v; want %v", now, field, key, value, at, ok, f)
			}
		}
		seen := 0
		v.Each(func([]byte, []byte) bool { seen++; return true })
		if v.Len() != living || seen != living || e.Expired(now) != (living == 0) && db.VolatileLen() == 0 {
			h.t.Fatalf("at %d, %s has %d fields, %d are seen, over: %v; want %d of %v", now, key, v.Len(), seen, e.Expired(now), living, want)
		}
		if living > 0 {
			if field, _ := v.Random(h.rng.Uint64()); !v.Has(field) {
				h.t.Fatalf("at %d, %q was drawn from %v", now, field, want)
			}
		}
		if first != 0 {
			timed++
			if next == 0 || first < next {
				next = first
			}
		}
	}
	if _, at, _ := db.NextTimed(); db.TimedLen() != timed || at != next {
		h.t.Fatalf("%d hashes have times, the next is %d; want %d and %d", db.TimedLen(), at, timed, next)
	}
}

func TestFieldsKeepTheirTimesWhateverHappensToTheirHash(t *testing.T) {
	for seed := range uint64(20) {
		k := New(Options{Databases: 1, Seed: seed + 1})
		if seed%2 == 0 {
			k.Limits.HashEntries = 16
		}
		h := &timedHashes{t: t, k: k, rng: rand.New(rand.NewPCG(seed, 1)), want: map[string]map[string]timedField{}}
		for range 5000 {
			h.step()
			h.check(int64(h.rng.IntN(22)))
		}
		if h.cut != nil {
			h.cut.Abort()
		}
		checkAccounts(t, k)
		k.DB(0).Clear()
		checkReleased(t, k)
		k.Close()
	}
}

// A hash has one field after the other expire, from the first time on.
func TestALargeHashListsItsFieldsByTime(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 1})
	defer k.Close()
	const fields = 20000
	w := k.DB(0).EditHash([]byte("h"))
	for i := range fields {
		field := fmt.Append(nil, i)
		w.Set(field, field)
		w.SetTime(field, int64(1+(i*7919)%fields))
	}
	e, _ := k.DB(0).Find([]byte("h"))
	last := int64(0)
	e.Hash().EachTime(func(_ []byte, at int64) bool {
		if at != last+1 {
			t.Fatalf("%d follows %d", at, last)
		}
		last = at
		return true
	})
	if n := e.HashAt(fields / 2).Len(); n != fields/2+1 || last != fields {
		t.Errorf("%d fields are left half way, the last time is %d", n, last)
	}
}

func TestAHashThatNeverHadATimeIsHeldAsEver(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 1})
	defer k.Close()
	w := k.DB(0).EditHash([]byte("h"))
	w.Set([]byte("field"), []byte("value"))
	w.SetTime([]byte("field"), 0)
	w.SetTime([]byte("missing"), 100)
	e, _ := k.DB(0).Find([]byte("h"))
	if e.Encoding() != EncodingListpack || k.DB(0).TimedLen() != 0 {
		t.Errorf("the hash is held as %v", e.Encoding())
	}
}

func TestMoreFieldsMayShareATimeThanThereAreSequenceNumbers(t *testing.T) {
	const fields = 1<<sequenceBits + 4464 // 70,000
	k := filled(t, 0)
	w := k.DB(0).EditHash(key(0))
	for i := range fields {
		w.Set(key(i), nil)
		w.SetTime(key(i), MaxFieldTime)
	}
	for i := range fields {
		if i%10 != 0 {
			w.Delete(key(i))
		}
	}
	for k.Step(1000) { // compaction moves the others
	}
	e, _ := k.DB(0).Find(key(0))
	got := timesOf(e)
	for i := 0; i < fields; i += 10 {
		if at := got[string(key(i))].at; at != MaxFieldTime || len(got) != fields/10 {
			t.Fatalf("field %d, one of %d, is listed at %d", i, len(got), at)
		}
	}
}
