package move

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// keeper is a Host with one key in each of some slots.
type keeper struct {
	server
	filled slots.Set
}

func (k *keeper) Keys(in slots.Set) int64 { return int64(k.filled.Intersect(in).Len()) }

func keeperOf(t *testing.T, filled slots.Set, ledger string, floor slots.Position) *keeper {
	t.Helper()
	l, err := slots.ParseLedger(ledger)
	if err != nil {
		t.Fatal(err)
	}
	k := &keeper{server: server{timers: map[time.Duration]func(){}}, filled: filled}
	k.Machine = New(k)
	k.Load(l)
	k.Promoted(1, floor)
	return k
}

// obey has the keeper delete what it is told to afterwards, and returns those slots.
func (k *keeper) obey(o instance.SlotOrder) (deleted slots.Set, _ *instance.Error) {
	o.Epoch, o.FromEpoch, o.ToEpoch, o.Basis, o.Target = 1, 1, 1, int64(k.Ledger().Position()), &instance.Endpoint{}
	refusal := k.Obey(o)
	deleted = k.filled.Intersect(k.View().Stray)
	k.filled = k.filled.Minus(deleted)
	return deleted, refusal
}

func TestWhatAnAssignmentDoesToTheKeysOfOtherSlots(t *testing.T) {
	for name, c := range map[string]struct {
		ledger   string
		retain   bool
		refused  bool
		deleted  string
		retained int64
	}{
		"a volume without a ledger refuses":       {refused: true},
		"so does a shard that has given nothing":  {ledger: "1 Assigned 0-9 - 0-9@1", refused: true},
		"if told to, it hides and keeps them":     {ledger: "1 Assigned 0-9 - 0-9@1", retain: true, retained: 5},
		"those that it has handed over go":        {ledger: "2 Gave 5-9 b 0-9@1", deleted: "5-9"},
		"so do those that it has offered":         {ledger: "2 Leaving 5-9 b 0-9@1", deleted: "5-9"},
		"and those that have half arrived":        {ledger: "2 Arriving 5-9 b 0-4@1", deleted: "5-9"},
		"a move does not excuse other slots":      {ledger: "2 Gave 8-9 b 0-9@1", refused: true},
		"whose keys stay when the move's keys go": {ledger: "2 Gave 8-9 b 0-9@1", retain: true, deleted: "8-9", retained: 3},
	} {
		k := keeperOf(t, slots.Set{{First: 0, Last: 9}}, c.ledger, instance.FloorUnassigned)
		assign := instance.SlotOrder{Action: instance.OrderAssign, Move: 7, Slots: "0-4", Retain: c.retain}
		deleted, _ := k.obey(assign)
		_, refusal := k.obey(assign) // the first one may have had to wait for the deletion
		if (refusal != nil) != c.refused || deleted.String() != c.deleted || k.State().RetainedKeys != c.retained {
			t.Errorf("%s: refusal %v, deleted [%s], %d keys retained", name, refusal, deleted, k.State().RetainedKeys)
		}
	}
}

// No target ever confirms a copy here, so nothing is handed over, and no key may go.
func TestNoSequenceOfOrdersDeletesAKey(t *testing.T) {
	var all []instance.SlotAction
	for action := range actions {
		all = append(all, action)
	}
	slices.Sort(all)
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 0))
		ledger := []string{"", "1 Assigned 0-9 - 0-9@1", "3 Took 5-9 b 0-4@1 5-9@3"}[rng.IntN(3)]
		k := keeperOf(t, slots.Set{{First: 0, Last: 9}}, ledger, []slots.Position{0, instance.FloorUnassigned}[rng.IntN(2)])
		for range 40 {
			o := instance.SlotOrder{
				Action: all[rng.IntN(len(all))], Move: max(1, k.Ledger().Last.Move+rng.Int64N(2)), Peer: "b",
				Slots: []string{"", "0-4", "5-9", "0-9", "10-19", "7-12"}[rng.IntN(6)], Retain: rng.IntN(2) == 0,
			}
			if deleted, _ := k.obey(o); len(deleted) > 0 {
				t.Fatalf("seed %d: %+v deletes slots %s, with the ledger %q", seed, o, deleted, k.Ledger())
			}
		}
	}
}
