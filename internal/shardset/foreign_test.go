package shardset

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func (f *fixture) has(name string, keys int64) { f.obs[name].Primary.Keys = &keys }

// scaledOut has added s-2 to two halves, which has yet to get its first assignment.
func scaledOut() *fixture {
	f := halves()
	f.Shards, f.state.Shards, f.state.NextOrdinal = 3, append(f.state.Shards, Shard{Name: "s-2", Unused: true}), 3
	return f
}

func (f *fixture) finds(ledger string, keys int64) {
	f.unassigned("s-2", ledger)
	f.has("s-2", keys)
}

func TestANewShardThatFindsKeys(t *testing.T) {
	const ofAnotherSet = "9 Assigned 0-16383 - 0-16383@9"
	check(t, scaledOut, []row{
		{"an empty one joins", func(f *fixture) { f.finds("", 0) }, "Assigning; s-2 gets []", ""},
		{"one with keys does not", func(f *fixture) { f.finds("", 7) }, "VolumesHoldData", "7 keys"},
		{"nor one with the ledger of another set", func(f *fixture) { f.finds(ofAnotherSet, 7) }, "VolumesHoldData", "kubectl delete lsc"},
		{"whose keys do not replace lost ones", func(f *fixture) { f.finds(ofAnotherSet, 7); f.unassigned("s-1", "") },
			"VolumesHoldData; s-1 gets [8192-16383]; emptied [8192-16383] rolled back []", ""},
		{"one that etcd has forgotten brings its slots", func(f *fixture) {
			f.finds("5 Took 0 s-0 0@5", 7)
			f.pinned("s-0", "5 Gone 0 s-2 1-8191@1")
		}, "Assigning; s-2 gets [0]", ""},
		{"none is created over claims", func(f *fixture) { f.Occupied = map[string]Obstacle{"s-2": {WhyHoldsData, "claims"}} }, "VolumesHoldData", "claims"},
		{"scaling back leaves the volumes", func(f *fixture) { f.finds("", 7); f.Shards = 2 }, "Redirecting; delete [s-2]", ""},
	})
	check(t, func() *fixture { return &fixture{Spec: Spec{Name: "s", Shards: 2}, obs: Observation{}} }, []row{
		{"no founder gets slots", func(f *fixture) { f.unassigned("s-0", ""); f.unassigned("s-1", ""); f.has("s-1", 7) }, "VolumesHoldData", "s-1"},
		{"and none is created if one has claims", func(f *fixture) { f.Occupied = map[string]Obstacle{"s-1": {WhyHoldsData, "claims"}} }, "VolumesHoldData", "claims"},
		{"a cluster that is not being adopted keeps its keys", func(f *fixture) {
			f.Restored = []string{"s-0"}
			f.unassigned("s-0", "1 Assigned 0-16383 - 0-16383@1")
			f.unassigned("demo", "")
			f.has("demo", 7)
		}, "VolumesHoldData", "demo"},
	})
}

func TestAShardThatNeverHadSlotsGoesWhateverTheOthersDo(t *testing.T) {
	check(t, func() *fixture { f := scaledOut(); f.Shards = 2; f.change("s-0", silent); return f }, []row{
		{"one that has not started", func(f *fixture) { f.obs["s-2"] = Cluster{Unstarted: true} }, "Waiting; delete [s-2]", ""},
		{"an empty one, with its claims", func(f *fixture) { f.finds("", 0) }, "Waiting; delete [s-2]; discard [s-2]", ""},
		{"also after it has joined", func(f *fixture) {
			f.pinned("s-2", "2 Assigned - -")
			f.has("s-2", 0)
			f.state.Shards[2].Position, f.state.LastMove = 20, 2
		}, "Waiting; delete [s-2]; discard [s-2]", ""},
		{"not one that has slots of which etcd does not know", func(f *fixture) { f.pinned("s-2", "5 Took 0 s-0 0@5"); f.has("s-2", 0) }, "Waiting", ""},
		{"even if it is below its floor", func(f *fixture) { f.finds("5 Took 0 s-0 0@5", 7) }, "Waiting", ""},
		{"nor one that may have", func(f *fixture) { f.obs["s-2"] = Cluster{Epoch: 1} }, "Waiting", ""},
	})
}

func TestNoSlotMovesToAnAddressThatClientsCannotUse(t *testing.T) {
	unreachable := func(c *Cluster) { c.Unreachable = "has no address" }
	check(t, func() *fixture { f := halves(); f.Shards = 1; return f }, []row{
		{"the target waits", func(f *fixture) { f.change("s-0", unreachable) }, "Waiting", "s-0 has no address"},
		{"slots may leave such a shard", func(f *fixture) { f.change("s-1", unreachable) }, "Moving; Receive s-0 8192-16383", ""},
		{"retained keys are in the way as well", func(f *fixture) { f.obs["s-0"].Primary.Shard.RetainedKeys = 3 }, "VolumesHoldData", "3 keys"},
	})
}

func TestVolumesThatLackSlots(t *testing.T) {
	searched := func(f *fixture) {
		f.Backup, f.Archived, f.Restored = BackupSearched, []string{"s-0", "s-1"}, []string{"s-0", "s-1"}
	}
	check(t, func() *fixture {
		f := &fixture{Spec: Spec{Name: "s", Shards: 2, Restored: []string{"s-0"}}, obs: Observation{}, state: State{Shards: []Shard{{Name: "s-0"}}}}
		f.unassigned("s-0", "1 Assigned 0-8191 - 0-8191@1")
		return f
	}, []row{
		{"without a backup a person is asked", func(*fixture) {}, "SlotsMissing", "bring them back"},
		{"with one it is searched first", func(f *fixture) { f.Backup = BackupUnknown }, "Waiting; plan", "backup"},
		{"the message says if it has nothing", func(f *fixture) { f.Backup = BackupSearched }, "SlotsMissing", "no backup of this set"},
		{"a missing shard is restored", searched, "Waiting; create [s-1]", ""},
		{"also one beyond spec.shards says what is in its way", func(f *fixture) {
			searched(f)
			f.Shards, f.Occupied = 1, map[string]Obstacle{"s-1": {WhyHoldsData, "claims"}}
		}, "VolumesHoldData", "claims"},
		{"one that has started empty is created again", func(f *fixture) { searched(f); f.unassigned("s-1", ""); f.has("s-1", 0) },
			"Waiting; delete [s-1]; discard [s-1]", "restore its archive"},
		{"but only once", func(f *fixture) {
			searched(f)
			f.unassigned("s-1", "")
			f.has("s-1", 0)
			f.change("s-1", func(c *Cluster) { c.Restoring = true })
		}, "SlotsMissing", "kubectl lockstep restore"},
	})
}

func TestShardsThatAnEarlierSetHadEmptiedGetNoSlots(t *testing.T) {
	f := setOf("0-8191", "", "8192-16383")
	f.Shards = 2
	if d := f.decide(); d.State.Move != nil || d.State.entry("s-1").EmptiedAt.IsZero() {
		t.Errorf("%s; want s-1 to go", actions(d))
	}
}

func TestARestoreOfAShardIsReportedOnce(t *testing.T) {
	f := halves()
	f.change("s-1", func(c *Cluster) { c.Restored = &Rollback{At: f.now, Message: "as of noon"} })
	f.state = f.decide().State
	if l := f.state.Loss; l == nil || !l.RolledBack.Equal(slots.Set{{First: 8192, Last: 16383}}) || !strings.Contains(l.Message, "as of noon") {
		t.Fatalf("the loss is %+v", l)
	}
	f.now = f.now.Add(2 * sameIncident)
	if f.decide().Changed {
		t.Error("it is reported again")
	}
}
