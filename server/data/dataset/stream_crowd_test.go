package dataset

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

// expectSmallParts encodes the rest of a value that Begin has begun.
func expectSmallParts(t *testing.T, enc *rdb.Encoder, more func(n int) (done bool)) {
	t.Helper()
	for done := false; !done; {
		enc.Buf = enc.Buf[:0]
		done = more(100)
		if len(enc.Buf) > 100*32 {
			t.Fatalf("a part of 100 elements has %d bytes", len(enc.Buf))
		}
	}
}

func TestManyConsumersAreEncodedInParts(t *testing.T) {
	ks := store.New(store.Options{Databases: 1})
	defer ks.Close()
	g := ks.DB(0).CreateStream([]byte("s"), 0).AddGroup([]byte("g"), store.StreamID{}, 0)
	for i := range 3 * wholeUpTo {
		g.AddConsumer(fmt.Append(nil, "pod-", i), 1)
	}
	e, _ := ks.DB(0).Find([]byte("s"))
	if !Large(e) {
		t.Fatal("the stream does not count as large")
	}
	var enc rdb.Encoder
	expectSmallParts(t, &enc, Begin(&enc, e, rdb.NoAccess))
}

func TestTheFirstStepOfAStreamDoesNotWalkItsGroups(t *testing.T) {
	ks := store.New(store.Options{Databases: 1})
	defer ks.Close()
	s := ks.DB(0).CreateStream([]byte("s"), 0)
	for i := range 200_000 {
		s.AddGroup(fmt.Append(nil, "group-", i), store.StreamID{}, 0)
	}
	e, _ := ks.DB(0).Find([]byte("s"))
	fastest := func(f func()) time.Duration {
		least := time.Hour
		for range 5 {
			_, took := costcheck.Measure(t, f)
			least = min(least, took)
		}
		return least
	}
	walk := fastest(func() {
		next := s.GroupCursor()
		for next() != nil {
		}
	})
	// Begin asks the same questions as Large, and then freezes the stream, which takes a step for each block of groups.
	if took := fastest(func() { Large(e) }); !Large(e) || took > walk/10 {
		t.Errorf("large: %v, after %v; a walk through the groups takes %v", Large(e), took, walk)
	}
}

// producingStream has so many producers, each with two entries, which is all that the stream remembers of one.
func producingStream(t *testing.T, producers int) store.Entry {
	ks := store.New(store.Options{Databases: 1})
	t.Cleanup(ks.Close)
	s := ks.DB(0).CreateStream([]byte("s"), 0)
	s.RememberProducers(100, 2)
	for i := range 2 * producers {
		s.Remember(fmt.Append(nil, "pod-", i/2), fmt.Append(nil, "order-", i), store.StreamID{Ms: uint64(i)})
	}
	e, _ := ks.DB(0).Find([]byte("s"))
	return e
}

func TestManyProducersAreEncodedInParts(t *testing.T) {
	var enc rdb.Encoder
	e := producingStream(t, 20_000)
	var more func(int) bool
	if allocated, _ := costcheck.Measure(t, func() { more = Begin(&enc, e, rdb.NoAccess) }); allocated > 64<<10 {
		t.Errorf("the first step allocates %d bytes", allocated)
	}
	expectSmallParts(t, &enc, more)
}

func TestASnapshotHasTheProducersAsTheyWereAtItsStart(t *testing.T) {
	const producers = 300
	for name, change := range map[string]func(s *store.Stream, step int){
		"producers add, repeat and join": func(s *store.Stream, step int) {
			last := fmt.Append(nil, "pod-", producers-1-step%producers)
			s.Remember(last, fmt.Append(nil, "later-", step), store.StreamID{Ms: 9000})
			s.Remember(last, fmt.Append(nil, "later-", step), store.StreamID{Ms: 9001})
			s.Remember(fmt.Append(nil, "new-", step), []byte("first"), store.StreamID{Ms: 9002})
			s.Producers().Added++
		},
		"the settings change": func(s *store.Stream, step int) {
			s.RememberProducers(int64(step+1), 7)
			s.Remember([]byte("pod-0"), []byte("anew"), store.StreamID{Ms: 9000})
		},
	} {
		t.Run(name, func(t *testing.T) {
			var whole, inParts rdb.Encoder
			e := producingStream(t, producers)
			Encode(&whole, e, rdb.NoAccess)
			more := Begin(&inParts, e, rdb.NoAccess)
			for step, done := 0, false; !done; step++ {
				change(e.Stream(), step)
				done = more(10)
			}
			if !bytes.Equal(inParts.Buf, whole.Buf) {
				t.Errorf("the parts have %d bytes, and differ from the %d bytes at the start", len(inParts.Buf), len(whole.Buf))
			}
		})
	}
}
