package replication

import (
	"strings"
	"testing"
)

func TestAnAcknowledgementCarriesWhatIsKnown(t *testing.T) {
	for want, ack := range map[string]Ack{
		"REPLCONF ACK 7":                {Applied: 7, Synced: -1, Lease: -1},
		"REPLCONF ACK 7 FACK 0":         {Applied: 7, Synced: 0, Lease: -1},
		"REPLCONF ACK 7 LEASE 0":        {Applied: 7, Synced: -1, Lease: 0},
		"REPLCONF ACK 7 FACK 5 LEASE 9": {Applied: 7, Synced: 5, Lease: 9},
	} {
		if got := spell(ack.Append(nil)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnInstanceWithoutUsersIsFollowedWithAWarning(t *testing.T) {
	h := NewHandshake(Introduction{Hello: &Hello{Epoch: 1}})
	h.awaited = []string{"AUTH", "PSYNC"}
	if step := h.reply("-ERR no password is set"); step.Event != Progressed || !strings.Contains(step.Warning, "no password is set") {
		t.Errorf("the step is %+v", step)
	}
}
