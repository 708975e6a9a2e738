package snapshot

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

func (o *owner) snapshot() []byte {
	o.t.Helper()
	sink, ended, opts := &memorySink{}, false, options()
	opts.Compress = true
	opts.Access = func(e store.Entry) rdb.Access { return rdb.Access{IdleSeconds: -1, Frequency: int(e.Access())} }
	if _, err := o.Begin(opts, sink, func(err error) { ended = err == nil }); err != nil {
		o.t.Fatal(err)
	}
	o.until("the snapshot has ended", func() bool { return ended })
	return sink.bytes
}

func noise(n int) []byte {
	p := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(p) // never fails
	return p
}

// allocated is how many bytes of the Go heap f takes, garbage included.
func allocated(f func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

// A bitmap may be all the data of a full server. A start that copies it does not fit the pod's memory.
func TestALongStringIsLoadedWithoutACopyOfIt(t *testing.T) {
	const length = 16<<20 + 1
	from, to := newOwner(t), newOwner(t)
	from.Keyspace.DB(0).SetString([]byte("bitmap"), noise(length), 0)
	from.Keyspace.DB(1).SetString([]byte("text"), bytes.Repeat([]byte("t"), length), 1<<60)
	from.fill(100)
	file := from.snapshot()
	if n := allocated(func() { to.load(file) }); n > length/2 {
		t.Errorf("the load has taken %d bytes of the heap for strings of %d", n, length)
	}
	if got, want := dataset.OfKeyspace(to.Keyspace), dataset.OfKeyspace(from.Keyspace); got != want {
		t.Errorf("the loaded data set has the digest %s, want %s", got, want)
	}
	if got, want := to.Keyspace.MemoryStats(), from.Keyspace.MemoryStats(); got.Used() > want.Used() || got.Drafts+got.Lent != 0 {
		t.Errorf("the loaded data takes %+v, want no more than %+v", got, want)
	}
	var err error
	if n := allocated(func() { err = Check(t.Context(), bytes.NewReader(file), 4, func(string) error { return nil }, nil) }); err != nil || n > length/2 {
		t.Errorf("the check has taken %d bytes of the heap for strings of %d (%v)", n, length, err)
	}
}

func TestALongStringThatBreaksOffLeavesNothing(t *testing.T) {
	from, to := newOwner(t), newOwner(t)
	from.Keyspace.DB(0).SetString([]byte("bitmap"), noise(4<<20), 0)
	file := from.snapshot()
	l, keep := to.LoadArriving(LoadOptions{Library: func([]byte) error { return nil }, Access: func(rdb.Access) uint32 { return 0 }})
	ended := false
	to.Work.Go(func() {
		if Check(t.Context(), bytes.NewReader(file[:len(file)/2]), 4, func(string) error { return nil }, keep) == nil {
			t.Error("half a snapshot has passed the check")
		}
		to.Reactor.Post(func() { ended = true })
	})
	to.until("the check has ended", func() bool { return ended })
	l.Cancel()
	if m := to.Keyspace.MemoryStats(); m.Keys+m.Drafts+m.Lent != 0 {
		t.Errorf("the load has left %+v", m)
	}
}

func TestLargeElementsAreReadOnceAndOneAtATime(t *testing.T) {
	const length, each = 4 << 20, 3
	from, to := newOwner(t), newOwner(t)
	list, hash := from.Keyspace.DB(0).LoadList([]byte("list"), 0), from.Keyspace.DB(0).EditHash([]byte("hash"))
	for i := range each {
		hash.Set([]byte{byte(i)}, noise(length+i))
	}
	for i := range each {
		list.AddPlain(noise(length + i))
	}
	list.Done()
	from.fill(100)
	file := from.snapshot()
	discarded := 0
	to.Discarded = func(bytes int) {
		// The reactor has applied the element, so it is the reader's turn to look at the keyspace.
		if bytes >= length {
			if discarded += length; to.Keyspace.Entries() < discarded {
				t.Errorf("the reader goes on after %d bytes, of which %d are stored", discarded, to.Keyspace.Entries())
			}
		}
	}
	const all = 2 * each * length
	// With the race detector, a slice that grows is allocated twice.
	if n := allocated(func() { to.load(file) }); n > 3*all || discarded != all {
		t.Errorf("the load has taken %d bytes of the heap for elements of %d, and has discarded %d", n, all, discarded)
	}
	if got, want := dataset.OfKeyspace(to.Keyspace), dataset.OfKeyspace(from.Keyspace); got != want {
		t.Errorf("the loaded data set has the digest %s, want %s", got, want)
	}
}

// Without it, eviction takes the largest keys for the least used ones after every start.
func TestAValueInPartsKeepsItsUse(t *testing.T) {
	const frequency = 77
	from, to := newOwner(t), newOwner(t)
	db := from.Keyspace.DB(0)
	db.SetString([]byte("short"), noise(100), 0)
	db.SetString([]byte("string"), noise(1<<20), 0)
	list, hash := db.LoadList([]byte("list"), 0), db.EditHash([]byte("hash"))
	for i := range 4 {
		hash.Set([]byte{byte(i)}, noise(200<<10))
		list.AddPlain(noise(200 << 10))
	}
	list.Done()
	keys := []string{"short", "string", "list", "hash"}
	for i, key := range keys {
		e, _ := db.Find([]byte(key))
		e.SetAccess(uint32(frequency + i))
	}
	to.load(from.snapshot())
	for i, key := range keys {
		if e, _ := to.Keyspace.DB(0).Find([]byte(key)); e.Access() != uint32(frequency+i) {
			t.Errorf("%s has the frequency %d, want %d", key, e.Access(), frequency+i)
		}
	}
}
