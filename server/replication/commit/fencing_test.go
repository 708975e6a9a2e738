package commit_test

import (
	"testing"
	"time"
)

// An acknowledgement extends the old primary's lease. The election counts that lease from the time in the answer to the fencing.
func TestAReplicaThatHasSeenANewerEpochAcknowledgesNothing(t *testing.T) {
	r := newRig(t, true)
	actions["follow"](r)
	role := r.Core.Node().Role
	r.Pass(time.Second)
	acknowledgedAt := r.Elapsed()
	if !role.MayAcknowledge(2, true) || role.MayAcknowledge(1, true) {
		t.Fatal("a replica must acknowledge on the link of its own epoch, and on no other")
	}
	r.Pass(time.Second)
	r.ledger.See(3)
	for _, extends := range []bool{true, false} {
		if role.MayAcknowledge(2, extends) {
			t.Errorf("an acknowledgement leaves after the fencing; it covers new bytes: %t", extends)
		}
	}
	if at, ever := r.Core.LastAck(); !ever || at != acknowledgedAt {
		t.Errorf("the last acknowledgement is dated %v, want %v", at, acknowledgedAt)
	}
}
