package consistency

import (
	"cmp"
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A dispute is a confirmed difference that the operator may not settle, so it has asked a person. While one is open, no
// replica is excluded or repaired, whatever later checks count: a majority that forms by itself, after a failover or
// beside a new copy, says nothing that the person did not know already.
//
// A dispute ends in one of two ways. All instances come to have the same data. Or a person names the primary, and a
// check then finds that a majority of witnesses has the primary's data.

// Disputed reports whether a person has to say which data is right.
func Disputed(c Cluster) bool { return newSituation(c, c.CreationTimestamp.Time).state.Dispute != nil }

// partyOf is nil unless an instance's present volume is a party to a dispute.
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

// sideOf is 0 for an instance that is no party.
func (s *situation) sideOf(m Member) int32 {
	if party := s.partyOf(m); party != nil {
		return party.Side
	}
	return 0
}

func (s *situation) putOnSide(m Member, side int32) {
	d := s.state.Dispute
	party := v1alpha1.DisputeParty{Name: m.Name, InstanceID: m.InstanceID, Side: side}
	if i := slices.IndexFunc(d.Parties, func(p v1alpha1.DisputeParty) bool { return p.Name == m.Name }); i >= 0 {
		d.Parties[i] = party
		return
	}
	d.Parties = append(d.Parties, party)
}

func (s *situation) unusedSide() int32 {
	var highest int32
	for _, party := range s.state.Dispute.Parties {
		highest = max(highest, party.Side)
	}
	return highest + 1
}

// openDispute asks a person about a confirmed difference that has led to no exclusion.
func (s *situation) openDispute() {
	unsettled := func(m Member) bool { return s.result(m) == v1alpha1.ResultDifferent && !s.excluded(m) }
	if s.state.Dispute != nil || s.nothingToCompare() || !slices.ContainsFunc(s.Members, unsettled) {
		return
	}
	s.state.Dispute = &v1alpha1.Dispute{Check: s.state.Last.ID, Since: s.state.Last.EndedAt}
	s.sortIntoSides()
}

func (s *situation) nothingToCompare() bool { return len(s.Members) == 1 && s.Origin == "" }

// sortIntoSides puts instances that had the same data in the last check on one side. A side keeps its number where it
// can, so that the records on the volumes stay as they are. So does a party that has missed the check.
func (s *situation) sortIntoSides() {
	sides := map[string]int32{} // by the data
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

// dataInLastCheck is equal for instances that are known to have had the same data. One that has restarted since has
// forgotten its sum.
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

// noteAnswer takes a switchover that has named the present primary for a person's choice of its data.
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
		open := recorded(s.state.Last, m.Name).Message != "" || s.result(m) == v1alpha1.ResultUnconfirmed
		return open && s.partyOf(m) != nil
	})
}

// applyCheckToDispute is called for each check that has ended. An answer that a majority does not bear out is not
// enough to replace data, so the question is put again.
func (s *situation) applyCheckToDispute() {
	if s.state.Dispute == nil {
		return
	}
	s.sortIntoSides()
	switch {
	case !s.answered() || !s.everyPartyCompared():
	case primaryVouches(s.state.Last, s.Status.Epoch):
		s.state.Dispute = nil
	default:
		s.state.Dispute.AnsweredIn = 0
	}
}

// closeDisputeIfAllAgree also closes one whose other sides were scaled away. Their volumes open it again when they return.
func (s *situation) closeDisputeIfAllAgree() {
	if s.state.Dispute == nil {
		return
	}
	side := cmp.Or(s.sideOf(s.primary()), -1)
	disagrees := func(m Member) bool {
		result := s.result(m)
		return s.sideOf(m) != side || result == v1alpha1.ResultDifferent || result == v1alpha1.ResultUnconfirmed
	}
	if s.nothingToCompare() || !slices.ContainsFunc(s.Members, disagrees) {
		s.state.Dispute = nil
	}
}

// disputeNeedsCheck reports whether something has happened to a dispute about which another check would tell more.
func (s *situation) disputeNeedsCheck() bool {
	if s.state.Dispute == nil {
		return false
	}
	unknown := func(m Member) bool {
		return m.comparable() && (s.partyOf(m) == nil || s.result(m) == v1alpha1.ResultNotCompared)
	}
	return s.state.Last == nil || s.state.Last.Epoch != s.Status.Epoch || s.answered() || slices.ContainsFunc(s.Members, unknown)
}
