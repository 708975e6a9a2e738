package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// statusAge is how old a status may be when an instance sends it.
const statusAge = 100 * time.Millisecond

// veto keeps a silent primary that a replica still hears: then it is the operator that has lost touch.
//
// Time alone does not end a veto, because an operator that is short of CPU reads all statuses late. Each replica has to
// report the loss itself, and one whose last report has become too old is asked again.
func (el election) veto() (Step, bool) {
	// A primary without writes is heard at every quarter of the lease, so half a lease without a sign
	// is no silence. Waiting for it costs no time, since a new primary has to wait for the whole lease.
	silence := max(el.silence, el.lease/2, storedLease(el.status)/2)
	var askAgain []string
	for _, m := range el.obs.Members {
		if !el.isWitness(m, silence) {
			continue
		}
		quiet := time.Duration(*m.View.Status.Upstream.LastIOMillis) * time.Millisecond
		switch until := m.View.HeardAt.Add(silence - quiet); {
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

// isWitness reports whether a member can tell when the primary was last heard. One that is stuck in a command
// cannot: it repeats what it knew before.
func (el election) isWitness(m Member, silence time.Duration) bool {
	st := m.View.Status
	return m.Name != el.status.Primary && m.mayAnswer() && !Stalled(st, silence) && st.RoleEpoch == el.epoch &&
		st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.Upstream.LastIOMillis != nil &&
		followsAddress(st, el.primary)
}
