package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
)

// Remedies returns what a person can do about wrong or foreign data that holds the cluster up. The conditions say the same in words.
// step is the last step that was decided.
func Remedies(c *v1alpha1.LockstepCluster, obs Observation, step Step, now time.Time) []consistency.Remedy {
	rp := newReport(c, obs, now)
	var remedies []consistency.Remedy
	electionWaits := step.Why == WhyNoCandidate || step.Why == WhyWouldLose
	if name := rp.words.promotableExcluded(); electionWaits && name != "" {
		remedies = append(remedies, consistency.Remedy{Action: consistency.ActionPromoteExcluded, Instance: name})
	}
	remedies = append(remedies, consistency.Remedies(rp.facts.forChecks(step), now)...)
	for _, m := range rp.obs.Members {
		if rp.source.wouldWipe(m) {
			remedies = append(remedies, consistency.Remedy{Action: consistency.ActionDeleteVolume, Instance: m.Name})
		}
	}
	return remedies
}
