package store

import "testing"

const megabyte = 1 << 20

// addMegabytes adds strings of about that size in all.
func addMegabytes(db *DB, n int) {
	for i := range n * 1024 {
		db.SetString(key(i), make([]byte, 1000), 0)
	}
}

// addLargeValues adds a hash, a list and a stream, of n megabytes each.
func addLargeValues(db *DB, n int) {
	value := make([]byte, 1000)
	s := db.CreateStream([]byte("stream"), 0)
	for i := range n * 1024 {
		w := db.EditHash([]byte("hash"))
		w.Set(key(i), value)
		db.ListPush([]byte("list"), false, value)
		s.Append(StreamID{Ms: uint64(1 + i)}, [][]byte{[]byte("field"), value})
	}
}

// What was about to be freed counted as withheld until the snapshot ended, and maxmemory was higher by that much.
func TestAFlushDuringACutWithholdsOnlyWhatTheCutNeeds(t *testing.T) {
	deleteLargeValues := func(k *Keyspace) {
		addLargeValues(k.DB(0), 4)
		for _, name := range []string{"hash", "list", "stream"} {
			k.DB(0).Delete([]byte(name))
		}
	}
	partlyFreed := func(name string) func(*Keyspace) {
		return func(k *Keyspace) {
			addLargeValues(k.DB(0), 8)
			before := k.Entries()
			for k.DB(0).Delete([]byte(name)); k.Entries() > before-7*megabyte; {
				k.Reclaim(10)
			}
			k.DB(1).Clear()
		}
	}
	for name, flush := range map[string]func(*Keyspace){
		"beside a database that stays":          func(k *Keyspace) { addMegabytes(k.DB(0), 12); k.DB(1).Clear() },
		"with a database that it needs not":     func(k *Keyspace) { addMegabytes(k.DB(0), 12); k.FlushAll() },
		"after the flush of such a database":    func(k *Keyspace) { addMegabytes(k.DB(0), 12); k.DB(0).Clear(); k.Reclaim(3000); k.DB(1).Clear() },
		"after large values were deleted":       func(k *Keyspace) { deleteLargeValues(k); k.DB(1).Clear() },
		"while a deleted hash is being freed":   partlyFreed("hash"),
		"while a deleted list is being freed":   partlyFreed("list"),
		"while a deleted stream is being freed": partlyFreed("stream"),
		"while another data set is loaded":      func(k *Keyspace) { addMegabytes(k.Beside()[0], 12); k.FlushAll() },
		"when another data set takes its place": func(k *Keyspace) { addMegabytes(k.Beside()[2], 12); k.TakeBeside() },
	} {
		t.Run(name, func(t *testing.T) {
			k := New(Options{Databases: 3, Seed: 1})
			defer k.Close()
			addMegabytes(k.DB(1), 4)
			want := k.MemoryStats().Used()
			cut, _ := k.Cut(func(int, Entry) {})
			flush(k)
			if got := k.Withheld(); got < want-want/20 || got > want+want/20 {
				t.Errorf("%d bytes are withheld for a database of %d", got, want)
			}
			cut.Abort()
		})
	}
}

func TestDatabasesThatAreFlushedInTurnWithholdWhatTheyHad(t *testing.T) {
	k := filled(t, 50_000)
	k.DB(1).SetString(key(0), make([]byte, megabyte), 0)
	want := k.MemoryStats().Used()
	k.Cut(func(int, Entry) {})
	k.DB(0).Clear()
	k.DB(1).Clear()
	if got := k.Withheld(); got < want-100 || got > want {
		t.Errorf("%d bytes are withheld of %d", got, want)
	}
}

// weighed is a value that counts how often it is asked for its size.
type weighed struct{ asked *int }

func (w weighed) Size() int               { *w.asked++; return 100 }
func (w weighed) Clone() Object           { return w }
func (w weighed) Release(int) (int, bool) { return 1, true }

// Each database took 64 samples of every other one: FLUSHALL stalled the server for 16 s with 2,048 of them.
func TestAFlushDuringACutTakesFewSamplesOfManyDatabases(t *testing.T) {
	const databases = 256
	for name, flush := range map[string]func(*Keyspace){
		"FlushAll":   (*Keyspace).FlushAll,
		"TakeBeside": (*Keyspace).TakeBeside,
		"Clear":      func(k *Keyspace) { k.DB(0).Clear() },
	} {
		t.Run(name, func(t *testing.T) {
			k, asked := New(Options{Databases: databases, Seed: 1}), 0
			defer k.Close()
			for i := range databases {
				k.DB(i).setObject(key(0), TypeList, EncodingQuicklist, weighed{&asked}, 0)
			}
			k.Cut(func(int, Entry) {})
			if flush(k); asked > 16*databases {
				t.Errorf("%d samples were taken of %d databases", asked, databases)
			}
		})
	}
}
