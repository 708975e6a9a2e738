package store

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestCandidatesAreAllCommonMembersAndFewOthers(t *testing.T) {
	const n, common = 1000, 100
	for _, others := range []int{130, 600, n, 1300, 3500} {
		k := New(Options{Databases: 1, Seed: 5})
		t.Cleanup(k.Close)
		build := func(name string, from, n int) SortedSetView {
			w := editing(k.DB(0), name)
			for i := from; i < from+n; i++ {
				w.Add(key(i), float64(i), 0)
			}
			return w.SortedSet()
		}
		all, found := 0, 0
		build("a", 0, n).EachCandidate(build("b", n-common, others), func(member []byte, score float64) bool {
			if all++; score >= n-common && slices.Equal(member, key(int(score))) {
				found++
			}
			return true
		})
		if found != common || all > n/3 {
			t.Errorf("with %d others: %d candidates, %d of them common; want few, and %d", others, all, found, common)
		}
	}
}

func TestScanForSkipsOnlyLastingKeysOfOtherTypes(t *testing.T) {
	db, rng := filled(t, 0).DB(0), rand.New(rand.NewPCG(1, 2))
	for i := range 1000 {
		if i%3 == 0 {
			db.ListPush(key(i), false, key(i))
		} else {
			db.SetString(key(i), key(i), int64(i%2))
		}
	}
	for range 500 {
		var kept [2][]Entry
		var seen [2]int
		visitor := func(i int) func(Entry) {
			return func(e Entry) {
				if seen[i]++; e.Type() == TypeList || e.Expired(2) {
					kept[i] = append(kept[i], e)
				}
			}
		}
		cursor := rng.Uint64N(256) // half of them lie within a bucket
		next, skipped := db.ScanFor(TypeList, cursor, visitor(0))
		if next != db.Scan(cursor, visitor(1)) || seen[0]+skipped != seen[1] || !slices.Equal(kept[0], kept[1]) {
			t.Fatalf("at %d: %v visited, %d skipped, %v kept", cursor, seen, skipped, kept)
		}
	}
}
