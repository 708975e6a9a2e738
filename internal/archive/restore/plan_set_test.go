package restore

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestWhoseCopyOfMovingSlotsIsRestored(t *testing.T) {
	const took = "2 Took 0-9 s0 0-9@2"
	for _, tt := range []struct {
		name    string
		ledgers []string
		want    string // the slots of each, and the missing ones
	}{
		{"the source's while they arrive", []string{"2 Leaving 0-9 s1 0-16383@1", "2 Arriving 0-9 s0"}, "[0-16383][][]"},
		{"the target's once it has taken them", []string{"2 Leaving 0-9 s1 0-16383@1", took}, "[10-16383][0-9][]"},
		{"the source's if that was undone", []string{"2 Kept 0-9 s1 0-16383@1", took}, "[0-16383][][]"},
		{"also moves later", []string{"5 Kept 77 s1 0-16383@1", took}, "[0-16383][][]"},
		{"some may have come back since", []string{"3 Took 9 s1 10-16383@1 9@3", took}, "[9-16383][0-8][]"},
		{"nobody's without the target's archive", []string{"2 Gave 0-9 s1 0-16383@1"}, "[0-16383][0-9]"},
		{"or if that ends too early", []string{"2 Gone 0-9 s1 10-16383@1", "2 Arriving 0-9 s0"}, "[10-16383][][0-9]"},
	} {
		var parts []Part
		for i, text := range tt.ledgers {
			ledger, err := slots.ParseLedger(text)
			if err != nil {
				t.Fatal(err)
			}
			parts = append(parts, Part{Shard: fmt.Sprint("s", i), ledger: ledger})
		}
		missing, got := divide(parts), ""
		for _, part := range append(parts, Part{Slots: missing}) {
			got += "[" + part.Slots.String() + "]"
		}
		if got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}
