package bitop

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// The strings begin and end at all kinds of places, since those in the keyspace do.
func TestEveryByteIsCombinedAndNoOtherOneChanged(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	random := func(length int) []byte {
		p := make([]byte, length)
		for i := range p {
			p[i] = byte(r.Uint32())
		}
		return p
	}
	for _, op := range []struct {
		name    string
		combine func(dst, a, b []byte)
		one     func(a, b byte) byte
	}{
		{"AND", And, func(a, b byte) byte { return a & b }},
		{"OR", Or, func(a, b byte) byte { return a | b }},
		{"XOR", Xor, func(a, b byte) byte { return a ^ b }},
	} {
		t.Run(op.name, func(t *testing.T) {
			for length := range 600 {
				a, b, was := random(length + 3)[3:], random(length + 1)[1:], random(length+10)
				want := bytes.Clone(was)
				for i := range length {
					want[i+5] = op.one(a[i], b[i])
				}
				got := bytes.Clone(was)
				op.combine(got[5:], a, b)
				if !bytes.Equal(got, want) {
					t.Fatalf("%d bytes: %x and %x became %x, want %x", length, a, b, got, want)
				}
				if op.combine(a, a, b); !bytes.Equal(a, want[5:5+length]) {
					t.Fatalf("%d bytes in place: %x, want %x", length, a, want[5:5+length])
				}
			}
		})
	}
}

func BenchmarkAnd(b *testing.B) {
	const size = 1 << 20
	dst, x, y := make([]byte, size), make([]byte, size), make([]byte, size)
	b.SetBytes(size)
	for b.Loop() {
		And(dst, x, y)
	}
}
