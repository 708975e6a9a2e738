package transfer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/commit/model"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// The test shard has keys in three ranges of slots.
var (
	ownSlots      = slots.Set{{First: 0, Last: 4095}}     // assigned to the shard, and in no move
	movingSlots   = slots.Set{{First: 4096, Last: 8191}}  // the subject of the ledger's last record
	retainedSlots = slots.Set{{First: 8192, Last: 16383}} // never assigned to the shard, which hides their keys and keeps them
)

// testShard is a Mover with a keyspace, and without sockets.
type testShard struct {
	*parttest.Host
	t       *testing.T
	mover   *Mover
	core    *commit.Core
	names   []string // of all keys that the test has stored
	elapsed time.Duration
}

// moverHost is the test shard as its Mover sees it.
type moverHost struct {
	Host // nil: only a transfer needs the other methods
	s    *testShard
}

func (h moverHost) Core() *commit.Core                              { return h.s.core }
func (h moverHost) State() admit.State                              { return h.s.Is }
func (h moverHost) Later(d time.Duration, f func())                 { h.s.Later(d, f) }
func (moverHost) Share(d time.Duration) (slice, rest time.Duration) { return d, d }
func (moverHost) Tap(func([][]byte))                                {}

// Elapsed advances with each call, so that a purge takes several slices.
func (h moverHost) Elapsed() time.Duration {
	h.s.elapsed += workSlice / 3
	return h.s.elapsed
}

// SlotsChanged hides the keys of the slots that are not served, as the server does.
func (h moverHost) SlotsChanged(_, is move.View) { h.s.Env.Keyspace.Hide(slots.All().Minus(is.Served)) }

// newTestShard returns a replica whose ledger ends with this step for movingSlots.
func newTestShard(t *testing.T, last slots.Step) *testShard {
	s := &testShard{Host: parttest.New(t, 1), t: t}
	s.core = model.NewHost(s.Settings, nil).Core
	t.Cleanup(s.core.Node().Close)
	s.Env.Keyspace.Shard()
	for i := range 2000 {
		s.names = append(s.names, fmt.Sprint("key", i))
		s.Do(nil, "SET "+s.names[i]+" value")
	}
	s.Effects = nil
	s.mover = New(moverHost{s: s}, &s.Env, s.Host)
	s.mover.Load(ledgerEndingWith(last))
	return s
}

func ledgerEndingWith(last slots.Step) slots.Ledger {
	assigned := ownSlots
	if isSource := last >= slots.Leaving; isSource {
		assigned = ownSlots.Union(movingSlots)
	}
	ledger := slots.Ledger{}.With(slots.Record{Move: 1, Step: slots.Assigned, Slots: assigned})
	if last == slots.Assigned {
		return ledger
	}
	return ledger.With(slots.Record{Move: 2, Step: last, Slots: movingSlots, Peer: "other"})
}

// mustHaveDeleted lets the purge finish. It fails unless exactly the keys of these slots have gone, from the keyspace and from
// the replicas.
func (s *testShard) mustHaveDeleted(want slots.Set) {
	s.t.Helper()
	s.mover.Tick()
	s.Pass(time.Second)
	for _, set := range []slots.Set{ownSlots, movingSlots, retainedSlots} {
		var kept int64
		for _, name := range s.names {
			if slot := slots.Of([]byte(name)); set.Has(slot) && !want.Has(slot) {
				kept++
			}
		}
		if got := s.Env.Keyspace.KeysIn(set); got != kept {
			s.t.Errorf("the slots %s have %d keys, want %d", set, got, kept)
		}
	}
	var unlinked []string
	for _, effect := range s.Effects {
		if words := strings.Fields(effect); words[0] != slots.LedgerCommand {
			unlinked = append(unlinked, words[1:]...)
		}
	}
	deleted := slices.DeleteFunc(slices.Clone(s.names), func(name string) bool { return !want.Has(slots.Of([]byte(name))) })
	slices.Sort(unlinked)
	slices.Sort(deleted)
	if !slices.Equal(unlinked, deleted) {
		s.t.Errorf("the stream deletes %d keys, want the %d keys of the slots %q", len(unlinked), len(deleted), want)
	}
}

// A shard that is below its floor serves no slot at all, and a shard never serves its retained keys. Neither is a reason to delete.
func TestAPurgeDeletesOnlyTheSlotsThatTheLedgerReleases(t *testing.T) {
	roles := map[string]func(*Mover){
		"primary":                 func(m *Mover) { m.Promoted(1, 0) },
		"primary below its floor": func(m *Mover) { m.Promoted(1, slots.At(9, slots.Took)) },
		"replica":                 func(*Mover) {},
	}
	for step := slots.Assigned; step <= slots.Kept; step++ {
		for role, assume := range roles {
			t.Run(fmt.Sprint(step, " on a ", role), func(t *testing.T) {
				s := newTestShard(t, step)
				assume(s.mover)
				var want slots.Set
				if (step == slots.Gone || step == slots.Refused) && role != "replica" {
					want = movingSlots
				}
				s.mustHaveDeleted(want)
			})
		}
	}
}

func TestAPurgeThatIsScheduledLooksAtTheLedgerAndTheRoleAgain(t *testing.T) {
	for name, event := range map[string]func(*Mover){
		"the primary is demoted":        func(m *Mover) { m.Demoted() },
		"a ledger with the slots loads": func(m *Mover) { m.Load(ledgerEndingWith(slots.Kept)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newTestShard(t, slots.Gone)
			s.mover.Promoted(1, 0)
			event(s.mover)
			s.mustHaveDeleted(nil)
		})
	}
}

func TestAPurgeWaitsWhileTheServerMayNotWrite(t *testing.T) {
	for name, state := range map[string]admit.State{
		"fenced": admit.Fenced, "lease expired": admit.LeaseExpired, "handing over": admit.HandingOver, "quorum lost": admit.QuorumLost,
		"AOF failed": admit.AOFFailed, "loading": admit.Loading, "paused": admit.WritesPaused, "congested": admit.Congested,
	} {
		t.Run(name, func(t *testing.T) {
			s := newTestShard(t, slots.Gone)
			s.mover.Promoted(1, 0)
			s.Is = state
			s.mustHaveDeleted(nil)
			s.Is = 0
			s.mustHaveDeleted(movingSlots)
		})
	}
}

// Until the keys of each slot are counted, an assignment would overlook keys outside its slots.
func TestNoOrderIsObeyedBeforeTheKeysAreCounted(t *testing.T) {
	s := newTestShard(t, slots.Assigned)
	s.Env.Keyspace.Unshard()
	s.Env.Keyspace.Shard() // the count begins anew
	s.mover.Promoted(1, 0)
	order := instance.SlotOrder{Epoch: 1, Basis: int64(s.mover.Ledger().Position()), Action: instance.OrderAssign, Move: 2, Slots: "0-99"}
	if err := s.mover.Order(order); err == nil || err.Code != instance.CodeBusy {
		t.Errorf("the order is answered with %v, want %s", err, instance.CodeBusy)
	}
}
