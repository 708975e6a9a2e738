package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// watchPrimary decides whether the committed primary is still the primary.
func (el election) watchPrimary() Step {
	v := el.primary.View
	if el.primary.heard() && v.Status.InstanceID == el.status.PrimaryInstanceID {
		return el.judgeHeard(v.Status)
	}
	return el.judgeSilent()
}

// judgeHeard decides about the instance that answers in the primary's place.
func (el election) judgeHeard(st *instance.Status) Step {
	stall := time.Duration(st.ReactorStallMillis) * time.Millisecond
	switch {
	case st.BootID != el.status.PrimaryBootID:
		// It starts unassigned, perhaps with less data than before, and is a
		// candidate like all others.
		return el.electAutomatically(v1alpha1.FailoverPrimaryRestarted, el.primary.View.BootHeardAt)
	case stall >= el.busy:
		return el.electAutomatically(v1alpha1.FailoverPrimaryBusy, el.now.Add(-stall))
	case st.RoleEpoch == el.epoch && st.Role == instance.RoleReplica:
		return el.elect(v1alpha1.FailoverEpochConflict, "", el.now)
	case st.RoleEpoch < el.epoch:
		return el.promote(st)
	case el.source.originLeft():
		return el.elect(v1alpha1.FailoverCutover, el.status.Primary, el.now)
	case st.Writes == instance.WritesFenced:
		// It has handed over, and cannot get the role back in this epoch, even if
		// another operator had asked for the handover.
		if y := el.obs.Yielded; y != nil && y.Epoch == el.epoch {
			return el.elect(y.Reason, y.Target, y.Since)
		}
		move, _ := el.plannedMove()
		if f := el.obs.Handover; f != nil && f.Reason == move.Reason && instance.CodeOf(f.Err) == instance.CodeBusy {
			move.Target = f.Target // a busy primary goes on with a handover whose request has timed out
		}
		return el.elect(move.Reason, move.Target, el.now)
	case el.status.Failover != nil || el.status.ReplicationID != st.History.ReplicationID:
		return Step{Kind: StepComplete, Epoch: el.epoch}
	case el.source.toStandBy():
		return el.elect(v1alpha1.FailoverDemotion, el.status.Primary, el.now)
	case el.source.forsakesOrigin() && st.Origin == nil:
		// spec.bootstrap was removed between its election and its promotion, so it has no
		// origin to leave. Only an election stores that moving in is over.
		return el.elect(v1alpha1.FailoverCutover, el.status.Primary, el.now)
	}
	if step, due := el.replaceBlocked(); due { // first, because a handover to a replica that is cut off would fail for ever
		return step
	}
	if step, due := el.plannedStep(); due {
		return step
	}
	if stall >= el.silence {
		return Step{Kind: StepNone, Why: WhyBusy, Until: el.now.Add(el.busy - stall), reason: waitPrimaryBusy{}}
	}
	return Step{Kind: StepNone, Why: WhyActing, Until: el.primary.View.HeardAt.Add(el.silence)}
}

// promote has the committed primary take its role. If its disk has failed or hangs, or it was told to end,
// it would not, and another instance is chosen if there is one.
func (el election) promote(st *instance.Status) Step {
	another := Step{Kind: StepNone}
	switch {
	case cannotStore(st), el.storesTooLate(st):
		another = el.elect(v1alpha1.FailoverStorageFailed, "", el.now)
	case st.Stopping:
		another = el.elect(v1alpha1.FailoverPrimaryStopping, "", el.now)
	}
	if another.Acts() || (another.Kind == StepWait && diskIsDown(st)) {
		return another
	}
	return Step{Kind: StepPromote, Epoch: el.epoch}
}

// plannedStep begins a planned change of primary, if one is due.
func (el election) plannedStep() (Step, bool) {
	if el.obs.Self.Ending {
		return Step{}, false
	}
	if step, due := el.cutover(); due {
		return step, true
	}
	move, wanted := el.plannedMove()
	if !wanted {
		return el.catchUpStep()
	}
	if move.Target == "" {
		return Step{}, false
	}
	return el.handover(move), true
}

// judgeSilent decides about a primary that is not heard.
func (el election) judgeSilent() Step {
	v := el.primary.View
	if !el.suspect() {
		return el.awaitVerdict()
	}
	if !el.facts.lossConfirmed() && !el.exitProved() {
		return Step{Kind: StepConfirm, Names: el.confirmers()}
	}
	// A replica that lags goes on receiving what a dead primary's kernel has left. Once another one has read that to its end,
	// nothing is gained by waiting.
	isDrained := el.exitProved() && severedFromReplica(el.primary, el.obs.Members)
	if step, vetoed := el.veto(); vetoed && !isDrained {
		return step
	}
	ballot, supposed := el.ballot(el.nextEpoch(), el.status.Primary, ""), el.supposeFenced(el.nextEpoch())
	if best, _, ok := ballot.choose(supposed, true); ok {
		if step := el.weighing(ballot, best, supposed).awaitSilentPrimary(); step != nil {
			return *step
		}
	}
	since := v.SilentSince()
	if v.LostAt.After(since) {
		since = v.LostAt
	}
	return el.electAutomatically(el.lossReason(), since)
}

// awaitVerdict waits while the primary's verdict is Unknown. Once the detection timeout has passed only the socket can
// change that verdict, so there is no time at which to look again.
func (el election) awaitVerdict() Step {
	step := Step{Kind: StepWait, Why: WhyListening}
	if until := el.primary.View.SilentSince().Add(el.silence); until.After(el.facts.judgedAt()) {
		step.Until = until
	}
	return step
}

// exitProved reports whether the primary's process is known to have exited, so that a request could confirm nothing more.
func (el election) exitProved() bool {
	proof := endedHow(el.facts.oldPrimary(), el.obs.Members)
	return proof == EndedKernel || proof == EndedContainer
}

// suspect reports whether the socket or Kubernetes has given evidence that the primary is lost.
func (el election) suspect() bool {
	v, pod := el.primary.View, el.primary.Pod
	switch {
	case el.primary.Liveness.Lost():
		return true
	case v.Status != nil && v.Status.InstanceID != el.status.PrimaryInstanceID:
		return true
	}
	return pod.State == PodMissing || pod.State == PodEnded
}

// imminent reports whether a step waits for a lease to run out, for a candidate, or for an answer
// about the primary that comes, or times out, soon. A lasting veto is not imminent,
// but a state to report.
func (el election) imminent(step Step) bool {
	switch step.Why {
	case WhyLeaseRunning, WhyHeldMore, WhyTargetBusy:
		return true
	case WhyVetoed, WhyListening:
		v := el.primary.View
		return !v.LostAt.IsZero() && el.now.Sub(v.LostAt) < 2*el.silence
	}
	return false
}

// confirmers are the instances to ask about the primary: itself and all that may answer.
func (el election) confirmers() []string {
	var names []string
	for _, m := range el.obs.Members {
		if m.Pod.IP != "" && (m.Name == el.status.Primary || m.mayAnswer()) {
			names = append(names, m.Name)
		}
	}
	return names
}

// lossReason returns the reason for a failover that fits what is known of the lost primary.
func (el election) lossReason() v1alpha1.FailoverReason {
	pod := el.primary.Pod
	switch {
	case pod.Deleting || pod.State == PodMissing:
		return v1alpha1.FailoverPodDeleted
	case el.primary.View.Closed || el.primary.View.SaidGoodBye || pod.State == PodEnded:
		return v1alpha1.FailoverPrimaryTerminated
	case pod.NodeLost:
		return v1alpha1.FailoverNodeLost
	}
	return v1alpha1.FailoverPrimaryUnreachable
}

// electAutomatically elects unless only a person may.
func (el election) electAutomatically(reason v1alpha1.FailoverReason, since time.Time) Step {
	target := el.facts.switchoverTarget()
	if target == el.status.Primary {
		target = ""
	}
	if el.facts.automatic() {
		return el.elect(reason, target, since)
	}
	if target != "" {
		return el.elect(v1alpha1.FailoverSwitchover, target, since)
	}
	if reason == v1alpha1.FailoverPrimaryRestarted && el.restartedIsBest() {
		// The same instance with the most data of all: nothing is lost by giving
		// it its role back.
		return el.elect(reason, el.status.Primary, since)
	}
	if el.backWithoutRival() {
		if el.facts.switchoverTarget() == el.status.Primary {
			return el.elect(v1alpha1.FailoverSwitchover, el.status.Primary, since)
		}
		return Step{Kind: StepWait, Why: WhyDisabled, reason: waitManualReturn{}}
	}
	return Step{Kind: StepWait, Why: WhyDisabled, reason: waitManualFailover{reason, el.mostData()}}
}

// restartedIsBest reports whether no other instance has more data than the restarted primary. Most of
// the time its replicas have as much.
func (el election) restartedIsBest() bool { return el.mostData() == el.status.Primary }

// backWithoutRival reports whether another process answers in the primary's place, and no other instance could take
// over with more. Only then does the primary's own name count in the annotation, which may be from before the loss.
func (el election) backWithoutRival() bool {
	v, best := el.primary.View, el.mostData()
	return el.facts.isUp(el.primary) && v.Status.BootID != el.status.PrimaryBootID && (best == "" || best == el.status.Primary)
}

// mostData is the eligible instance with the most data, among equals the one in the primary's place; empty when
// none is eligible.
func (el election) mostData() string {
	ballot := el.ballot(el.nextEpoch(), el.status.Primary, el.status.Primary)
	ballot.OnlyTarget = false
	best, _, _ := ballot.choose(el.obs.Members, false)
	return best.Name
}
