package store

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// someMembers returns up to 100 members, with repeats: only integers (variety 1), also words (2), or
// also long ones (3).
func someMembers(rng *rand.Rand, variety int) (members [][]byte) {
	for range 1 + rng.IntN(1+rng.IntN(100)) {
		n := rng.IntN(70)
		format := []string{"%d", "w%d", "%80d"}[rng.IntN(variety)]
		members = append(members, fmt.Appendf(nil, format, (n-20)<<(n/2)))
	}
	return members
}

func TestABatchChangesASetAsItsMembersDoOneByOne(t *testing.T) {
	k, rng := filled(t, 0), rand.New(rand.NewPCG(1, 2))
	for round := range 2000 {
		if round%8 == 0 {
			k.FlushAll()
		}
		members, adding := someMembers(rng, 1+rng.IntN(1+round/8%3)), rng.IntN(2) == 0
		single, want := k.DB(0).EditSet(key(0)), 0
		for _, member := range members {
			if adding && single.Add(member) || !adding && single.Remove(member) {
				want++
			}
		}
		batch := k.DB(0).EditSet(key(1))
		change := batch.RemoveAll
		if adding {
			change = batch.AddAll
		}
		if got := change(members); got != want || batch.Exists() != single.Exists() {
			t.Fatalf("round %d: %d members changed, want %d; the set exists: %v", round, got, want, batch.Exists())
		}
		if !batch.Exists() {
			continue
		}
		a, b := batch.Entry(), single.Entry()
		if a.Encoding() != b.Encoding() || !bytes.Equal(a.Set().packed, b.Set().packed) || !maps.Equal(contents(a), contents(b)) {
			t.Fatalf("round %d: %v %q, want %v %q", round, a.Encoding(), contents(a), b.Encoding(), contents(b))
		}
	}
	k.FlushAll()
	checkReleased(t, k)
}

func TestRepeatsInABatchLeaveNoLargeTable(t *testing.T) {
	db, same := filled(t, 0).DB(0), slices.Repeat([][]byte{key(0)}, 30000)
	set := db.EditSet(key(0))
	set.AddAll(same)
	hash := db.EditHash(key(1))
	hash.SetAll(same)
	if s, h := set.Entry().Size(), hash.Entry().Size(); max(s, h) > 1000 {
		t.Errorf("with one element the set takes %d bytes and the hash %d", s, h)
	}
}

func TestSetsOfAllEncodingsCombineAsMapsDo(t *testing.T) {
	k, rng := filled(t, 0), rand.New(rand.NewPCG(1, 2))
	for round := range 600 {
		k.FlushAll()
		sets := make([]SetView, 1+rng.IntN(fewSets+2))
		for i := range sets {
			w := k.DB(0).EditSet(key(i))
			w.AddAll(someMembers(rng, 1+rng.IntN(1+round%3)))
		}
		holders := map[string]int{} // a bit for each set
		for i := range sets {
			e, _ := k.DB(0).Find(key(i))
			sets[i] = e.Set()
			for member := range contents(e) {
				holders[member] |= 1 << i
			}
		}
		var got []string
		collect := func(member []byte) bool { got = append(got, string(member)); return true }
		check := func(what string, belongs func(holders int) bool) {
			want := slices.DeleteFunc(slices.Sorted(maps.Keys(holders)), func(m string) bool { return !belongs(holders[m]) })
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Fatalf("round %d: the %s is %q, want %q", round, what, got, want)
			}
			got = nil
		}
		sets[0].EachIn(sets[1:], collect)
		check("intersection", func(holders int) bool { return holders == 1<<len(sets)-1 })
		sets[0].EachNotIn(sets[1:], collect)
		check("difference", func(holders int) bool { return holders == 1 })
		k.EachInAny(sets, func(member []byte) { collect(member) })
		check("union", func(int) bool { return true })
	}
}

func TestASmallSetWithALongMemberTakesLittleMoreThanItsBytes(t *testing.T) {
	w, long := filled(t, 0).DB(0).EditSet(key(0)), make([]byte, 100)
	w.Add(long)
	if size := w.Entry().Size(); size > 2*len(long) {
		t.Errorf("the set takes %d bytes", size)
	}
	for n := 1; n < 2*wideFields; n++ {
		w.Add(key(n))
		w.Remove(long)
		if v := w.Set(); v.Len() != n || v.Encoding() != EncodingHashtable || w.isLarge() != (n > wideFields) {
			t.Fatalf("%d members of %d are held as %v (a dict: %v)", v.Len(), n, v.Encoding(), w.isLarge())
		}
	}
}

func TestASamplerDrawsWhatRandomDraws(t *testing.T) {
	db, rng := filled(t, 0).DB(0), rand.New(rand.NewPCG(1, 2))
	for round := range 30 {
		db.Clear()
		members := someMembers(rng, 1+round%3)
		s := db.EditSet(key(0))
		s.AddAll(members)
		h := db.EditHash(key(1))
		for i, field := range members {
			h.Set(field, members[i/2])
		}
		h.SetTimes(members[:round%2*len(members)/2], 1, func(int, int64, bool) bool { return true })
		h.Set(key(0), nil) // one field lives
		set, hash := s.Set(), h.Entry().HashAt(2)
		drawMember, drawField := set.Sampler(100), hash.Sampler(100)
		for r := range uint64(100) {
			if !bytes.Equal(drawMember(r), set.Random(r)) || fmt.Sprint(drawField(r)) != fmt.Sprint(hash.Random(r)) {
				t.Fatalf("round %d: draw %d differs", round, r)
			}
		}
	}
}

func TestLargeSetsIntersectWhateverTheSizesOfTheirTables(t *testing.T) {
	k, rng := filled(t, 0), rand.New(rand.NewPCG(1, 2))
	multiples := func(of, n int) SetView {
		b := k.NewSet(EncodingHashtable)
		for i := range n {
			b.AddNew(key(i * of))
		}
		return b.Set()
	}
	for range 200 {
		all, even, got := 1+rng.IntN(1<<rng.IntN(11)), 1+rng.IntN(1<<rng.IntN(11)), 0
		multiples(1, all).EachIn([]SetView{multiples(2, even)}, func([]byte) bool { got++; return true })
		if want := min((all+1)/2, even); got != want {
			t.Fatalf("%d numbers and %d even ones have %d in common, want %d", all, even, got, want)
		}
	}
}
