package sixbit

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestManyAtATimeIsTheSameAsOneByOne(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		n, usual := 32*rng.IntN(20), 1+rng.IntN(64)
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
		if got := Histogram(a); got != seen {
			t.Fatalf("the histogram is %v, want %v", got, seen)
		}
	}
}
