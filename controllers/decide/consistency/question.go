package consistency

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Question returns a problem with the instances' data that only a person can solve, as a reason of the condition ReplicasConsistent and
// a message. The reason is empty when the operator needs no help.
func Question(c Cluster, now time.Time) (reason, message string) {
	question := newSituation(c, now).question()
	return question.reason, question.message
}

// question returns the first problem that needs a person: a dispute without an answer, a repair that cannot go on by itself, or a
// replica that takes no full resync because its server has failed to set the old data aside.
func (s *situation) question() advice {
	if s.state.Dispute != nil && !s.answered() {
		return s.describeDispute()
	}
	for _, m := range s.Members {
		if s.state.Dispute == nil && s.excluded(m) && s.repairProgress(m).needsPerson {
			return s.exclusions()
		}
		if failure := m.copyState().SetAsideError; failure != "" && !m.Serving {
			problem := fmt.Sprintf("%s has data that the primary may lack, and cannot take a full resync, because %s", m.Name, failure)
			return s.advise(v1alpha1.ReasonRepairNeedsPerson, problem, option{when: growOrDiscard, remedy: resync(m.Name)})
		}
	}
	return advice{}
}

// growOrDiscard introduces the resync of a replica that cannot set its old data aside.
const growOrDiscard = "Raise spec.storage.size, or discard that data"

// describeDispute says who differs, and gives the command for each choice that a person has. The message is about the current primary,
// which may not have been the primary in the last check.
func (s *situation) describeDispute() advice {
	primary, last := s.primary(), s.state.Last
	different := s.names(func(m Member) bool { return s.sideOf(m) != 0 && s.sideOf(m) != s.sideOf(primary) && !s.excluded(m) })
	excluded := s.names(s.excluded)
	var majority []string
	when := "before " + s.state.Dispute.Since.UTC().Format(time.RFC3339)
	if last != nil {
		majority, when = last.Majority, s.lastCheck()
	}
	inspect := "Nothing is replaced. To see keys that differ: " + s.verifyCommand()
	switch {
	case s.Origin != "" && s.result(primary) != v1alpha1.ResultSame:
		return s.describeDifferenceFromSource(when)
	case s.answered():
		return s.advise(v1alpha1.ReasonDisputeOpen, fmt.Sprintf(
			"the instances had different data %s, and you have chosen the data of %s. "+
				"The warning ends when the operator's next check finds that all instances agree",
			when, primary.Name))
	case len(different) == 0 && len(excluded) > 0:
		problem := fmt.Sprintf("the excluded replica %s differed from the other instances %s, and is not repaired, "+
			"because you have not yet said which data is right after an earlier difference. %s", list(excluded), when, inspect)
		return s.advise(v1alpha1.ReasonRepairNeedsPerson, problem, option{when: "If the primary is right", remedy: resync(excluded[0])})
	case len(different) == 0:
		return s.advise(v1alpha1.ReasonDisputeOpen, fmt.Sprintf(
			"the instances had different data %s, and no check has shown since then that they all agree. %s", when, inspect))
	case len(majority) > 0 && !slices.Contains(majority, primary.Name):
		problem := fmt.Sprintf("%s agreed with each other, but the primary %s had different data %s. %s",
			list(majority), primary.Name, when, inspect)
		return s.advise(v1alpha1.ReasonPrimaryDiffers, problem,
			option{
				when:   "If the replicas are right, switch over, and the operator then repairs " + primary.Name,
				remedy: switchover(majority[0]),
			},
			option{when: "If the primary is right, resync each replica", remedy: resync(majority[0])})
	case len(majority) > 0 && s.everyPartyCompared():
		problem := fmt.Sprintf("%s differed from the primary %s and from most other instances %s, "+
			"but you have not yet said which data is right after an earlier difference. %s", list(different), primary.Name, when, inspect)
		return s.advise(v1alpha1.ReasonDisputeOpen, problem,
			option{when: "If the primary is right, confirm that, and the operator then repairs the others",
				remedy: switchover(primary.Name)},
			option{when: "If " + different[0] + " is right", remedy: switchover(different[0]), nextStep: "resync the others"})
	}
	// Excluded replicas come first, because the operator rebuilds no other replica while only an excluded replica would remain.
	first := slices.Concat(excluded, different)[0]
	problem := fmt.Sprintf("%s differed from the primary %s %s, and there is no majority to show which data is right%s. %s",
		list(different), primary.Name, when, s.nonWitnessNote(), inspect)
	return s.advise(v1alpha1.ReasonNoMajorityAgrees, problem,
		option{when: "If the primary is right, resync each replica that differs, starting with this one", remedy: resync(first)},
		option{when: "If " + different[0] + " is right", remedy: switchover(different[0]), nextStep: "resync " + primary.Name})
}

// describeDifferenceFromSource is describeDispute for a standby or a migration whose primary differs from the origin.
func (s *situation) describeDifferenceFromSource(when string) advice {
	different := s.names(func(m Member) bool { return s.result(m) != v1alpha1.ResultSame && s.partyOf(m) != nil })
	problem := fmt.Sprintf("%s differed from the primary of the source %s", list(different), when)
	same := s.withResult(v1alpha1.ResultSame)
	if len(same) == 0 {
		return s.advise(v1alpha1.ReasonDiffersFromSource, problem+". Nothing is replaced: "+
			"if the source's own check finds its primary to be right, delete this standby with its volumes and create it again")
	}
	return s.advise(v1alpha1.ReasonDiffersFromSource, problem,
		option{when: "Nothing is replaced: " + same[0] + " has the source's data, so switch over to it", remedy: switchover(same[0])})
}

// nonWitnessNote names the instances that do not count towards a majority, in parentheses; empty when all are witnesses.
func (s *situation) nonWitnessNote() string {
	copies := s.names(func(m Member) bool { return !m.isWitness() })
	if len(copies) == 0 {
		return ""
	}
	return fmt.Sprintf(" (a copy of another instance's data does not count: %s)", list(copies))
}

// DisputedMove returns a warning about a change of primary during a dispute; empty without a dispute, or if a person has named
// the new primary.
func DisputedMove(c *v1alpha1.LockstepCluster, report *v1alpha1.FailoverReport) string {
	state := c.Status.Consistency
	if state == nil || state.Dispute == nil || c.Annotations[v1alpha1.AnnotationSwitchover] == report.To {
		return ""
	}
	sides := map[string]int32{}
	for _, party := range state.Dispute.Parties {
		sides[party.Name] = party.Side
	}
	effect := "clients may see different values than before"
	if sides[report.To] != 0 && sides[report.To] == sides[report.From] {
		effect = report.To + " had the same data as " + report.From
	}
	return fmt.Sprintf("the primary has changed before you have said which instance has the right data, and %s; "+
		"the condition Stalled says what to do", effect)
}
