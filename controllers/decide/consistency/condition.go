package consistency

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const singleInstance = "the cluster has one instance, so there is nothing to compare"

// Condition returns the condition ReplicasConsistent for the stored state. The condition is True only if the last check has
// compared every instance.
func Condition(c Cluster, now time.Time) metav1.Condition {
	s := newSituation(c, now)
	verdict := func(status metav1.ConditionStatus, reason, message string) metav1.Condition {
		return metav1.Condition{Type: v1alpha1.ConditionReplicasConsistent, Status: status, Reason: reason, Message: message}
	}
	if difference := s.difference(); difference.reason != "" {
		return verdict(metav1.ConditionFalse, difference.reason, difference.message)
	}
	if reason, message := s.whyUnknown(); reason != "" {
		return verdict(metav1.ConditionUnknown, reason, message)
	}
	same := list(s.withResult(v1alpha1.ResultSame)) + " had the same data"
	if c.Origin != "" {
		same += " as " + c.Origin
	}
	return verdict(metav1.ConditionTrue, v1alpha1.ReasonSameData, fmt.Sprintf("%s (%d keys) %s", same, s.state.Last.Keys, s.lastCheck()))
}

// lastCheck says when the last check was, as the end of a sentence.
func (s *situation) lastCheck() string {
	last := s.state.Last
	return fmt.Sprintf("in the check of %s at offset %d", last.Time.UTC().Format(time.RFC3339), last.Offset)
}

// difference describes a confirmed difference and the next step. Without a confirmed difference, the advice is zero.
func (s *situation) difference() advice {
	if s.state.Dispute != nil {
		return s.describeDispute()
	}
	return s.exclusions()
}

// excluded reports whether an instance's data is known to be wrong, and has not been replaced yet.
func (s *situation) excluded(m Member) bool {
	r := s.repairOf(m)
	return r != nil && r.Phase != v1alpha1.RepairDone
}

// exclusions describes the excluded replicas. The replica that needs the most attention determines the reason.
func (s *situation) exclusions() advice {
	var reasons, sentences []string
	var remedies []Remedy
	for _, m := range s.Members {
		if s.excluded(m) {
			next := s.repairProgress(m)
			reasons = append(reasons, next.reason)
			remedies = append(remedies, next.remedies...)
			sentences = append(sentences, fmt.Sprintf(
				"the data of %s differed from that of the primary and a majority, "+
					"so the replica serves no reads and is not promoted; %s", m.Name, next.text))
		}
	}
	if s.state.Last != nil {
		sentences = append(sentences, "Last compared "+s.lastCheck())
	}
	for _, reason := range []string{v1alpha1.ReasonRepairNeedsPerson, v1alpha1.ReasonRepairing, v1alpha1.ReasonReplicaDiffers} {
		if slices.Contains(reasons, reason) {
			return advice{reason, strings.Join(sentences, ". "), remedies}
		}
	}
	return advice{}
}

// repairProgress says how far the repair of an excluded replica is, and what comes next.
type repairProgress struct {
	reason, text string
	needsPerson  bool
	remedies     []Remedy
}

// repairProgress describes the repair of m, which has to be an excluded replica.
func (s *situation) repairProgress(m Member) repairProgress {
	giveUp := func(why string) repairProgress {
		remedy := resync(m.Name)
		text := why + ", and then give it a new volume: " + s.command(remedy)
		return repairProgress{reason: v1alpha1.ReasonRepairNeedsPerson, text: text, needsPerson: true, remedies: []Remedy{remedy}}
	}
	switch r := s.repairOf(m); {
	case r.Phase == v1alpha1.RepairResyncing:
		return repairProgress{reason: v1alpha1.ReasonRepairing, text: "it is saving its data to a file, and taking a full resync"}
	case r.Recurred:
		return giveUp("it differs again after a repair, so check the memory and disk of its node")
	case exhausted(r):
		return giveUp(fmt.Sprintf("%d full resyncs were interrupted, so look for the cause in its log", r.Attempts))
	}
	if waits := s.repairWaits(m); waits.text != "" {
		return repairProgress{v1alpha1.ReasonReplicaDiffers, "its full resync is waiting " + waits.text, waits.needsPerson, waits.remedies}
	}
	return repairProgress{reason: v1alpha1.ReasonReplicaDiffers, text: "its full resync is about to begin"}
}

// whyUnknown says why the condition is Unknown. The reason is empty when the last check shows that all instances agree.
func (s *situation) whyUnknown() (reason, message string) {
	last, retry, spec := s.state.Last, s.state.Retry, s.Spec.ConsistencyChecks
	unconfirmed := s.withResult(v1alpha1.ResultUnconfirmed)
	repaired := s.names(s.repairedSinceCheck)
	earlier, next := "", "the next check"
	if last != nil {
		earlier = "; last compared " + s.lastCheck()
	}
	if s.Origin != "" {
		next += " of " + s.Origin
	}
	switch {
	case s.nothingToCompare():
		return v1alpha1.ReasonSingleInstance, singleInstance
	case len(unconfirmed) > 0:
		return v1alpha1.ReasonDifferenceUnconfirmed, fmt.Sprintf("the data of %s differed %s; "+
			"the operator acts only if %s confirms the difference", list(unconfirmed), s.lastCheck(), next)
	case len(repaired) > 0:
		return v1alpha1.ReasonRepaired, fmt.Sprintf("%s had different data %s, and has taken a full resync; "+
			"%s has to confirm the repair", list(repaired), s.lastCheck(), next)
	case spec.Disabled:
		return v1alpha1.ReasonChecksDisabled, "spec.consistencyChecks.disabled is true" + earlier
	case retry != nil && retry.GivenUp != "":
		return v1alpha1.ReasonCheckGivenUp, fmt.Sprintf("a check was aborted (%s), so the result is unknown until %s%s",
			retry.GivenUp, next, earlier)
	case s.Origin != "" && (last == nil || s.overdue()):
		return v1alpha1.ReasonNoChecksFromOrigin, fmt.Sprintf("the instances can only take part in checks that their source %s "+
			"starts, and there has been none recently; Redis and Valkey never start one%s", s.Origin, earlier)
	case last == nil:
		return v1alpha1.ReasonNotChecked, "no consistency check has completed yet; to check now: " + s.verifyCommand()
	case s.overdue():
		return v1alpha1.ReasonCheckOverdue,
			"no consistency check has completed for two intervals; to see why: " + s.verifyCommand() + earlier
	}
	var missing []string
	for _, name := range s.withResult(v1alpha1.ResultNotCompared) {
		why := recorded(last, name).Message
		if why == "" {
			why = "it has joined since, or has a new volume"
		}
		missing = append(missing, name+": "+why)
	}
	if len(missing) > 0 {
		return v1alpha1.ReasonNotAllCompared, fmt.Sprintf("not every instance was compared %s (%s)", s.lastCheck(), strings.Join(missing, "; "))
	}
	return "", ""
}

// overdue reports whether the last check is too old to say anything about the current data: two checks have been missed, even allowing
// for a postponement. The caller makes sure that there is a last check.
func (s *situation) overdue() bool {
	return s.now.Sub(s.state.Last.EndedAt.Time) > 2*s.Spec.ConsistencyChecks.Every()+maxPostponement
}

func list(names []string) string { return strings.Join(names, ", ") }
