package slots

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func randomSet(r *rand.Rand) (s Set) {
	for range r.IntN(5) {
		ends := []Slot{0, 1, 2, 3, 100, 101, Count - 2, Count - 1}
		a, b := ends[r.IntN(len(ends))], ends[r.IntN(len(ends))]
		s = s.Union(Set{{min(a, b), max(a, b)}})
	}
	return s
}

func TestSetsAgreeWithTheirSlots(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 100 {
		a, b, n := randomSet(r), randomSet(r), r.IntN(120)
		union, minus, both := a.Union(b), a.Minus(b), a.Intersect(b)
		for slot := range All().Each() {
			if x, y := a.Has(slot), b.Has(slot); union.Has(slot) != (x || y) || minus.Has(slot) != (x && !y) || both.Has(slot) != (x && y) {
				t.Fatalf("%v and %v at slot %d: union %v, difference %v, intersection %v", a, b, slot, union, minus, both)
			}
		}
		all := slices.Collect(a.Each())
		if got := a.Highest(n); len(all) != a.Len() || !slices.Equal(slices.Collect(got.Each()), all[max(0, len(all)-n):]) {
			t.Fatalf("%v has %d slots, and the highest %d are %v", a, a.Len(), n, got)
		}
	}
}

func readsBack(t *testing.T, l Ledger) {
	t.Helper()
	if got, err := ParseLedger(l.String()); err != nil || !reflect.DeepEqual(got, l) {
		t.Fatalf("%q reads as %q: %v", l, got, err)
	}
}

func TestEveryLedgerReadsBack(t *testing.T) {
	r, l := rand.New(rand.NewPCG(1, 1)), Ledger{}
	for move := range int64(1000) {
		readsBack(t, l)
		l = l.With(Record{move + 1, Step(r.IntN(len(stepNames))), randomSet(r), []string{"", "big-3"}[r.IntN(2)]})
	}
}

func TestDamagedLedgersAreRefused(t *testing.T) {
	for _, text := range []string{"7", "0 Took 1 a", "7 Lost 1 a", "7 Took 16384 a", "7 Took 1 a 1", "7 Took 1 a 1@1 0-1@2", "7 Took 1 a @1"} {
		if l, err := ParseLedger(text); err == nil {
			t.Errorf("%q reads as %q", text, l)
		}
	}
}

func FuzzParseLedger(f *testing.F) {
	f.Add("7 Leaving 50-99 big-3 0-99@1 200@4")
	f.Fuzz(func(t *testing.T, text string) {
		if l, err := ParseLedger(text); err == nil {
			readsBack(t, l)
		}
	})
}

func TestTheLatestMoveOwnsASlot(t *testing.T) {
	for _, c := range [][3]string{
		{"3 Leaving 9 b 0-9@1", "3 Arriving 9 a 10-16383@2", "[0-9 10-16383] "},
		{"3 Leaving 9 b 0-9@1", "3 Took 9 a 10-16383@2 9@3", "[0-8 9-16383] "},
		{"3 Gone 9 b 0-8@1", "3 Arriving 9 a 10-16383@2", "[0-8 10-16383] 9"},
	} {
		a, _ := ParseLedger(c[0])
		b, _ := ParseLedger(c[1])
		if got := fmt.Sprint(Resolve([]Ledger{a, b})); got != c[2] {
			t.Errorf("%q and %q: %q, want %q", a, b, got, c[2])
		}
	}
}
