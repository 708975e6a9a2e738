package decide

import (
	"slices"
	"time"
)

// weighing holds the best candidate against the account of all instances. Each reason to hold a failover up for the sake of data
// is one of its rules. docs/internals/elections.md has them as a table, and says what ends each wait.
type weighing struct {
	account
	stakes
	best Candidate
}

// weigh returns the step that waits or asks, or nil if the best candidate may be promoted. The first rule that objects wins.
//
// Before an election is stored, the old primary may still serve, and the operator has fenced nobody. The only question is then
// whether the election could end, so the rules that a stored election needs are left out.
func (w weighing) weigh() *Step {
	rules := []func() *Step{
		w.awaitAnswers, w.awaitTarget, w.keepFromStartingEmpty, w.keepPromise, w.keepBlockedPrimary, w.keepPlannedMove, w.loseNothingInVain,
		w.awaitFresherData, w.awaitSavedData, w.awaitRestarts, w.awaitStoredEpoch,
	}
	if !w.isStored {
		rules = []func() *Step{w.keepPromise, w.keepBlockedPrimary, w.awaitRestartsFirst}
	}
	for _, rule := range rules {
		if step := rule(); step != nil {
			return step
		}
	}
	return nil
}

func (w weighing) reaches(offset int64) bool {
	return w.best.Standing.continuesLineage() && w.best.Offset >= offset
}

// losesNothing reports whether the best candidate has every acknowledged write. In mode Quorum, keepPromise has made sure of that.
func (w weighing) losesNothing() bool { return w.reaches(w.end.byOwnWord) || w.keepsQuorum }

func (w weighing) isAhead(h holding) bool {
	return h.least > w.best.Offset && w.best.Standing != StandingNewest
}

// ask is a wait that lasts until instances are back, or a person accepts the loss.
func (w weighing) ask(risk waitReason) *Step { return new(wouldLose(risk, w.now.Add(w.silence))) }

// waitUntil is a wait that ends by itself; nil if it is over.
func (w weighing) waitUntil(until time.Time, reason waitReason) *Step {
	if !until.After(w.now) {
		return nil
	}
	return &Step{Kind: StepWait, Why: WhyRestart, Until: until, reason: reason}
}

// awaitAnswers keeps an instance with more data from being passed over because it, or the operator, is late.
func (w weighing) awaitAnswers() *Step {
	for _, h := range w.holdings {
		if h.voter && !h.wasPrimary && h.statusPending {
			return &Step{Kind: StepWait, Why: WhyHeldMore, reason: waitVerdict{h.name}}
		}
	}
	for _, h := range w.holdings {
		if !h.wasPrimary && h.least > w.best.Offset && h.answersBy.After(w.now) {
			return &Step{Kind: StepWait, Why: WhyHeldMore, reason: waitHeldMore{h.name, w.best.Name}}
		}
	}
	return nil
}

// awaitTarget waits for the target of a planned move, if with the best candidate the same move would be due again at once.
// Nobody knows when one long command ends, so that is not waited for.
func (w weighing) awaitTarget() *Step {
	target := w.of(w.target)
	wouldMoveAgain := w.isSwitchover || w.best.Name == w.old.name
	if !wouldMoveAgain || !target.busy || !target.answersBy.After(w.now) {
		return nil
	}
	return &Step{Kind: StepWait, Why: WhyTargetBusy, reason: waitTargetBusy{target.name}}
}

// awaitSilentPrimary puts an election off while a silent primary may only be slow, and has reported more than any candidate holds.
func (w weighing) awaitSilentPrimary() *Step {
	if w.end.reported == nil || w.best.Offset >= *w.end.reported || !w.slowUntil.After(w.now) {
		return nil
	}
	return &Step{Kind: StepWait, Why: WhyListening, Until: w.slowUntil, reason: waitLonePrimarySilent{}}
}

// keepFromStartingEmpty lets no cluster with volumes replace its data with nothing unasked (G10).
func (w weighing) keepFromStartingEmpty() *Step {
	if !w.asksToStartEmpty() {
		return nil
	}
	return w.ask(waitAllDataLost{})
}

// asksToStartEmpty reports whether all data is lost, and only a person may let the cluster go on without that data.
func (w weighing) asksToStartEmpty() bool {
	return w.startsEmptyByConsent && !w.best.Standing.continuesLineage() && w.of(w.best.Name).isEmpty
}

// keepPromise upholds mode Quorum and durability.maxLoss (G4, G13). quorum.go explains the promise.
//
// Each write that the promise keeps is on promised+1 voters. A gap is a voter that may have, or may have acknowledged, a write that
// the best candidate lacks. With at most promised gaps, one holder of each write is no gap, so the best candidate has the write.
func (w weighing) keepPromise() *Step {
	if !w.keepsPromise || w.accepted || w.asksToStartEmpty() || w.isProven() || w.waitsInVain() {
		return nil
	}
	gaps := w.gaps()
	if overlooked := slices.IndexFunc(gaps, gap.isOverlooked); overlooked >= 0 {
		gaps = gaps[overlooked : overlooked+1]
	}
	return w.ask(waitWouldLose{best: w.best.Name, holders: w.promised + 1, gaps: gaps})
}

// isProven reports whether the best candidate has every write that the promise keeps.
func (w weighing) isProven() bool {
	gaps := w.gaps()
	return w.reaches(w.end.byFiles) || (len(gaps) <= w.promised && !slices.ContainsFunc(gaps, gap.isOverlooked))
}

// waitsInVain reports whether mode Auto goes on although a write may be lost: no gap can bring a write back, and one holder of each
// write has kept its volume, so that only the unsynced end of an AOF is missing.
func (w weighing) waitsInVain() bool {
	lostVolumes := 0
	for _, g := range w.gaps() {
		h := w.of(g.name)
		if h.mayReturn || ((h.answered || h.mayReturnWithLess) && w.isAhead(h)) {
			return false
		}
		lostVolumes += oneIf(!h.hasAllSynced)
	}
	return w.adapts && (lostVolumes <= w.promised || w.isEphemeral)
}

func (g gap) isOverlooked() bool { return g.kind == gapAhead }

// gaps returns the voters that are gaps, and any instance with more data that only a person's choice keeps from leading.
func (w weighing) gaps() (gaps []gap) {
	for _, h := range w.holdings {
		found := h.doubt
		switch {
		case h.answered && w.isAhead(h):
			found = gap{kind: h.ahead, bytes: h.least - w.best.Offset}
		case w.reaches(h.most) || (h.answered && h.most == h.least):
			continue
		}
		found.name = h.name
		if h.voter || found.kind == gapAhead {
			gaps = append(gaps, found)
		}
	}
	return gaps
}

// keepBlockedPrimary lets no replica replace a running primary at a loss that nothing bounds (G17).
func (w weighing) keepBlockedPrimary() *Step {
	if !w.replacesBlocked || w.keepsPromise || w.accepted || w.reaches(w.end.byOwnWord) {
		return nil
	}
	if name := w.returningWith(w.end.byOwnWord); name != "" {
		return w.ask(waitBlockedHasMore{name, w.best.Name})
	}
	return nil
}

// returningWith names an instance that is no candidate, and may come back with the old primary's writes up to an offset; empty
// when there is none.
func (w weighing) returningWith(offset int64) string {
	for _, h := range w.holdings {
		if (h.wasPrimary || h.mayHold(offset)) && h.mayReturn && h.keepsVolume {
			return h.name
		}
	}
	return ""
}

// keepPlannedMove waits without a limit for the writes of a primary that somebody has asked to move (G9).
func (w weighing) keepPlannedMove() *Step {
	kept := w.end.ofPlannedMove
	if kept == nil || w.reaches(*kept) || w.keepsQuorum || w.chosen {
		return nil
	}
	if name := w.returningWith(*kept); name != "" {
		return w.ask(waitMoveWouldLose{name, w.best.Name, *kept - w.best.Offset})
	}
	return nil
}

// loseNothingInVain waits for the old primary if the successor might lack writes, and could accept none without it (G15).
func (w weighing) loseNothingInVain() *Step {
	if w.losesNothing() || w.chosen || !w.old.mayReturn || w.reaches(w.end.byHandover) {
		return nil
	}
	followers := 0
	for _, h := range w.holdings {
		followers += oneIf(h.follows && !h.wasPrimary && h.name != w.best.Name)
	}
	if followers < w.replicasForWrites {
		return w.ask(waitSuccessorAlone{w.best.Name, w.replicasForWrites})
	}
	return nil
}

// awaitFresherData keeps a stale candidate from replacing an instance that has more, and is expected back (G14).
func (w weighing) awaitFresherData() *Step {
	isStale := w.best.Standing.continuesLineage() && w.best.Standing != StandingNewest && w.best.Offset < w.end.staleBelow
	if !isStale || w.chosen || w.keepsQuorum {
		return nil
	}
	lacking := max(w.end.staleBelow, w.end.stored) - w.best.Offset
	if step := w.waitUntil(w.old.backBy, waitStaleCandidate{w.old.name, w.best.Name, lacking}); step != nil {
		return step
	}
	for _, h := range w.holdings {
		if step := w.waitUntil(h.backBy, waitStaleCandidate{h.name, w.best.Name, h.least - w.best.Offset}); step != nil && w.isAhead(h) {
			return step
		}
		if step := w.waitUntil(h.backBy, waitUnseenData{h.name, w.best.Name}); step != nil && h.unseen && !w.reaches(h.most) {
			return step
		}
	}
	return nil
}

// awaitSavedData waits for an old primary that was told to end, found no complete successor, and has saved all of its data.
func (w weighing) awaitSavedData() *Step {
	if w.accepted || w.saved <= w.best.Offset {
		return nil
	}
	return w.waitUntil(w.savedBy, waitSavedMore{w.best.Name})
}

// awaitRestarts waits for the other voters if the best candidate has restarted too: after all were killed at once, the first one
// to load its data may lack writes that another one has acknowledged. The last offset that the primary reported does not help,
// because the primary has acknowledged more since.
func (w weighing) awaitRestarts() *Step {
	// With an instance that has lived on it is an ordinary failover, which must not wait for minutes.
	isOrdinary := slices.ContainsFunc(w.holdings, func(h holding) bool { return h.livedOn && h.offset >= w.best.Offset })
	if !w.best.Standing.Eligible() || w.losesNothing() || w.chosen || isOrdinary {
		return nil
	}
	for _, h := range w.holdings {
		if !h.voter || (!h.wasPrimary && w.reaches(h.most)) {
			continue
		}
		if step := w.waitUntil(h.loadsBy, waitStillLoading{h.name, w.best.Name}); step != nil {
			return step
		}
		step := w.waitUntil(w.of(w.best.Name).bootHeardAt.Add(restartGrace), waitStillAway{h.name, w.best.Name})
		if step != nil && h.outOfReach {
			return step
		}
	}
	return nil
}

// awaitStoredEpoch commits no candidate that alone has the last writes before its disk has stored the epoch. If that disk hung, the
// next election would know only this candidate as the old primary, and could not keep the promise without a person.
func (w weighing) awaitStoredEpoch() *Step {
	best := w.of(w.best.Name)
	if !w.keepsPromise || w.accepted || !w.best.Standing.Eligible() || best.storedEpoch {
		return nil
	}
	hasStandIn := slices.ContainsFunc(w.holdings, func(h holding) bool {
		return h.name != best.name && h.standing.Eligible() && h.offset >= best.least
	})
	if hasStandIn {
		return nil
	}
	return &Step{Kind: StepWait, Why: WhyHeldMore, reason: waitEpochUnstored{best.name}}
}

// awaitRestartsFirst puts an election off if another process answers in the primary's place, and voters that are not ready yet
// may have more than the best candidate. Nobody serves then, so nothing is gained by fencing early.
func (w weighing) awaitRestartsFirst() *Step {
	if !w.oldHasRestarted || !w.best.Standing.Eligible() {
		return nil
	}
	if step := w.awaitRestarts(); step != nil {
		return step
	}
	known := w.end.reported
	mayHaveMore := slices.ContainsFunc(w.holdings, func(h holding) bool {
		return h.voter && (h.standing == StandingUnheard || h.standing == StandingNoOffset) && !w.reaches(h.most)
	})
	if w.accepted || !mayHaveMore || (known != nil && w.reaches(*known)) {
		return nil
	}
	return w.waitUntil(w.old.bootHeardAt.Add(restartGrace), waitAfterExit{w.best.Name})
}
