package store

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// checkLeaf makes sure that a leaf gives back the items that it was filled with, to the bit, and
// that those that it takes later are in their places.
func checkLeaf(t *testing.T, items []item) {
	t.Helper()
	y := layoutOf(items)
	if fit := leafRoom / max(1, y.width()); fit < len(items) {
		items = items[:fit]
	}
	half := len(items) / 2
	l := make(leaf, leafSize)
	l.fill(items[:half], y)
	for i, it := range items[half:] {
		// Behind the others, and in front of them.
		pos := i % 2 * l.len()
		if !l.insert(pos, it) {
			t.Fatalf("a layout of %d bytes for %d items does not suit %v", y.width(), len(items), it)
		}
		if got := l.item(pos); !same(got, it) {
			t.Fatalf("%v has become %v", it, got)
		}
	}
	want := slices.Clone(items[:half])
	for i, it := range items[half:] {
		want = slices.Insert(want, i%2*len(want), it)
	}
	for len(want) > 0 {
		if got := l.appendTo(nil); !slices.EqualFunc(got, want, same) {
			t.Fatalf("items are %v, want %v", got, want)
		}
		at := len(want) / 3
		l.cut(at, 1)
		want = slices.Delete(want, at, at+1)
		if n := len(want); n > 20 {
			want = want[:n/2]
			l.setLen(n / 2)
		}
	}
}

func same(a, b item) bool {
	return math.Float64bits(a.score) == math.Float64bits(b.score) && a.member == b.member
}

func TestALeafGivesBackWhatItWasFilledWith(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 4))
	negativeZero := math.Copysign(0, -1)
	for name, scores := range map[string][]float64{
		"one":                  {7},
		"none":                 {0},
		"infinities":           {math.Inf(-1), math.Inf(1)},
		"zeros":                {0, negativeZero},
		"around 0":             {-2, -1, negativeZero, 0, 1, 2},
		"smallest and largest": {-math.MaxFloat64, math.SmallestNonzeroFloat64, math.MaxFloat64},
		"around a power of 2":  {65535, 65536, 65537},
		"halves":               {1.5, 2.5, 3.5, 4.5},
	} {
		t.Run(name, func(t *testing.T) {
			for _, apart := range []uint64{1, 4, 1 << 20, 1<<39 - 1} {
				var items []item
				for i := range 2 * len(scores) {
					items = append(items, item{scores[i%len(scores)], handle(1 + rng.Uint64N(apart)*uint64(i%2))})
				}
				checkLeaf(t, items)
			}
		})
	}
	for bits := range 65 {
		var items []item
		from := rng.Uint64()
		for range 300 {
			score := from + rng.Uint64()>>(64-bits)<<rng.IntN(3)
			items = append(items, item{math.Float64frombits(score), handle(rng.Uint64() >> (24 + bits*39/64))})
		}
		checkLeaf(t, items)
	}
}

func FuzzALeafGivesBackWhatItWasFilledWith(f *testing.F) {
	f.Add([]byte("twice sixteen bytes are two items"))
	f.Fuzz(func(t *testing.T, b []byte) {
		var items []item
		for ; len(b) >= 16; b = b[16:] {
			items = append(items, item{math.Float64frombits(binary.LittleEndian.Uint64(b)), handle(binary.LittleEndian.Uint64(b[8:]) >> (64 - handleBits))})
		}
		if len(items) > 0 {
			checkLeaf(t, items)
		}
	})
}

// TestMembersMayMoveFarAway: compaction moves them to wherever there is room. A full leaf that
// stores two bytes of each handle then has to store more, and to be split for that.
func TestMembersMayMoveFarAway(t *testing.T) {
	const members = 3000
	rng := rand.New(rand.NewPCG(2, 5))
	k := New(Options{Databases: 1, Seed: 5})
	defer k.Close()
	w, want := editing(k.DB(0), "z"), sortedModel{}
	for i := range members {
		name := fmt.Sprintf("%07d", i)
		w.Add([]byte(name), 1, 0)
		want[name] = 1
	}
	e, _ := k.DB(0).Find([]byte("z"))
	z, a := e.SortedSet().large, k.arena
	before := z.ranking.leaves
	for _, i := range rng.Perm(members) {
		from := z.members.find(fmt.Appendf(nil, "%07d", i))
		size := a.capacity(from)
		for range rng.IntN(3) {
			a.alloc(maxRun) // takes no memory until it is written
		}
		to := a.alloc(maxSlab + 1)
		copy(a.block(to)[:size], a.block(from)[:size])
		z.moved(from, to)
		clear(a.block(from)[:size])
	}
	checkSortedSet(t, e, want, rng)
	if z.ranking.leaves == before {
		t.Error("no leaf had to be split: nothing is tested")
	}
}

func TestASortedSetOfAFewLongMembersIsSmall(t *testing.T) {
	db := filled(t, 0).DB(0)
	w := db.EditSortedSet(key(0))
	w.Add(make([]byte, 100), 1, 0)
	if e := must(db.Find(key(0))); e.Encoding() != EncodingSkiplist || e.Size() > 700 {
		t.Errorf("a %v of one member takes %d bytes", e.Encoding(), e.Size())
	}
}
