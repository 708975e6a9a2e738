package failover

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// A primary that refuses writes is the reason for a condition, and perhaps for a move:
// neither shall wait until the cluster happens to be looked at.
func TestRefusedWritesAndFailingDisksNeedAReconcile(t *testing.T) {
	well := &instance.Status{Writes: instance.WritesAllowed}
	full := &instance.Status{Writes: instance.WritesAllowed, Refusal: &instance.Refusal{Reason: instance.RefusesMemory, Message: "1"}}
	fuller := &instance.Status{Writes: instance.WritesAllowed, Refusal: &instance.Refusal{Reason: instance.RefusesMemory, Message: "2"}}
	failing := &instance.Status{Writes: instance.WritesAllowed, DiskError: "write: no space left on device"}
	tests := []struct {
		name     string
		old, new *instance.Status
		want     bool
	}{
		{"memory is full", well, full, true},
		{"memory is no longer full", full, well, true},
		{"the same in other words", full, fuller, false},
		{"a disk fails", well, failing, true},
	}
	for _, tt := range tests {
		if got := NeedsReconcile(tt.old, tt.new, time.Second); got != tt.want {
			t.Errorf("%s: NeedsReconcile is %v", tt.name, got)
		}
	}
}

func TestTheEndOfACheckNeedsAReconcileAndItsProgressDoesNot(t *testing.T) {
	with := func(state instance.CheckState) *instance.Status { return &instance.Status{Check: &state} }
	begun := with(instance.CheckState{Running: &instance.CheckProgress{ID: "a", TotalKeys: 100}})
	ended := with(instance.CheckState{Last: &instance.CheckResult{ID: "a"}})
	for _, tt := range []struct {
		name     string
		old, new *instance.Status
		want     bool
	}{
		{"it advances", begun, with(instance.CheckState{Running: &instance.CheckProgress{ID: "a", Keys: 50, TotalKeys: 100}}), false},
		{"it ends", begun, ended, true},
		{"another one has begun and ended between two statuses", ended, with(instance.CheckState{Last: &instance.CheckResult{ID: "b"}}), true},
		{"a repair is complete", with(instance.CheckState{}), with(instance.CheckState{RepairedAfter: "a"}), true},
	} {
		if got := NeedsReconcile(tt.old, tt.new, time.Second); got != tt.want {
			t.Errorf("%s: NeedsReconcile is %v", tt.name, got)
		}
	}
}
