package decide

import (
	"fmt"
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// What each step of a change of primary stores. The functions are pure: they take
// the cluster as read and return it as it should be written, with the resource
// version that makes the write a compare-and-swap.

// Elected is the cluster with the next epoch, which has no primary yet.
func Elected(c *v1alpha1.LockstepCluster, step Step, obs Observation, now time.Time) *v1alpha1.LockstepCluster {
	rp := newReport(c, obs, now)
	next := c.DeepCopy()
	st := &next.Status
	if rp.facts.missedPromotion() {
		forgetLineage(st)
	}
	if f := st.Failover; f.Electing() {
		// The same election in a higher epoch, because an instance already obeys that
		// epoch.
		st.Epoch, f.Epoch = int64(step.Epoch), int64(step.Epoch)
		return next
	}
	f := &v1alpha1.FailoverProgress{
		Epoch:             int64(step.Epoch),
		Phase:             v1alpha1.FailoverElecting,
		Reason:            step.Reason,
		From:              st.Primary,
		FromInstanceID:    st.PrimaryInstanceID,
		FromBootID:        st.PrimaryBootID,
		FromReplicationID: c.Status.ReplicationID,
		FromEpoch:         st.Epoch,
		Target:            step.Target,
		StartedAt:         metav1.NewMicroTime(step.Since),
	}
	if f.From != "" {
		f.FromLeaseMillis = rp.facts.leaseBound().Milliseconds()
	}
	f.FromEnded = string(endedHow(rp.facts.oldPrimary(), obs.Members))
	f.FromOffset, f.FromOffsetLimit = produced(rp.primary.View, st.PrimaryBootID, uint64(st.Epoch), now.Add(rp.facts.leaseBound()))
	st.StaleBelowOffset = staleBelow(st, rp.primary.View, st.PrimaryBootID)
	if confirmed := rp.primary.View.ConfirmedAt; confirmed.After(step.Since) {
		f.Steps.ConfirmedMillis = millisSince(step.Since, confirmed)
	} else if rp.election.exitProved() {
		f.Steps.ConfirmedMillis = millisSince(step.Since, now) // the proof has taken the place of a request
	}
	f.Steps.ElectedMillis = millisSince(step.Since, now)
	carryLoss(st.Failover, f)
	if unfinished := st.Failover; unfinished != nil {
		f.KeepOffset, f.ElectedByConsent = unfinished.KeepOffset, unfinished.ElectedByConsent
	}
	st.Bootstrap, st.Standby = rp.bootstrapAfter(), rp.standbyAfter()
	st.Epoch, st.Failover = int64(step.Epoch), f
	st.Primary, st.PrimaryInstanceID, st.PrimaryBootID = "", "", ""
	return next
}

// Attested is the cluster with the proof that the old primary has ended. Another
// operator that continues the election may not be able to find that proof again.
func Attested(c *v1alpha1.LockstepCluster, step Step) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	next.Status.Failover.FromEnded = string(step.Proof)
	return next
}

// carryLoss takes over the loss of an unfinished change, whose committed primary is
// now itself replaced: no other report will have it.
func carryLoss(unfinished, f *v1alpha1.FailoverProgress) {
	if unfinished == nil || unfinished.From == "" {
		return
	}
	lost := lossOf(unfinished)
	f.LostBefore, f.LostBeforeLimit, f.LostBeforeUnknown = lost.seen, lost.limit, lost.seen == nil
}

// burst is how much faster than on average a primary may have written while it was
// not heard.
const burst = 2

// produced is how far a process is known to have written as the primary of an epoch,
// and how far it can have written until stopped, when it took no more writes. Both
// are nil when not known.
func produced(v View, bootID string, epoch uint64, stopped time.Time) (known, limit *int64) {
	known = knownOffset(v, bootID)
	last, madeAfter, peak := v.Status, v.MadeAfter, v.Peak.Highest()
	switch {
	case known == nil:
		return nil, nil
	case last.BootID != bootID:
		// Another process has taken its place, and it ended before that.
		last, madeAfter, peak, stopped = v.LastBoot, v.LastBootMadeAfter, v.LastBootPeakRate, v.BootHeardAt
	case v.Closed:
		stopped = v.LostAt
	}
	if last.Role == instance.RolePrimary && last.RoleEpoch == epoch && last.Writes == instance.WritesFenced {
		return known, known // it wrote nothing after that
	}
	rate, measured := fastest(last.Window.WriteBytesPerSecond, peak)
	if !measured {
		return known, nil
	}
	most := *last.Offset + int64(math.Ceil(rate*max(0, stopped.Sub(madeAfter).Seconds())))
	return known, &most
}

// fastest is how many bytes a second a primary may have written: its recent peak,
// or a multiple of its average, whichever is more.
func fastest(average, peak *float64) (rate float64, measured bool) {
	if average != nil {
		rate = burst * *average
	}
	if peak != nil {
		rate = max(rate, *peak)
	}
	return rate, average != nil || peak != nil
}

// Committed is the cluster with the new primary of its epoch. fenced is when
// enough instances had been fenced; zero when that is not known.
func Committed(c *v1alpha1.LockstepCluster, step Step, obs Observation, fenced, now time.Time) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	st, choice := &next.Status, step.Choice
	offset := choice.Offset
	st.Primary, st.PrimaryInstanceID, st.PrimaryBootID = choice.Name, choice.InstanceID, choice.BootID
	st.ReplicationID = ""
	st.PreviousReplicationID, st.PreviousValidThrough = choice.History, &offset
	if len(choice.Voters) > 0 {
		st.Voters = choice.Voters
	}
	st.LeaseMillis = c.Spec.Failover.LeaseDuration.Milliseconds()
	f := st.Failover
	f.Phase = v1alpha1.FailoverPromoting
	rp := newReport(c, obs, now)
	if kept := rp.election.lastWrite(rp.election.ballot(step.Epoch, f.From, ""), rp.obs.Members).ofPlannedMove; kept != nil {
		f.KeepOffset = new(min(*kept, offset)) // a person may have accepted the loss of the rest
	}
	if f.From == "" && rp.facts.adapts() && st.SyncTarget == nil {
		st.SyncTarget = syncTarget(st.SyncReplicas, now) // there are no earlier writes that the mode would have to wait for
	}
	f.ElectedByConsent = rp.facts.lossAccepted() || choice.ByConsent
	f.AcknowledgedWritesKept = rp.facts.keepsQuorum() && !f.ElectedByConsent && choice.Standing.continuesLineage() &&
		f.LostBefore == nil && !f.LostBeforeUnknown
	st.Ancestors, st.Recovery, st.SlotFloor = rp.source.ancestorsAfter(choice), rp.recoveryAfter(choice), floorAfter(c, choice)
	f.Candidate, f.CandidateInstanceID, f.CandidateOffset = choice.Name, choice.InstanceID, &offset
	// Compute anew how far the old primary came, because its lease has ended only
	// now. An operator that has never heard it does not know.
	old, _ := obs.Member(f.From)
	known, limit := produced(old.View, f.FromBootID, uint64(f.FromEpoch), now)
	if known != nil {
		f.FromOffset = known
	}
	f.FromOffsetLimit = limit
	for _, m := range obs.Members {
		// The old primary had everything that another replica holds of its history.
		if held := m.View.Status; f.FromOffset != nil && held != nil && held.Offset != nil &&
			held.History.ReplicationID == f.FromReplicationID {
			most := max(*f.FromOffset, *held.LastWriteOffset())
			f.FromOffset = &most
		}
	}
	if !choice.Standing.Eligible() {
		f.FromOffset, f.FromOffsetLimit = nil, nil // offsets of another history say nothing
	} else if f.From != "" && f.LostBefore == nil && !f.LostBeforeUnknown {
		successor, _ := obs.Member(choice.Name)
		f.LostSince, f.MillisLost = lostSpan(lastStatusOf(old.View, f.FromBootID), successor.View.Status)
	}
	// Its own status says more as soon as it acts. Until then the same threshold holds, as far as it has the writes.
	st.StaleBelowOffset = min(st.StaleBelowOffset, offset)
	if !fenced.IsZero() {
		f.Steps.FencedMillis = millisSince(f.StartedAt.Time, fenced)
	}
	f.Steps.LeaseEndedMillis = millisSince(f.StartedAt.Time, now)
	f.Steps.CommittedMillis = f.Steps.LeaseEndedMillis
	return next
}

// Completed is the cluster after its primary has taken the role: with the primary's
// new history, and the report of the change.
func Completed(c *v1alpha1.LockstepCluster, obs Observation, promoted, routed, now time.Time) *v1alpha1.LockstepCluster {
	next := c.DeepCopy()
	st := &next.Status
	if m, ok := obs.Member(st.Primary); ok && m.View.Status != nil {
		st.ReplicationID = m.View.Status.History.ReplicationID
	}
	f := st.Failover
	if f == nil {
		return next
	}
	// An operator that took over in the middle did not see the promotion.
	if promoted.IsZero() {
		promoted = now
	}
	if routed.IsZero() {
		routed = now
	}
	f.Steps.PromotedMillis = millisSince(f.StartedAt.Time, promoted)
	f.Steps.RoutedMillis = millisSince(f.StartedAt.Time, routed)
	reason := f.Reason
	if reason == v1alpha1.FailoverPrimaryStopping {
		// By now the API server may show why.
		old, _ := obs.Member(f.From)
		reason = whyLeaving(old.Pod)
	}
	report := &v1alpha1.FailoverReport{
		Epoch: f.Epoch, From: f.From, To: f.Candidate, Reason: reason,
		StartedAt: f.StartedAt, CompletedAt: metav1.NewMicroTime(later(promoted, routed)), Steps: f.Steps,
	}
	lost := lossOf(f)
	report.BytesLost, report.BytesLostLimit, report.BytesLostExplanation = lost.seen, lost.limit, lost.words
	report.LostSince, report.MillisLost = f.LostSince, f.MillisLost
	report.AcknowledgedWritesKept = f.AcknowledgedWritesKept
	if f.LostBefore == nil && !f.LostBeforeUnknown {
		report.FromBootID = f.FromBootID // otherwise it could correct only a part of the loss
	}
	st.LastFailover, st.Failover = report, nil
	return next
}

// loss is what a change of primary has cost, in bytes of the replication stream.
type loss struct {
	seen  *int64 // what the old primary is known to have had and the new one lacks; nil when not known
	limit *int64 // the same plus what it can have written unseen; nil when there is no bound
	words string // how they were obtained
}

func lossOf(f *v1alpha1.FailoverProgress) loss {
	switch {
	case f.From == "":
		return loss{words: "there was no primary before"}
	case f.LostBeforeUnknown:
		return loss{words: "an earlier failover was interrupted, and its loss is not known"}
	case f.FromOffset == nil:
		return loss{words: fmt.Sprintf("no offset of %s is known that could be compared with the offset of %s", f.From, f.Candidate)}
	}
	missing := func(through int64) int64 { return max(0, through-*f.CandidateOffset) }
	seen := missing(*f.FromOffset)
	words := fmt.Sprintf("%s last reported a write at offset %d, and %s took over at offset %d",
		f.From, *f.FromOffset, f.Candidate, *f.CandidateOffset)
	var limit *int64
	if f.FromOffsetLimit == nil {
		words += fmt.Sprintf("; what %s wrote after that is not known", f.From)
	} else {
		most := missing(max(*f.FromOffset, *f.FromOffsetLimit))
		limit = &most
		if most > seen {
			words += fmt.Sprintf("; at its last write rate, %s may have reached offset %d", f.From, *f.FromOffsetLimit)
		}
	}
	if f.LostBefore != nil {
		seen += *f.LostBefore
		words += fmt.Sprintf("; an earlier, interrupted failover lost %d bytes", *f.LostBefore)
		if f.LostBeforeLimit == nil {
			limit = nil
		} else if limit != nil {
			*limit += *f.LostBeforeLimit
		}
	}
	return loss{&seen, limit, words}
}

// corrected is the report of a change once its old primary follows the new one. A
// process that lived on knows exactly what it had written. One that was started again
// knows only what was on its disk, which may be more than the operator had seen.
func corrected(r *v1alpha1.FailoverReport, old Member) *v1alpha1.FailoverReport {
	st := old.View.Status
	if r == nil || r.FromBootID == "" || st == nil || st.Role != instance.RoleReplica || st.RoleEpoch < uint64(r.Epoch) ||
		st.Upstream == nil || st.Upstream.State != instance.LinkConnected {
		return r
	}
	tail := st.TailBytes
	next := r.DeepCopy()
	var span *int64
	if tail > 0 && st.Recency != nil {
		span = millisUntil(r.LostSince, st.Recency.TailEndUnixMillis)
	}
	switch {
	case st.BootID == r.FromBootID:
		next.MillisLost = span
		limit := tail
		next.BytesLost, next.BytesLostLimit = &tail, &limit
		next.BytesLostExplanation = fmt.Sprintf("%s came back and had written %d bytes that %s does not have", r.From, tail, r.To)
	case r.BytesLost == nil && tail > 0, r.BytesLost != nil && tail > *r.BytesLost:
		next.BytesLost, next.MillisLost = &tail, span
		if r.BytesLostLimit != nil {
			limit := max(tail, *r.BytesLostLimit)
			next.BytesLostLimit = &limit
		}
		next.BytesLostExplanation = fmt.Sprintf("%s came back with %d bytes on its disk that %s does not have", r.From, tail, r.To)
	}
	return next
}

func millisSince(start, end time.Time) *int64 {
	ms := max(0, end.Sub(start).Milliseconds())
	return &ms
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
