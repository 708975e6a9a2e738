package decide

import (
	"slices"
)

// An election has the archive restored before it commits an instance with less data. best_copy.go compares the two.

// withRecovery amends the next step of an election.
func (el election) withRecovery(step Step) Step {
	i := slices.IndexFunc(el.obs.Members, el.source.isRestoreTarget)
	wanted := el.restoresInsteadOfWaiting(step)
	if step.Kind == StepCommit {
		if m, _ := el.obs.Member(step.Choice.Name); m.Pod.Seed.FromArchive && m.Pod.State == PodPending {
			return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRestoreUnreported{m.Name}}
		}
		switch el.source.bestCopy(step.Choice) {
		case useVolume:
			return step
		case awaitArchiver:
			if i < 0 {
				return Step{Kind: StepWait, Why: WhyArchiver, reason: waitArchiver{step.Choice.Name}}
			}
		default: // every other verdict is a reason to restore
			wanted = true
		}
	}
	if wanted && (i < 0 || el.facts.mustStop(el.obs.Members[i])) {
		if restore, ok := el.source.restoreStep(step.Choice); ok && (i < 0 || restore.Target != el.obs.Members[i].Name) {
			return restore
		}
	}
	if i < 0 || el.source.restoreIsLoaded(el.obs.Members[i]) {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRestoring{el.obs.Members[i].Name}}
}

// restoresInsteadOfWaiting reports whether an election has no candidate, and a person has given up on the instances
// that are away.
func (el election) restoresInsteadOfWaiting(step Step) bool {
	return step.Why == WhyNoCandidate && el.facts.lossAccepted(el.facts.oldPrimary()) && el.source.mayRestoreNow()
}
