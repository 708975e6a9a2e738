package control

import (
	"slices"
	"strings"
	"testing"
)

func TestALongResultFitsATerminationMessage(t *testing.T) {
	long := strings.Repeat("<ü>", 200)
	encoded, err := Result{Outcome: Restored, Message: "short", Warnings: slices.Repeat([]string{long}, 8)}.Encode()
	if err != nil || len(encoded) > maxResult {
		t.Fatalf("%d bytes, %v", len(encoded), err)
	}
	if r, err := ParseResult(string(encoded)); err != nil || r.Message != "short" || len(r.Warnings) == 0 {
		t.Errorf("got %+v, %v", r, err)
	}
}
