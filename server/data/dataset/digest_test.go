package dataset

import (
	"math"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// Whoever moves data between servers compares digests. The values are those that Redis
// 8.6 and Valkey 9.1 give.
func TestDigestsOfScoresAreThoseOfRedisAndValkey(t *testing.T) {
	for _, row := range []struct {
		score float64
		want  string
	}{
		{1, "430190c6ed5abafff87d97b4f51a92796ed05895"},
		{0.1, "6605f56364a85f2c14bc54c5b4318ac4616eb60a"},
		{123456789012345678, "f4d4bf7900c17873090f4a03609670b27254dbd9"},
		{1e20, "b5f445995e722bdd5aa8b99ad588462fbc27daf9"},
		{1.5e-7, "552831aa009f9000f947139d6274426bf6646878"},
		{math.Copysign(0, -1), "8d8d88c2cfb8d9411b8d9973c96538bd6378d446"},
		{math.Inf(1), "693af63fc2885cc02fbc107a856fc4b9687305ed"},
		{math.Inf(-1), "0bf414f834c578525f0be5622112e3e11a30500b"},
	} {
		ks := store.New(store.Options{Seed: 1})
		w := ks.DB(0).EditSortedSet([]byte("z"))
		w.Add([]byte("a"), row.score, 0)
		e, _ := ks.DB(0).Find([]byte("z"))
		if got := OfValue(e).String(); got != row.want {
			t.Errorf("a sorted set with the score %v has the digest %s; want %s", row.score, got, row.want)
		}
		ks.Close()
	}
}
