package listpack

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestSearchesFindTheFirstMatchWhileAListpackGrows(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	word := func() []byte {
		n := rng.IntN(100)
		return [][]byte{fmt.Append(nil, "w", n), fmt.Append(nil, (n-9)<<(n/2)), bytes.Repeat([]byte("x"), n*n/2)}[rng.IntN(3)]
	}
	for skip := range 3 {
		lp, first := New(), map[string]int{}
		index := NewIndex(indexedSearches, indexedElements) // far too small, so that it must grow
		for range 400 {
			name := word()
			if first[string(name)] == 0 {
				first[string(name)] = len(lp) - 1
			}
			if rng.IntN(4) == 0 {
				lp = Element{text: append([]byte{}, name...)}.Insert(lp, 0) // also a number as a string
			} else {
				lp = Append(lp, name)
			}
			for range skip {
				lp = Append(lp, word())
			}
			p := word()
			if plain, indexed, want := Find(lp, 0, p, skip), index.Find(lp, p, skip), first[string(p)]; plain != want || indexed != want {
				t.Fatalf("skipping %d, %.20q is found at %d, and with an index at %d; want %d", skip, p, plain, indexed, want)
			}
		}
	}
}
