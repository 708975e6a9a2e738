package sixbit

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestManyAtATimeIsTheSameAsOneByOne(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		n, usual := 32*rng.IntN(2<<rng.IntN(10)), 1+rng.IntN(1<<rng.IntN(7))
		a, b, higher, packed := make([]byte, n), make([]byte, n), make([]byte, n), make([]byte, n/4*3)
		var seen [64]int
		for i := range n {
			a[i], b[i] = byte(rng.IntN(usual)), byte(rng.IntN(64))
			if rng.IntN(100) == 0 {
				a[i] = b[i]
			}
			higher[i] = max(a[i], b[i])
			seen[a[i]]++
		}
		for bit := range 6 * n {
			packed[bit/8] |= a[bit/6] >> (bit % 6) & 1 << (bit % 8)
		}
		for _, pack := range []func(_, _ []byte){Pack, packWords} {
			got := bytes.Repeat([]byte{0xff}, len(packed)+1)
			if pack(got, a); string(got) != string(packed)+"\xff" {
				t.Fatalf("%x is packed as %x, want %x", a, got, packed)
			}
		}
		for _, raise := range []func(_, _ []byte){Raise, raiseWords} {
			got := bytes.Clone(b)
			if raise(got, packed); !bytes.Equal(got, higher) {
				t.Fatalf("%x raised to %x is %x", b, a, got)
			}
		}
		var plain [64]int
		if countValues(&plain, a); Histogram(a) != seen || plain != seen {
			t.Fatalf("the histograms are %v and %v, want %v", Histogram(a), plain, seen)
		}
	}
}

func TestTheRegistersOfACallerStayOnItsStack(t *testing.T) {
	allocations := testing.AllocsPerRun(10, func() {
		var numbers [64]byte
		var packed [48]byte
		Raise(numbers[:], packed[:])
		Pack(packed[:], numbers[:])
		Histogram(numbers[:])
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}
