package replication

import "testing"

// Spelling acknowledgements took a tenth of the CPU of a replica in quorum mode.
func TestAnAcknowledgementLeavesNoGarbage(t *testing.T) {
	ack, room := Ack{Applied: 1 << 62, Synced: 1 << 62, Lease: 1 << 62}, make([]byte, 0, 128)
	if n := testing.AllocsPerRun(10, func() { ack.Append(room) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
