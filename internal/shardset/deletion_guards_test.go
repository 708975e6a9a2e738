package shardset

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestAShardWithSlotsIsNeverDeleted(t *testing.T) {
	f := halves()
	f.Shards = 1
	d := f.decide()
	// EmptiedAt begins the wait after which a shard is deleted.
	if len(d.Delete) > 0 || slices.ContainsFunc(d.State.Shards, func(h Shard) bool { return !h.EmptiedAt.IsZero() }) {
		t.Errorf("a scale-in takes a shard with slots for emptied: %s, %+v", actions(d), d.State.Shards)
	}
}

func TestTheClaimsOfAnEmptiedShardAreDiscardedOnlyIfItHasNoKeys(t *testing.T) {
	withKeys := func(all, retained int64) func(*fixture) {
		return func(f *fixture) {
			f.obs["s-1"].Primary.Keys, f.obs["s-1"].Primary.Shard.RetainedKeys = &all, retained
		}
	}
	for name, tt := range map[string]struct {
		change   func(*fixture)
		discards bool
	}{
		"it has no keys":         {withKeys(0, 0), true},
		"it has keys":            {withKeys(5, 0), false},
		"it retains hidden keys": {withKeys(5, 5), false},
		"it reports no count":    {func(*fixture) {}, false},
	} {
		f := setOf("0-16383", "")
		f.Shards, f.state.Shards[1].EmptiedAt = 1, f.now.Add(-DefaultRedirectFor)
		tt.change(f)
		if d := f.decide(); slices.Contains(d.Discard, "s-1") != tt.discards {
			t.Errorf("%s: %s", name, actions(d))
		}
	}
}

// The source's status was from before the hand-over. A repair assigned it the rest of its slots, which deleted the only archived copy.
func TestAnOutdatedStatusOfTheSourceDoesNotSkipTheWaitForTheBackup(t *testing.T) {
	for archivedUntil, wantsAssignment := range map[int64]bool{5000: false, 5001: true} {
		f := halves()
		f.moving(Done, slots.Assigned, slots.Took)
		f.change("s-0", func(c *Cluster) { c.ArchivedUntil = new(time.UnixMilli(archivedUntil)) })
		if d := f.decide(); (d.State.Shards[1].Assigning != 0) != wantsAssignment {
			t.Errorf("with the target's archive at %d, the source is %+v: %s", archivedUntil, d.State.Shards[1], d.Message)
		}
	}
}
