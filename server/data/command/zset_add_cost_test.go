package command

import (
	"fmt"
	"testing"
)

func TestZAddOfManyMembersLeavesNoGarbage(t *testing.T) {
	s := newSubject(t)
	args := words(t, "ZADD z")
	for i := range 1000 {
		args = append(args, fmt.Append(nil, float64(i)/7), fmt.Append(nil, "member:", i))
	}
	if allocs := testing.AllocsPerRun(10, func() { s.do(args...) }); allocs > 0 {
		t.Errorf("%v allocations", allocs)
	}
}
