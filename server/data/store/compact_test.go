package store

import (
	"math/rand/v2"
	"testing"
)

// thinOut gives databases keys by turns, and deletes three in four of each.
func thinOut(k *Keyspace, m *model, keys int, dbs ...int) {
	for i := range keys {
		k.DB(dbs[i%len(dbs)]).SetString(key(i), []byte("v"), 0)
	}
	for i := range keys {
		if db := dbs[i%len(dbs)]; i/len(dbs)%4 == 0 {
			m.set(db, string(key(i)), "v", 0)
		} else {
			k.DB(db).Delete(key(i))
		}
	}
}

// compactAll returns how many steps compaction takes, and the most keys that one of them has moved.
func compactAll(t *testing.T, k *Keyspace, m *model, budget int) (steps, mostMoved int) {
	t.Helper()
	places := map[handle]bool{}
	look := func() (moved int) {
		was := places
		places = map[handle]bool{}
		for _, db := range k.dbs {
			db.Each(func(e Entry) bool {
				if places[e.h] = true; !was[e.h] {
					moved++
				}
				return true
			})
		}
		return moved
	}
	look()
	free := k.MemoryStats().Free
	for more := true; more; steps++ {
		more = k.Step(budget)
		mostMoved = max(mostMoved, look())
	}
	if left := k.MemoryStats().Free; left > free/2 {
		t.Errorf("%d of %d free bytes are left in spans", left, free)
	}
	checkEqual(t, k, m)
	return steps, mostMoved
}

// Each moved key was looked for in all databases from 0 on, and a step moved a whole span however long
// that took: 800 ms with 16,384 databases.
func TestAStepOfCompactionPaysForTheDatabasesThatItSearches(t *testing.T) {
	const databases, budget = 200, 1000
	k, m := New(Options{Databases: databases, Seed: 1}), newModel(databases)
	defer k.Close()
	var all []int
	for i := range databases {
		all = append(all, i)
	}
	thinOut(k, m, 16_000, all...)
	// The searches in databases 0 to 44 cost 1 + 2 + … + 45 = 1,035.
	if _, moved := compactAll(t, k, m, budget); moved > 100 {
		t.Errorf("a step has moved %d keys", moved)
	}
}

func TestCompactionIsNoSlowerForTheLastOfManyDatabases(t *testing.T) {
	const databases = 200
	for name, tt := range map[string]struct {
		others      bool // have a key each
		first, last []int
	}{
		"when the others have keys":        {true, []int{0}, []int{databases - 1}},
		"when two are used, and no others": {false, []int{0, 1}, []int{databases - 2, databases - 1}},
	} {
		t.Run(name, func(t *testing.T) {
			steps := func(dbs []int) int {
				k, m := New(Options{Databases: databases, Seed: 1}), newModel(databases)
				defer k.Close()
				for i := 0; tt.others && i < databases; i++ {
					k.DB(i).SetString([]byte("other"), make([]byte, 100), 0)
					m.set(i, "other", string(make([]byte, 100)), 0)
				}
				thinOut(k, m, 16_000, dbs...)
				n, _ := compactAll(t, k, m, 1000)
				return n
			}
			if first, last := steps(tt.first), steps(tt.last); last > first+2 {
				t.Errorf("it takes %d steps for the first, and %d for the last", first, last)
			}
		})
	}
}

// A full cache took one and a half times its maxmemory while large values replaced small ones, which
// was more than its container had.
func TestGapsMakeWayWhenRoomIsShort(t *testing.T) {
	const data, size = 16 * chunkSize, 4000
	for name, put := range map[string]func(db *DB, key []byte){
		"strings": func(db *DB, key []byte) { db.SetString(key, make([]byte, size), 0) },
		"streams": func(db *DB, key []byte) {
			db.CreateStream(key, 0).Append(StreamID{1, 0}, [][]byte{[]byte("field"), make([]byte, size)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			k := New(Options{Databases: 1, Seed: 1})
			defer k.Close()
			db, keys := k.DB(0), 0
			for ; k.Entries() < data; keys++ {
				put(db, key(keys))
			}
			k.SetRoom(data)
			for n, i := range rand.New(rand.NewPCG(1, 2)).Perm(keys) {
				db.Delete(key(i))
				k.Reclaim(1000)
				if k.Entries() < data {
					db.SetString(key(i), make([]byte, 50*size), 0)
				}
				if n%100 == 0 {
					stepToTheEnd(t, k, 1000)
				}
				if m := k.MemoryStats(); m.Free > data/6 || m.Idle > 2*chunkSize {
					t.Fatalf("%d bytes are free and %d idle beside %d", m.Free, m.Idle, m.Used())
				}
			}
		})
	}
}
