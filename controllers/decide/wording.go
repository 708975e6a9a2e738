package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/human"
)

// wording turns the reasons of waits into text. Each message names the instances concerned, and the remedy if a person can
// end the wait.
//
// Invariants:
//   - wording decides nothing: Step.Message is the only result, and only reports read the message.
//   - No message holds a number that keeps growing, because each change would be a write of the status.
type wording struct {
	*input
	facts  facts
	source dataSource
}

// explained returns the step with a message in place of the typed reason.
func (wd wording) explained(step Step) Step {
	if step.reason != nil {
		step.Message, step.reason = step.reason.explain(wd), nil
	}
	return step
}

func (waitHibernated) explain(wording) string { return "spec.hibernated is true" }

func (waitWaking) explain(wd wording) string {
	other, _ := wd.source.lastResort()
	return fmt.Sprintf("the cluster is waking, and waits for its last primary %s; to promote another instance: %s",
		wd.facts.oldPrimary().Name, wd.switchoverCommand(other.Name))
}

func (waitPrimaryBusy) explain(wd wording) string {
	return fmt.Sprintf("%s has been busy with one command for more than %v; a failover starts after %v (spec.failover.busyTimeout)",
		wd.primary.Name, wd.silence, wd.busy)
}

func (waitLonePrimarySilent) explain(wd wording) string {
	return wd.status.Primary +
		" does not answer, and no replica has all of its writes: the operator waits a little longer before a failover"
}

func (w waitVetoed) explain(wd wording) string {
	return fmt.Sprintf("the operator cannot reach %s, but the replica %s still can, so there is no failover: "+
		"check the network between the operator and the primary", wd.status.Primary, w.witness)
}

func (w waitManualFailover) explain(wd wording) string {
	message := fmt.Sprintf("%s is lost (%s) and spec.failover.automatic is false: bring %[1]s back", wd.status.Primary, w.lost)
	if way := wd.wayWithLastResort(); w.best == "" && way != "" {
		return message + way
	}
	return message + ", or promote another instance: " + wd.switchoverCommand(w.best)
}

func (waitManualReturn) explain(wd wording) string {
	return fmt.Sprintf("%s is back, perhaps without its data, no reachable instance has more, and spec.failover.automatic is false; "+
		"to continue with the remaining data: %s", wd.status.Primary, wd.switchoverCommand(wd.status.Primary))
}

func (w waitNoMajority) explain(wd wording) string {
	old := wd.facts.oldPrimary().Name
	if len(w.unfenced) == 0 {
		return fmt.Sprintf("%s is unreachable, and no other instance can rule out that it still accepts writes: bring %s back%s",
			old, old, wd.wayWithoutMajority())
	}
	var unreached, words []string
	for _, name := range w.unfenced {
		switch m, _ := wd.obs.Member(name); {
		case m.heard() && diskIsDown(m.View.Status):
			words = append(words, name+" cannot be fenced until it can write to its volume")
		case wd.source.isLoadedOutsider(m):
			words = append(words, fmt.Sprintf(
				"%s takes no part in the election, because its volume holds %s that are not the cluster's: "+
					"if you do not need that data, delete the volume claim and the pod of %s",
				name, contentInWords(m.View.Status), name))
		default:
			unreached = append(unreached, name)
		}
	}
	if len(unreached) > 0 {
		words = slices.Insert(words, 0, "bring back the unreachable instances: "+strings.Join(unreached, ", "))
	}
	message := fmt.Sprintf("a failover could cause split brain: %s may still accept writes, "+
		"and the operator cannot fence enough instances to make its lease expire; %s",
		old, strings.Join(words, "; "))
	if wd.source.healsFromArchive() && wd.source.primaryVolumeIsLost() {
		message += "." + wd.otherCopies() +
			" If those instances are gone for good, delete their volume claims and pods: the backup is then restored"
	}
	return message + wd.wayWithoutMajority()
}

func (waitLeaseRunning) explain(wd wording) string {
	return fmt.Sprintf("waiting for the lease of %s (%v) to expire, because the old primary may accept writes until then",
		wd.facts.oldPrimary().Name, wd.facts.leaseBound())
}

func (w waitNoCandidate) explain(wd wording) string {
	if w.absent != nil && wd.facts.missedPromotion() {
		return "the instances know of a later primary than the status does, " +
			"as happens when the LockstepCluster is restored from a backup, so " + w.absent.explain(wd)
	}
	return wd.noCandidate(w.all) + wd.wayWithoutCandidate(w.all) + wd.wayWithExcluded()
}

func (w waitOnlyWrongData) explain(wd wording) string {
	return fmt.Sprintf(
		"only the volume of %s has data, and it %s. To do without that data, delete the volume claim and the pod of %[1]s%[3]s",
		w.name, standingInWords[standingExcluded], wd.wayWithExcluded())
}

func (w waitDiverged) explain(wd wording) string {
	return fmt.Sprintf("%s and %s hold different data, and neither contains the other's: "+
		"delete the volume claim and the pod of the instance whose data you do not need%s",
		w.one, w.other, wd.wayWithLastResort())
}

func (w waitAfterExit) explain(wd wording) string {
	return fmt.Sprintf("the server of %s has exited; the operator waits up to %v for instances that may hold more data than %s%s",
		wd.facts.oldPrimary().Name, restartGrace, w.best, wd.wayWithoutWaiting(w.best))
}

func (w waitSavedMore) explain(wd wording) string {
	return fmt.Sprintf("%s has shut down cleanly with more data than %s: "+
		"the operator waits up to %v for it to restart, and then until it has loaded its data%s", wd.facts.oldPrimary().Name, w.best,
		restartGrace, wd.wayWithoutWaiting(w.best))
}

func (w waitMoveWouldLose) explain(wd wording) string {
	return fmt.Sprintf("no eligible replica has caught up in a planned move, and promoting %s would lose %s of acknowledged writes. "+
		"The operator waits until %s is back with its volume; if its node is cordoned, uncordon it%s",
		w.best, human.Bytes(w.bytes), w.name, wd.wayWithoutWaiting(w.best))
}

func (w waitSuccessorAlone) explain(wd wording) string {
	return fmt.Sprintf("the primary %s is lost, and %s could accept no write without it, because writes need %d of the replicas. "+
		"A promotion might only lose writes, so the operator waits until %[1]s is back with its volume%[4]s",
		wd.facts.oldPrimary().Name, w.best, w.replicas, wd.wayWithoutWaiting(w.best))
}

func (w waitVerdict) explain(wording) string {
	return fmt.Sprintf("%s may have the most data, so the operator waits until it answers or counts as unreachable", w.name)
}

func (w waitEpochUnstored) explain(wording) string {
	return w.best + " is to become the primary, and its disk has yet to store the new epoch"
}

func (w waitStaleCandidate) explain(wd wording) string {
	old := wd.facts.oldPrimary()
	lost := human.Bytes(w.bytes)
	from, _ := wd.obs.Member(old.Name)
	best, _ := wd.obs.Member(w.best)
	if _, millis := lostSpan(lastStatusOf(from.View, old.BootID), best.View.Status); millis != nil && w.name == old.Name {
		lost += " of writes, made within " + human.Seconds(*millis)
	}
	return fmt.Sprintf("the best replica %s is stale, and promoting it would lose at least %s. The operator waits for %s to come back "+
		"for %v, and longer if Kubernetes is about to restart it or it is loading its data. "+
		"To promote %[1]s now: %[5]s", w.best, lost, w.name, restartGrace, wd.acceptLossCommand())
}

func (w waitHeldMore) explain(wd wording) string {
	return fmt.Sprintf("%s had more data than %s, but has not answered yet; before promoting %[2]s, the operator waits for that answer "+
		"for up to %[3]v, or up to %[4]v if %[1]s is reachable but busy with its clients",
		w.name, w.best, wd.silence, restartGrace)
}

func (w waitUnseenData) explain(wd wording) string {
	return fmt.Sprintf("the best replica %s is stale, and %s may have more data: the operator waits while %[2]s restarts and loads it%[3]s",
		w.best, w.name, wd.wayWithoutWaiting(w.best))
}

func (w waitStillLoading) explain(wd wording) string {
	return fmt.Sprintf("%s was restarted, and may have more data than %s: the operator waits for as long as the loading makes progress%s",
		w.name, w.best, wd.wayWithoutWaiting(w.best))
}

func (w waitStillAway) explain(wd wording) string {
	return fmt.Sprintf("%s may have more data than %s, which was restarted: the operator waits up to %v for %[1]s to come back%[4]s",
		w.name, w.best, restartGrace, wd.wayWithoutWaiting(w.best))
}

func (w waitTargetBusy) explain(wording) string {
	return fmt.Sprintf("%s is to become the primary, but is busy with its clients: the operator waits up to %v for it",
		w.target, restartGrace)
}

func (waitNoInstanceRuns) explain(wording) string { return "no instance is running yet" }

var absenceInWords = map[absence]string{
	absentUnreachable: "is unreachable",
	absentLoading:     "is loading",
	absentBusy:        "is busy",
	absentUnfenced:    "is not fenced",
}

func (w waitAbsent) explain(wd wording) string {
	var words []string
	for _, absent := range w.instances {
		text := absent.name + " " + absenceInWords[absent.why]
		if absent.leftOver {
			text += fmt.Sprintf(" (its volume is left over from an earlier cluster: "+
				"if you do not need that data, delete the volume claim and the pod of %s)", absent.name)
		}
		words = append(words, text)
	}
	message := "the first primary is elected once every instance that may hold data has answered: " + strings.Join(words, ", ")
	if m, ok := wd.source.lastResort(); ok && hasContent(m.View.Status) { // a new cluster only has to wait for its pods
		message += wd.wayWithLastResort()
	}
	return message
}

func (w waitUnmarkedVolume) explain(wording) string {
	return w.name + " has not marked its volume as belonging to this cluster yet"
}

func (w waitBeyondBootstrap) explain(wording) string {
	return fmt.Sprintf("the volume of %s holds data beyond what spec.bootstrap restores: "+
		"to discard that data, delete the volume claim and the pod of %s; to keep it, create the cluster again without spec.bootstrap",
		w.name, w.name)
}

func (w waitDataBeforeOrigin) explain(wd wording) string {
	m, _ := wd.obs.Member(w.name)
	return fmt.Sprintf("the volume of %s holds %s, which the migration from %s would overwrite: "+
		"to keep that data, remove spec.bootstrap; to discard it, delete the cluster and its volume claims, and create the cluster again",
		w.name, contentInWords(m.View.Status), originAddress(wd.source.originSpec()))
}

func (w waitAheadOfStatus) explain(wd wording) string {
	return fmt.Sprintf("%s is ahead of the status, as happens when the LockstepCluster is restored from a backup, "+
		"and may hold writes that the migration from %s would overwrite: "+
		"to keep the instances' data, remove spec.bootstrap; "+
		"to discard it, delete the cluster and its volume claims, and create the cluster again",
		w.name, wd.status.Bootstrap.From)
}

func (w waitNewerThanTheBackup) explain(wording) string {
	return fmt.Sprintf("the volume of %s holds a backup, and an earlier cluster has left newer data: "+
		"delete the volume claims and the pods of %s to begin with the backup, or the claim and the pod of %s to keep the newer data",
		w.backup, strings.Join(w.newer, ", "), w.backup)
}

func (w waitArchiver) explain(wd wording) string {
	return fmt.Sprintf(
		"the volume of %s is lost, and the backup may have more than %s: for up to %v the operator waits for the archiver's report",
		wd.facts.oldPrimary().Name, w.best, archiverGrace)
}

func (w waitRestoring) explain(wd wording) string {
	m, _ := wd.obs.Member(w.name)
	return wd.restoringMessage(m)
}

func (w waitRestoreUnreported) explain(wording) string {
	return w.name + " has started, and its node has yet to report what it has restored"
}

func (waitRoom) explain(wd wording) string { return wd.obs.Size.AwaitsRoom }

func (w waitWouldLose) explain(wd wording) string {
	var words []string
	for _, g := range w.gaps {
		words = append(words, g.inWords(w.best))
	}
	why := strings.Join(words, "; ")
	if w.gaps[0].kind != gapAhead {
		why = fmt.Sprintf(
			"an acknowledged write may be on only %d of the %d voters, and each of the following may have had such a write: %s",
			w.holders, len(wd.status.Voters), why)
	}
	way := "accept the loss instead"
	if wd.source.healsFromArchive() && wd.source.primaryVolumeIsLost() {
		way = "restore the backup instead (unless an instance has more), and lose the later writes"
	}
	risk := "acknowledged writes"
	if bound := storedPromise(wd.status).maxLoss; bound > 0 {
		risk = fmt.Sprintf("more than %v of acknowledged writes (durability.maxLoss)", bound)
	}
	if wd.facts.isAlone() && w.gaps[0].kind != gapAhead {
		why = "no replica was in reach, so the last writes may be on its volume only: " + strings.Join(words, "; ")
	}
	return fmt.Sprintf("the primary %s is lost, and a failover could lose %s: "+
		"%s. The failover continues when enough instances are back.%s To %s: %s%s",
		wd.facts.oldPrimary().Name, risk, why, wd.otherCopies(), way, wd.acceptLossCommand(), wd.wayWithExcluded())
}

func (waitAllDataLost) explain(wd wording) string {
	return "no instance has any of the cluster's data left. Bring a volume back if you can, or create the cluster again from a backup. " +
		"To start empty instead: " + wd.annotateCommand(v1alpha1.AnnotationStartEmpty)
}

func (w waitFirstWouldLose) explain(wd wording) string {
	var words []string
	for _, g := range w.gaps {
		if g.kind == gapAheadButExcluded {
			words = append(words, fmt.Sprintf("%s has more data than %s, but %s", g.name, w.best, standingInWords[standingExcluded]))
		} else {
			words = append(words, g.inWords(w.best))
		}
	}
	why := fmt.Sprintf("an acknowledged write may be on only %d of the volumes, and %s", w.holders, strings.Join(words, ", and "))
	if w.restored {
		why = "the volumes are stale, and " + w.best + " has restored the backup, which lacks the last seconds"
	}
	way := "continue with the most complete copy"
	if wd.source.healsFromArchive() {
		way += ", which may be the backup"
	}
	return fmt.Sprintf("the cluster begins with the volumes of an earlier one, and could lose writes that it had acknowledged: "+
		"%s. Bring the missing volumes back if you can. To %s: %s%s",
		why, way, wd.acceptLossCommand(), wd.wayWithExcluded())
}

func (g gap) inWords(best string) string {
	switch g.kind {
	case gapAhead:
		return fmt.Sprintf("%s has %d bytes more than %s", g.name, g.bytes, best)
	case gapAheadButExcluded:
		return fmt.Sprintf("%s has %d bytes more than %s, but %s", g.name, g.bytes, best, standingInWords[standingExcluded])
	case gapAheadWithoutDisk:
		return fmt.Sprintf("%s has %d bytes more than %s, but %s", g.name, g.bytes, best, standingInWords[StandingNoDisk])
	case gapAheadButBlocked:
		return fmt.Sprintf("%s has %d bytes more than %s, but %s", g.name, g.bytes, best, standingInWords[standingBlocked])
	case gapRolledBack:
		return fmt.Sprintf("%s has %d bytes less than it had before", g.name, g.bytes)
	case gapRestarted:
		return g.name + " was restarted, and may have lost what it had acknowledged"
	case gapEmpty:
		return g.name + " has none of the earlier data"
	default:
		return g.name + " " + standingInWords[g.standing]
	}
}
