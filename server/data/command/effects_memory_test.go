package command

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"unsafe"
)

// countedEffects counts effects, and keeps nothing of them.
type countedEffects struct{ n int }

func (e *countedEffects) Effect(int, [][]byte) { e.n++ }
func (*countedEffects) Begin()                 {}
func (*countedEffects) End()                   {}

// An XREADGROUP without COUNT, which has an effect for each entry, took 650 MB for 300,000 entries.
func TestManyEffectsDoNotWaitAsListsOfArguments(t *testing.T) {
	const effects = 50_000
	args := make([][]byte, 14) // as many as a claim has
	s, got := newSubject(t), &countedEffects{}
	s.env.Effects = got
	s.table.Add(&Spec{Name: "test", Arity: 1, Flags: Write, Run: func(c *Call) {
		for i := range effects {
			args[1] = c.spell(int64(i))
			c.Also(args...)
		}
	}})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s.do(words(t, "TEST")...)
	runtime.ReadMemStats(&after)
	lists := uint64(effects * len(args) * int(unsafe.Sizeof(args[0])))
	if took := after.TotalAlloc - before.TotalAlloc; took > lists/4 || got.n != effects {
		t.Errorf("%d effects took %d bytes; want %d in far less than %d", got.n, took, effects, lists)
	}
}

func TestEffectsThatLeaveEarlyAreTheSameEffects(t *testing.T) {
	for _, n := range []int{outcomeKept - 1, outcomeKept, outcomeKept + 1, 20 * outcomeKept} {
		for _, mode := range []string{"together", "separate", "unreplicated"} {
			var want []string
			s := newSubject(t)
			s.table.Add(&Spec{Name: "test", Arity: 1, Flags: Write, Run: func(c *Call) {
				c.left.separate, c.Unreplicated = mode == "separate", mode == "unreplicated"
				own := c.concat([][]byte{[]byte("OWN"), c.spell(-1)}, nil)
				for i := range n {
					c.alsoExpired(1, delCommand, c.spell(int64(i)))
					want = append(want, fmt.Sprint("1: DEL ", i))
				}
				c.Also([]byte("LAST"))
				c.Changed(1)
				c.Rewrite(own...)
			}})
			for range 2 { // the first call leaves nothing behind
				want = nil
				s.do(words(t, "TEST")...)
				if mode != "unreplicated" {
					want = append(want, "0: LAST", "0: OWN -1")
				}
				if mode != "separate" {
					want = slices.Concat([]string{"MULTI"}, want, []string{"EXEC"})
				}
				if got := s.takeEffects(); !slices.Equal(got, want) {
					t.Errorf("%d effects, %s: %d arrive, which differ from the expected %d", n, mode, len(got), len(want))
				}
			}
		}
	}
}

// Their lists grew by quarters, and were copied once more in the end.
func TestLongResultsAndRewritesLeaveLittleGarbage(t *testing.T) {
	const members, sets = 50_000, 100
	s := newSubject(t)
	s.env.Effects = &countedEffects{}
	add, union := words(t, "GEOADD places"), words(t, fmt.Sprint("ZUNIONSTORE to ", sets))
	for i := range members {
		member, set := fmt.Appendf(nil, "member:%09d", i), fmt.Appendf(nil, "set%d", i%sets)
		add = append(add, []byte("1"), []byte("1"), member)
		s.do(zaddCommand, set, []byte("1"), member)
		if i < sets {
			union = append(union, set)
		}
	}
	for _, test := range []struct {
		args [][]byte
		most int // bytes for each member
	}{
		{add, 110},
		{union, 220},
		{words(t, "SORT places BY w* ALPHA STORE to"), 240},
		{words(t, "GEOSEARCHSTORE to places FROMLONLAT 0 0 BYRADIUS 500 km STOREDIST"), 480},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		reply := s.do(test.args...)
		runtime.ReadMemStats(&after)
		if each := int(after.TotalAlloc-before.TotalAlloc) / members; each > test.most || string(reply) != fmt.Sprintf(":%d\r\n", members) {
			t.Errorf("%s replies %q and takes %d bytes for each member; want %d at most", test.args[0], reply, each, test.most)
		}
	}
}
