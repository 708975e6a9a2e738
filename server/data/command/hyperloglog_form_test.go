package command

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestApproachEndsWhereAWalkOverTheRunsComesBy(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 30_000 {
		h := make(hyperLogLog, hllHeader)
		for range rng.IntN(100) {
			h = append(h, []byte{0x40, 0x41, 0x40, 0x85, 0x3f, byte(rng.Uint32())}[rng.IntN(6)])
		}
		i := rng.IntN(hllCount)
		got, gotBefore := h.approach(hllMark{at: hllHeader}, i)
		gotAt, gotFirst := got.at, got.first
		at, before, first := hllHeader, hllHeader, 0
		for at < gotAt {
			r := h.run(at)
			at, before, first = at+r.size, at, first+r.n
		}
		if at != gotAt || before != gotBefore || first != gotFirst || first > i {
			t.Fatalf("register %d of %x: %d, %d, %d, want %d, %d, %d", i, h, gotAt, gotBefore, gotFirst, at, before, first)
		}
	}
}

func TestMarksChangeNothingOfTheRuns(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		// Neighbours with few values make runs that are joined, also across the border of two zones.
		width, middle := 4<<rng.IntN(12), hllZone*(1+rng.IntN(hllZones-1))
		marked, plain := hyperLogLog(bytes.Clone(emptyHyperLogLog)), hyperLogLog(bytes.Clone(emptyHyperLogLog))
		edit := hllEdit{limit: 3000}
		for range 1000 {
			i, value := (middle+hllCount+rng.IntN(width)-width/2)%hllCount, byte(1+rng.IntN(3))
			marked, _, _ = marked.set(i, value, &edit)
			plain, _, _ = plain.set(i, value, &hllEdit{limit: 3000})
			if !bytes.Equal(marked, plain) {
				t.Fatalf("register %d becomes %d: %s, want %s", i, value, marked.spell(), plain.spell())
			}
		}
	}
}
