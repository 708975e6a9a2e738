package decide

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A cluster that is created again over its volumes has an empty status, but must give the same guarantees as a failover: data that is
// known to be wrong is not promoted, the archive counts as one more copy (best_copy.go), and mode Quorum asks a person before an
// acknowledged write may be lost. This file derives from the volumes and the spec what the cluster's status would otherwise say.

// chooseFirstPrimary continues the first election: the instance with the most complete volume is committed, unless the election has
// to wait for an instance or for a person.
func (el election) chooseFirstPrimary(f *v1alpha1.FailoverProgress) Step {
	if i := slices.IndexFunc(el.obs.Members, func(m Member) bool { return el.facts.awaitsUID(m) && !knownEmpty(m) }); i >= 0 {
		return Step{Kind: StepWait, Why: WhyBootstrap, reason: waitUnmarkedVolume{el.obs.Members[i].Name}}
	}
	b := el.source.mostCompleteVolume(el.obs.Members, el.epoch, true)
	chosen, _ := el.obs.Member(b.Name)
	switch b.Outcome {
	case BootstrapWaiting:
		return b.wait()
	case BootstrapDiverged:
		// The election has given all volumes one epoch, so keep the choice that was made before, which f.Target stores. A restored
		// instance goes first, because the restore job has already compared the archive with the volumes.
		chosen, _ = el.obs.Member(f.Target)
		if i := slices.IndexFunc(el.obs.Members, func(m Member) bool {
			return el.source.isRestoreTarget(m) && el.source.hasRestored(m)
		}); i >= 0 {
			chosen = el.obs.Members[i]
		}
		if absenceOf(chosen, el.epoch, true, el.silence) != present {
			return b.wait()
		}
	default:
	}
	if el.facts.excluded(chosen) && chosen.Name != el.facts.pardoned() {
		return Step{Kind: StepWait, Why: WhyNoCandidate, reason: waitOnlyWrongData{chosen.Name}}
	}
	if risk := el.firstPrimaryMayLose(chosen); risk != nil {
		return wouldLose(risk, el.now.Add(el.silence))
	}
	return el.commit(chosen.Name, "", EndedUnknown)
}

// firstPrimaryMayLose is keepPromise for the volumes of an earlier cluster, whose status is gone. The earlier cluster is assumed to
// have had the current spec. Each acknowledged write was then on promised+1 volumes, so up to promised volumes may be missing.
func (el election) firstPrimaryMayLose(chosen Member) waitReason {
	durability := el.cluster.Spec.Durability
	recreated := restoring(el.status) || slices.ContainsFunc(el.obs.Members, el.source.leftByEarlierCluster)
	if (!durability.NeedsReplicas() && !el.facts.adapts()) || el.facts.followsOrigin() || !recreated ||
		el.facts.lossAccepted() {
		return nil
	}
	if el.source.hasRestored(chosen) {
		return waitFirstWouldLose{best: chosen.Name, restored: true}
	}
	promised := max(1, el.cluster.Spec.Instances/2)
	if durability.MinSyncReplicas != nil {
		promised = *durability.MinSyncReplicas
	}
	if el.facts.adapts() {
		promised = 0 // any volume may be that of a primary that was alone
	}
	var gaps []gap
	for _, m := range el.obs.Members {
		switch st := m.View.Status; {
		case !m.Wanted:
		case el.facts.excluded(m) && st != nil && st.Offset != nil && *st.Offset > *chosen.View.Status.Offset:
			gaps = append(gaps, gap{name: m.Name, kind: gapAheadButExcluded})
		case knownEmpty(m) || holdsNothing(m) || el.source.hasRestored(m):
			gaps = append(gaps, gap{name: m.Name, kind: gapEmpty})
		}
	}
	if len(gaps) <= int(promised) {
		return nil
	}
	return waitFirstWouldLose{best: chosen.Name, holders: int(promised) + 1, gaps: gaps}
}
