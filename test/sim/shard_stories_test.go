package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// moments are those of a move that goes well, in their order.
var moments = strings.Fields("Copying Arriving Copy Handing Leaving Mark Take Took Gave Done Gone")

// balancedSet has a set at rest with some data. The test fails unless it is at rest again in the end, with all invariants kept.
func balancedSet(t *testing.T, shards int, of template) *shardSet {
	set := newShardSet(1, shards, of)
	set.judgeAtEnd(t)
	set.awaitBalance()
	set.run(set.now + 3*time.Second)
	return set
}

func (set *shardSet) judgeAtEnd(t *testing.T) {
	t.Cleanup(func() {
		defer set.end()
		if set.awaitBalance(); set.broken != "" || t.Failed() {
			t.Errorf("%s\n%s", set.broken, set.told())
		}
	})
}

// at lets the set go on until a move reaches a moment, does something in that very moment, and returns the move.
func (set *shardSet) at(moment string, do func(from, to *shard)) (m shardset.Move) {
	set.atMoment = func(reached string) {
		if reached == moment {
			m, set.atMoment = *set.state.Move, nil
			do(set.named(m.From), set.named(m.To))
		}
	}
	set.await("reach "+moment, func() bool { return m.ID != 0 })
	return m
}

func (set *shardSet) killOperators(lasts time.Duration) {
	for _, o := range set.setOperators {
		o.kill(lasts)
	}
}

func (sh *shard) serves(some slots.Set) bool {
	h := sh.routedTo().slots
	return h.mayWrite() && len(some.Minus(h.view.Served)) == 0
}

// mustHaveLostNothing takes back all excuses.
func (set *shardSet) mustHaveLostNothing() {
	set.awaitBalance()
	clear(set.excused)
}

// valkey-io/valkey#2724
func TestAFailoverReturnsNoSlotsToASourceThatDeletesThem(t *testing.T) {
	for _, moment := range moments {
		for i, victim := range []string{"source", "target"} {
			t.Run(victim+"_at_"+moment, func(t *testing.T) {
				set := balancedSet(t, 2, template{instances: 3, quorum: true})
				set.scaleTo(1)
				set.at(moment, func(from, to *shard) { []*shard{from, to}[i].loseTail(500*time.Millisecond, 4*time.Second) })
				set.mustHaveLostNothing()
			})
		}
	}
}

// apache/kvrocks#3147
func TestALostAnswerToTakeLeavesOneOwner(t *testing.T) {
	set := balancedSet(t, 2, template{instances: 2})
	set.scaleTo(1)
	m := set.at("Took", func(from, to *shard) {
		set.cutPair(from.name(), to.name(), 10*time.Second)
		set.killOperators(10 * time.Second)
	})
	set.run(set.now + 9*time.Second)
	if view := set.named(m.From).routedTo().slots.view; !view.Doubted.Equal(m.Slots) || !set.named(m.To).serves(m.Slots) {
		t.Errorf("the source has %+v; want it in doubt about %s, and the target serving them", view, m.Slots)
	}
}

// apache/kvrocks-controller#295
func TestSuccessorsEndAMove(t *testing.T) {
	for _, moment := range moments {
		t.Run(moment, func(t *testing.T) {
			set := balancedSet(t, 2, template{instances: 3})
			set.scaleTo(1)
			const away = 15 * time.Second
			m := set.at(moment, func(from, to *shard) {
				from.loseTail(0, away)
				to.loseTail(0, away)
			})
			set.run(set.now + away - time.Second)
			if open := set.state.Move; open != nil && open.ID == m.ID && open.Phase != shardset.Done {
				t.Errorf("without the old primaries, the move stays %s", open.Phase)
			}
			if !set.named(m.From).serves(m.Slots) && !set.named(m.To).serves(m.Slots) {
				t.Error("without the old primaries, nobody serves the slots")
			}
		})
	}
}

// valkey-io/valkey-operator#445
func TestARevertedScaleInStrandsNoShard(t *testing.T) {
	for _, moment := range append(slices.Clone(moments), "emptied") {
		t.Run(moment, func(t *testing.T) {
			set := balancedSet(t, 3, template{instances: 1})
			if set.scaleTo(2); moment == "emptied" {
				set.await("empty a shard", func() bool { return set.decided.Why == shardset.WhyRedirecting })
				set.scaleTo(3)
			} else {
				set.at(moment, func(_, _ *shard) { set.scaleTo(3) })
			}
			if set.awaitBalance(); len(set.retired) > 0 {
				t.Errorf("%s was replaced; want it to get its share back", set.retired[0].name())
			}
		})
	}
}

// OT-CONTAINER-KIT/redis-operator#1334
func TestAScaleInPilesNoDataOnOneShard(t *testing.T) {
	set := balancedSet(t, 6, template{instances: 1})
	moved, peak := 0, 0
	set.atMoment = func(moment string) {
		if m := set.state.Move; moment == "Took" {
			moved, peak = moved+m.Slots.Len(), max(peak, set.named(m.To).routedTo().slots.ledger.Held().Len())
		}
	}
	set.scaleTo(3)
	if set.awaitBalance(); peak != 5462 || moved != 2731+2730+2730 {
		t.Errorf("%d slots have moved, and a shard had %d; want those of three shards once, and a third of all", moved, peak)
	}
}

// vitessio/vitess#17620
func TestAnInterruptedUndoGivesTheSlotsBack(t *testing.T) {
	for _, moment := range []string{"Refused", "Undone", "Kept"} {
		t.Run(moment, func(t *testing.T) {
			set := balancedSet(t, 2, template{instances: 2})
			set.scaleTo(1)
			set.at("Take", func(from, to *shard) { set.cutPair(from.name(), to.name(), time.Second) })
			m := set.at(moment, func(_, _ *shard) { set.killOperators(3 * time.Second) })
			set.await("undo the move", func() bool { return set.state.Move == nil && set.named(m.From).serves(m.Slots) })
		})
	}
}

func TestOtherShardsServeWhileOneHasLostItsVolumes(t *testing.T) {
	set := balancedSet(t, 3, template{instances: 2})
	before := set.state.Shards
	for range 2 {
		set.shards[1].loseAllVolumes()
		set.await("heal", func() bool {
			if !set.shards[0].serves(before[0].Slots) || !set.shards[2].serves(before[2].Slots) {
				set.fail("a shard that has lost nothing does not serve")
			}
			return set.isBalanced()
		})
	}
	if loss := set.state.Loss; loss == nil || !loss.Emptied.Equal(before[1].Slots) {
		t.Errorf("the set reports %+v; want %s emptied", loss, before[1].Slots)
	}
}

func TestTheSourcesCopyOutlivesATargetWhoseArchiveLags(t *testing.T) {
	set := balancedSet(t, 2, template{instances: 2, archives: true})
	set.scaleTo(1)
	set.at("Copying", func(_, to *shard) { to.archive.down = true })
	m := set.at("Done", func(_, _ *shard) {})
	set.run(set.now + 5*time.Second)
	set.named(m.To).loseAllVolumes()
	set.named(m.To).archive.down = false
	set.await("give the slots back", func() bool { return set.named(m.From).serves(m.Slots) })
	if loss := set.state.Loss; loss == nil || len(loss.Emptied) > 0 || !loss.RolledBack.Equal(m.Slots) {
		t.Errorf("the set reports %+v; want %s rolled back", loss, m.Slots)
	}
}

func TestEtcdGoesBackToAnyMomentOfAMove(t *testing.T) {
	for _, moment := range moments {
		t.Run(moment, func(t *testing.T) {
			set := balancedSet(t, 2, template{instances: 1})
			set.scaleTo(3)
			var restore func()
			set.at(moment, func(_, _ *shard) { restore = set.backUpEtcd() })
			set.awaitBalance()
			restore()
			if set.awaitBalance(); set.state.Loss != nil {
				t.Errorf("the set reports the loss %+v", set.state.Loss)
			}
		})
	}
}

func TestASetIsRestoredIntoTheMiddleOfAMove(t *testing.T) {
	set := balancedSet(t, 2, template{instances: 1, archives: true})
	set.scaleTo(1)
	set.awaitBalance()
	for _, until := range set.restorableTimes() {
		set.restoredTo(until).judgeAtEnd(t)
	}
}

// A restored etcd has forgotten the floor, and may elect the replica that has missed the move.
func TestAMoveWaitsForAReplicaThatIsAway(t *testing.T) {
	for i, party := range []string{"source", "target"} {
		t.Run(party, func(t *testing.T) {
			set := balancedSet(t, 2, template{instances: 3})
			set.scaleTo(1)
			m := set.at("Arriving", func(from, to *shard) {
				sh := []*shard{from, to}[i]
				primary := sh.routedTo()
				away := sh.servers[(slices.Index(sh.servers, primary)+1)%3]
				sh.cutPair(primary.name, away.name, 10*time.Second)
				primary.resetLinks(away)
			})
			set.run(set.now + 8*time.Second)
			want := []slots.Step{slots.Leaving, slots.Gave}[i]
			if got := set.named(m.From).routedTo().slots.ledger.Last.Step; got != want {
				t.Errorf("the source is at %v, want %v", got, want)
			}
			set.mustHaveLostNothing()
		})
	}
}

func TestAnAdoptedClusterThatLosesItsVolumesAndItsFloorServesOnlyItsSlots(t *testing.T) {
	set := newShardSet(1, 2, template{instances: 1, adopts: true})
	set.judgeAtEnd(t)
	set.awaitBalance()
	old := set.named("old")
	set.etcdRestored = true
	old.api.change(func(c *v1alpha1.LockstepCluster) { c.Status.SlotFloor = 0 })
	old.servers[0].loseVolume()
	set.await("report the loss", func() bool { return set.state.Loss != nil })
}
