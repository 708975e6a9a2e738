package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// statusAge is how old the figures in an instance's status may already be when the instance sends that status.
const statusAge = 100 * time.Millisecond

// veto returns a step that prevents the failover of a silent primary while a replica still hears that primary. The fault then lies
// between the operator and the primary. The second result is false when no replica objects.
//
// Time alone does not end a veto, because an operator that is short of CPU reads all statuses late. Each replica has to
// report the loss itself, and a replica whose last report has become too old is asked again.
func (el election) veto() (Step, bool) {
	// An idle primary sends a heartbeat every quarter of the lease, so less than half a lease without traffic is not silence.
	// Waiting that long does not delay a failover, since a new primary has to wait out the whole lease anyway.
	silence := max(el.silence, el.lease/2, storedLease(el.status)/2)
	var askAgain []string
	for _, m := range el.obs.Members {
		if !el.canVeto(m, silence) {
			continue
		}
		quiet := time.Duration(*m.View.Status.Upstream.LastIOMillis) * time.Millisecond
		until := m.View.HeardAt.Add(silence - quiet)
		if pastFrom, isBehind := el.hearsOnlyThePastFrom(m, silence); isBehind && pastFrom.Before(until) {
			if !m.View.HeardAt.Before(pastFrom) {
				continue
			}
			until = pastFrom
		}
		switch {
		case until.After(el.now):
			return Step{Kind: StepWait, Why: WhyVetoed, Until: until, reason: waitVetoed{m.Name}}, true
		case quiet+statusAge < silence:
			askAgain = append(askAgain, m.Name)
		}
	}
	if len(askAgain) == 0 {
		return Step{}, false
	}
	return Step{Kind: StepConfirm, Names: askAgain}, true
}

// canVeto reports whether a member is a replica that can tell when the primary was last heard. A replica that is stuck in a
// command cannot tell, because such a replica only repeats an old status.
func (el election) canVeto(m Member, silence time.Duration) bool {
	st := m.View.Status
	if m.Name == el.status.Primary || !m.mayAnswer() || Stalled(st, silence) {
		return false
	}
	connected := st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.Upstream.LastIOMillis != nil
	return connected && st.RoleEpoch == el.epoch && followsAddress(st, el.primary)
}

// hearsOnlyThePastFrom returns the time from which a replica that is still behind is receiving bytes that another replica had
// long before. The kernel of a frozen primary goes on sending those, so they are no sign of life.
func (el election) hearsOnlyThePastFrom(lagging Member, silence time.Duration) (from time.Time, isBehind bool) {
	for _, other := range el.obs.Members {
		if !el.canVeto(other, silence) {
			continue
		}
		ahead, behind := other.View.Status, lagging.View.Status
		if ahead.Offset == nil || behind.Offset == nil || *ahead.Offset <= *behind.Offset {
			continue
		}
		lastByteAt := other.View.HeardAt.Add(-time.Duration(*ahead.Upstream.LastIOMillis) * time.Millisecond)
		if at := lastByteAt.Add(silence + statusAge); !isBehind || at.Before(from) {
			from, isBehind = at, true
		}
	}
	return from, isBehind
}
