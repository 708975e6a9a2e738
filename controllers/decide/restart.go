package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// mostLoads is how many loads of one instance in a row an election waits for. One may have ended by chance. If the
// next one ends as well, the data probably does not fit into the memory, and each further one would end, too.
const mostLoads = 2

// restarted reports whether the last process that was heard of an instance has had no role yet.
func restarted(m Member) bool {
	return m.View.Status != nil && m.View.Status.Role == instance.RoleUnassigned
}

// awaitStarts waits for voters that are starting, when the best candidate was restarted, too: after all were
// killed at once, the first one to load its data may lack writes that another one has answered. The last offset that
// the primary reported does not help: it has answered more since.
func (el election) awaitStarts(b Ballot, best Candidate, all []Candidate) (Step, bool) {
	if !best.Standing.Eligible() || el.needsNobodyElse(b, best, all) {
		return Step{}, false
	}
	first, _ := el.obs.Member(best.Name)
	for _, c := range all {
		m, _ := el.obs.Member(c.Name)
		if !m.Voter {
			continue
		}
		if until := el.loadsUntil(m, c.Standing); until.After(el.now) {
			return Step{Kind: StepWait, Why: WhyRestart, Until: until, reason: waitStillLoading{m.Name, best.Name}}, true
		}
		if until := first.View.BootHeardAt.Add(restartGrace); el.outOfReach(m, c.Standing) && until.After(el.now) {
			return Step{Kind: StepWait, Why: WhyRestart, Until: until, reason: waitStillAway{m.Name, best.Name}}, true
		}
	}
	return Step{}, false
}

// needsNobodyElse reports whether an election may go on without the instances that are starting.
func (el election) needsNobodyElse(b Ballot, best Candidate, all []Candidate) bool {
	switch {
	case el.hasEverything(b, best):
		return true // nobody has more
	case el.facts.keepsQuorum():
		return true // mayLose has judged that
	case el.personHasChosen(b, best):
		return true
	}
	// With an instance that has lived on it is an ordinary failover, which must not wait for minutes.
	return slices.ContainsFunc(all, func(c Candidate) bool {
		m, _ := el.obs.Member(c.Name)
		return c.Standing.Eligible() && c.Offset >= best.Offset && !restarted(m)
	})
}

// outOfReach reports whether an instance could be a candidate if it answered.
func (el election) outOfReach(m Member, standing Standing) bool {
	return standing == StandingUnheard || (standing == StandingUnfenced && !el.source.isOutsider(m))
}

// loadsUntil is until when to wait for a restarted instance to become a candidate; zero when there is no reason to.
// Gigabytes take minutes, so the time begins anew whenever the load advances. It outlasts a short silence, and a
// standstill for as long as a primary may be busy: the log has the primary's slow commands, and is synced at the end.
func (el election) loadsUntil(m Member, standing Standing) time.Time {
	switch v := m.View; {
	case !restarted(m) || v.Loads > mostLoads || v.Status.Stopping:
	case standing == StandingUnheard:
		return v.HeardAt.Add(restartGrace)
	case v.Status.Loading != nil || standing == StandingBusy || el.outOfReach(m, standing):
		return v.LoadMovedAt.Add(max(restartGrace, el.busy))
	}
	return time.Time{}
}
