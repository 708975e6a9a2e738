package dataset

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/rig/costcheck"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/store"
)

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
	more := Begin(&enc, e, rdb.NoAccess)
	for done := false; !done; {
		enc.Buf = enc.Buf[:0]
		done = more(100)
		if len(enc.Buf) > 100*32 {
			t.Fatalf("a part of 100 elements has %d bytes", len(enc.Buf))
		}
	}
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
