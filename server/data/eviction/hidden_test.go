package eviction

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/parttest"
)

// Hidden keys are those of slots that a shard does not serve. They may be the copy that the undo of a move needs.
func TestHiddenKeysAreNeverEvicted(t *testing.T) {
	hidden := slots.Set{{First: 0, Last: 8191}}
	for _, policy := range []string{"allkeys-lru", "allkeys-random", "volatile-ttl", "volatile-random"} {
		h := parttest.New(t, 1)
		keys := h.Env.Keyspace
		keys.Shard()
		for i := range 200 {
			h.Do(nil, fmt.Sprintf("set key%d %0500d ex 100", i, i))
		}
		keys.Hide(hidden)
		before := keys.KeysIn(hidden)
		h.Settings.MaxmemoryPolicy, h.Settings.Maxmemory = policy, int64(keys.MemoryStats().Used())-20_000
		v := New(host{h}, &h.Env, &h.Clock)
		v.OutOfMemory()
		h.Pass(0)
		if after := keys.KeysIn(hidden); after != before || v.Evicted() == 0 {
			t.Errorf("%s has evicted %d keys, of which %d were hidden", policy, v.Evicted(), before-after)
		}
	}
}
