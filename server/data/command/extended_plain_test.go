package command

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/decimal"
)

func TestSumsOfPlainNumbersAreThoseOfBigFloats(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	number := func() []byte {
		b := []byte("-")[:rng.IntN(2)]
		for range 2 {
			digits := []string{"0123456789", "0123456789", "0", "9", "05", "00000001"}[rng.IntN(6)]
			for range 1 + rng.IntN(18) {
				b = append(b, digits[rng.IntN(len(digits))])
			}
			b = append(b, '.')
		}
		return b[:len(b)-1]
	}
	for range 50_000 {
		a, b := number(), number()
		x, _ := parseExtended(a)
		y, _ := parseExtended(b)
		sum, _ := addExtended(x, y)
		got, ok := decimal.AppendExtendedSum(nil, a, b, extendedDigits)
		if want := appendExtended(nil, sum); !ok || !bytes.Equal(got, want) {
			t.Fatalf("%s + %s = %s, want %s", a, b, got, want)
		}
	}
}
