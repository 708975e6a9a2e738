package store

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestManyValuesLeaveAtOnceAndASharedCopyKeepsThem(t *testing.T) {
	const n = 20 * orderedMax
	random := rand.New(rand.NewPCG(1, 1))
	contents := func(o *ordered[int]) (all []int) {
		for at := (orderedAt{}); !o.ended(at); at = o.next(at) {
			if o.id(at).Ms != uint64(*o.val(at)) {
				t.Fatalf("%v has the value %d", o.id(at), *o.val(at))
			}
			all = append(all, *o.val(at))
		}
		return all
	}
	for name, goes := range map[string]func(i int) bool{
		"none":       func(int) bool { return false },
		"all":        func(int) bool { return true },
		"long runs":  func(i int) bool { return i/700%2 == 1 },
		"a few":      func(int) bool { return random.IntN(300) == 0 },
		"nearly all": func(int) bool { return random.IntN(30) != 0 },
	} {
		var o ordered[int]
		var which ordered[struct{}]
		var want []int
		for i := range n {
			o.insert(StreamID{Ms: uint64(i)}, i)
			if goes(i) {
				which.insert(StreamID{Ms: uint64(i)}, struct{}{})
			} else {
				want = append(want, i)
			}
			if i%500 == 0 {
				which.insert(StreamID{Ms: uint64(i), Seq: 1}, struct{}{}) // is not there
			}
		}
		shared := o.share()
		removed := o.removeAll(&which)
		if got := contents(&o); !slices.Equal(got, want) || o.count != len(want) || removed != n-len(want) {
			t.Errorf("%s: %d went, %d are left and %d counted, want %d left", name, removed, len(got), o.count, len(want))
		}
		if most := 2 + len(want)/(orderedMax/16); len(o.blocks) > most {
			t.Errorf("%s: %d values are in %d blocks", name, len(want), len(o.blocks))
		}
		if left := len(contents(&shared)); left != n {
			t.Errorf("%s: the copy has %d values left", name, left)
		}
	}
}
