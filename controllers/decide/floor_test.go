package decide

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	arrivingLedger = "7 Arriving 5 big-1 0-4@1"
	tookLedger     = "7 Took 5 big-1 0-4@1 5@7"
	tookFloor      = 72
)

// shardWithLaggingReplicas has a pinned record that only its primary has.
func shardWithLaggingReplicas() (*v1alpha1.LockstepCluster, Observation) {
	c, obs := wellCluster()
	c.Status.SlotFloor = tookFloor
	for i, ledger := range []string{tookLedger, arrivingLedger, arrivingLedger} {
		obs.Members[i].View.Status.Shard = &instance.ShardState{Ledger: ledger}
	}
	return c, obs
}

func TestWhoSucceedsThePrimaryOfAShard(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	volumeIsLost := func(m []Member) { m[0].Claim = ClaimMissing }
	for _, tt := range []struct {
		name   string
		change func(*cluster, []Member)
		want   string // the successor, or a part of why there is none
	}{
		{"nobody, while the one that has the floor may come back", func(*cluster, []Member) {}, v1alpha1.AnnotationAcceptLoss + "=1"},
		{"a replica that has it", func(_ *cluster, m []Member) { m[2].View.Status.Shard.Ledger = tookLedger }, "demo-3 leads"},
		{"any, when no volume has it", func(_ *cluster, m []Member) { volumeIsLost(m) }, "demo-2 leads"},
		{"any, when a person says so", func(c *cluster, _ []Member) { c.Annotations = map[string]string{v1alpha1.AnnotationAcceptLoss: "1"} }, "demo-2 leads"},
		{"any, before the first assignment", func(c *cluster, _ []Member) { c.Status.SlotFloor = v1alpha1.SlotFloorUnassigned }, "demo-2 leads"},
		{"diverged data with the floor comes before data without", func(_ *cluster, m []Member) {
			volumeIsLost(m)
			m[2].View.Status.Shard.Ledger, m[2].View.Status.History.ReplicationID = tookLedger, "G"
		}, "demo-3 leads"},
	} {
		c, obs := shardWithLaggingReplicas()
		lost(&obs)
		tt.change(c, obs.Members)
		rp := newReport(c, obs, testNow)
		best, wait := rp.election.successor(rp.election.ballot(2, "demo-1", ""), rp.election.supposeFenced(2))
		got := best.Name + " leads"
		if wait != nil {
			got = rp.words.explained(*wait).Message
		}
		if !strings.Contains(got, tt.want) {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestASwitchoverWaitsUntilItsTargetHasTheFloor(t *testing.T) {
	c, obs := shardWithLaggingReplicas()
	c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"}
	for ledger, want := range map[string]bool{arrivingLedger: false, tookLedger: true} {
		obs.Members[1].View.Status.Shard.Ledger = ledger
		if step := Decide(c, obs, testNow).Step; (step.Kind == StepHandover) != want {
			t.Errorf("with the ledger %q the step is %+v", ledger, step)
		}
	}
}

func TestDataOfAnotherHistoryServesNoSlotUntilItIsAssigned(t *testing.T) {
	for standing, want := range map[Standing]int64{StandingSame: tookFloor, StandingUnrelated: instance.FloorUnassigned} {
		c, obs := shardWithLaggingReplicas()
		electing(c)
		step := newElection(c, obs, testNow).commit("demo-1", standing, EndedUnknown)
		if got := Committed(c, step, obs, testNow, testNow).SlotFloor(); got != want {
			t.Errorf("%s: the floor is %d, want %d", standing, got, want)
		}
	}
}
