package sets

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// readState takes the decisions from a status.
func readState(st *v1alpha1.LockstepShardSetStatus) (state shardset.State, err error) {
	parse := func(text string) slots.Set {
		set, wrong := slots.ParseSet(text)
		if wrong != nil {
			err = fmt.Errorf("read the status: %w", wrong)
		}
		return set
	}
	state.NextOrdinal, state.LastMove = int(st.NextOrdinal), st.LastMove
	for _, s := range st.Shards {
		entry := shardset.Shard{Name: s.Name, Slots: parse(s.Slots), Position: slots.Position(s.Position), Assigning: s.Assigning, Removing: s.Removing}
		entry.UID, entry.SettledEpoch = s.UID, uint64(s.SettledEpoch)
		entry.Unused = s.Unused
		if s.RestoredAt != nil {
			entry.RestoredAt = s.RestoredAt.Time
		}
		if s.EmptiedAt != nil {
			entry.EmptiedAt = s.EmptiedAt.Time
		}
		state.Shards = append(state.Shards, entry)
	}
	if m := st.Move; m != nil {
		state.Move = &shardset.Move{
			ID: m.ID, Slots: parse(m.Slots), From: m.From, To: m.To, FromEpoch: uint64(m.FromEpoch), ToEpoch: uint64(m.ToEpoch),
			Phase: shardset.Phase(m.Phase), Since: m.Since.Time, Error: m.Error,
		}
	}
	if r := st.Retry; r != nil {
		state.Retry = &shardset.Retry{Failures: int(r.Failures), At: r.At.Time, Error: r.Error}
	}
	if l := st.LastLoss; l != nil {
		state.Loss = &shardset.Loss{At: l.At.Time, Emptied: parse(l.Emptied), RolledBack: parse(l.RolledBack), Message: l.Message}
	}
	return state, err
}

// statusOf is the inverse of readState. Times are cut to seconds, as the API server would.
func statusOf(state shardset.State) v1alpha1.LockstepShardSetStatus {
	at := func(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }
	st := v1alpha1.LockstepShardSetStatus{NextOrdinal: int32(state.NextOrdinal), LastMove: state.LastMove}
	for _, s := range state.Shards {
		entry := v1alpha1.ShardStatus{Name: s.Name, Slots: s.Slots.String(), Position: int64(s.Position), Assigning: s.Assigning, Removing: s.Removing}
		entry.UID, entry.SettledEpoch = s.UID, int64(s.SettledEpoch)
		entry.Unused = s.Unused
		if !s.RestoredAt.IsZero() {
			entry.RestoredAt = new(at(s.RestoredAt))
		}
		if !s.EmptiedAt.IsZero() {
			entry.EmptiedAt = new(at(s.EmptiedAt))
		}
		st.Shards = append(st.Shards, entry)
	}
	if m := state.Move; m != nil {
		st.Move = &v1alpha1.SlotMove{
			ID: m.ID, Slots: m.Slots.String(), From: m.From, To: m.To, FromEpoch: int64(m.FromEpoch), ToEpoch: int64(m.ToEpoch),
			Phase: string(m.Phase), Since: at(m.Since), Error: m.Error,
		}
	}
	if r := state.Retry; r != nil {
		st.Retry = &v1alpha1.MoveRetry{Failures: int32(r.Failures), At: at(r.At), Error: r.Error}
	}
	if l := state.Loss; l != nil {
		st.LastLoss = &v1alpha1.SlotLoss{At: at(l.At), Emptied: l.Emptied.String(), RolledBack: l.RolledBack.String(), Message: l.Message}
	}
	return st
}
