package store

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestOverdueEntriesAreFoundInTheOrderOfTheirDelivery(t *testing.T) {
	for seed := range uint64(4) {
		rng := rand.New(rand.NewPCG(seed, 1))
		k := New(Options{Databases: 1, Seed: 5})
		t.Cleanup(k.Close)
		s := k.DB(0).CreateStream([]byte("stream"), 0)
		g := s.AddGroup([]byte("group"), StreamID{}, 0)
		consumers := []*StreamConsumer{g.AddConsumer([]byte("a"), 0), g.AddConsumer([]byte("b"), 0)}
		now, last := int64(1000), uint64(0)
		old := func() StreamID { return StreamID{1 + rng.Uint64N(last+1), 1} }
		for step := range 8_000 {
			now += int64(rng.IntN(3))
			switch op := rng.IntN(100); {
			case op < 50:
				last++
				s.Append(StreamID{last, 1}, [][]byte{[]byte("f"), []byte("v")})
				g.Deliver(StreamID{last, 1}, consumers[0], now, 1)
			case op < 60:
				if id := old(); g.Delivery(id) != nil {
					g.Deliver(id, consumers[1], now-int64(rng.IntN(200)), 2)
				}
			case op < 90:
				g.Acknowledge(old())
			case op < 95:
				s.Delete(old())
			case op < 98:
				if id := old(); g.Delivery(id) != nil {
					g.Release(id, 3)
				}
			case op < 99:
				s.Trim(StreamTrim{MaxLength: -1, MinID: StreamID{last / 2, 0}})
			default:
				g.share() // for a snapshot, which shares the blocks
			}
			if step%10 != 0 {
				continue
			}
			until, n := max(0, now-int64(rng.IntN(3000))), rng.IntN(8)
			var want []OverdueEntry
			first := int64(0) // delivery after until
			for id, d, ok := g.NextPending(StreamID{}); ok; id, d, ok = g.NextPending(after(id)) {
				switch {
				case !s.Contains(id):
				case d.Time <= until:
					want = append(want, OverdueEntry{id, d.Time, d.Count})
				case first == 0 || d.Time < first:
					first = d.Time
				}
			}
			want = byDelivery(want)
			if n > 0 {
				want = want[:min(n, len(want))]
			}
			found, next := s.Overdue(g, until, n)
			if !slices.Equal(found, want) {
				t.Fatalf("seed %d, step %d: up to %d until %d: found %v; want %v", seed, step, n, until, found, want)
			}
			if len(want) == 0 && (first > 0 && (next <= until || next > first) || next > 0 && next <= until) {
				t.Fatalf("seed %d, step %d: the next one after %d is expected at %d; it was delivered at %d", seed, step, until, next, first)
			}
		}
	}
}

func TestTheEarliestOverdueEntriesAreFoundWhenEveryBlockHasSome(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 5})
	t.Cleanup(k.Close)
	s := k.DB(0).CreateStream([]byte("stream"), 0)
	g := s.AddGroup([]byte("group"), StreamID{}, 0)
	c := g.AddConsumer([]byte("a"), 0)
	want := make([]OverdueEntry, 20*orderedMax)
	for i, time := range rand.New(rand.NewPCG(1, 1)).Perm(len(want)) {
		id := StreamID{uint64(i), 1}
		s.Append(id, [][]byte{[]byte("f"), []byte("v")})
		g.Deliver(id, c, int64(time), 1)
		want[time] = OverdueEntry{id, int64(time), 1}
	}
	for _, n := range []int{1, 10, 300, 1000, 3000, len(want), math.MaxInt} {
		if found, _ := s.Overdue(g, int64(len(want)), n); !slices.Equal(found, want[:min(n, len(want))]) {
			t.Errorf("the %d entries that were found are not the earliest %d", len(found), n)
		}
	}
}

// IDs that were removed may come again after XSETID, and be pending from before.
func TestAnEntryThatComesAgainIsOverdueAgain(t *testing.T) {
	k := New(Options{Databases: 1, Seed: 5})
	t.Cleanup(k.Close)
	s := k.DB(0).CreateStream([]byte("stream"), 0)
	g := s.AddGroup([]byte("group"), StreamID{}, 0)
	id, pairs := StreamID{5, 1}, [][]byte{[]byte("f"), []byte("v")}
	s.Append(StreamID{1, 1}, pairs)
	s.Append(id, pairs)
	g.Deliver(id, g.AddConsumer([]byte("a"), 0), 100, 1)
	s.Delete(id)
	if found, _ := s.Overdue(g, 200, 0); len(found) > 0 {
		t.Fatalf("found %v in a stream without it", found)
	}
	s.AllowAgain()
	s.LastID = StreamID{1, 1}
	s.Append(id, pairs)
	if found, _ := s.Overdue(g, 200, 0); len(found) != 1 {
		t.Errorf("found %v; want the entry that came again", found)
	}
}
