package decide

// Whether an election could lose a write that mode Quorum has acknowledged, or more than durability.maxLoss allows.
// quorum.go has the promise, and explains why the promise suffices.

// mayLose returns why an election could lose acknowledged writes; nil when no write is at risk, when nothing was
// promised, or when a person has accepted the loss.
//
// Each acknowledged write is on promised+1 voters. A gap is a voter that cannot show that the best candidate has all of the voter's
// writes. With at most promised gaps, at least one holder of each write has no gap, so the best candidate has the write.
func (el election) mayLose(ballot Ballot, best Candidate, members []Member) waitReason {
	promised := el.status.PromisedReplicas()
	if !el.facts.keepsPromise() || el.facts.lossAccepted(el.facts.oldPrimary()) || el.hasEverything(ballot, best) {
		return nil
	}
	excludes := ballot.excludes
	ballot.OnlyTarget, ballot.SlotFloor, ballot.pardonsAll = false, 0, true // a voter that may not be promoted is still evidence
	ballot.ignoresDisks = true
	var gaps []gap
	for _, m := range members {
		c := ballot.assess(m, true)
		ahead := c.Standing.Eligible() && c.Offset > best.Offset && c.Standing.rank() >= best.Standing.rank()
		heldUp := ahead && (cannotStore(m.View.Status) || ballot.diskHoldsUp(m))
		if heldUp {
			ahead = *m.View.Status.LastWriteOffset() > best.Offset
		}
		switch st := m.View.Status; {
		case ahead && heldUp && m.Voter: // as with an excluded replica, below
			gaps = append(gaps, gap{name: m.Name, kind: gapAheadWithoutDisk, bytes: c.Offset - best.Offset})
		case ahead && !excludes(m) && !heldUp:
			return waitWouldLose{best: best.Name, gaps: []gap{{name: m.Name, kind: gapAhead, bytes: c.Offset - best.Offset}}}
		case !m.Voter:
		case ahead:
			// An excluded replica cannot be promoted, so its last writes are lost. That is harmless only if enough other voters
			// show that those writes were never acknowledged.
			gaps = append(gaps, gap{name: m.Name, kind: gapAheadButExcluded, bytes: c.Offset - best.Offset})
		case !c.Standing.Eligible():
			gaps = append(gaps, gap{name: m.Name, kind: gapIneligible, standing: c.Standing})
		case m.View.rolledBack(ballot.Lineage):
			gaps = append(gaps, gap{name: m.Name, kind: gapRolledBack, bytes: m.View.Watermark.Offset - c.Offset})
		case !st.CaughtUp:
			gaps = append(gaps, gap{name: m.Name, kind: gapRestarted})
		}
	}
	if len(gaps) <= promised {
		return nil
	}
	return waitWouldLose{best: best.Name, holders: promised + 1, gaps: gaps}
}

// hasEverything reports whether a candidate is known to hold all that the old primary had.
func (el election) hasEverything(b Ballot, c Candidate) bool {
	old := el.facts.oldPrimary()
	from, _ := el.obs.Member(old.Name)
	end := old.finalOffset(from.View, b)
	return end != nil && c.Standing.Eligible() && c.Offset >= *end
}

// lossAverted reports whether a person has given the primary up, and the primary has come back instead. The consent
// then has to be withdrawn, or it would still count when the same primary is lost on another day.
func (el election) lossAverted(step Step) bool {
	givenUp := el.facts.lossAccepted(el.facts.oldPrimary()) || el.facts.saidToBeStopped()
	return step.Kind == StepNone && el.facts.primaryActs() && el.status.Failover == nil && givenUp
}

// wouldLose returns the step of an election that could lose writes: a wait until enough instances are back, or a person accepts the
// loss.
func (el election) wouldLose(risk waitReason) Step {
	return Step{Kind: StepWait, Why: WhyWouldLose, Until: el.now.Add(el.silence), reason: risk}
}
