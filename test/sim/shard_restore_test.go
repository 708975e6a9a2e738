package sim

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// maxSkew is how far the clocks of two streams differ: by more than a move takes.
const maxSkew = 5 * time.Second

func (sh *shard) archivedUntil() *time.Time {
	if sh.archive == nil {
		return nil
	}
	var until int64
	for _, n := range slices.Backward(sh.archive.latest) {
		e := sh.set.entries[n]
		if until = max(until, e.time+1); e.ledger != nil {
			sh.archived = max(sh.archived, e.ledger.Position())
			break
		}
	}
	return new(time.UnixMilli(until))
}

// cutAt returns what each shard has written before a time. Of a retired one, only its archive is left.
func (set *shardSet) cutAt(until int64) map[string][]int {
	cut := map[string][]int{}
	for i, sh := range slices.Concat(set.shards, set.retired) {
		name, writes := sh.name(), sh.line
		if sh.deleted {
			writes = sh.archive.latest
		}
		if _, taken := cut[name]; taken { // by a restored etcd
			name = fmt.Sprint(name, "-", i)
		}
		n, _ := slices.BinarySearchFunc(writes, until, func(n int, until int64) int { return int(set.entries[n].time - until) })
		cut[name] = writes[:n]
	}
	return cut
}

// restorableTimes are those just before and after each record, once all founders have their ledgers.
func (set *shardSet) restorableTimes() (times []int64) {
	var founded int64
	for _, e := range set.entries {
		if e.ledger == nil {
			continue
		}
		if times = append(times, e.time, e.time+1); e.ledger.Last.Move == 1 {
			founded = max(founded, e.time)
		}
	}
	if !set.lostRecords {
		founded = max(founded, set.lastFounding())
	}
	return slices.DeleteFunc(times, func(t int64) bool { return t <= founded })
}

// lastFounding is the time of the last assignment with which a shard's data begins. A founder that loses its volumes before its
// first pin has no archive yet, and gets its slots again in a later move than the first.
func (set *shardSet) lastFounding() (at int64) {
	for _, writes := range set.cutAt(math.MaxInt64) {
		if len(writes) == 0 {
			continue
		}
		if first := set.entries[writes[0]]; first.ledger != nil && len(first.ledger.Held()) > 0 {
			at = max(at, first.time)
		}
	}
	return at
}

func (set *shardSet) acknowledgedBefore(key int, until int64) []int {
	return slices.DeleteFunc(slices.Clone(set.acknowledged[key]), func(n int) bool {
		return set.entries[n].time >= until || slices.Contains(set.tails, n)
	})
}

// checkRestore fails unless a restore would give each slot to a shard that has its writes before a time, and no later ones.
func (set *shardSet) checkRestore(until int64) {
	obs, contents := shardset.Observation{}, map[string]content{}
	for name, writes := range set.cutAt(until) {
		contents[name] = set.contentOf(writes)
		obs[name] = shardset.Cluster{Floor: instance.FloorUnassigned, Primary: &instance.Status{
			Role: instance.RolePrimary, Offset: new(int64), Shard: &instance.ShardState{Ledger: contents[name].ledger.String(), BelowFloor: true},
		}}
	}
	d := shardset.Decide(shardset.Spec{Name: "big", Shards: 1, FromArchives: true, Restored: slices.Sorted(maps.Keys(obs))}, shardset.State{}, obs, origin)
	if len(d.State.Unowned()) > 0 && !set.lostRecords {
		set.fail("S3: a restore to %d fails: %s", until, d.Message)
	}
	set.losses.outcomes["a restore is checked"]++
	var owned slots.Set
	for _, h := range d.State.Shards {
		where := fmt.Sprintf("%s, restored to %d,", h.Name, until)
		if len(owned.Intersect(h.Slots)) > 0 {
			set.fail("S1: %s shares slots with another", where)
		}
		owned = owned.Union(h.Slots)
		for key, values := range contents[h.Name].keys {
			if !h.Slots.Has(slotOf(key)) || set.lostRecords {
				continue
			}
			if set.checkKey(where, key, values, set.acknowledgedBefore(key, until)); len(values) > 0 && set.entries[values[len(values)-1]].time >= until {
				set.fail("S2: %s has a later write in slot %d", where, slotOf(key))
			}
		}
	}
}

// restoredTo is a new set that begins with what this one had at a time. The caller has to end it.
func (set *shardSet) restoredTo(until int64) *shardSet {
	t := set.template
	t.adopts, t.amongLeftovers = false, false
	next := newShardSet(set.rng.Uint64(), set.spec.Shards, t)
	next.entries, next.excused, next.seeds = slices.Clone(set.entries), maps.Clone(set.excused), set.cutAt(until)
	next.spec.Restored = slices.Sorted(maps.Keys(next.seeds))
	for key := range keyCount {
		next.acknowledged[key] = set.acknowledgedBefore(key, until)
	}
	return next
}

// beginWith gives a new instance the volume that a restore has filled.
func (s *server) beginWith(writes []int) {
	s.kill()
	s.wipe()
	s.disk.snapshot = spell(hexID("restored"), int64(len(writes))*writeSize, writes)
	s.start()
}
