package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// leftovers are the volumes that earlier clusters and sets have left under the names that a set is going to use.
type leftovers struct {
	claims  []shardset.FoundClaim // those that have labels; the others show only when a server starts on them
	foreign map[int]bool          // the writes on all of them
}

func (set *shardSet) scatterLeftovers() {
	for n := range 5 {
		name := fmt.Sprint("big-", n)
		switch kind := set.rng.IntN(5); {
		case kind == 0:
			set.leave(name, false)
			set.claims = append(set.claims, shardset.FoundClaim{Name: name + "-1-data", Cluster: name})
		case kind == 1:
			set.leave(name, false)
		case kind == 2 && set.adopts:
			set.leave(name, true)
			set.claims = append(set.claims, shardset.FoundClaim{Name: name + "-1-data", Cluster: name, Set: "big"})
		case kind == 2 && n >= 4 && set.hasRoomForFounders():
			set.leave(name, true)
		}
	}
}

// hasRoomForFounders reports whether the first shards find names below big-4 without leftovers. A set that has assigned nothing yet
// would rightly go on with the volume of a shard that it finds.
func (set *shardSet) hasRoomForFounders() bool { return len(set.seeds)+set.spec.Shards <= 4 }

// leave fills the volume on which a cluster of this name will start: with all keys, and perhaps a ledger of another set.
func (set *shardSet) leave(name string, sharded bool) {
	if set.seeds == nil {
		set.seeds, set.foreign = map[string][]int{}, map[int]bool{}
	}
	add := func(e entry) {
		set.seeds[name], set.foreign[len(set.entries)] = append(set.seeds[name], len(set.entries)), true
		set.entries = append(set.entries, e)
	}
	if sharded {
		add(entry{ledger: new(slots.Ledger{}.With(slots.Record{Move: 1000, Slots: slots.All()}))})
	}
	for key := range keyCount {
		add(entry{key: key, appends: []int{len(set.entries)}})
	}
}

func (sh *shard) hasLeftovers(writes []int) bool { return len(writes) > 0 && sh.set.foreign[writes[0]] }

// decide asks first whose data the operator sees, as the controller does.
func (o *setOperator) decide() shardset.Decision {
	spec, inventory := o.spec, shardset.Inventory{Claims: o.set.claims}
	for _, name := range slices.Sorted(maps.Keys(o.seen)) {
		found := shardset.FoundCluster{Name: name, Owner: shardset.OwnedByThisSet, Set: spec.Name, Sharded: true}
		if name == spec.Adopt && o.seen[name].Floor == 0 {
			found = shardset.FoundCluster{Name: name, AdoptBy: spec.Name}
		}
		inventory.Clusters = append(inventory.Clusters, found)
	}
	// Without shards in its state the controller reads no cache, and a new set of the simulation has no earlier clusters.
	if len(o.state.Shards) == 0 {
		inventory.Clusters = slices.DeleteFunc(inventory.Clusters, func(c shardset.FoundCluster) bool { return c.Sharded })
	}
	own := shardset.Attribute(shardset.Intent{Name: spec.Name, Adopt: spec.Adopt}, o.state, inventory)
	if own.Obstacle != nil {
		return shardset.Decision{State: o.state, Why: own.Obstacle.Why, Message: own.Obstacle.Message}
	}
	spec.Adopt, spec.Occupied = own.Adopt, own.Occupied
	if len(own.Restored) > 0 {
		spec.Restored = own.Restored
	}
	return shardset.Decide(spec, o.state, o.seen, origin.Add(o.clock()))
}

// followAdvice is a person who runs the command in the message of a stalled set.
func (set *shardSet) followAdvice() {
	_, command, advises := strings.Cut(set.decided.Message, "kubectl delete ")
	if !advises || !set.decided.Why.Stalled() {
		return
	}
	words := strings.Fields(command)
	set.claims = slices.DeleteFunc(slices.Clone(set.claims), func(claim shardset.FoundClaim) bool {
		named := slices.Contains(words, "pvc/"+claim.Name)
		if named {
			set.note("a person deletes a leftover claim")
			delete(set.seeds, claim.Cluster)
		}
		return named
	})
	for _, sh := range set.shards {
		if slices.Contains(words, sh.name()) && !sh.deleting {
			set.note("a person replaces a shard")
			sh.deleting = true
		}
	}
}

func TestASetLeavesTheKeysOnAVolumeThatItFinds(t *testing.T) {
	for _, sharded := range []bool{false, true} {
		set := balancedSet(t, 2, template{instances: 2})
		set.leave("big-2", sharded)
		set.scaleTo(3)
		set.await("stall", func() bool { return set.decided.Why == shardset.WhyHoldsData })
		if keys := set.named("big-2").routedTo().slots.Keys(slots.All()); keys != keyCount {
			t.Errorf("big-2 has %d of its %d keys", keys, keyCount)
		}
		set.run(set.now + 5*time.Second)
		set.mustHaveLostNothing()
	}
}
