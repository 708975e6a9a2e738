package server

import (
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestLoadedKeysMayBeHiddenUntilTheyAreCounted(t *testing.T) {
	key := []byte("k")
	itsSlot := slots.Set{{First: slots.Of(key), Last: slots.Of(key)}}
	for name, tt := range map[string]struct {
		hidden   slots.Set
		isHidden bool
	}{"served": {slots.All().Minus(itsSlot), false}, "hidden": {itsSlot, true}} {
		s := stillServer(t)
		s.keyspace.DB(0).SetString(key, []byte("v"), 0)
		s.keyspace.Shard()
		s.keyspace.Hide(tt.hidden)
		if !mayHideKeys(s.keyspace) {
			t.Errorf("%s: a snapshot is given out before the key is counted", name)
		}
		s.storeWork()
		if got := mayHideKeys(s.keyspace); got != tt.isHidden {
			t.Errorf("%s: after the count, mayHideKeys is %v", name, got)
		}
	}
}
