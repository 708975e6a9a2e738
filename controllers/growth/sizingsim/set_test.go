package sizingsim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const setName = "big"

func TestHistoriesOfASet(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		if w := playSet(seed); w.err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, w.err, strings.Join(w.log, "\n"))
		}
	}
}

// playSet has the shards of a set fill one quota on memory, and often one on storage, each at a pace of its own.
func playSet(seed uint64) *world {
	w := newWorld(seed, []int32{1, 3, 2}[seed%3])
	instances, shards := w.cluster.Spec.Instances, 2+w.rng.IntN(2)
	w.shards = nil
	for n := range shards {
		w.addShard(fmt.Sprint(setName, "-", n), instances).cluster.Labels = map[string]string{v1alpha1.LabelShardSet: setName}
	}
	w = w.shards[0]
	all := int64(shards) * int64(instances)
	w.admission.memoryQuota = all*512*mi + w.rng.Int64N(all*1024)*mi
	if w.oneIn(2) {
		w.admission.storageQuota = all*gi + w.rng.Int64N(all*4)*gi
	}
	w.storage.expansion = oneOf(w, expandsOnline, expandsNever)
	w.tell("%d shards of %d instances; %v; %v", shards, instances, w.storage, w.admission)
	for _, shard := range w.shards {
		shard.clients.bytesPerSecond, shard.memory.hindered = w.rng.Int64N(8*mi), true
	}
	for range w.rng.IntN(4) {
		w.run(time.Duration(20+w.rng.IntN(100)) * time.Second)
		shard := oneOf(w, w.shards...)
		i := oneOf(w, shard.wanted()...)
		shard.memory.newPods = 0
		if w.oneIn(2) {
			w.replaceOperator(i)
		} else if i.pod != nil {
			shard.deletePod(i)
		}
	}
	for _, shard := range w.shards {
		shard.clients.bytesPerSecond = 100 * mi
	}
	w.run(3 * time.Minute)
	w.checkSettled()
	w.checkShares()
	return w
}

// checkShares is for a set whose shards are all full. A set is full when any shard is.
func (w *world) checkShares() {
	all := int64(len(w.shards) * len(w.wanted()))
	share := min(w.admission.memoryQuota/all/mi*mi, w.ceiling())
	for _, shard := range w.shards {
		volume := capacityOf(shard.wanted()[0])
		canExpand := w.storage.expansion == expandsOnline && (volume+gi)*all <= w.admission.storageQuota
		reached, hasItsVolume := shard.cluster.Status.Size.ReachedBytes, volume == capacityOf(w.shards[0].wanted()[0])
		isBoundByVolume := volumeFor(reached+sizeUnit) > volume && !canExpand
		if !hasItsVolume || reached > share || (reached < share && !isBoundByVolume) {
			w.fail(errUneven, "%s has %s and volumes of %s, and its share is %s",
				shard.cluster.Name, spell(reached), spell(volume), spell(share))
		}
	}
}
