package expiry

import (
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/client/parttest"
)

// A key that arrives in a move belongs to the source shard, whose next command may extend the key's TTL.
func TestHiddenKeysDoNotExpire(t *testing.T) {
	cycle := newCycle(parttest.New(t, 1))
	keyspace := cycle.env.Keyspace
	keyspace.Shard()
	keyspace.DB(0).SetString([]byte("k"), []byte("v"), 1000)
	cycle.clock.UnixMilli = 2000
	for _, tt := range []struct {
		hidden slots.Set
		left   int
	}{{slots.All(), 1}, {nil, 0}} {
		keyspace.Hide(tt.hidden)
		cycle.keys(0)
		cycle.Live(keys.Name{Key: "k"})
		if keyspace.Len() != tt.left {
			t.Errorf("with the slots %q hidden, %d keys are left, want %d", tt.hidden, keyspace.Len(), tt.left)
		}
	}
}
