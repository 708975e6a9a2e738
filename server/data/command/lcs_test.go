package command

import (
	"math/rand/v2"
	"testing"
)

func TestTheBitsOfLCSSayWhatATableOfLengthsSays(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	text := func() []byte {
		b, letters := make([]byte, []int{0, 1, 63, 64, 65, 128, 200}[rng.IntN(7)]), 1<<rng.IntN(9)
		for i := range b {
			b[i] = byte(rng.IntN(letters))
		}
		return b
	}
	for range 500 {
		a, b := text(), text()
		table, above, row := lcsOf(a, b), make([]int, len(b)+1), make([]int, len(b)+1)
		for i := range a {
			above, row = row, above
			for j := range b {
				row[j+1] = max(above[j+1], row[j])
				if a[i] == b[j] {
					row[j+1] = above[j] + 1
				} else if table.needs(i, j) != (above[j+1] > row[j]) {
					t.Fatalf("%x and %x: the wrong way back from %d, %d", a, b, i, j)
				}
			}
		}
		if table.length != row[len(b)] {
			t.Fatalf("%x and %x: length %d, want %d", a, b, table.length, row[len(b)])
		}
	}
}
