package control

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestThePlanOfTheLargestSetFitsATerminationMessage(t *testing.T) {
	const limit = 4096 // in a pod of up to three containers
	plan, names := &Plan{Set: Set{Name: strings.Repeat("n", 44), ID: strings.Repeat("0", 36)}, Backup: strings.Repeat("b", 200)}, []string{"adopted"}
	for i := range 256 {
		names = append(names, fmt.Sprint(plan.Set.Name, "-", 10000+i))
	}
	for _, name := range names {
		plan.Add(name)
	}
	encoded, _ := Result{Outcome: Planned, Message: strings.Join(names, ", "), Plan: plan}.Encode()
	if got, err := ParseResult(string(encoded)); err != nil || len(encoded) > limit || !slices.Equal(got.Plan.Names(), names) {
		t.Errorf("%d bytes, %v: %s", len(encoded), err, encoded)
	}
}
