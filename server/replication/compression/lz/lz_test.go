package lz

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

// mixture has matches of all lengths and distances, runs, and noise.
func mixture(random *rand.Rand, before []byte, n int) []byte {
	end := len(before) + n
	for len(before) < end {
		length, distance := 1+random.IntN(1<<random.IntN(12)), 1+random.IntN(1<<random.IntN(20))
		noise := distance > len(before) || random.IntN(3) == 0
		for range length {
			if noise {
				before = append(before, byte(random.Uint32()))
			} else {
				before = append(before, before[len(before)-distance])
			}
		}
	}
	return before[:end]
}

func TestAStreamComesBack(t *testing.T) {
	for seed := range uint64(10) {
		random := rand.New(rand.NewPCG(seed, 0))
		e, d := Encoder{base: -uint32(seed) * window}, Decoder{} // base wraps around
		var stream []byte
		encoded := 0
		for len(stream) < 8*window {
			n := min(random.IntN(1<<random.IntN(18)), MaxBlock)
			stream = mixture(random, stream, n)
			want := stream[len(stream)-n:]
			if random.IntN(100) == 0 {
				e.Reset()
				d.Reset()
			}
			block := e.Append(nil, [][]byte{want[:n/2], want[n/2:]})
			if got, err := d.Decode(block, n); err != nil || !bytes.Equal(got, want) || len(block) > MaxEncoded(n) {
				t.Fatalf("seed %d: %d bytes at %d take %d, and differ: %v", seed, n, len(stream), len(block), err)
			}
			encoded += len(block)
		}
		if encoded > len(stream)*2/3 {
			t.Errorf("seed %d: %d bytes take %d", seed, len(stream), encoded)
		}
	}
}

func FuzzRoundTrip(f *testing.F) {
	f.Add([]byte("a value, a value, a value"), []byte("another value, a value"))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var e Encoder
		var d Decoder
		for _, want := range [][]byte{first, second} {
			want = want[:min(len(want), MaxBlock)]
			if got, err := d.Decode(e.Append(nil, [][]byte{want}), len(want)); err != nil || !bytes.Equal(got, want) {
				t.Fatalf("got %q (%v), want %q", got, err, want)
			}
		}
	})
}

func FuzzDecode(f *testing.F) {
	content := mixture(rand.New(rand.NewPCG(1, 0)), nil, 2000)
	f.Add(new(Encoder).Append(nil, [][]byte{content}), len(content))
	f.Fuzz(func(t *testing.T, block []byte, size int) {
		costcheck.Proportional(t, len(block)+MaxBlock, func() {
			var d Decoder
			for range 2 { // the second time it has a history
				if got, err := d.Decode(block, size); err == nil && len(got) != size {
					t.Fatalf("got %d bytes, want %d", len(got), size)
				}
			}
		})
	})
}
