package decide

import "slices"

// When no instance has the history to continue, an election waits until all have answered, and until one contains the data of
// all others. A person can end both waits without deleting a volume, by accepting the loss and naming an instance. The others
// set their data aside when they follow that instance (G12).

// chosenByPerson returns the instance that a person has named together with the consent to a loss, if it can lead now.
func (ds dataSource) chosenByPerson(members []Member, epoch uint64, fenced bool) (Bootstrap, bool) {
	i := slices.IndexFunc(members, func(m Member) bool { return m.Name == ds.facts.pardoned() })
	if i < 0 || !ds.mayBeLastResort(members[i]) || absenceOf(members[i], epoch, fenced, ds.silence) != present {
		return Bootstrap{}, false
	}
	return mostComplete(members[i : i+1]), true
}

// keepsDataOf reports whether an instance's data would survive if another one led. leader may be empty, for nobody.
func (ds dataSource) keepsDataOf(leader, name string) bool {
	first, exists := ds.obs.Member(leader)
	m, _ := ds.obs.Member(name)
	if !exists || first.View.Status == nil || first.View.Status.Offset == nil {
		return false
	}
	st := m.View.Status
	isPartOfLineage := ds.lineage.standingOf(st.InstanceID, st.History, *st.Offset).Eligible() && *st.Offset <= *first.View.Status.Offset
	return !hasContent(st) || isPartOfLineage || sharesHistory(first.View.Status, st)
}

// asLastResort returns the candidate for an instance that is to lead although it is not eligible.
func asLastResort(b Ballot, name string, members []Member) Candidate {
	m, _ := (Observation{Members: members}).Member(name)
	if c, hasTail := b.withTail(m); hasTail || c.Standing.Eligible() {
		return c
	}
	return Candidate{Name: name, Standing: StandingUnrelated}
}

// mayBeLastResort reports whether a person may name an instance, whatever its history. Nobody may while the status is older than
// the instances, because an unreachable instance may then be a primary whose lease no election has ended.
func (ds dataSource) mayBeLastResort(m Member) bool {
	if absenceOf(m, 0, false, ds.silence) != present || ds.facts.missedPromotion() {
		return false
	}
	st := m.View.Status
	canLead := !st.Stopping && !cannotStore(st) && !diskIsDown(st)
	return canLead && !ds.isOutsider(m) && !ds.originWouldWipe(m)
}

// lastResort returns the instance that messages suggest: of those that a person may name and whose data is not known to be
// wrong, the one that seems to have the most. ok is false when there is none.
func (ds dataSource) lastResort() (best Member, ok bool) {
	for _, m := range ds.obs.Members {
		if ds.mayBeLastResort(m) && !ds.facts.excluded(m) && (!ok || preferred(m, best)) {
			best, ok = m, true
		}
	}
	return best, ok
}
