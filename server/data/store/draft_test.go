package store

import (
	"bytes"
	"testing"
)

func TestAStringStaysWhereItWasReceived(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	db := k.DB(0)
	key := []byte("key")
	for _, size := range []int{LeastDraft, 100_000, 2 << 20, LeastDraft + 1, 100_000} {
		for _, expireAt := range []int64{0, 12345, 0} {
			want := bytes.Repeat([]byte{byte(size), byte(expireAt), 3}, size/3+1)[:size]
			d := k.Draft(len(key), size)
			if entries := k.Entries(); db.Len() == 0 && entries != 0 {
				t.Errorf("%d bytes that nobody has set yet count as data", entries)
			}
			copy(d, want)
			e := db.SetString(key, d, expireAt)
			k.DropDraft(d)
			got := e.StringBytes(nil)
			if &got[0] != &d[0] {
				t.Errorf("%d bytes were copied", size)
			}
			if at, _ := e.ExpireAt(); !bytes.Equal(got, want) || string(e.Key()) != "key" || at != expireAt {
				t.Errorf("%d bytes: the entry is not what was set", size)
			}
		}
	}
	if n := db.Len(); n != 1 {
		t.Errorf("%d keys", n)
	}
	db.Delete(key)
	work(k)
	if s := k.MemoryStats(); s.Entries != 0 || s.Reserved != s.Idle {
		t.Errorf("nothing is left, and yet there is %+v", s)
	}
}

func TestADraftThatNobodyTakesOverIsFreed(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	db := k.DB(0)
	d := k.Draft(len("key"), 50_000)
	copy(d, "value")
	// A key of another length does not fit in front of it.
	if e := db.SetString([]byte("longer key"), d, 0); string(e.StringBytes(nil)[:5]) != "value" {
		t.Error("the value was not copied")
	}
	k.DropDraft(d)
	db.Delete([]byte("longer key"))
	work(k)
	if s := k.MemoryStats(); s.Entries != 0 || s.Reserved != s.Idle {
		t.Errorf("nothing is left, and yet there is %+v", s)
	}
}

func TestCollectionsTakeADraftOverWhichOutlivesThem(t *testing.T) {
	key, field := []byte("key"), []byte("field")
	for name, kind := range map[string]struct {
		nameLen int
		put     func(db *DB, value []byte) (held []byte)
	}{
		"hash": {len(field), func(db *DB, value []byte) (held []byte) {
			w := db.EditHash(key)
			w.Set(field, value)
			w.Hash().Each(func(_, v []byte) bool { held = v; return true })
			return held
		}},
		"list": {Unnamed, func(db *DB, value []byte) []byte {
			db.ListPush(key, true, value)
			e, _ := db.Find(key)
			return e.List().End(true, nil)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			k := New(Options{Databases: 1})
			defer k.Close()
			db := k.DB(0)
			for _, size := range []int{LeastDraft, largeValue, 2 << 20} {
				want := bytes.Repeat([]byte("abcd"), size/4)
				d := k.Draft(kind.nameLen, size)
				copy(d, want)
				if held := kind.put(db, d); &held[0] != &d[0] {
					t.Errorf("%d bytes were copied", size)
				}
				if held := kind.put(db, d); &held[0] == &d[0] || !bytes.Equal(held, want) {
					t.Errorf("%d bytes were not copied the second time", size)
				}
				db.Delete(key)
				work(k)
				kind.put(db, make([]byte, size))
				if !bytes.Equal(d, want) {
					t.Errorf("%d bytes changed before the draft was dropped", size)
				}
				k.DropDraft(d)
			}
			db.Delete(key)
			work(k)
			if s := k.MemoryStats(); s.Entries != 0 || s.Reserved != s.Idle {
				t.Errorf("nothing is left, and yet there is %+v", s)
			}
		})
	}
}

func TestThereIsNoDraftWhenTheSystemRefusesTheMemory(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	before := k.MemoryStats().Reserved
	if d := k.Draft(Unnamed, 1<<60); d != nil { // no machine has so many addresses
		t.Fatalf("got a draft of %d bytes", len(d))
	}
	if after := k.MemoryStats().Reserved; after != before {
		t.Errorf("%d bytes are reserved, and %d were before", after, before)
	}
	k.DropDraft(k.Draft(Unnamed, 2<<20))
}
