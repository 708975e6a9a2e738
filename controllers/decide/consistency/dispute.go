package consistency

import (
	"cmp"
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A dispute is a confirmed difference that the operator may not settle, so the operator asks a person. While a dispute is open, no
// replica is excluded or repaired, whatever later checks find. A majority can form by accident, after a failover or when a new
// replica copies the primary, and such a majority is no new evidence.
//
// A dispute ends in one of two ways. All instances come to have the same data. Or a person names the primary, and a
// check then finds that a majority of witnesses has the primary's data.

// Disputed reports whether a person has to say which data is right. The creation time is only a placeholder for the current time, which
// dates new entries and does not affect whether a dispute is open.
func Disputed(c Cluster) bool { return newSituation(c, c.CreationTimestamp.Time).state.Dispute != nil }

// partyOf returns an instance's entry in the open dispute; nil without an entry, or if the instance has a new volume since.
func (s *situation) partyOf(m Member) *v1alpha1.DisputeParty {
	if d := s.state.Dispute; d != nil {
		for i, party := range d.Parties {
			if party.Name == m.Name && (party.InstanceID == m.InstanceID || m.InstanceID == "") {
				return &d.Parties[i]
			}
		}
	}
	return nil
}

// sideOf returns the number of an instance's side in the dispute; 0 for an instance that is not a party.
func (s *situation) sideOf(m Member) int32 {
	if party := s.partyOf(m); party != nil {
		return party.Side
	}
	return 0
}

// putOnSide makes an instance a party to the open dispute, or moves the instance to another side.
func (s *situation) putOnSide(m Member, side int32) {
	d := s.state.Dispute
	party := v1alpha1.DisputeParty{Name: m.Name, InstanceID: m.InstanceID, Side: side}
	if i := slices.IndexFunc(d.Parties, func(p v1alpha1.DisputeParty) bool { return p.Name == m.Name }); i >= 0 {
		d.Parties[i] = party
		return
	}
	d.Parties = append(d.Parties, party)
}

// unusedSide returns a side number that no party to the open dispute has. The numbers begin at 1.
func (s *situation) unusedSide() int32 {
	var highest int32
	for _, party := range s.state.Dispute.Parties {
		highest = max(highest, party.Side)
	}
	return highest + 1
}

// openDispute opens a dispute if a confirmed difference has led to no exclusion, so that a person is asked which data is right.
func (s *situation) openDispute() {
	unsettled := func(m Member) bool { return s.result(m) == v1alpha1.ResultDifferent && !s.excluded(m) }
	if s.state.Dispute != nil || s.nothingToCompare() || !slices.ContainsFunc(s.Members, unsettled) {
		return
	}
	s.state.Dispute = &v1alpha1.Dispute{Check: s.state.Last.ID, Since: s.state.Last.EndedAt}
	s.sortIntoSides()
}

// nothingToCompare reports whether the cluster has only one instance, and no origin with which to compare that instance.
func (s *situation) nothingToCompare() bool { return len(s.Members) == 1 && s.Origin == "" }

// sortIntoSides puts instances that had the same data in the last check on one side. A side keeps its number where possible, so that
// the records on the volumes need no update. A party that has missed the check, which a message in the party's entry shows, stays on
// its side.
func (s *situation) sortIntoSides() {
	sides := map[string]int32{} // by the result of dataInLastCheck
	taken := map[int32]bool{}
	for _, m := range s.Members {
		missed := recorded(s.state.Last, m.Name).Message != ""
		if s.result(m) == v1alpha1.ResultNotCompared || (missed && s.partyOf(m) != nil) {
			continue
		}
		data := s.dataInLastCheck(m)
		if sides[data] == 0 {
			side := s.sideOf(m)
			if side == 0 || taken[side] {
				side = s.unusedSide()
			}
			sides[data], taken[side] = side, true
		}
		s.putOnSide(m, sides[data])
	}
}

// dataInLastCheck returns a label that is equal for instances that are known to have had the same data. An instance that has
// restarted since the check has forgotten its checksum, so the stored report comes first, and the last resort is a unique label.
func (s *situation) dataInLastCheck(m Member) string {
	last := s.state.Last
	switch result := m.resultOf(last.ID); {
	case s.result(m) == v1alpha1.ResultSame:
		return "the reference"
	case slices.Contains(last.Majority, m.Name):
		return "the majority"
	case result != nil && result.Sum != "":
		return "sum " + result.Sum
	}
	return "only " + m.Name
}

// noteAnswer records a person's answer to the dispute: a switchover that names the current primary declares that primary's data right.
// The answer is stored as the current epoch, so that the answer lapses with the next election.
func (s *situation) noteAnswer() {
	if d := s.state.Dispute; d != nil && s.Annotations[v1alpha1.AnnotationSwitchover] == s.Status.Primary {
		d.AnsweredIn = s.Status.Epoch
	}
}

// answered reports whether a person has chosen the present primary, and a check has yet to confirm that choice.
func (s *situation) answered() bool {
	return s.state.Dispute != nil && s.state.Dispute.AnsweredIn == s.Status.Epoch
}

// everyPartyCompared reports whether the last check has a final result for each party.
func (s *situation) everyPartyCompared() bool {
	return !slices.ContainsFunc(s.Members, func(m Member) bool {
		missedCheck := recorded(s.state.Last, m.Name).Message != ""
		inconclusive := missedCheck || s.result(m) == v1alpha1.ResultUnconfirmed
		return inconclusive && s.partyOf(m) != nil
	})
}

// applyCheckToDispute is called for each check that has ended. The dispute ends if a majority confirms the person's answer.
// An answer without a majority is not enough to replace data, so the answer is dropped and the person is asked again.
func (s *situation) applyCheckToDispute() {
	if s.state.Dispute == nil {
		return
	}
	s.sortIntoSides()
	switch {
	case !s.answered() || !s.everyPartyCompared():
		// The dispute stays as it is.
	case majorityBackedPrimary(s.state.Last, s.Status.Epoch):
		s.state.Dispute = nil
	default:
		s.state.Dispute.AnsweredIn = 0
	}
}

// closeDisputeIfAllAgree ends the dispute when every member is on the primary's side. That includes the case in which a scale-down
// has removed the other sides: if those volumes return, their records reopen the dispute.
func (s *situation) closeDisputeIfAllAgree() {
	if s.state.Dispute == nil {
		return
	}
	side := cmp.Or(s.sideOf(s.primary()), -1) // -1 matches nobody: instances that are not parties are not known to agree
	disagrees := func(m Member) bool {
		result := s.result(m)
		return s.sideOf(m) != side || result == v1alpha1.ResultDifferent || result == v1alpha1.ResultUnconfirmed
	}
	if s.nothingToCompare() || !slices.ContainsFunc(s.Members, disagrees) {
		s.state.Dispute = nil
	}
}

// disputeNeedsCheck reports whether another check would advance the dispute: the primary has changed, a person has chosen the primary's
// data, or an instance that could be compared has no side or no result yet.
func (s *situation) disputeNeedsCheck() bool {
	if s.state.Dispute == nil {
		return false
	}
	unknown := func(m Member) bool {
		return m.comparable() && (s.partyOf(m) == nil || s.result(m) == v1alpha1.ResultNotCompared)
	}
	checkedInThisEpoch := s.state.Last != nil && s.state.Last.Epoch == s.Status.Epoch
	return !checkedInThisEpoch || s.answered() || slices.ContainsFunc(s.Members, unknown)
}
