package sets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
)

const (
	// progressEvery is how often the figures in the status are refreshed during a move, and lookAgain otherwise.
	progressEvery = 2 * time.Second
	// lossShown is long enough for a person to see the condition. status.lastLoss stays.
	lossShown = 24 * time.Hour
	// longestMessage is what an event may have, in bytes.
	longestMessage = 1024
)

// report stores a decision with what was seen, by compare-and-swap, unless only figures have changed lately.
func (p *pass) report(ctx context.Context, d shardset.Decision, failure error) error {
	next := p.set.DeepCopy()
	next.Status = p.status(d, failure)
	every := lookAgain
	if d.State.Move != nil {
		every = progressEvery
	}
	was, is := &p.set.Status, &next.Status
	if p.Now().Sub(p.memory.reportedAt) < every {
		was, is = withoutFigures(was), withoutFigures(is)
	}
	if !equality.Semantic.DeepEqual(was, is) {
		if err := p.Client.Status().Update(ctx, next); err != nil {
			return fmt.Errorf("write status: %w", err)
		}
		p.set, p.state, p.memory.written, p.memory.reportedAt = next, d.State, next, p.Now()
		p.announce(was)
	}
	p.Metrics.observe(p.set)
	return nil
}

func withoutFigures(st *v1alpha1.LockstepShardSetStatus) *v1alpha1.LockstepShardSetStatus {
	st = st.DeepCopy()
	for i := range st.Shards {
		st.Shards[i].Usage = nil
	}
	if st.Move != nil {
		st.Move.SentKeys = 0
	}
	return st
}

// survey is what the shards add up to. Each text is about the first shard that it applies to.
type survey struct {
	unserved         slots.Set
	down             []string // the shards of those
	unready, stalled string
	full             string        // a shard that is stalled because its memory is full
	waiting          stall.Verdict // of a shard with a problem that may still pass
	unreachable      string        // why clients cannot use the address of a shard that has slots
	uncertified      string        // why they never will, unless a person changes the certificate
	failover         string        // a recent one that may have lost writes
}

func (p *pass) status(d shardset.Decision, failure error) v1alpha1.LockstepShardSetStatus {
	st := statusOf(d.State)
	st.ObservedGeneration, st.Selector, st.Restored = p.set.Generation, desired.SetSelector(p.set), p.restoredFor(d.State)
	st.Recovery = p.recovery
	seen := survey{unserved: d.State.Unowned()}
	for i, entry := range d.State.Shards {
		s := p.shards[entry.Name]
		if s != nil {
			addFigures(&st, i, s.primary(p.Now()))
		}
		if len(entry.Slots) > 0 {
			st.CurrentShards++
			if s != nil && s.settled() {
				st.ReadyShards++
			}
		}
		if !entry.Removing {
			seen.add(entry, s, p.Now())
		}
	}
	st.Conditions = slices.Clone(p.set.Status.Conditions)
	served, verdict := p.slotsServed(d.State, seen), p.verdict(d, seen, failure)
	st.Problems = verdict.Records
	stalled := condition(v1alpha1.ConditionStalled, verdict.Stalled, verdict.Reason, verdict.Explanation())
	ready := p.ready(d, seen, served, verdict, failure)
	rests := holds(ready) || holds(stalled) || ready.Reason == v1alpha1.ReasonPaused || ready.Reason == v1alpha1.ReasonHibernated
	reconciling := condition(v1alpha1.ConditionReconciling, !rests, ready.Reason, ready.Message)
	for _, c := range []metav1.Condition{ready, reconciling, stalled, served, p.slotsIntact(st.LastLoss, seen), p.replicasConsistent(d.State)} {
		c.ObservedGeneration = p.set.Generation
		meta.SetStatusCondition(&st.Conditions, c)
	}
	p.reportBackup(&st, d.State)
	st.Phase = phase(d, &st)
	return st
}

func addFigures(st *v1alpha1.LockstepShardSetStatus, i int, primary *instance.Status) {
	if primary == nil || primary.Keys == nil || primary.Memory == nil || primary.Shard == nil {
		return
	}
	st.Shards[i].Usage = &v1alpha1.ShardUsage{Keys: *primary.Keys, UsedBytes: primary.Memory.UsedBytes, MaxBytes: primary.Memory.MaxBytes}
	if t := primary.Shard.Transfer; t != nil && st.Move != nil && t.Move == st.Move.ID {
		st.Move.SentKeys, st.Move.TotalKeys = t.SentKeys, t.TotalKeys
	}
}

// add takes one shard in. s is nil if its cluster does not exist.
func (v *survey) add(entry shardset.Shard, s *shard, now time.Time) {
	if unserved := entry.Slots.Minus(served(entry, s)); len(unserved) > 0 {
		v.unserved, v.down = v.unserved.Union(unserved), append(v.down, entry.Name)
	}
	if s == nil {
		return
	}
	v.addProblem(s)
	if !s.settled() {
		v.unready = cmp.Or(v.unready, fmt.Sprintf("shard %s is not ready. To see why: kubectl lockstep status -n %s %[1]s", s.Name, s.Namespace))
	}
	if s.address.Unreachable != "" && len(entry.Slots) > 0 {
		v.unreachable = cmp.Or(v.unreachable, "shard "+s.Name+" "+s.address.Unreachable)
	}
	if s.address.NeedsPerson && entry.EmptiedAt.IsZero() {
		v.uncertified = cmp.Or(v.uncertified, "shard "+s.Name+" "+s.address.Unreachable)
	}
	if f := s.Status.LastFailover; mayHaveLostWrites(f) && now.Sub(f.CompletedAt.Time) < lossShown && len(entry.Slots) > 0 {
		v.failover = cmp.Or(v.failover, fmt.Sprintf("the failover of shard %s at %s may have lost its last acknowledged writes; status.lastFailover of that cluster has the figures",
			s.Name, f.CompletedAt.UTC().Format(time.RFC3339)))
	}
}

// addProblem takes in what a shard's condition Stalled says.
func (v *survey) addProblem(s *shard) {
	stalled := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionStalled)
	reconciling := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReconciling)
	switch {
	case stalled == nil:
	case holds(*stalled) && stalled.Reason == v1alpha1.ReasonMemoryFull:
		v.full = cmp.Or(v.full, "shard "+s.Name+": "+stalled.Message)
	case holds(*stalled):
		v.stalled = cmp.Or(v.stalled, "shard "+s.Name+": "+stalled.Message)
	case reconciling != nil && !v.waiting.Waits():
		for _, r := range s.Status.Problems {
			if r.Reason == stalled.Reason {
				v.waiting = stall.Verdict{Reason: r.Reason, Message: "shard " + s.Name + ": " + reconciling.Message, Until: r.StallsAt.Time}
			}
		}
	}
}

func mayHaveLostWrites(f *v1alpha1.FailoverReport) bool {
	return f != nil && f.From != "" && !f.AcknowledgedWritesKept && (f.BytesLostLimit == nil || *f.BytesLostLimit > 0)
}

// restoredFor is status.restored, which is stored together with the first shards.
func (p *pass) restoredFor(state shardset.State) []string {
	if len(state.Shards) == 0 {
		return nil
	}
	return p.own.Restored
}

// served returns those of a shard's slots for which clients get an answer, or the redirect to one.
func served(entry shardset.Shard, s *shard) slots.Set {
	if s == nil || entry.Position == 0 || !meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionPrimaryAvailable) && !s.full() {
		return nil
	}
	st := s.views[s.Status.Primary].Status
	if st == nil { // this operator has just started
		return entry.Slots
	}
	if st.Shard == nil || st.Shard.BelowFloor {
		return nil
	}
	ledger, err := slots.ParseLedger(st.Shard.Ledger)
	if err != nil {
		return nil
	}
	if t := st.Shard.Transfer; ledger.Last.Step == slots.Leaving && (t == nil || t.State == instance.TransferFailed) {
		return ledger.Held().Minus(ledger.Last.Slots) // the target may have taken them
	}
	return ledger.Held()
}
