package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/lifecycle"
)

const (
	// fenceRetry is how long to wait before trying again to fence an instance.
	fenceRetry = 250 * time.Millisecond
	// restartGrace is how long to wait, after the primary's process has ended, for
	// instances that may hold more data than those in touch. It matters when all
	// have restarted: the first one to finish loading is not the one with the most
	// data.
	restartGrace = 10 * time.Second
)

// nextStep continues where the stored decisions are.
func (s situation) nextStep() Step {
	switch f := s.status.Failover; {
	case s.life.Stage != lifecycle.Running:
		return s.awaitWake()
	case s.epoch > 0 && s.overtakenBy() != "":
		return s.overtake()
	case f.Electing():
		return s.obs.Size.afterGrowth(s.continueElection(f))
	case s.status.Primary != "":
		return s.watchPrimary()
	default:
		return s.beginBootstrap()
	}
}

// epochSeen is the highest epoch that any instance has reported. It is above the
// cluster's when the resource was created again over its old volumes, or when its
// status was restored from a backup.
func (s situation) epochSeen() uint64 {
	var highest uint64
	for _, m := range s.obs.Members {
		if st := m.View.Status; st != nil {
			highest = max(highest, st.Epoch)
		}
	}
	return highest
}

func (s situation) nextEpoch() uint64 { return max(s.epoch, s.epochSeen()) + 1 }

func (s situation) beginBootstrap() Step {
	b := s.mostCompleteVolume(s.withoutLesserCopies(), 0, false)
	switch b.Outcome {
	case BootstrapWaiting:
		return Step{Kind: StepWait, Why: WhyBootstrap, Message: b.Message}
	case BootstrapDiverged:
		return Step{Kind: StepWait, Why: WhyDiverged, Message: b.Message}
	case BootstrapData:
		if s.toMoveIn() {
			return s.holdsData(b.Name)
		}
		if s.beginsWithCopy() && !desired.ResumesLatest(s.cluster) && !desired.BeginsWithCopy(s.cluster, b.Name) {
			return s.copyWouldBeLost(b.Name)
		}
		if refusal := s.backupWouldBeLost(); refusal != "" {
			return Step{Kind: StepWait, Why: WhyHoldsData, Message: refusal}
		}
	}
	return Step{Kind: StepElect, Epoch: s.nextEpoch(), Reason: v1alpha1.FailoverBootstrap, Target: b.Name, Since: s.now}
}

func (s situation) ballot(epoch uint64, from, target string) Ballot {
	return Ballot{
		Epoch: epoch, Lineage: s.lineage, UID: s.provenUID(), From: from, Target: target, Silence: s.silence,
		OnlyTarget: target != "" && !s.automatic(), SlotFloor: s.cluster.SlotFloor(),
		checks: s.status.Consistency, pardoned: s.pardoned(),
	}
}

// old identifies the primary that an election replaces.
func (s situation) old() OldPrimary {
	if f := s.status.Failover; f.Electing() {
		return OldPrimary{
			Name: f.From, InstanceID: f.FromInstanceID, BootID: f.FromBootID, Epoch: uint64(f.FromEpoch), Ended: Ended(f.FromEnded),
		}
	}
	return OldPrimary{Name: s.status.Primary, InstanceID: s.status.PrimaryInstanceID, BootID: s.status.PrimaryBootID, Epoch: s.epoch}
}

// leaseBound is the longest lease that the old primary can have: that of the spec, the
// stored one, the one that it last reported, one that it was sent and has not confirmed, or
// the longest of these when the election began, perhaps by another operator.
func (s situation) leaseBound() time.Duration {
	m, _ := s.obs.Member(s.old().Name)
	bound := max(s.lease, storedLease(s.status), m.View.LeaseTold)
	if f := s.status.Failover; f.Electing() {
		bound = max(bound, time.Duration(f.FromLeaseMillis)*time.Millisecond)
	}
	if st := m.View.Status; st != nil && st.Lease != nil {
		bound = max(bound, time.Duration(st.Lease.DurationMillis)*time.Millisecond)
	}
	return bound
}

// elect begins an election if the instances in touch suffice to complete it.
// Otherwise it would take the role from a primary that may still serve, without
// giving it to another.
func (s situation) elect(reason v1alpha1.FailoverReason, target string, since time.Time) Step {
	if since.IsZero() {
		since = s.now // this operator has never heard or dialled the primary, so it does not know when the silence began
	}
	step := Step{Kind: StepElect, Epoch: s.nextEpoch(), Reason: reason, Target: target, Since: since}
	if f := s.status.Failover; f.Electing() {
		// The election under way needs a higher epoch, but stays the same election.
		step.Reason, step.Target, step.Since = f.Reason, f.Target, f.StartedAt.Time
		return step
	}
	old := s.old()
	if old.Name == "" {
		return step
	}
	ballot := s.ballot(step.Epoch, old.Name, target)
	supposed := s.supposeFenced(step.Epoch)
	r := revocation(ballot, old, supposed, len(s.status.Voters), s.leaseBound(), s.obs.Self)
	if !r.Enough {
		return Step{Kind: StepWait, Why: WhyNoMajority, Until: s.now.Add(fenceRetry), Message: s.noMajority(r)}
	}
	best, all, wait := s.successor(ballot, supposed)
	if wait != nil {
		if s.restoresInsteadOfWaiting(*wait) {
			return step
		}
		return *wait
	}
	if why := s.mayLose(ballot, best, supposed); why != "" {
		return s.wouldLose(why)
	}
	if reason != v1alpha1.FailoverPrimaryRestarted || !best.Standing.Eligible() {
		return step
	}
	if wait, ok := s.awaitStarts(ballot, best, all); ok {
		return wait
	}
	if s.worthWaiting(best, all) {
		return Step{Kind: StepWait, Why: WhyRestart, Until: since.Add(restartGrace), Message: fmt.Sprintf(
			"the server of %s has exited; the operator waits up to %v for instances that may hold more data than %s", old.Name, restartGrace, best.Name)}
	}
	return step
}

// successor chooses who replaces the lost primary, of members that are fenced or supposed to be. If none
// of them holds the history to continue, it may be one with other data (StandingUnrelated). wait is nil,
// or says why nobody can be chosen.
func (s situation) successor(b Ballot, members []Member) (best Candidate, all []Candidate, wait *Step) {
	members = s.withoutSuperseded(members)
	best, all, ok := b.choose(members, s.now, true)
	if !ok && anyBelowFloor(all) && s.floorIsLost(b, all, members) {
		best, all, ok = b.withAnyLedger().choose(members, s.now, true)
	}
	if ok {
		return best, all, nil
	}
	members = slices.DeleteFunc(slices.Clone(members), s.originWouldWipe)
	instead := s.bootstrapInstead(all, members, b.Epoch)
	if m, _ := s.obs.Member(instead.Name); b.excludes(m) {
		instead = Bootstrap{}
	}
	if instead.Name == "" {
		instead.Name = s.substitute(slices.DeleteFunc(members, b.excludes), b.Epoch)
	}
	if instead.Name == "" {
		step := s.nobody(instead, all)
		return best, all, &step
	}
	return Candidate{Name: instead.Name, Standing: StandingUnrelated}, all, nil
}

// supposeFenced is what the members would look like if all that are in touch had been
// fenced.
func (s situation) supposeFenced(epoch uint64) []Member {
	supposed := make([]Member, len(s.obs.Members))
	copy(supposed, s.obs.Members)
	for i, m := range supposed {
		if m.View.Heard(s.now, s.silence) {
			st := *m.View.Status
			st.Epoch, st.ObeyedEpoch = max(st.Epoch, epoch), max(st.ObeyedEpoch, epoch)
			supposed[i].View.Status = &st
		}
	}
	return supposed
}

// worthWaiting reports whether an instance that is not ready yet may hold more than
// the best candidate.
func (s situation) worthWaiting(best Candidate, all []Candidate) bool {
	if s.now.Sub(s.primary.View.BootHeardAt) >= restartGrace {
		return false
	}
	if known := knownOffset(s.primary.View, s.status.PrimaryBootID); known != nil && best.Offset >= *known {
		return false
	}
	for _, c := range all {
		m, _ := s.obs.Member(c.Name)
		if m.Voter && (c.Standing == StandingUnheard || c.Standing == StandingNoOffset) {
			return true
		}
	}
	return false
}

// knownOffset is the last offset that a process reported; nil when it has reported
// none.
func knownOffset(v View, bootID string) *int64 {
	for _, st := range []*instance.Status{v.Status, v.LastBoot} {
		if st != nil && st.BootID == bootID && st.Offset != nil {
			return st.Offset
		}
	}
	return nil
}

// continueElection goes on with an election that is stored in the status.
func (s situation) continueElection(f *v1alpha1.FailoverProgress) Step {
	if names := s.toFence(func(v View) bool { return v.FenceTriedAt.IsZero() }); len(names) > 0 {
		return Step{Kind: StepFence, Epoch: s.epoch, Names: names}
	}
	step := s.withRecovery(s.decideElection(f))
	if step.Kind != StepWait || step.Why == WhyLeaseRunning {
		return step
	}
	if proof := endedHow(s.old(), s.obs.Members); string(proof) != f.FromEnded {
		// Another operator may have to continue the election.
		return Step{Kind: StepAttest, Epoch: s.epoch, Proof: proof}
	}
	retry := func(v View) bool { return s.now.Sub(v.FenceTriedAt) >= fenceRetry }
	if names := s.toFence(retry); len(names) > 0 {
		return Step{Kind: StepFence, Epoch: s.epoch, Names: names}
	}
	step.Until = s.now.Add(fenceRetry)
	return step
}

// toFence are the instances that have an address, are not fenced and are due for a try. Those that are
// kept out have no part in elections.
func (s situation) toFence(due func(View) bool) []string {
	var names []string
	for _, m := range s.obs.Members {
		if m.Pod.IP != "" && (!fencedAt(m, s.epoch) || s.awaitsUID(m)) && !s.keptOut(m) && due(m.View) {
			names = append(names, m.Name)
		}
	}
	return names
}

// Awaited are the instances whose answers to a fence an election waits for: those in
// touch. An old primary that has given its role up is not among them, because nothing
// depends on its answer, and it may be saving.
func Awaited(c *v1alpha1.LockstepCluster, fence Step, obs Observation, now time.Time) []string {
	s := newSituation(c, obs, now)
	var names []string
	for _, name := range fence.Names {
		if m, _ := obs.Member(name); m.View.Heard(now, s.silence) && !s.old().gaveUp(m.View) {
			names = append(names, name)
		}
	}
	return names
}

// Revoked reports whether an election needs no more answers to a fence: the old primary is
// known to have ended, and all that are in touch obey the new epoch. Their disks, which the
// answers wait for, then matter only to those that get a role.
func Revoked(c *v1alpha1.LockstepCluster, fence Step, obs Observation, now time.Time) bool {
	s := newSituation(c, obs, now)
	if endedHow(s.old(), obs.Members) == EndedUnknown {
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
func (s situation) decideElection(f *v1alpha1.FailoverProgress) Step {
	if f.From == "" {
		return s.chooseFirstPrimary(f)
	}
	target := f.Target
	if named := s.switchoverTarget(); named != "" && !s.automatic() {
		target = named // the person who decides may name another one when the first is gone
	}
	ballot := s.ballot(s.epoch, f.From, target)
	r := revocation(ballot, s.old(), s.obs.Members, len(s.status.Voters), s.leaseBound(), s.obs.Self)
	if !r.Enough {
		return Step{Kind: StepWait, Why: WhyNoMajority, Message: s.noMajority(r)}
	}
	best, all, wait := s.successor(ballot, s.obs.Members)
	if wait != nil {
		return *wait
	}
	// The operator that began the election may have another clock.
	begun := s.now.Sub(f.StartedAt.Time)
	if name := s.heldMore(ballot, best, begun); name != "" {
		return Step{Kind: StepWait, Why: WhyHeldMore, Message: fmt.Sprintf(
			"%s had more data than %s, so the operator waits until it answers or has been unreachable for %v (%v at most)", name, best.Name, s.silence, restartGrace)}
	}
	if s.awaitsTarget(f, ballot, best, begun) {
		return Step{Kind: StepWait, Why: WhyTargetBusy, Message: fmt.Sprintf(
			"%s is to become the primary, but is busy with its clients: the operator waits up to %v for it", ballot.Target, restartGrace)}
	}
	if why := s.mayLose(ballot, best, s.obs.Members); why != "" {
		return s.wouldLose(why)
	}
	if until := s.comesBackWithMore(ballot, best); until.After(s.now) {
		return Step{Kind: StepWait, Why: WhyRestart, Until: until, Message: fmt.Sprintf(
			"%s has shut down cleanly with more data than %s: the operator waits up to %v for it to restart, and then until it has loaded its data", f.From, best.Name, restartGrace)}
	}
	if wait, ok := s.awaitStarts(ballot, best, all); ok {
		return wait
	}
	if r.VoidAt.After(s.now) {
		return Step{Kind: StepWait, Why: WhyLeaseRunning, Until: r.VoidAt, Target: best.Name, Message: fmt.Sprintf(
			"waiting for the lease of %s (%v) to expire, because the old primary may accept writes until then", f.From, s.leaseBound())}
	}
	return s.commit(best.Name, best.Standing, r.Proof)
}

// heldMore is the name of an instance that has not answered to the fence, and of which more
// of the lost primary's history is known than the best candidate has; empty when there is
// none. On a busy machine it may only be slower than the others. begun is the age of the election.
func (s situation) heldMore(b Ballot, best Candidate, begun time.Duration) string {
	for _, m := range s.obs.Members {
		st := m.View.Status
		if m.Name == b.From || st == nil || st.Offset == nil || *st.Offset <= best.Offset {
			continue
		}
		slow := !Obeys(st, b.Epoch) && begun >= 0 && begun < s.silence
		if (slow || s.keptByClients(b, m, begun)) && b.Lineage.standingOf(st.InstanceID, st.History, *st.Offset).Eligible() {
			return m.Name
		}
	}
	return ""
}

// awaitsTarget reports whether to wait for the target of a planned move, because with the best candidate
// the same move would be due again at once. Nobody knows when one long command ends, so that is not waited for.
func (s situation) awaitsTarget(f *v1alpha1.FailoverProgress, b Ballot, best Candidate, begun time.Duration) bool {
	m, ok := s.obs.Member(b.Target)
	inVain := f.Reason == v1alpha1.FailoverSwitchover || best.Name == f.From
	return ok && inVain && s.keptByClients(b, m, begun) && !Stalled(m.View.Status, s.silence)
}

// keptByClients reports whether an instance is worth waiting for that has stored the epoch and is in touch,
// and could be chosen if its reactor had time. A series of long commands can keep that busy for seconds.
func (s situation) keptByClients(b Ballot, m Member, begun time.Duration) bool {
	if !fencedAt(m, b.Epoch) || begun < 0 || begun >= restartGrace {
		return false
	}
	standing := b.assess(m, s.now, false).Standing
	return standing == StandingBusy || standing.Eligible() && !Obeys(m.View.Status, b.Epoch)
}

// comesBackWithMore is until when to wait for the old primary; zero when there is no
// reason to. A primary that was told to end, and found no complete successor, saves all
// of its data. Its last offset is final, and so is that of a fenced candidate, so the
// two can be compared. Its next process is heard before it has loaded that data.
func (s situation) comesBackWithMore(b Ballot, best Candidate) time.Time {
	old := s.old()
	m, _ := s.obs.Member(old.Name)
	savedMore := func(st *instance.Status) bool {
		return old.gaveUp(View{Status: st}) && st.Stopping && st.Offset != nil && *st.Offset > best.Offset
	}
	switch {
	case savedMore(m.View.Status):
		return m.View.HeardAt.Add(restartGrace)
	case savedMore(m.View.LastBoot):
		return s.loadsUntil(m, b.assess(m, s.now, true).Standing)
	}
	return time.Time{}
}

// bootstrapInstead is for a cluster in which all instances are heard and none holds
// the history to continue, which is therefore lost. Then the most complete data is
// the best that is left. Instances that hold the history that the lost primary took
// over, and more, come first, because up to the takeover they have the cluster's
// data.
func (s situation) bootstrapInstead(all []Candidate, members []Member, epoch uint64) Bootstrap {
	diverged := map[string]bool{}
	for _, c := range all {
		if c.Standing.Eligible() || slices.Contains([]Standing{StandingNotChosen, StandingStopping, StandingNoSlots, standingExcluded}, c.Standing) {
			return Bootstrap{}
		}
		if c.Standing == StandingDiverged {
			diverged[c.Name] = true
		}
	}
	b := s.mostCompleteVolume(members, epoch, true)
	var closest []Member
	for _, m := range members {
		if diverged[m.Name] && !s.excluded(m) {
			closest = append(closest, m)
		}
	}
	if b.Outcome == BootstrapWaiting || len(closest) == 0 {
		return b
	}
	return mostComplete(closest)
}

// nobody waits because there is no candidate, or because a person has to choose
// between contradicting data.
func (s situation) nobody(b Bootstrap, all []Candidate) Step {
	if b.Outcome == BootstrapDiverged {
		return Step{Kind: StepWait, Why: WhyDiverged, Until: s.now.Add(s.silence), Message: b.Message}
	}
	why := s.noCandidate(all) + s.wayWithoutCandidate(all) + s.wayWithExcluded()
	if b.Outcome == BootstrapWaiting && s.missedPromotion() {
		why = "the instances know of a later primary than the status does, as happens when the LockstepCluster is restored from a backup, so " + b.Message
	}
	return Step{Kind: StepWait, Why: WhyNoCandidate, Until: s.now.Add(s.silence), Message: why}
}

// wayWithoutCandidate continues the message of an election without a candidate, if a person can end the wait.
func (s situation) wayWithoutCandidate(all []Candidate) string {
	var way string
	switch {
	case anyBelowFloor(all):
		way = "fail over now to the most complete reachable copy, and possibly lose all keys of the slots that the missed moves brought to this shard"
	case s.mayRestoreNow():
		way = "restore the backup now, and lose the later writes"
	default:
		return ""
	}
	return fmt.Sprintf(".%s To %s: %s", s.otherCopies(), way, s.acceptLossCommand())
}

func (s situation) commit(name string, standing Standing, proof Ended) Step {
	m, _ := s.obs.Member(name)
	st := m.View.Status
	if unfitForFloor(st, s.cluster.SlotFloor()) == StandingNoSlots { // a bootstrap asks for no standing
		return Step{Kind: StepWait, Why: WhyNoCandidate, Message: name + " " + standingInWords[StandingNoSlots]}
	}
	choice := &Choice{
		Name: name, InstanceID: st.InstanceID, BootID: st.BootID,
		History: st.History.ReplicationID, Standing: standing, Proof: proof,
	}
	if st.Offset != nil { // a substitute may not know it
		choice.Offset = *st.Offset
	}
	voters := s.status.Voters
	if len(voters) == 0 {
		voters = s.wanted()
		choice.Voters = voters
	}
	// A primary always votes, because the next election counts on it as a holder of each write. One that
	// is not wanted leads until another one has its data, and is scaled away then.
	if !slices.Contains(voters, name) {
		choice.Voters = slices.Sorted(slices.Values(append(slices.Clone(voters), name)))
	}
	return Step{Kind: StepCommit, Epoch: s.epoch, Choice: choice}
}

func (s situation) wanted() []string {
	var names []string
	for _, m := range s.obs.Members {
		if m.Wanted {
			names = append(names, m.Name)
		}
	}
	return names
}

func (s situation) noMajority(r Revocation) string {
	if len(r.Missing) == 0 {
		return fmt.Sprintf("%s is unreachable, and no other instance can rule out that it still accepts writes: bring %s back", s.old().Name, s.old().Name)
	}
	var unreached, words []string
	for _, name := range r.Missing {
		if m, _ := s.obs.Member(name); s.keptOutForItsData(m) {
			words = append(words, fmt.Sprintf("%s is not fenced, because its volume holds %s that are not the cluster's: if you do not need that data, delete the volume claim and the pod of %s",
				name, contentInWords(m.View.Status), name))
		} else {
			unreached = append(unreached, name)
		}
	}
	if len(unreached) > 0 {
		words = slices.Insert(words, 0, "bring back the unreachable instances: "+strings.Join(unreached, ", "))
	}
	message := fmt.Sprintf("a failover could cause split brain: %s may still accept writes, and the operator cannot fence enough instances to make its lease expire; %s",
		s.old().Name, strings.Join(words, "; "))
	if s.heals() && s.primaryVolumeIsLost() {
		message += "." + s.otherCopies() + " If those instances are gone for good, delete their volume claims and pods: the backup is then restored"
	}
	return message
}

func (s situation) noCandidate(all []Candidate) string {
	var words []string
	for _, c := range all {
		m, _ := s.obs.Member(c.Name)
		switch {
		case c.Standing == StandingUnfenced && s.keptOutForItsData(m):
			words = append(words, fmt.Sprintf("%s: holds %s that are not the cluster's, and is a candidate only if no other instance has different data", c.Name, contentInWords(m.View.Status)))
		case c.Standing == StandingUnrelated && s.originWouldWipe(m):
			words = append(words, fmt.Sprintf("%s: holds %s of another cluster, which the migration would overwrite; if you do not need that data, delete its volume claim and its pod", c.Name, contentInWords(m.View.Status)))
		case c.Name != s.old().Name || c.Standing != StandingUnheard:
			words = append(words, fmt.Sprintf("%s: %s", c.Name, standingInWords[c.Standing]))
		}
	}
	if len(words) == 0 {
		words = []string{"there is no other instance"}
	}
	return fmt.Sprintf("the primary %s is lost, and no instance can be promoted (%s); the failover continues as soon as one can be, or %s is back",
		s.old().Name, strings.Join(words, "; "), s.old().Name)
}

var standingInWords = map[Standing]string{
	StandingUnheard:   "is unreachable",
	StandingUnfenced:  "could not be fenced",
	StandingBusy:      "is busy",
	StandingNoDisk:    "cannot write to its volume, so it can take no role",
	StandingNoOffset:  "is loading or in a full resync, so its offset is not known",
	StandingApart:     "could not apply a command of the lost primary, so its data differs; delete its pod to restart it from its last snapshot",
	StandingDiverged:  "holds data that the lost primary did not have",
	StandingUnrelated: "does not have the replication history of the lost primary",
	StandingNotChosen: "was not named; to promote it, name it in the annotation " + v1alpha1.AnnotationSwitchover,
	StandingStopping:  "is being stopped",
	StandingNotJoined: "had not joined the cluster yet, so its data may be old; to promote it anyway, name it in the annotation " + v1alpha1.AnnotationSwitchover,

	standingExcluded: "had wrong data in two consistency checks",

	StandingBelowFloor: "lacks the shard's latest move of slots",
	StandingNoSlots:    "runs a version of the server that cannot be a shard; set a newer image and delete its pod",
}
