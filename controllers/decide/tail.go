package decide

// An earlier primary may have a tail: writes that its successor did not take over. Up to the fork it has the cluster's data all the
// same. If the successor is lost before anybody else has that much, the earlier primary has the most, and leads with its tail.

// withTail returns an instance with a tail as a candidate, whose offset is that of the fork. ok is false if the instance has no tail,
// or could not lead without one either.
func (b Ballot) withTail(m Member) (c Candidate, ok bool) {
	c = b.assess(m, true)
	if c.Standing != StandingDiverged {
		return c, false
	}
	st := m.View.Status
	c.Offset = b.Lineage.PreviousThrough
	if b.past != nil && st.History.ReplicationID != b.Lineage.Previous {
		c.Offset, _ = b.past.takenOver(st.History.ReplicationID, *st.Offset)
	}
	isOwn := m.Voter && !differ(st.ClusterUID, b.UID)
	mayBeChosen := !b.excludes(m) && m.Name != b.passedOver && (!b.OnlyTarget || m.Name == b.Target)
	return c, isOwn && mayBeChosen && unfitForFloor(st, b.SlotFloor) == ""
}

// orLongerTail returns the best candidate, or an instance with a tail that has more of the lineage.
func (b Ballot) orLongerTail(best Candidate, members []Member) Candidate {
	for _, m := range members {
		c, ok := b.withTail(m)
		if ok && best.Standing != StandingNewest && c.Offset > best.Offset {
			best = c
		}
	}
	return best
}
