package store

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestSlotsAreCountedWhileTheTableGrowsAndShrinks(t *testing.T) {
	for seed := range uint64(20) {
		r, k := rand.New(rand.NewPCG(seed, 1)), New(Options{})
		db, key := k.DB(0), func() []byte { return fmt.Append(nil, r.IntN(4000)) }
		change := func(adds int) {
			switch n := r.IntN(100); {
			case n < adds:
				db.SetString(key(), []byte("v"), 0)
			case n < 95:
				db.Delete(key())
			default:
				db.Rename(key(), key())
			}
		}
		for range 2000 {
			change(95)
		}
		for k.Shard(); !k.Counted(); k.Step(5) {
			for range 200 {
				change(1 + int(seed%2)*90)
			}
		}
		var want [slots.Count]int32
		db.Each(func(e Entry) bool { want[slots.Of(e.Key())]++; return true })
		if want != db.space.counts.keys {
			t.Errorf("seed %d: %d of %d keys are counted, or in other slots", seed, k.KeysIn(slots.All()), db.Len())
		}
		k.Close()
	}
}
