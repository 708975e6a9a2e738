package command

import (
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
		gotAt, gotBefore, gotFirst := h.approach(i)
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
