package watch

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/client/parttest"
)

// Every write to a key visited all clients whose transactions an earlier write had already failed.
func TestAFailedWatchCostsLaterWritesNothing(t *testing.T) {
	h, hot := parttest.New(t, 1), []byte("hot")
	w, losers, late := New(h.Env.Keyspace, &h.Clock), make([]Set, 5), &Set{}
	for i := range losers {
		w.Add(&losers[i], 0, hot)
		w.Add(&losers[i], 0, []byte("cold"))
	}
	if w.Changed(0, hot); w.Keys() != 1 {
		t.Errorf("%d keys have watches to visit", w.Keys())
	}
	w.Add(late, 0, hot)
	for i := range losers {
		if !w.Spoiled(&losers[i]) || w.Spoiled(late) {
			t.Error("the write has not failed just those that watched before it")
		}
		w.Clear(&losers[i])
	}
	if w.Changed(0, hot); !w.Spoiled(late) {
		t.Error("a client that began to watch between the writes has missed the second")
	}
	if w.Clear(late); w.Keys() != 0 || w.Clients() != 0 {
		t.Errorf("%d keys and %d clients are left", w.Keys(), w.Clients())
	}
}

// TestATransactionFailsWhenAKeyExpiresThatWasReadInItsLastMillisecond: WATCH took the key for one that had
// expired before, so EXEC went on although the client had read a value that was gone.
func TestATransactionFailsWhenAKeyExpiresThatWasReadInItsLastMillisecond(t *testing.T) {
	h := parttest.New(t, 1)
	w := New(h.Env.Keyspace, &h.Clock)
	const at = 1_000_000
	h.Env.Keyspace.DB(0).SetString([]byte("k"), []byte("v"), at)
	for _, c := range []struct {
		watched int64
		fails   bool
	}{{at, true}, {at + 1, false}} {
		client := &Set{}
		h.Clock.UnixMilli = c.watched
		w.Add(client, 0, []byte("k"))
		h.Clock.UnixMilli = at + 2
		if got := w.Spoiled(client); got != c.fails {
			t.Errorf("watched at %d, a key that lives until %d has expired since: %v", c.watched, at, got)
		}
	}
}
