package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// fenceRetry is how long to wait before trying again to fence an instance.
const fenceRetry = 250 * time.Millisecond

// nextStep continues where the stored decisions are.
func (el election) nextStep() Step {
	switch f := el.status.Failover; {
	case el.life.Stage != lifecycle.Running:
		return el.awaitWake()
	case el.epoch > 0 && el.facts.overtakenBy() != "":
		return el.overtake()
	case f.Electing():
		return el.obs.Size.afterGrowth(el.continueElection(f))
	case el.status.Primary != "":
		return el.watchPrimary()
	default:
		return el.beginBootstrap()
	}
}

func (el election) nextEpoch() uint64 { return max(el.epoch, el.facts.epochSeen()) + 1 }

func (el election) beginBootstrap() Step {
	b := el.source.mostCompleteVolume(el.source.withoutLesserCopies(), 0, false)
	switch b.Outcome {
	case BootstrapWaiting, BootstrapDiverged:
		return b.wait()
	case BootstrapData:
		if el.source.toMoveIn() {
			return Step{Kind: StepWait, Why: WhyHoldsData, reason: waitDataBeforeOrigin{b.Name}}
		}
		if el.source.beginsWithCopy() && !desired.ResumesLatest(el.cluster) && !desired.BeginsWithCopy(el.cluster, b.Name) {
			// The volume may have the same history as the copy, and more of it: just what a recovery was to leave out.
			return Step{Kind: StepWait, Why: WhyHoldsData, reason: waitBeyondBootstrap{b.Name}}
		}
		if refusal := el.source.backupWouldBeLost(); refusal != nil {
			return Step{Kind: StepWait, Why: WhyHoldsData, reason: refusal}
		}
	}
	return Step{Kind: StepElect, Epoch: el.nextEpoch(), Reason: v1alpha1.FailoverBootstrap, Target: b.Name, Since: el.now}
}

func (el election) ballot(epoch uint64, from, target string) Ballot {
	return Ballot{
		Epoch: epoch, Lineage: el.lineage, UID: el.facts.provenUID(), From: from, Target: target, Silence: el.silence,
		OnlyTarget: target != "" && !el.facts.automatic(), SlotFloor: el.cluster.SlotFloor(),
		checks: el.status.Consistency, pardoned: el.facts.pardoned(), stoppedByWord: el.facts.saidToBeStopped(), past: el.facts.past(),
	}
}

// elect begins an election if the instances in touch suffice to complete it.
// Otherwise it would take the role from a primary that may still serve, without
// giving it to another.
func (el election) elect(reason v1alpha1.FailoverReason, target string, since time.Time) Step {
	if since.IsZero() {
		since = el.now // this operator has never heard or dialled the primary, so it does not know when the silence began
	}
	step := Step{Kind: StepElect, Epoch: el.nextEpoch(), Reason: reason, Target: target, Since: since}
	if f := el.status.Failover; f.Electing() {
		// The election under way needs a higher epoch, but stays the same election.
		step.Reason, step.Target, step.Since = f.Reason, f.Target, f.StartedAt.Time
		return step
	}
	old := el.facts.oldPrimary()
	if old.Name == "" {
		return step
	}
	ballot := el.ballot(step.Epoch, old.Name, target)
	if reason == v1alpha1.FailoverPrimaryBlocked {
		ballot.passedOver = old.Name
	}
	supposed := el.supposeFenced(step.Epoch)
	r := revocation(ballot, old, supposed, len(el.status.Voters), el.facts.leaseBound(), el.obs.Self)
	if !r.Enough {
		return Step{Kind: StepWait, Why: WhyNoMajority, Until: el.now.Add(fenceRetry), reason: waitNoMajority{r.Missing}}
	}
	best, wait := el.successor(ballot, supposed)
	if wait != nil {
		if el.restoresInsteadOfWaiting(*wait) {
			return step
		}
		return *wait
	}
	if wait := el.weighing(ballot, best, supposed).weigh(); wait != nil {
		return *wait
	}
	return step
}

// successor chooses who replaces the lost primary, of members that are fenced or supposed to be. If none
// of them holds the history to continue, it may be one with other data (StandingUnrelated). wait is nil,
// or says why nobody can be chosen.
func (el election) successor(b Ballot, members []Member) (best Candidate, wait *Step) {
	members = el.source.withoutSuperseded(members)
	best, all, ok := b.choose(members, true)
	if !ok && anyBelowFloor(all) && el.floorIsLost(b, all, members) {
		best, all, ok = b.withAnyLedger().choose(members, true)
	}
	// The name in the annotation may be left over from a switchover. So it outranks another instance only if a full resync from that
	// instance would replace what the person wants to keep.
	named, isNamed := el.source.chosenByPerson(members, b.Epoch, true)
	if ok {
		best = b.orLongerTail(best, members)
		if isNamed && !el.source.keepsDataOf(best.Name, named.Name) {
			best = asLastResort(b, named.Name, members)
		}
		return best, nil
	}
	members = slices.DeleteFunc(slices.Clone(members), el.source.originWouldWipe)
	instead := el.bootstrapInstead(all, members, b.Epoch)
	if m, _ := el.obs.Member(instead.Name); b.excludes(m) {
		instead = Bootstrap{}
	}
	if isNamed && !el.source.keepsDataOf(instead.Name, named.Name) {
		instead = named
	}
	if instead.Name == "" {
		instead.Name = el.source.migrationSubstitute(slices.DeleteFunc(slices.Clone(members), b.excludes), b.Epoch)
	}
	if instead.Name == "" {
		step := el.awaitCandidate(instead, all)
		return best, &step
	}
	return asLastResort(b, instead.Name, members), nil
}

// supposeFenced is what the members would look like if all that are in touch had been
// fenced.
func (el election) supposeFenced(epoch uint64) []Member {
	supposed := make([]Member, len(el.obs.Members))
	copy(supposed, el.obs.Members)
	for i, m := range supposed {
		if m.heard() {
			st := *m.View.Status
			st.Epoch, st.ObeyedEpoch = max(st.Epoch, epoch), max(st.ObeyedEpoch, epoch)
			supposed[i].View.Status = &st
		}
	}
	return supposed
}

// knownOffset is the offset of the last write that a process reported; nil when it has reported
// none.
func knownOffset(v View, bootID string) *int64 {
	for _, st := range []*instance.Status{v.Status, v.LastBoot} {
		if st != nil && st.BootID == bootID && st.Offset != nil {
			return st.LastWriteOffset()
		}
	}
	return nil
}

// continueElection goes on with an election that is stored in the status.
func (el election) continueElection(f *v1alpha1.FailoverProgress) Step {
	if names := el.toFence(func(v View) bool { return v.FenceTriedAt.IsZero() }); len(names) > 0 {
		return Step{Kind: StepFence, Epoch: el.epoch, Names: names}
	}
	step := el.withRecovery(el.decideElection(f))
	if step.Kind != StepWait || step.Why == WhyLeaseRunning {
		return step
	}
	if proof := endedHow(el.facts.oldPrimary(), el.obs.Members); string(proof) != f.FromEnded {
		// Another operator may have to continue the election.
		return Step{Kind: StepAttest, Epoch: el.epoch, Proof: proof}
	}
	retry := func(v View) bool { return el.now.Sub(v.FenceTriedAt) >= fenceRetry }
	if names := el.toFence(retry); len(names) > 0 {
		return Step{Kind: StepFence, Epoch: el.epoch, Names: names}
	}
	step.Until = el.now.Add(fenceRetry)
	return step
}

// toFence are the instances that have an address, are not fenced and are due for a try. Outsiders
// have no part in elections.
func (el election) toFence(due func(View) bool) []string {
	var names []string
	for _, m := range el.obs.Members {
		if m.Pod.IP != "" && (!fencedAt(m, el.epoch) || el.facts.awaitsUID(m)) && !el.source.isOutsider(m) && due(m.View) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Awaited are the instances whose answers to a fence an election waits for: those that
// may answer. An old primary that has given its role up is not among them, because nothing
// depends on its answer, and it may be saving. Nor is an instance whose answer has already waited for its disk.
func Awaited(c *v1alpha1.LockstepCluster, fence Step, obs Observation, now time.Time) []string {
	fs := newFacts(c, obs, now)
	var names []string
	for _, name := range fence.Names {
		m, _ := fs.obs.Member(name)
		if m.mayAnswer() && !fs.oldPrimary().gaveUp(m.View) && (!cannotStore(m.View.Status) || !Obeys(m.View.Status, fence.Epoch)) {
			names = append(names, name)
		}
	}
	return names
}

// Revoked reports whether an election needs no more answers to a fence: the old primary is
// known to have ended, and all that are in touch obey the new epoch. Their disks, which the
// answers wait for, then matter only to those that get a role.
func Revoked(c *v1alpha1.LockstepCluster, fence Step, obs Observation, now time.Time) bool {
	fs := newFacts(c, obs, now)
	if endedHow(fs.oldPrimary(), obs.Members) == EndedUnknown {
		return false
	}
	for _, name := range Awaited(c, fence, obs, now) {
		if m, _ := obs.Member(name); !Obeys(m.View.Status, fence.Epoch) {
			return false
		}
	}
	return true
}

// decideElection chooses once the old primary cannot come back.
func (el election) decideElection(f *v1alpha1.FailoverProgress) Step {
	if f.From == "" {
		return el.chooseFirstPrimary(f)
	}
	target := f.Target
	if named := el.facts.switchoverTarget(); named != "" && (!el.facts.automatic() || target == "") {
		target = named // the person who decides may name another one when the first is gone
	}
	ballot := el.ballot(el.epoch, f.From, target)
	r := revocation(ballot, el.facts.oldPrimary(), el.obs.Members, len(el.status.Voters), el.facts.leaseBound(), el.obs.Self)
	if !r.Enough {
		return Step{Kind: StepWait, Why: WhyNoMajority, reason: waitNoMajority{r.Missing}}
	}
	if el.replacesBlockedPrimary() {
		// The old primary is a candidate again if the others, once they have had their time to answer, cannot do without it.
		others := ballot
		others.passedOver = f.From
		step := el.chooseSuccessor(others, r)
		if step.Kind == StepCommit || step.Why == WhyLeaseRunning || el.now.Sub(f.StartedAt.Time).Abs() < refusalPatience {
			return step
		}
	}
	return el.chooseSuccessor(ballot, r)
}

// chooseSuccessor commits the best candidate, or says what that has to wait for.
func (el election) chooseSuccessor(ballot Ballot, r Revocation) Step {
	best, wait := el.successor(ballot, el.obs.Members)
	if wait != nil {
		return *wait
	}
	w := el.weighing(ballot, best, el.obs.Members)
	if wait := w.weigh(); wait != nil {
		return *wait
	}
	if r.VoidAt.After(el.now) {
		return Step{Kind: StepWait, Why: WhyLeaseRunning, Until: r.VoidAt, Target: best.Name, reason: waitLeaseRunning{}}
	}
	step := el.commit(best.Name, best.Standing, r.Proof)
	step.Choice.ByConsent = w.accepted || (w.adapts && !w.isProven())
	return step
}

// bootstrapInstead is for a cluster in which all instances are heard and none holds
// the history to continue, which is therefore lost. Then the most complete data is
// the best that is left. Instances that hold the history that the lost primary took
// over, and more, come first, because up to the takeover they have the cluster's
// data.
func (el election) bootstrapInstead(all []Candidate, members []Member, epoch uint64) Bootstrap {
	heldBack := []Standing{StandingNotChosen, StandingStopping, standingExcluded, standingBlocked}
	diverged := map[string]bool{}
	for _, c := range all {
		if c.Standing.Eligible() || slices.Contains(heldBack, c.Standing) {
			return Bootstrap{}
		}
		if c.Standing == StandingDiverged {
			diverged[c.Name] = true
		}
	}
	b := el.source.mostCompleteVolume(members, epoch, true)
	var closest []Member
	for _, m := range members {
		if diverged[m.Name] && !el.facts.excluded(m) {
			closest = append(closest, m)
		}
	}
	if b.Outcome == BootstrapWaiting || len(closest) == 0 {
		return b
	}
	return mostComplete(closest)
}

// awaitCandidate waits because there is no candidate, or because a person has to choose
// between contradicting data.
func (el election) awaitCandidate(b Bootstrap, all []Candidate) Step {
	step := Step{Kind: StepWait, Why: WhyNoCandidate, reason: waitNoCandidate{all: all, absent: b.reason}}
	if b.Outcome == BootstrapDiverged {
		step = b.wait()
	}
	step.Until = el.now.Add(el.silence)
	return step
}

func (el election) commit(name string, standing Standing, proof Ended) Step {
	m, _ := el.obs.Member(name)
	st := m.View.Status
	choice := &Choice{
		Name: name, InstanceID: st.InstanceID, BootID: st.BootID,
		History: st.History.ReplicationID, Standing: standing, Proof: proof,
	}
	if st.Offset != nil { // a substitute may not know it
		choice.Offset = *st.Offset
	}
	voters := el.status.Voters
	if len(voters) == 0 {
		voters = el.facts.wanted()
		choice.Voters = voters
	}
	// A primary always votes, because the next election counts on it as a holder of each write. One that
	// is not wanted leads until another one has its data, and is scaled away then.
	if !slices.Contains(voters, name) {
		choice.Voters = slices.Sorted(slices.Values(append(slices.Clone(voters), name)))
	}
	return Step{Kind: StepCommit, Epoch: el.epoch, Choice: choice}
}

// overtake takes an epoch above all that instances know. A cluster that moves in leaves that to a person, because the
// cutover may be among what the status has missed. It need not if its primary still acts and has had no successor.
func (el election) overtake() Step {
	if el.facts.movesIn() && el.source.originSpec() != nil && (!el.facts.primaryActs() || el.facts.missedPromotion()) {
		return Step{Kind: StepWait, Why: WhyHoldsData, reason: waitAheadOfStatus{el.facts.overtakenBy()}}
	}
	return el.elect(v1alpha1.FailoverEpochConflict, "", el.now)
}

func (el election) awaitWake() Step {
	if el.life.Stage == lifecycle.Waking {
		return Step{Kind: StepWait, Why: WhyHibernated, reason: waitWaking{}}
	}
	return Step{Kind: StepWait, Why: WhyHibernated, reason: waitHibernated{}}
}
