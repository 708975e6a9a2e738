package lua

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func sameInside(a, b *Table) bool {
	return a.lastFree == b.lastFree && slices.EqualFunc(a.arr, b.arr, Equal) &&
		slices.EqualFunc(a.nodes, b.nodes, func(x, y node) bool {
			return Equal(x.key, y.key) && Equal(x.val, y.val) && x.next == y.next
		})
}

func TestBuildersMakeTheTablesThatGrowKeyByKey(t *testing.T) {
	l := NewState()
	for round := range uint64(2000) {
		r := rand.New(rand.NewPCG(round/2, 0)) // twice the same keys: a layout is learnt, then repeated
		list, wantList := l.main.BuildList(), l.NewTable(0, 0)
		value := func() Value {
			if r.IntN(50) == 0 {
				return Nil
			}
			return Number(r.Float64() + float64(round))
		}
		for i := range r.IntN(2 * maxWaiting) {
			v := value()
			list.Append(v)
			wantList.SetInt(i+1, v)
		}
		record, wantRecord := l.main.BuildRecord(), l.NewTable(0, 0)
		for range r.IntN(maxWaiting) {
			k, v := l.Key(strconv.Itoa(r.IntN(300))), value()
			if r.IntN(50) == 0 {
				k = Number(float64(r.IntN(4)))
			}
			record.Set(k, v)
			wantRecord.Set(k, v)
		}
		if !sameInside(record.Table(), wantRecord) || !sameInside(list.Table(), wantList) || l.main.top != 0 {
			t.Fatalf("round %d: the tables differ, or values are left on the stack", round)
		}
	}
}

func TestATableKeepsNothingInTheRoomThatItHasOutgrown(t *testing.T) {
	table := NewState().NewTable(1, 1)
	arr, nodes := table.arr, table.nodes
	for i := range 2 * maxRoom {
		table.SetInt(i+1, Bool(true))
		table.SetString(strconv.Itoa(i), Bool(true))
	}
	if !arr[0].IsNil() || nodes[0] != (node{}) {
		t.Errorf("left behind: %v, %v", arr, nodes)
	}
}

func TestStringsOfABatchKeepTheirTexts(t *testing.T) {
	l, made := NewState(), map[Value]string{}
	for i := range 2000 {
		s := strings.Repeat(string(rune('a'+i%26)), i%(maxShort+3))
		b := []byte(s)
		made[l.CopyBytes(b)], made[l.NewString(s)] = s, s
		clear(b)
		if got := l.Key(s).Str(); got != s {
			t.Fatalf("key %q, want %q", got, s)
		}
	}
	for v, want := range made {
		if v.Str() != want {
			t.Fatalf("got %q, want %q", v.Str(), want)
		}
	}
}
