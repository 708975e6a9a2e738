package decimal

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
)

func TestNumbersAreReadAndSpelledAsByStrconv(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	numbers := []float64{0, 1e-4, 1e-5, 1e11, 1e11 - 1e-4, 0.99999, 0x1p-12, 0x1p63, 0x1p63 - 1024, 5e-324, math.MaxFloat64, math.Inf(1), math.NaN()}
	for range 20_000 {
		n := float64(rng.Uint64() >> rng.IntN(64))
		numbers = append(numbers, n/math.Pow10(rng.IntN(8)), math.Ldexp(n, -rng.IntN(70)))
	}
	for _, size := range numbers {
		for _, v := range []float64{size, -size} {
			text := strconv.FormatFloat(v, 'f', -1, 64)
			if got, ok := AppendShort(nil, v); ok && string(got) != text {
				t.Fatalf("%s is spelled %s", text, got)
			}
			if got, ok := ParseShort([]byte(text)); ok && math.Float64bits(got) != math.Float64bits(v) {
				t.Fatalf("%s is read as %v", text, got)
			}
			places := 1 + rng.IntN(maxDigits)
			if got, want := AppendPlaces(nil, v, places), strconv.FormatFloat(v, 'f', places, 64); string(got) != want {
				t.Fatalf("%s is rounded to %s, want %s", text, got, want)
			}
		}
	}
}

func TestOtherSpellingsAreLeftToTheCaller(t *testing.T) {
	for _, text := range []string{"", "-", ".", "-.", "--1", "1.2.3", "1e3", " 1", "1 ", "0x1", "1:", "1/", "1000000000000000000", "0.0000000000000000001"} {
		if _, ok := ParseShort([]byte(text)); ok || Plain([]byte(text)) {
			t.Errorf("%q was taken", text)
		}
	}
}
