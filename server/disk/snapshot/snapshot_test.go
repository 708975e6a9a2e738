package snapshot

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// owner is a data set and a reactor without a server around them.
type owner struct {
	Owner
	t testing.TB
}

func newOwner(t testing.TB) *owner {
	clock := reactor.NewClock()
	r, err := reactor.New(&clock)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	o := &owner{Owner{Keyspace: store.New(store.Options{Databases: 4, Seed: 1}), Reactor: r, Clock: &clock, Context: ctx, Work: &sync.WaitGroup{}}, t}
	t.Cleanup(func() {
		cancel()
		o.Work.Wait()
		r.Close()
		o.Keyspace.Close()
	})
	return o
}

// until turns the reactor until done says so.
func (o *owner) until(what string, done func() bool) {
	o.t.Helper()
	patience := o.Reactor.After(30*time.Second, func() { o.t.Fatalf("waited in vain until %s", what) })
	defer patience.Stop()
	for !done() {
		for _, e := range o.Reactor.Wait() {
			o.Reactor.Call(e)
		}
		for !done() && o.Reactor.RunTimer() {
		}
	}
}

func (o *owner) fill(entries int) {
	for i := range entries {
		o.Keyspace.DB(i%3).SetString(fmt.Appendf(nil, "key:%d", i), []byte(strings.Repeat("v", i%700)), 0)
	}
	set := o.Keyspace.DB(1).EditSet([]byte("large"))
	for i := range entries {
		set.Add(fmt.Appendf(nil, "member:%d", i))
	}
}

// memorySink keeps a snapshot, and is full whenever the test wants it to be.
type memorySink struct {
	bytes     []byte
	full      func() bool // nil: never
	resume    func()
	back      func([]byte)
	abandoned int
}

func (k *memorySink) ReturnTo(back func([]byte)) { k.back = back }

func (k *memorySink) Take(p []byte) {
	k.bytes = append(k.bytes, p...)
	clear(p) // the snapshot must not need it any more
	k.back(p)
}

func (k *memorySink) Full(resume func()) bool {
	if k.full == nil || !k.full() {
		return false
	}
	k.resume = resume
	return true
}

func (k *memorySink) Finish(done func(error)) {
	k.bytes = rdb.AppendEOF(k.bytes, rdb.Checksum(0, k.bytes))
	done(nil)
}

func (k *memorySink) Abandon() { k.abandoned++ }

func options() Options {
	return Options{
		Header: Header{Version: "7.2.0", Position: Position{ID: strings.Repeat("a", 40), Offset: 1234, DB: 2}, Libraries: [][]byte{[]byte("#!lua name=l")}},
		Access: func(store.Entry) rdb.Access { return rdb.NoAccess },
	}
}

// What is in the data set at the cut goes out and comes in again, whoever changes it
// meanwhile and however often the sink is full.
func TestASnapshotIsTheMomentOfItsCut(t *testing.T) {
	for _, compress := range []bool{false, true} {
		t.Run(fmt.Sprintf("compression %v", compress), func(t *testing.T) { testMomentOfCut(t, compress) })
	}
}

func testMomentOfCut(t *testing.T, compress bool) {
	opts := options()
	opts.Compress = compress
	from := newOwner(t)
	from.fill(20_000)
	want := dataset.OfKeyspace(from.Keyspace)
	sink, turns, ended := &memorySink{}, 0, false
	sink.full = func() bool { turns++; return turns%3 == 0 }
	_, err := from.Begin(opts, sink, func(err error) { ended = err == nil })
	if err != nil {
		t.Fatal(err)
	}
	next := 0
	from.until("the snapshot has ended", func() bool {
		for range 100 {
			next++
			from.Keyspace.DB(next%3).SetString(fmt.Appendf(nil, "key:%d", next%25_000), []byte("changed"), 0)
			from.Keyspace.DB((next + 1) % 3).Delete(fmt.Appendf(nil, "key:%d", next%25_000+1))
		}
		if resume := sink.resume; resume != nil {
			sink.resume = nil
			resume()
		}
		return ended
	})
	if dataset.OfKeyspace(from.Keyspace) == want {
		t.Fatal("nothing has changed meanwhile, so this test says nothing")
	}

	to := newOwner(t)
	l, libraries := to.load(sink.bytes)
	if got := dataset.OfKeyspace(to.Keyspace); got != want {
		t.Errorf("the snapshot holds a data set with the digest %s; at the cut it was %s", got, want)
	}
	if position := options().Header.Position; l.Position != position {
		t.Errorf("it notes the position %+v, want %+v", l.Position, position)
	}
	if want := []string{"#!lua name=l"}; !slices.Equal(libraries, want) {
		t.Errorf("it holds the libraries %q, want %q", libraries, want)
	}
}

// Clients can change more in a moment than can be compressed in a moment. The rest stays as it is, so
// that it does not pile up in memory.
func TestWhatChangesTooQuicklyIsNotCompressed(t *testing.T) {
	from, opts := newOwner(t), options()
	opts.Compress = true
	const keys, size = 300, 100 << 10
	change := func(value string) {
		for i := range keys {
			from.Keyspace.DB(0).SetString(fmt.Appendf(nil, "key:%d", i), []byte(strings.Repeat(value, size)), 0)
		}
	}
	change("a")
	want := dataset.OfKeyspace(from.Keyspace)
	sink, ended := &memorySink{}, false
	if _, err := from.Begin(opts, sink, func(err error) { ended = err == nil }); err != nil {
		t.Fatal(err)
	}
	change("b")
	from.until("the snapshot has ended", func() bool { return ended })
	if all, n := keys*size, len(sink.bytes); n < all-2*compressAtMost || n > all-compressAtMost/2 {
		t.Errorf("%d bytes became %d, want %d less", all, n, compressAtMost)
	}
	to := newOwner(t)
	to.load(sink.bytes)
	if got := dataset.OfKeyspace(to.Keyspace); got != want {
		t.Errorf("the snapshot holds a data set with the digest %s; at the cut it was %s", got, want)
	}
}

// Values that are long, and not many, were copied in one turn of the loop, however full the sink was.
func TestLongValuesGoOutAPieceAtATime(t *testing.T) {
	const size, fields = 2 << 20, 200
	from := newOwner(t)
	db, text := from.Keyspace.DB(0), bytes.Repeat([]byte("0123456789abcdef"), size/16)
	edit := func(key []byte, length int) {
		value, err := db.GrowString(key, length)
		if err != nil {
			t.Fatal(err)
		}
		clear(value)
	}
	changes := []func(key []byte){
		func([]byte) {},
		func(key []byte) { db.SetString(key, make([]byte, size), 0) },
		func(key []byte) { edit(key, 0) },
		func(key []byte) { edit(key, 2*size) },
		func(key []byte) { db.Delete(key) },
	}
	for i := range changes {
		db.SetString(fmt.Append(nil, i), text, 4102444800000)
	}
	pages := db.EditHash([]byte("pages"))
	for i := range fields {
		pages.Set(fmt.Append(nil, i), text[:32<<10])
	}
	want := dataset.OfKeyspace(from.Keyspace)

	sink, ended, had := &memorySink{}, false, 0
	sn, err := from.Begin(options(), sink, func(err error) { ended = err == nil })
	if err != nil {
		t.Fatal(err)
	}
	change := func() {
		for i, do := range changes {
			do(fmt.Append(nil, i))
		}
	}
	change()
	if n := sn.Buffered(); len(sink.bytes) > 0 || n < 3*size || n >= 4*size {
		t.Errorf("%d bytes have gone out and %d count as waiting, want none and three old strings", len(sink.bytes), n)
	}
	for done := false; !done; had = len(sink.bytes) {
		if done = sn.cut.Step(sliceEntries); len(sink.bytes)-had > size/2 {
			t.Fatalf("one step has handed over %d bytes", len(sink.bytes)-had)
		}
		if had/size != len(sink.bytes)/size {
			change()
		}
	}
	from.until("the snapshot has ended", func() bool { return ended })
	if kept := from.Keyspace.Kept(); kept > 0 {
		t.Errorf("%d bytes are still lent", kept)
	}
	to := newOwner(t)
	to.load(sink.bytes)
	if got := dataset.OfKeyspace(to.Keyspace); got != want {
		t.Errorf("the snapshot holds a data set with the digest %s; at the cut it was %s", got, want)
	}
}

// Redis does not read the notes that hold the times of fields in other snapshots. So a
// snapshot for it must have none, not even for hashes that change while it is in the middle
// of a large one.
func TestASnapshotForRedis8HasTheTimesOfFieldsAtItsCut(t *testing.T) {
	from, sizes := newOwner(t), map[string]int{"large": 5000}
	for i := range 100 {
		sizes[fmt.Sprint("small", i)] = 3
	}
	change := func(at int64) {
		for key, fields := range sizes {
			hash := from.Keyspace.DB(0).EditHash([]byte(key))
			for i := range fields {
				hash.Set(fmt.Append(nil, i), fmt.Append(nil, at))
				hash.SetTime(fmt.Append(nil, i), at+int64(i))
			}
		}
	}
	const atCut, later = 4102444800000, 4133980800000
	change(atCut)

	opts, sink, ended := options(), &memorySink{}, false
	opts.Header.Dialect = rdb.ForRedis
	sn, err := from.cut(opts, sink, func(err error) { ended = err == nil })
	if err != nil {
		t.Fatal(err)
	}
	for sn.leading == nil && !sn.cut.Step(1) {
	}
	change(later)
	if sn.leading == nil || sn.aside == nil {
		t.Fatal("no small hash has changed in the middle of the large one, so this test says nothing")
	}
	sn.resume()
	from.until("the snapshot has ended", func() bool { return ended })

	if bytes.Contains(sink.bytes, []byte("lockstep-field-times")) {
		t.Error("the snapshot has notes with times, which Redis skips")
	}
	to := newOwner(t)
	to.load(sink.bytes)
	for key, fields := range sizes {
		e, ok := to.Keyspace.DB(0).Find([]byte(key))
		if !ok || e.Hash().Len() != fields {
			t.Fatalf("%s was not loaded whole", key)
		}
		for i := range fields {
			if at, _ := e.Hash().Time(fmt.Append(nil, i)); at != atCut+int64(i) {
				t.Fatalf("field %d of %s expires at %d, want %d", i, key, at, atCut+int64(i))
			}
		}
	}
}

func (o *owner) load(snapshot []byte) (l *Load, libraries []string) {
	o.t.Helper()
	path := filepath.Join(o.t.TempDir(), "dump.rdb")
	if err := os.WriteFile(path, snapshot, 0o600); err != nil {
		o.t.Fatal(err)
	}
	file, err := os.Open(path)
	if err != nil {
		o.t.Fatal(err)
	}
	ended := false
	l = o.Load(file, LoadOptions{
		Library: func(source []byte) error { libraries = append(libraries, string(source)); return nil },
		Access:  func(used rdb.Access) uint32 { return uint32(max(0, used.Frequency)) },
	}, func(err error) {
		if ended = true; err != nil {
			o.t.Errorf("load: %v", err)
		}
	})
	o.until("the snapshot is loaded", func() bool { return ended })
	return l, libraries
}

// A list keeps its key until its last part has come, and the batch of the first part has been filled
// anew by then.
func TestAListThatComesInManyBatchesGetsItsKey(t *testing.T) {
	from := newOwner(t)
	list := from.Keyspace.DB(0).LoadList([]byte("a list"), 0)
	for i := range 20 * batchItems {
		list.Add(fmt.Appendf(nil, "%0*d", batchBytes/batchItems, i))
	}
	list.Done()
	sink, ended := &memorySink{}, false
	if _, err := from.Begin(options(), sink, func(err error) { ended = err == nil }); err != nil {
		t.Fatal(err)
	}
	from.until("the snapshot has ended", func() bool { return ended })
	to := newOwner(t)
	to.load(sink.bytes)
	if got, want := dataset.OfKeyspace(to.Keyspace), dataset.OfKeyspace(from.Keyspace); got != want {
		t.Errorf("the loaded data set has the digest %s, want %s", got, want)
	}
}

func TestAFullSinkPausesTheWalkAndNobodyElse(t *testing.T) {
	o := newOwner(t)
	o.fill(20_000)
	full, ended := true, false
	sink := &memorySink{full: func() bool { return full }}
	sn, err := o.Begin(options(), sink, func(error) { ended = true })
	if err != nil {
		t.Fatal(err)
	}
	turns := 0
	o.Reactor.Every(time.Millisecond, func() { turns++ })
	o.until("others had some turns", func() bool { return turns > 5 })
	if keys, total := sn.Progress(); keys != 0 || total != 20_001 {
		t.Errorf("%d of %d keys were written to a sink that is full; want 0 of 20001", keys, total)
	}
	full = false
	sink.resume()
	o.until("the snapshot has ended", func() bool { return ended })
	if keys, _ := sn.Progress(); keys != 20_001 {
		t.Errorf("%d keys were written, want 20001", keys)
	}
}

// With half a millisecond in each turn of a hundred busy clients, a million keys took more than 40 s. A
// slice cannot end before its time, so a slow machine does not fail this.
func TestTheWalkGetsMoreOfALongTurnUnlessItsSinkIsFull(t *testing.T) {
	for _, room := range []int{math.MaxInt, chunk} {
		o, sink := newOwner(t), &memorySink{}
		o.fill(50_000)
		sink.full = func() bool { return len(sink.bytes) >= room }
		sn, err := o.Begin(options(), sink, func(error) {})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * reactor.LongestSlice) // the turn began with the reactor
		began := o.Clock.Elapsed()
		sn.walk()
		if took := o.Clock.Elapsed() - began; !sn.walked && !sink.full() && took < reactor.LongestSlice {
			t.Errorf("the slice has ended after %v, want %v", took, reactor.LongestSlice)
		}
		if over := len(sink.bytes) - room; over > 2*chunk {
			t.Errorf("a full sink has got %d more bytes", over)
		}
		sn.Abort(ErrCancelled)
	}
}

// The walk worked only in every second turn of a hundred busy clients: its rest, or the news that it
// could go on, ended just after a turn had begun.
func TestTheWalkMissesNoLongTurn(t *testing.T) {
	for story, room := range map[string]int{"it has waited for a processor": math.MaxInt, "its sink was full": chunk} {
		t.Run(story, func(t *testing.T) {
			o, sink := newOwner(t), &memorySink{}
			o.fill(200_000)
			o.CPU.ByThread = func() time.Duration { return o.Clock.Elapsed() / 2 }
			sink.full = func() bool { return len(sink.bytes) >= room }
			sn, err := o.Begin(options(), sink, func(error) {})
			if err != nil {
				t.Fatal(err)
			}
			defer sn.Abort(ErrCancelled)
			sn.timer.Stop()
			time.Sleep(3 * reactor.LongestSlice) // the turn began with the reactor
			sn.walk()
			o.Reactor.Interrupt()
			if !sn.walked && !o.Reactor.TimerDue() {
				t.Error("the walk does not go on in the next turn")
			}
		})
	}
}

// With a megabyte in every second turn of a hundred busy clients, a save of 80 MB took 14 s.
func TestTheWalkGoesFurtherAheadOfTheCompressionInALongTurn(t *testing.T) {
	o, opts := newOwner(t), options()
	opts.Compress = true
	for i := range 2000 {
		o.Keyspace.DB(0).SetString(fmt.Append(nil, i), bytes.Repeat([]byte("v"), 4000), 0)
	}
	sn, err := o.Begin(opts, &memorySink{}, func(error) {})
	if err != nil {
		t.Fatal(err)
	}
	defer sn.Abort(ErrCancelled)
	time.Sleep(3 * longSlice) // the turn began with the reactor
	for !sn.walked && !sn.heldUp() {
		sn.walk()
	}
	if n := sn.compression.bytes; n <= compressFarAhead || n > compressAtMost {
		t.Errorf("the walk pauses %d bytes ahead, want %d to %d", n, compressFarAhead, compressAtMost)
	}
}

func TestASnapshotThatIsAbortedTellsItsSinkAndItsOwnerOnce(t *testing.T) {
	o, opts := newOwner(t), options()
	opts.Compress = true
	o.fill(1000)
	var told []error
	sink := &memorySink{}
	sn, err := o.Begin(opts, sink, func(err error) { told = append(told, err) })
	if err != nil {
		t.Fatal(err)
	}
	for !sn.cut.Step(100) { // of which a part is being compressed
	}
	sn.handOn()
	sn.Abort(ErrCancelled)
	sn.Abort(errors.New("another reason"))
	turns := 0
	o.Reactor.Every(time.Millisecond, func() { turns++ })
	o.until("it would have gone on", func() bool { return turns > 2 })
	if len(told) != 1 || !errors.Is(told[0], ErrCancelled) || sink.abandoned != 1 || len(sink.bytes) > 0 {
		t.Errorf("the owner was told %v, and the sink %d times; it got %d bytes", told, sink.abandoned, len(sink.bytes))
	}
	if _, err := o.Begin(options(), sink, func(error) {}); err != nil {
		t.Errorf("the next snapshot: %v", err)
	}
}

func TestASnapshotInAFileCanBeLoaded(t *testing.T) {
	for _, row := range []struct {
		name  string
		write func(o *owner, file *File) error
	}{
		{"written beside the reactor", func(o *owner, file *File) (failed error) {
			ended := false
			if _, err := o.Begin(options(), file, func(err error) { ended, failed = true, err }); err != nil {
				return err
			}
			o.until("it is on the disk", func() bool { return ended })
			return failed
		}},
		{"written beside the reactor, and compressed", func(o *owner, file *File) (failed error) {
			opts, ended := options(), false
			opts.Compress = true
			if _, err := o.Begin(opts, file, func(err error) { ended, failed = true, err }); err != nil {
				return err
			}
			o.until("it is on the disk", func() bool { return ended })
			return failed
		}},
		{"written while everybody waits", func(o *owner, file *File) error {
			_, err := o.BeginNow(options(), file)
			return err
		}},
	} {
		t.Run(row.name, func(t *testing.T) {
			o, path := newOwner(t), filepath.Join(t.TempDir(), "dump.rdb")
			o.fill(5000)
			if err := row.write(o, o.Create(FileOptions{Path: path, Adopt: true})); err != nil {
				t.Fatal(err)
			}
			written, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			to := newOwner(t)
			to.load(written)
			if got, want := dataset.OfKeyspace(to.Keyspace), dataset.OfKeyspace(o.Keyspace); got != want {
				t.Errorf("the file holds %s, the data set is %s", got, want)
			}
		})
	}
}

// A disk that takes nothing is known at once, and not after the whole data set was spelled.
func TestAFileThatCannotBeWrittenSaysSoBeforeTheEnd(t *testing.T) {
	o := newOwner(t)
	var failed error
	file := o.Create(FileOptions{Path: filepath.Join(t.TempDir(), "missing", "dump.rdb"), Failed: func(err error) { failed = err }})
	o.until("the file has failed", func() bool { return failed != nil })
	if !errors.Is(failed, os.ErrNotExist) {
		t.Errorf("it failed with %v", failed)
	}
	file.Abandon()
}

// TestCollectionsThatWaitTakeLittleMemory: each got a whole buffer with its first change, which nobody counted.
func TestCollectionsThatWaitTakeLittleMemory(t *testing.T) {
	const sets = 100
	from := newOwner(t)
	edit := func(n int) store.SetEdit {
		return from.Keyspace.DB(0).EditSet(fmt.Append(nil, "a key that is long enough to be compressed ", n))
	}
	for n := range sets {
		set := edit(n)
		for i := range 2001 {
			set.Add(fmt.Append(nil, "member:", i))
		}
	}
	opts := options()
	opts.Compress = true
	sn, err := from.Begin(opts, &memorySink{}, func(error) {})
	if err != nil {
		t.Fatal(err)
	}
	defer sn.Abort(ErrCancelled)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for n := range sets {
		set := edit(n)
		set.Add([]byte("new"))
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / sets; each > 8<<10 {
		t.Errorf("each set has taken %d bytes", each)
	}
}

// A hash with a million times of fields has a thousand notes behind it, and the reactor applies a batch in one turn.
func TestNotesFillBatchesAsEntriesDo(t *testing.T) {
	l := &Load{owner: newOwner(t).Owner, free: make(chan *batch, 1)}
	full := &batch{}
	p := parser{l: l, b: full}
	l.free <- &batch{}
	note := rdb.Record{Kind: rdb.KindAux, Key: []byte("lockstep-field-times"), Value: rdb.Value{Data: make([]byte, batchBytes)}}
	if err := p.take(&note, 0, 0); err != nil || p.b == full {
		t.Errorf("the parser goes on with a full batch (%v)", err)
	}
}

// Each snapshot left its own size as garbage, and twice that with compression.
func TestASnapshotUsesItsBuffersAgain(t *testing.T) {
	const size = 96 << 20
	for _, length := range []int{1000, 200_000, 2 << 20} {
		from, value := newOwner(t), make([]byte, length)
		_, _ = rand.NewChaCha8([32]byte{}).Read(value) // it never fails
		for i := range size / length {
			from.Keyspace.DB(0).SetString(fmt.Appendf(nil, "key:%d", i), value, 0)
		}
		for _, compress := range []bool{false, true} {
			opts, ended := options(), false
			opts.Compress = compress
			file := from.Create(FileOptions{Path: filepath.Join(t.TempDir(), "dump.rdb")})
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, err := from.Begin(opts, file, func(err error) { ended = err == nil }); err != nil {
				t.Fatal(err)
			}
			from.until("the snapshot has ended", func() bool { return ended })
			runtime.ReadMemStats(&after)
			file.Remove()
			n := after.TotalAlloc - before.TotalAlloc
			if n > size/3 {
				t.Errorf("values of %d bytes, compression %v: %d MiB were allocated for %d", length, compress, n>>20, size>>20)
			}
		}
	}
}
