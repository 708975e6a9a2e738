package decide

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// A planned move: a healthy primary hands over because it is about to end, because a
// user asks for it, or because its pod or its disk has to be replaced. placement.go has the moves for a better node.

const (
	// handoverRetry is how long a failed handover rests.
	handoverRetry = time.Second
	// handoverAttempts is how many times a handover may fail before the operator drops
	// a switchover that the user asked for.
	handoverAttempts = 5
	// catchUpRetry is how often the primary is asked again while its successor catches up.
	catchUpRetry = 250 * time.Millisecond
	// catchUpKept is for how long after the last such request the primary goes on slowing its writers.
	catchUpKept = 5 * time.Second
)

// plannedMove decides whether a healthy primary should move.
func (el election) plannedMove() (PlannedMove, bool) {
	move := func(target string, reason v1alpha1.FailoverReason) PlannedMove {
		return PlannedMove{Epoch: el.epoch, Target: target, Reason: reason, Since: el.now}
	}
	switch pod := el.primary.Pod; {
	case leaving(el.primary):
		return move(el.bestTarget(), whyLeaving(pod)), true
	case el.facts.switchoverTarget() != "" && el.facts.switchoverTarget() != el.status.Primary:
		m, _ := el.obs.Member(el.facts.switchoverTarget())
		switch {
		case m.Wanted && el.facts.canCatchUp(m) && !redundancyOf(el.facts).wouldNotStay(m):
			return move(m.Name, v1alpha1.FailoverSwitchover), true
		case el.facts.diskFails() && el.mayLeaveDisk(): // writes cannot wait for the one that was named
			return move(el.targetWithDisk(), v1alpha1.FailoverStorageFailed), true
		}
		return move("", v1alpha1.FailoverSwitchover), true
	case el.facts.mustStop(el.primary):
		return move(el.bestTarget(), v1alpha1.FailoverInstanceFenced), true
	case !el.primary.Wanted && !el.facts.disputed():
		return move(el.bestTarget(), v1alpha1.FailoverScaleDown), true
	case el.updateMovesPrimary():
		return move(el.bestTarget(), v1alpha1.FailoverRollingUpdate), true
	case el.facts.diskFails() && el.mayLeaveDisk():
		return move(el.targetWithDisk(), v1alpha1.FailoverStorageFailed), true
	}
	if target, reason := el.betterNode(); target != "" {
		return move(target, reason), true
	}
	return move("", v1alpha1.FailoverSwitchover), false
}

// updateMovesPrimary reports whether a rolling update has reached the primary, and nothing holds it up.
func (el election) updateMovesPrimary() bool {
	outdated := el.primary.Pod.Outdated || el.primary.Volume.Outdated
	return outdated && el.onlyPrimaryOutdated() && !el.facts.usersHoldUpdate() && !el.addressMayBeCached() && !el.facts.disputed()
}

// dnsTTL is how long CoreDNS, as kubeadm configures it, may answer with a pod's former address.
const dnsTTL = 30 * time.Second

// addressMayBeCached reports whether Sentinel's clients, which dial the primary by its pod's name, could still get the
// address that a replica had before it was replaced.
func (el election) addressMayBeCached() bool {
	sentinel := el.cluster.Spec.Services.Sentinel
	return sentinel != nil && sentinel.PrimaryHost == "" && slices.ContainsFunc(el.obs.Members, func(m Member) bool {
		return m.Wanted && m.Name != el.status.Primary && el.now.Sub(m.View.TryingSince) < dnsTTL
	})
}

// leaving reports whether an instance is about to end. Its server often says so before
// the API server does: the kubelet and the operator learn of a deletion at the same time.
func leaving(m Member) bool {
	return m.Pod.Deleting || m.View.Status != nil && m.View.Status.Stopping
}

// nodeShutdownGrace is what a server that hurries expects to be left.
const nodeShutdownGrace = 15 * time.Second

// HurriesNeedlessly reports whether a server takes the deletion of its pod for the shutdown of its node. The kubelet of a node that
// does shut down reports it as not ready.
func HurriesNeedlessly(m Member) bool {
	hasMoreTime := m.Pod.Deleting && m.Pod.GracePeriod > nodeShutdownGrace && !m.Pod.NodeLost
	return hasMoreTime && m.View.Open() && m.View.Status.Hurries
}

// whyLeaving names why an instance was told to end, as far as its pod shows it.
func whyLeaving(pod Pod) v1alpha1.FailoverReason {
	switch {
	case pod.NodeCordoned:
		return v1alpha1.FailoverNodeDrain
	case pod.Deleting || pod.State == PodMissing:
		return v1alpha1.FailoverPodDeleted
	}
	return v1alpha1.FailoverPrimaryStopping
}

// diskRest is how long the primary stays after it has moved away from a failing disk.
// Otherwise disks that fail now and then would make it move back and forth.
const diskRest = 10 * time.Minute

// mayLeaveDisk reports whether a failing disk is a reason to move once more. One that is down is left at any time for
// a disk that has worked well for a minute. A file system that has shut down never recovers, so a slow disk is better too.
func (el election) mayLeaveDisk() bool {
	last := el.status.LastFailover
	rested := last == nil || last.Reason != v1alpha1.FailoverStorageFailed || el.now.Sub(last.CompletedAt.Time) >= diskRest
	target, found := el.obs.Member(el.bestTarget())
	hasRefuge := found && target.View.Status.DiskVerdict() == instance.DiskWorking
	st := el.primary.View.Status
	return el.facts.automatic() && (rested || st.DiskIsShutDown() || (diskIsDown(st) && hasRefuge))
}

// bestTarget is the replica that lacks the least data. Replicas that cannot write to
// their disks come after the others, then those with other data than the primary's, those that will have to leave their nodes as well, so
// that the primary does not move again in a moment, then one that has just failed as the primary, and last the one to which a handover
// has just failed. A replica that has to catch up first comes after all that need not.
func (el election) bestTarget() string {
	return el.bestTargetOf(func(Member) bool { return true })
}

// bestTargetOf is bestTarget among some of the replicas.
func (el election) bestTargetOf(isFit func(Member) bool) string {
	failed := ""
	if f := el.obs.Handover; f != nil && instance.CodeOf(f.Err) != instance.CodeCatchingUp {
		failed = f.Target
	}
	var best Member
	for _, m := range el.obs.Members {
		if !el.facts.canCatchUp(m) || !m.Wanted || !isFit(m) {
			continue
		}
		if best.Name == "" || best.Name == failed || (m.Name != failed && el.betterTarget(m, best)) {
			best = m
		}
	}
	return best.Name
}

func (el election) betterTarget(a, b Member) bool {
	if works := a.View.Status.DiskError == ""; works != (b.View.Status.DiskError == "") {
		return works
	}
	if near := el.facts.canTakeOver(a); near != el.facts.canTakeOver(b) {
		return near
	}
	if changes := changesServedData(el.status.Consistency, a); changes != changesServedData(el.status.Consistency, b) {
		return !changes
	}
	if a.Pod.NodeCordoned != b.Pod.NodeCordoned {
		return !a.Pod.NodeCordoned
	}
	if paced := el.facts.catchingUp(); paced == a.Name || paced == b.Name {
		return paced == a.Name // the pacing would begin anew with each change of the target
	}
	rd := redundancyOf(el.facts)
	if rd.isCrowded(a) != rd.isCrowded(b) {
		return !rd.isCrowded(a)
	}
	if slow := a.View.Status.DiskVerdict() == instance.DiskSlow; slow != (b.View.Status.DiskVerdict() == instance.DiskSlow) {
		return !slow
	}
	// A suspicion is not worth a catch-up, during which a primary without a disk accepts no write.
	bothKeepUp := rd.keepsUp(a) && rd.keepsUp(b)
	if failed := el.failedAsPrimary(a); bothKeepUp && failed != el.failedAsPrimary(b) {
		return !failed
	}
	return *a.View.Status.Offset > *b.View.Status.Offset
}

// failedAsPrimary reports whether the role has recently been taken from an instance for a fault that need not show in a replica: a
// disk that fails now and then, or a network that lets no replica reach the instance.
func (el election) failedAsPrimary(m Member) bool {
	last := el.status.LastFailover
	if last == nil || last.From != m.Name || el.now.Sub(last.CompletedAt.Time) >= diskRest {
		return false
	}
	return last.Reason == v1alpha1.FailoverStorageFailed || last.Reason == v1alpha1.FailoverPrimaryBlocked
}

const (
	// diskProof is how long a primary without a disk waits for its only successor to sync. A disk that hangs has that verdict by then.
	diskProof = 6 * time.Second
	// errorsShow is how long a replica may take to report that its disk fails. It finds out at its next sync, within a second.
	errorsShow = 2 * time.Second
)

// targetWithDisk is the best target if its disk is not known to fail; empty otherwise.
//
// The primary cannot take its role back, and feeds nobody once it has handed over. If the target's disk turned out to hang, the
// last writes would be on no instance that can lead. So the target must have synced them, unless another replica has them too.
// But an outage of the storage fails all disks together, so that replica counts only once it has had the time to report an error.
func (el election) targetWithDisk() string {
	m, ok := el.obs.Member(el.bestTargetOf(func(m Member) bool { return m.View.Status.DiskError == "" }))
	if !ok {
		return ""
	}
	v, log := el.primary.View, m.View.Status.Log
	// A replica also reports no AOF while it begins a new one, as after a full resync. That is no evidence of a working disk.
	hasSynced := !desired.KeepsAOF(el.cluster) || (log != nil && log.SyncedOffset >= *v.Status.LastWriteOffset())
	mayFailToo := v.Status.DiskVerdict() == instance.DiskFailed && el.now.Sub(v.RefusesSince) < errorsShow
	hasFallback := !mayFailToo && slices.ContainsFunc(el.facts.soundReplicas(), func(other Member) bool {
		return other.Name != m.Name && el.facts.canTakeOver(other) && holdsWritesOf(other.View.Status, v.Status)
	})
	if !hasSynced && !hasFallback && el.now.Sub(v.RefusesSince) < diskProof {
		return ""
	}
	return m.Name
}

// catchUp is how many bytes a target may be behind when the primary pauses for it:
// a fraction of what a slow network carries in the 500 ms that a handover may
// take.
const catchUp = 4 << 20

// handover asks the primary to hand over, unless that has just failed. Writes may have
// waited for that attempt, and must not wait again at once, even for another target.
// If the target had disconnected, they did not wait.
func (el election) handover(m PlannedMove) Step {
	if f := el.obs.Handover; f != nil {
		code, rest := instance.CodeOf(f.Err), handoverRetry
		if code == instance.CodeCatchingUp {
			rest = catchUpRetry
		}
		if el.now.Sub(f.At) < rest && (f.Target == m.Target || code != instance.CodeUnknownTarget) {
			return Step{Kind: StepNone, Why: WhyActing, Until: f.At.Add(rest)}
		}
	}
	return Step{Kind: StepHandover, Epoch: el.epoch, Reason: m.Reason, Target: m.Target, Since: m.Since}
}

// cutover is the next step of a cutover; ok is false when there is none to take now.
func (el election) cutover() (step Step, ok bool) {
	mode := el.source.cutoverMode()
	if mode == "" || (el.facts.movesIn() && mode != instance.CutoverLeave && el.source.cutoverObstacle(mode) != noObstacle) {
		return Step{}, false
	}
	if f := el.obs.Cutover; f != nil && el.now.Sub(f.At) < handoverRetry {
		return Step{Kind: StepNone, Why: WhyActing, Until: f.At.Add(handoverRetry)}, true
	}
	return Step{Kind: StepCutover, Epoch: el.epoch, Mode: mode, Since: el.now}, true
}

// onlyPrimaryOutdated reports whether the rolling update has reached the primary.
func (el election) onlyPrimaryOutdated() bool {
	for _, m := range el.obs.Members {
		if m.Wanted && m.Name != el.status.Primary && (m.Pod.Outdated || m.Volume.Outdated || m.Pod.Deleting || !el.facts.ready(m)) {
			return false
		}
	}
	return !el.facts.singleInstance()
}
