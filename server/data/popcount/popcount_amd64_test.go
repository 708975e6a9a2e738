package popcount

import (
	"math/bits"
	"math/rand/v2"
	"testing"

	"golang.org/x/sys/cpu"
)

// Count uses the first of them that the processor has; here each has to be right.
func TestBothFunctionsInAssemblyCountEveryBit(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	memory := make([]byte, 20*blockSize+1)
	for i := range memory {
		memory[i] = byte(r.Uint32()) | -byte(i>>8&1) // every other block is all ones
	}
	for _, f := range []struct {
		name  string
		here  bool
		count func(p *byte, blocks int) int
	}{
		{"AVX-512", cpu.X86.HasAVX512VPOPCNTDQ, countAVX512},
		{"AVX2", cpu.X86.HasAVX2, countAVX2},
	} {
		t.Run(f.name, func(t *testing.T) {
			if !f.here {
				t.Skip("not applicable: this processor cannot do it")
			}
			for _, from := range []int{0, 1} {
				want := 0
				for blocks := 1; blocks <= 20; blocks++ {
					for _, b := range memory[from+(blocks-1)*blockSize : from+blocks*blockSize] {
						want += bits.OnesCount8(b)
					}
					if got := f.count(&memory[from], blocks); got != want {
						t.Fatalf("%d blocks from byte %d on have %d bits, counted were %d", blocks, from, want, got)
					}
				}
			}
		})
	}
}
