package store

import (
	"bytes"
	"testing"
)

// TestWhatIsLentStaysAsItIs: whatever happens to the key of a string that is on its way to a
// client, the client gets what it has asked for.
func TestWhatIsLentStaysAsItIs(t *testing.T) {
	key, other := []byte("key"), []byte("other key")
	for _, size := range []int{LeastLoan, 100_000, 3 << 20} {
		value := bytes.Repeat([]byte("old value "), size/10+1)[:size]
		changed := bytes.Repeat([]byte("NEW"), size/3+1)[:size]
		for name, change := range map[string]func(k *Keyspace, db *DB){
			"nothing":     func(k *Keyspace, db *DB) {},
			"overwritten": func(k *Keyspace, db *DB) { db.SetString(key, changed, 0) },
			"set to a number": func(k *Keyspace, db *DB) {
				db.SetInt(key, 1, 0)
				db.SetString(other, changed, 0)
			},
			"deleted": func(k *Keyspace, db *DB) {
				db.Delete(key)
				db.SetString(other, changed, 0)
			},
			"changed in part": func(k *Keyspace, db *DB) {
				if _, err := db.SetRange(key, 5, []byte("NEW")); err != nil {
					t.Fatal(err)
				}
				if e, _ := db.Find(key); string(e.StringBytes(nil)[:10]) != "old vNEWe " {
					t.Errorf("the key has %q", e.StringBytes(nil)[:10])
				}
			},
			"appended to and changed": func(k *Keyspace, db *DB) {
				for range 3 {
					if _, err := db.Append(key, changed); err != nil {
						t.Fatal(err)
					}
				}
				b, err := db.GrowString(key, 1)
				if err != nil {
					t.Fatal(err)
				}
				copy(b, changed)
			},
			"given an expiry time and renamed": func(k *Keyspace, db *DB) {
				db.SetExpire(key, 12345)
				db.Rename(key, other)
				db.SetString(key, changed, 0)
			},
			"flushed": func(k *Keyspace, db *DB) {
				k.FlushAll()
				db.SetString(key, changed, 0)
			},
		} {
			t.Run(name, func(t *testing.T) {
				k := New(Options{Databases: 1})
				defer k.Close()
				db := k.DB(0)
				e := db.SetString(key, value, 0)
				lent := e.StringBytes(nil)
				first, second := k.Lend(e), k.Lend(e)
				change(k, db)
				work(k)
				k.Return(first)
				work(k)
				db.SetString([]byte("third"), changed, 0)
				if !bytes.Equal(lent, value) {
					t.Fatalf("of %d bytes that are lent some have changed", size)
				}
				k.Return(second)
				k.FlushAll()
				work(k)
				if s := k.MemoryStats(); s.Entries != 0 || s.Lent != 0 || s.Reserved != s.Idle {
					t.Errorf("all is returned and deleted, and yet there is %+v", s)
				}
			})
		}
	}
}

// TestWhatIsKeptForReadersIsNoData: eviction, which deletes keys to have memory, must not go on
// because those who read them are slow.
func TestWhatIsKeptForReadersIsNoData(t *testing.T) {
	k := New(Options{Databases: 1})
	defer k.Close()
	e := k.DB(0).SetString([]byte("key"), make([]byte, 100_000), 0)
	id := k.Lend(e)
	if k.KeptFor(id) != 0 {
		t.Error("the string is that of a key, and costs nothing more")
	}
	k.DB(0).Delete([]byte("key"))
	if s := k.MemoryStats(); s.Entries != 0 || s.Lent < 100_000 || k.KeptFor(id) != s.Lent || s.Reserved < s.Lent {
		t.Errorf("a string of 100,000 bytes is deleted and lent: %+v, kept %d", s, k.KeptFor(id))
	}
	k.Return(id)
	if s := k.MemoryStats(); s.Lent != 0 {
		t.Errorf("nothing is lent: %+v", s)
	}
}

// work completes all postponed work.
func work(k *Keyspace) {
	k.GiveBack(1)
	for k.Step(1 << 20) {
		k.GiveBack(1)
	}
}
