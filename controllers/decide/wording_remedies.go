package decide

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// The parts that several messages share: what each instance lacks, which other copies exist, and the commands that end a wait.

// otherVolumes names the instances that are away and may have more, as a sentence for a message that offers to accept a loss.
func (wd wording) otherVolumes() string {
	var volumes []string
	for _, m := range wd.obs.Members {
		mayHoldData := !knownEmpty(m) && m.Claim != ClaimLost
		if m.Voter && !wd.facts.isUp(m) && mayHoldData {
			volumes = append(volumes, m.Name)
		}
	}
	if len(volumes) == 0 {
		return ""
	}
	return fmt.Sprintf(" These instances are down or unreachable, and their volumes may have the writes: %s.", strings.Join(volumes, ", "))
}

// otherCopies is otherVolumes, and a sentence about the backup.
func (wd wording) otherCopies() string {
	text := wd.otherVolumes()
	if wd.cluster.Spec.Backup == nil || wd.facts.followsOrigin() {
		return text
	}
	if asOf := wd.archivedUntil(); asOf != "" {
		return text + " The backup has the writes before " + asOf + "."
	}
	return text + " How far the backup reaches is not known."
}

// archivedUntil is the time before which the archive has every write; empty when that time is unknown. The time does not
// advance while there is no primary, so a condition's message can contain the time without causing writes of the status.
func (wd wording) archivedUntil() string {
	asOf := wd.obs.Archive.AsOf
	if b := wd.status.Backup; b != nil && b.CurrentAsOf != nil {
		asOf = later(asOf, b.CurrentAsOf.Time)
	}
	if asOf.IsZero() {
		return ""
	}
	return asOf.UTC().Format(time.RFC3339)
}

// acceptLossCommand is the command with which a person lets this election go on.
func (wd wording) acceptLossCommand() string {
	return wd.annotateCommand(v1alpha1.AnnotationAcceptLoss)
}

// annotateCommand spells the command that sets an annotation to the lost primary's epoch, so that the consent applies only to this
// election.
func (wd wording) annotateCommand(annotation string) string {
	return fmt.Sprintf("kubectl annotate lsc %s -n %s --overwrite %s=%d",
		wd.cluster.Name, wd.cluster.Namespace, annotation, wd.facts.oldPrimary().Epoch)
}

// switchoverCommand is the command that names an instance as the next primary. Without a name it has a placeholder.
func (wd wording) switchoverCommand(name string) string {
	return fmt.Sprintf("kubectl annotate lsc %s -n %s --overwrite %s=%s",
		wd.cluster.Name, wd.cluster.Namespace, v1alpha1.AnnotationSwitchover, orElse(name, "INSTANCE"))
}

// wayWithoutWaiting continues the message of an election that waits for an instance with more data than the best candidate.
func (wd wording) wayWithoutWaiting(best string) string {
	return fmt.Sprintf(". To promote %s now, and accept the loss: %s", best, wd.acceptLossCommand())
}

// wayWithoutMajority continues the message of an election that cannot end the old primary's lease, if an instance could lead.
func (wd wording) wayWithoutMajority() string {
	if way := wd.wayToDataWithoutDisk(); way != "" {
		return way
	}
	if _, ok := wd.source.lastResort(); !ok {
		return ""
	}
	return fmt.Sprintf(". Only if you are sure that %s does not run, because two primaries would accept writes otherwise: %s",
		wd.facts.oldPrimary().Name, wd.annotateCommand(v1alpha1.AnnotationPrimaryStopped))
}

// wayWithLastResort continues the message of an election without a candidate, if a person can name an instance all the same.
func (wd wording) wayWithLastResort() string {
	if way := wd.wayToDataWithoutDisk(); way != "" {
		return way
	}
	m, ok := wd.source.lastResort()
	if !ok {
		return ""
	}
	return fmt.Sprintf(".%s To continue with the %s of %s, and have the other instances set their data aside: %s %s=%[3]s",
		wd.otherVolumes(), contentInWords(m.View.Status), m.Name, wd.acceptLossCommand(), v1alpha1.AnnotationSwitchover)
}

// contentInWords says how many keys and function libraries an instance has. s.Keys must not be nil.
func contentInWords(s *instance.Status) string {
	if s.Libraries > 0 {
		return fmt.Sprintf("%d keys and %d function libraries", *s.Keys, s.Libraries)
	}
	return fmt.Sprintf("%d keys", *s.Keys)
}

// promotableExcluded names an excluded instance that a person could promote anyway; empty when there is none. That may be the
// stored primary, if a person has promoted it once already and it has restarted since.
func (wd wording) promotableExcluded() string {
	for _, m := range wd.obs.Members {
		if wd.facts.hasWrongData(m) && wd.facts.isUp(m) && m.View.Status.Offset != nil {
			return m.Name
		}
	}
	return ""
}

// wayWithExcluded continues the message of an election that waits, if an excluded replica could end the wait.
func (wd wording) wayWithExcluded() string {
	name := wd.promotableExcluded()
	if name == "" {
		return ""
	}
	return fmt.Sprintf(". To let %s become the primary although some of its data is wrong: %s %s=%s",
		name, wd.acceptLossCommand(), v1alpha1.AnnotationSwitchover, name)
}

// wayWithoutCandidate continues the message of an election without a candidate, if a person can end the wait.
func (wd wording) wayWithoutCandidate(all []Candidate) string {
	var way string
	switch {
	case anyBelowFloor(all):
		way = "fail over now to the most complete reachable copy, " +
			"and possibly lose all keys of the slots that the missed moves brought to this shard"
	case wd.source.mayRestoreNow():
		way = "restore the backup now, and lose the later writes"
	default:
		return wd.wayWithLastResort()
	}
	return fmt.Sprintf(".%s To %s: %s", wd.otherCopies(), way, wd.acceptLossCommand())
}

// noCandidate says for each instance why the instance cannot be promoted.
func (wd wording) noCandidate(all []Candidate) string {
	var words []string
	for _, c := range all {
		m, _ := wd.obs.Member(c.Name)
		switch {
		case c.Standing == StandingUnfenced && wd.source.isLoadedOutsider(m):
			words = append(words, fmt.Sprintf(
				"%s: holds %s that are not the cluster's, and is a candidate only if no other instance has different data",
				c.Name, contentInWords(m.View.Status)))
		case c.Standing == StandingUnrelated && wd.source.originWouldWipe(m):
			words = append(words, fmt.Sprintf(
				"%s: holds %s of another cluster, which the migration would overwrite; "+
					"if you do not need that data, delete its volume claim and its pod", c.Name, contentInWords(m.View.Status)))
		case c.Name != wd.facts.oldPrimary().Name || c.Standing != StandingUnheard:
			words = append(words, fmt.Sprintf("%s: %s", c.Name, standingInWords[c.Standing]))
		}
	}
	if len(words) == 0 {
		words = []string{"there is no other instance"}
	}
	return fmt.Sprintf(
		"the primary %s is lost, and no instance can be promoted (%s); the failover continues as soon as one can be, or %s is back",
		wd.facts.oldPrimary().Name, strings.Join(words, "; "), wd.facts.oldPrimary().Name)
}

var standingInWords = map[Standing]string{
	StandingUnheard:  "is unreachable",
	StandingUnfenced: "could not be fenced",
	StandingBusy:     "is busy",
	StandingNoDisk:   "cannot write to its volume, so it can take no role",
	StandingNoOffset: "is loading or in a full resync, so its offset is not known",
	StandingApart: "could not apply a command of the lost primary, so its data differs; " +
		"delete its pod to restart it from its last snapshot",
	StandingDiverged:  "holds data that the lost primary did not have",
	StandingUnrelated: "does not have the replication history of the lost primary",
	StandingNotChosen: "was not named; to promote it, name it in the annotation " + v1alpha1.AnnotationSwitchover,
	StandingStopping:  "is being stopped",
	StandingNotJoined: "had not joined the cluster yet, so its data may be old; to promote it anyway, name it in the annotation " +
		v1alpha1.AnnotationSwitchover,

	standingExcluded: "had wrong data in two consistency checks",
	standingBlocked:  "can accept no write",

	StandingBelowFloor: "lacks the shard's latest move of slots",
}

// restoringMessage says why an instance restores the archive, and how a person can cancel the restore.
func (wd wording) restoringMessage(m Member) string {
	logs := fmt.Sprintf("kubectl logs -n %s %s -c %s", wd.cluster.Namespace, m.Name, desired.SeedContainerName)
	if wd.status.Recovery.StaleOffset == nil {
		return fmt.Sprintf("no reachable instance has any data, and %s restores the backup (%s). To start empty instead: %s",
			m.Name, logs, wd.annotateCommand(v1alpha1.AnnotationStartEmpty))
	}
	if wd.status.Recovery.StaleHistory != "" {
		return fmt.Sprintf("%s compares the remaining volumes with the backup, and restores that if it has more (%s). "+
			"To continue with the volumes whatever the backup has: %s", m.Name, logs, wd.annotateCommand(v1alpha1.AnnotationSkipRestore))
	}
	return fmt.Sprintf("the remaining volumes are stale, and %s restores the backup (%s).%s To continue with the stale data instead, "+
		"and lose the later writes: %s",
		m.Name, logs, wd.otherCopies(), wd.annotateCommand(v1alpha1.AnnotationSkipRestore))
}
