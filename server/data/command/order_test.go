package command

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestOrderByNumberIsAStableSortUnlessTiesAreBroken(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for n := range 200 {
		numbers, want := make([]float64, n), make([]int, n)
		for i := range n {
			size := []float64{0, 1, 5e-324, math.Inf(1), rng.Float64()}[rng.IntN(5)]
			numbers[i], want[i] = math.Copysign(size, rng.NormFloat64()), i
		}
		for _, tie := range []func(i, j int) int{nil, func(i, j int) int { return j - i }} {
			slices.SortStableFunc(want, func(i, j int) int { return cmp.Compare(numbers[i], numbers[j]) })
			got := orderByNumber(n, func(i int) float64 { return numbers[i] }, tie)
			if !slices.EqualFunc(got, want, func(key sortKey, i int) bool { return key.index == i }) {
				t.Fatalf("%v: %v, want %v", numbers, got, want)
			}
			slices.Reverse(want)
		}
	}
}
