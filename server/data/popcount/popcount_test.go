package popcount

import (
	"math/bits"
	"math/rand/v2"
	"testing"
)

func TestEveryBitCountsOnceWhereverTheStringBeginsAndEnds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	memory := make([]byte, 1500)
	for i := range memory {
		memory[i] = byte(r.Uint32())
	}
	for _, from := range []int{0, 1, 7, 63} {
		want := 0
		for length := range len(memory) - from {
			if got := Count(memory[from : from+length]); got != want {
				t.Fatalf("%d bytes from byte %d on have %d bits, counted were %d", length, from, want, got)
			}
			want += bits.OnesCount8(memory[from+length])
		}
	}
}

func BenchmarkCount(b *testing.B) {
	p := make([]byte, 1<<20)
	b.SetBytes(int64(len(p)))
	for b.Loop() {
		Count(p)
	}
}
