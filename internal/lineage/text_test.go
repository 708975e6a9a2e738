package lineage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func mustSurviveItsText(t *testing.T, want []Ancestor) {
	t.Helper()
	if got, err := ParseAncestors(FormatAncestors(want)); err != nil || !slices.Equal(got, want) {
		t.Fatalf("%v came back as %v, %v", want, got, err)
	}
}

func TestAncestorsSurviveTheirText(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var ancestors []Ancestor
	for range 50 {
		mustSurviveItsText(t, ancestors)
		ancestors = append(ancestors, Ancestor{ID: fmt.Sprintf("%040x", rng.Uint64()), Through: rng.Int64(), Reloaded: rng.IntN(2) == 0})
	}
	for _, bad := range []string{"a", "/1/failover", "a/-1/failover", "a/1/failover b/x/failover"} {
		if got, err := ParseAncestors(bad); err == nil {
			t.Errorf("%q was read as %v", bad, got)
		}
	}
}

func FuzzParseAncestors(f *testing.F) {
	f.Add("a/1/failover b/0/reloaded c/7/other")
	f.Fuzz(func(t *testing.T, text string) {
		if ancestors, err := ParseAncestors(text); err == nil {
			mustSurviveItsText(t, ancestors)
		}
	})
}
