package store

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store/listpack"
)

// someElements are mostly short words, and sometimes numbers, empty, long, or equal to another one.
func someElements(random *rand.Rand, n int) (elements [][]byte) {
	odd := []int{3, 30, 1000}[random.IntN(3)]
	for range n {
		p := fmt.Sprint("element:", random.IntN(40*n))
		if random.IntN(odd) == 0 {
			number, nearLimit := strconv.Itoa(random.IntN(1e5)-50), p+strings.Repeat("x", 54)
			p = []string{"", number, nearLimit, strings.Repeat(p, random.IntN(300))}[random.IntN(4)]
		}
		elements = append(elements, []byte(p))
	}
	return elements
}

func TestCreatingAtOnceEqualsAddingOneByOne(t *testing.T) {
	k, random := New(Options{Databases: 1, Seed: 1}), rand.New(rand.NewPCG(1, 2))
	defer k.Close()
	db, atOnce, oneByOne := k.DB(0), []byte("at once"), []byte("one by one")
	someScores := []float64{0, math.Copysign(0, -1), 1, 1, -2.5, 0.0001, 1e-7, 1234567.5, math.Inf(1), math.Inf(-1)}
	created := map[Type]int{}
	for round := range 6000 {
		k.FlushAll()
		k.Step(math.MaxInt)
		n, kind := 1+random.IntN(40), []Type{TypeHash, TypeSet, TypeSortedSet}[round%3]
		k.Limits = DefaultLimits()
		if random.IntN(4) == 0 {
			k.Limits.HashEntries, k.Limits.SetEntries, k.Limits.SortedSetEntries = 20, 20, 20
		}
		elements, ok := someElements(random, 2*n), false
		switch kind {
		case TypeHash:
			w := db.EditHash(atOnce)
			ok = w.createHash(elements)
			w = db.EditHash(oneByOne)
			for i := range n {
				w.Set(elements[2*i], elements[2*i+1])
			}
		case TypeSet:
			w := db.EditSet(atOnce)
			ok = w.createSet(elements[:n])
			w = db.EditSet(oneByOne)
			for _, member := range elements[:n] {
				w.Add(member)
			}
		default:
			var scores []float64
			w := db.EditSortedSet(oneByOne)
			for i := range n {
				scores = append(scores, someScores[random.IntN(len(someScores))])
				w.Add(elements[2*i], scores[i], 0)
			}
			w = db.EditSortedSet(atOnce)
			ok = w.Create(elements, 2, scores)
		}
		got, exists := db.Find(atOnce)
		if exists != ok {
			t.Fatalf("round %d: created is %v, but exists is %v", round, ok, exists)
		}
		if !ok {
			continue
		}
		created[kind]++
		want, _ := db.Find(oneByOne)
		if got.block()[atKind] != want.block()[atKind] || !bytes.Equal(got.Packed(), want.Packed()) {
			t.Fatalf("round %d: got %v %q, want %v %q", round, got.Encoding(), got.Packed(), want.Encoding(), want.Packed())
		}
	}
	if min(created[TypeHash], created[TypeSet], created[TypeSortedSet]) < 300 {
		t.Errorf("too few were created at once to show anything: %v", created)
	}
}

func TestAShortScoreIsSpelledAsAnyOther(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 50_000 {
		score := float64(random.Int64N(1<<(1+random.IntN(40)))-8) / math.Pow10(random.IntN(7))
		if score == math.Trunc(score) {
			continue
		}
		lp := packScore(score, make([]byte, 32)).Insert(listpack.New(), 0)
		if got, want := string(listpack.Get(lp, listpack.First(lp), nil)), strconv.FormatFloat(score, 'g', -1, 64); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func TestATableGrowsAheadOnlyInProportionToWhatArrives(t *testing.T) {
	const members = 20_000
	for _, total := range []int{members, math.MaxInt} {
		k := New(Options{Databases: 1, Seed: 1})
		w := k.DB(0).EditSet([]byte("set"))
		w.ExpectMany(total)
		for i := range members {
			member := fmt.Append(nil, "member:", i)
			w.Anticipate([][]byte{member}, 1, total)
			if !w.Add(member) || !w.Set().Has([]byte("member:0")) {
				t.Fatalf("%s is there already, or the first member is gone", member)
			}
			room, want := int(w.dict().table.buckets)*splitAbove, min(total, mostAhead*(i+1))
			if room < want || room >= want+splitAbove {
				t.Fatalf("%d of %d members have room for %d, want %d", i+1, total, room, want)
			}
		}
		checkAccounts(t, k)
		k.Close()
	}
}
