package store

import (
	"fmt"
	"slices"
	"testing"
)

func TestAFewMembersJoinALongIntsetWithoutACopyOfIt(t *testing.T) {
	k, members := filled(t, 0), make([][]byte, 50_000)
	k.Limits.SetIntsetEntries = 2 * len(members)
	for i := range members {
		members[i] = fmt.Append(nil, i)
	}
	w := k.DB(0).EditSet(key(0))
	w.AddAll(members[:40_000])
	rest := members[40_000:]
	allocations := testing.AllocsPerRun(100, func() { rest = rest[w.AddAll(rest[:leastBatch]):] })
	if n := w.Set().Len(); allocations > 0 || n != 40_000+101*leastBatch {
		t.Errorf("the set has %d members, after %v allocations for each batch", n, allocations)
	}
}

func TestASetThatIsNamedManyTimesGetsFewIndexes(t *testing.T) {
	w := filled(t, 0).DB(0).EditSet(key(0))
	for i := range 20 {
		w.Add(key(i))
	}
	others, common := slices.Repeat([]SetView{w.Set()}, 5000), 0
	allocations := testing.AllocsPerRun(1, func() {
		common = 0
		w.Set().EachIn(others, func([]byte) bool { common++; return true })
	})
	if common != 20 || allocations > 500 {
		t.Errorf("%d members are in common, after %v allocations", common, allocations)
	}
}

func TestRepeatedMembersLeaveNoLargeTable(t *testing.T) {
	w := filled(t, 0).DB(0).EditSet(key(0))
	w.AddAll(slices.Repeat([][]byte{key(1)}, 100_000))
	if size := w.Entry().Size(); size > 1000 {
		t.Errorf("one member takes %d bytes", size)
	}
}
