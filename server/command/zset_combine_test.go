package command

import (
	"strconv"
	"testing"
)

func TestAnIndexFindsMembersAsItGrows(t *testing.T) {
	const n = 1000
	index := newScoredIndex(&scored{}, 1)
	for i := range 2 * n {
		if at, added := index.add([]byte(strconv.Itoa(i%n)), 0); at != i%n || added != (i < n) {
			t.Fatalf("step %d: at %d, added: %v", i, at, added)
		}
	}
}
