package store

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"testing"
)

func inTurn(list []ranked) iter.Seq2[[]byte, float64] {
	return func(yield func([]byte, float64) bool) {
		for _, r := range list {
			if !yield([]byte(r.member), r.score) {
				return
			}
		}
	}
}

func TestMembersAreLoadedInAnyOrderAndInParts(t *testing.T) {
	for name, arrange := range map[string]func([]ranked){
		"rising":              func([]ranked) {},
		"falling":             slices.Reverse[[]ranked],
		"from the middle out": func(l []ranked) { slices.Reverse(l[:len(l)/2]) },
		"with stragglers": func(l []ranked) {
			for i := 10; i < len(l); i += 100 {
				l[i], l[i-5] = l[i-5], l[i]
			}
		},
	} {
		for seed, n := range []int{1, shortRun - 1, shortRun, 3000, longRun, 30_000} {
			t.Run(fmt.Sprint(name, n), func(t *testing.T) {
				m, want := newSortedMachine(t, uint64(seed), 2*n), sortedModel{}
				for len(want) < n {
					want[string(m.member())] = m.score()
				}
				list, w := want.list(), editing(m.k.DB(0), "k")
				arrange(list)
				w.Expect(n*(1-seed%2), 0) // or it begins packed
				for part := range slices.Chunk(list, 2000) {
					if member, ok := w.Load(inTurn(part)); !ok {
						t.Fatalf("%q counts as a duplicate", member)
					}
				}
				want["twice"] = math.Inf(1)
				if member, ok := w.Load(inTurn([]ranked{{"twice", math.Inf(1)}, {"twice", 0}})); ok || string(member) != "twice" {
					t.Fatalf("the duplicate is %q, %v", member, ok)
				}
				m.want["k"] = want
				m.check()
				for _, r := range list {
					w.Remove([]byte(r.member))
					delete(want, r.member)
				}
				m.check()
			})
		}
	}
}

func TestASortedSetGivesBackTheRoomOfRepeats(t *testing.T) {
	const n = 30000
	w := filled(t, 0).DB(0).EditSortedSet(key(0))
	w.Expect(n, 1)
	w.Reserve(n)
	w.Add(key(0), 1, 0)
	reserved := w.Entry().Size()
	if w.Fit(); reserved < n || w.Entry().Size() > 3000 {
		t.Errorf("with one member it takes %d bytes, and then %d", reserved, w.Entry().Size())
	}
}
