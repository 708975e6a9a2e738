package decide

import (
	"slices"
)

// An election does not commit an instance that has less data than the archive, but first has the archive restored. best_copy.go
// compares the instance with the archive.

// withRecovery may overturn the next step of an election: a commit can become a restore, or a wait for the archiver or for a restore
// that is under way.
func (el election) withRecovery(step Step) Step {
	i := slices.IndexFunc(el.obs.Members, el.source.isRestoreTarget)
	hasTarget := i >= 0
	wantsRestore := el.restoresInsteadOfWaiting(step)
	if step.Kind == StepCommit {
		if m, _ := el.obs.Member(step.Choice.Name); m.Pod.Seed.FromArchive && m.Pod.State == PodPending {
			return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRestoreUnreported{m.Name}}
		}
		switch el.source.bestCopy(step.Choice) {
		case useVolume:
			return step
		case awaitArchiver:
			if !hasTarget {
				return Step{Kind: StepWait, Why: WhyArchiver, reason: waitArchiver{step.Choice.Name}}
			}
		default: // every other verdict is a reason to restore
			wantsRestore = true
		}
	}
	// A restore target is chosen if there is none yet, or if the restore target is now to be stopped and so cannot get a pod.
	if wantsRestore && (!hasTarget || el.facts.mustStop(el.obs.Members[i])) {
		if restore, ok := el.source.restoreStep(step.Choice); ok && (!hasTarget || restore.Target != el.obs.Members[i].Name) {
			return restore
		}
	}
	if wantsRestore && hasTarget && el.source.hasOutlivedRestore(el.obs.Members[i]) {
		restore, ok := el.source.restoreStep(step.Choice)
		comparesOtherHistory := restore.Choice != nil && restore.Choice.History != el.status.Recovery.StaleHistory
		if ok && comparesOtherHistory {
			return restore
		}
	}
	if !hasTarget || el.source.restoreIsLoaded(el.obs.Members[i]) {
		return step
	}
	return Step{Kind: StepWait, Why: WhyRestoring, reason: waitRestoring{el.obs.Members[i].Name}}
}

// restoresInsteadOfWaiting reports whether an election has no candidate, and a person has given up on the instances
// that are unreachable.
func (el election) restoresInsteadOfWaiting(step Step) bool {
	return step.Why == WhyNoCandidate && el.facts.lossAccepted() && el.source.mayRestoreNow()
}
