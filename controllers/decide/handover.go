package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A planned move: a healthy primary hands over because it is about to end, because a
// user asks for it, or because its pod or its disk has to be replaced.

const (
	// handoverRetry is how long a failed handover rests.
	handoverRetry = time.Second
	// handoverAttempts is how many times a handover may fail before the operator drops
	// a switchover that the user asked for.
	handoverAttempts = 5
)

// plannedMove decides whether a healthy primary should move.
func (s situation) plannedMove() (PlannedMove, bool) {
	move := func(target string, reason v1alpha1.FailoverReason) PlannedMove {
		return PlannedMove{Epoch: s.epoch, Target: target, Reason: reason, Since: s.now}
	}
	switch pod := s.primary.Pod; {
	case leaving(s.primary):
		return move(s.bestTarget(), whyLeaving(pod)), true
	case s.switchoverTarget() != "" && s.switchoverTarget() != s.status.Primary:
		m, _ := s.obs.Member(s.switchoverTarget())
		switch {
		case m.Wanted && s.canTakeOver(m):
			return move(m.Name, v1alpha1.FailoverSwitchover), true
		case s.diskFails() && s.mayLeaveDisk(): // writes cannot wait for the one that was named
			return move(s.targetWithDisk(), v1alpha1.FailoverStorageFailed), true
		}
		return move("", v1alpha1.FailoverSwitchover), true
	case s.stopped(s.primary):
		return move(s.bestTarget(), v1alpha1.FailoverInstanceFenced), true
	case !s.primary.Wanted && !s.disputed():
		return move(s.bestTarget(), v1alpha1.FailoverScaleDown), true
	case s.updateMovesPrimary():
		return move(s.bestTarget(), v1alpha1.FailoverRollingUpdate), true
	case s.diskFails() && s.mayLeaveDisk():
		return move(s.targetWithDisk(), v1alpha1.FailoverStorageFailed), true
	}
	return move("", v1alpha1.FailoverSwitchover), false
}

// updateMovesPrimary reports whether a rolling update has reached the primary, and nothing holds it up.
func (s situation) updateMovesPrimary() bool {
	outdated := s.primary.Pod.Outdated || s.primary.Volume.Outdated
	return outdated && s.onlyPrimaryOutdated() && len(s.mistakesInTheWay()) == 0 && !s.addressMayBeCached() && !s.disputed()
}

// dnsTTL is how long CoreDNS, as kubeadm configures it, may answer with a pod's former address.
const dnsTTL = 30 * time.Second

// addressMayBeCached reports whether Sentinel's clients, which dial the primary by its pod's name, could still get the
// address that a replica had before it was replaced.
func (s situation) addressMayBeCached() bool {
	sentinel := s.cluster.Spec.Services.Sentinel
	return sentinel != nil && sentinel.PrimaryHost == "" && slices.ContainsFunc(s.obs.Members, func(m Member) bool {
		return m.Wanted && m.Name != s.status.Primary && s.now.Sub(m.View.TryingSince) < dnsTTL
	})
}

// leaving reports whether an instance is about to end. Its server often says so before
// the API server does: the kubelet and the operator learn of a deletion at the same time.
func leaving(m Member) bool {
	return m.Pod.Deleting || m.View.Status != nil && m.View.Status.Stopping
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

// diskFails reports whether the primary refuses writes because of its disk.
func (s situation) diskFails() bool {
	st := s.primary.View.Status
	return st.Refusal != nil && st.Refusal.Reason == instance.RefusesDisk
}

// diskRest is how long the primary stays after it has moved away from a failing disk.
// Otherwise disks that fail now and then would make it move back and forth.
const diskRest = 10 * time.Minute

// mayLeaveDisk reports whether a failing disk is a reason to move once more.
func (s situation) mayLeaveDisk() bool {
	last := s.status.LastFailover
	return s.automatic() && (last == nil || last.Reason != v1alpha1.FailoverStorageFailed || s.now.Sub(last.CompletedAt.Time) >= diskRest)
}

// bestTarget is the replica that lacks the least data. Replicas that cannot write to
// their disks come after the others, then those with other data than the primary's, those that will have to leave their nodes as well, so
// that the primary does not move again in a moment, and last the one to which a handover
// has just failed.
func (s situation) bestTarget() string {
	failed := ""
	if f := s.obs.Handover; f != nil {
		failed = f.Target
	}
	var best Member
	for _, m := range s.obs.Members {
		if !s.canTakeOver(m) || !m.Wanted {
			continue
		}
		if best.Name == "" || best.Name == failed || (m.Name != failed && s.better(m, best)) {
			best = m
		}
	}
	return best.Name
}

func (s situation) better(a, b Member) bool {
	if works := a.View.Status.DiskError == ""; works != (b.View.Status.DiskError == "") {
		return works
	}
	if changes := changesServedData(s.status.Consistency, a); changes != changesServedData(s.status.Consistency, b) {
		return !changes
	}
	if a.Pod.NodeCordoned != b.Pod.NodeCordoned {
		return !a.Pod.NodeCordoned
	}
	return *a.View.Status.Offset > *b.View.Status.Offset
}

// targetWithDisk is the best target if its disk is not known to fail; empty otherwise.
func (s situation) targetWithDisk() string {
	m, ok := s.obs.Member(s.bestTarget())
	if !ok || m.View.Status.DiskError != "" {
		return ""
	}
	return m.Name
}

// catchUp is how many bytes a target may be behind when the primary pauses for it:
// a fraction of what a slow network carries in the 500 ms that a handover may
// take.
const catchUp = 4 << 20

// canTakeOver reports whether a handover to an instance can be expected to work.
func (s situation) canTakeOver(m Member) bool {
	lag := s.lagOf(m)
	return m.Name != s.status.Primary && !leaving(m) && !s.stopped(m) && !s.excluded(m) && s.linked(m) && lag != nil && *lag <= catchUp &&
		unfitForFloor(m.View.Status, s.cluster.SlotFloor()) == ""
}

// handover asks the primary to hand over, unless that has just failed. Writes may have
// waited for that attempt, and must not wait again at once, even for another target.
// If the target had disconnected, they did not wait.
func (s situation) handover(m PlannedMove) Step {
	if f := s.obs.Handover; f != nil && s.now.Sub(f.At) < handoverRetry &&
		(f.Target == m.Target || instance.CodeOf(f.Err) != instance.CodeUnknownTarget) {
		return Step{Kind: StepNone, Why: WhyActing, Until: f.At.Add(handoverRetry)}
	}
	return Step{Kind: StepHandover, Epoch: s.epoch, Reason: m.Reason, Target: m.Target, Since: m.Since}
}

func (s situation) switchoverTarget() string {
	return s.cluster.Annotations[v1alpha1.AnnotationSwitchover]
}

// answerSwitchover ends a switchover that is done, or impossible.
func (s situation) answerSwitchover() *Answer {
	name := s.switchoverTarget()
	if name == "" || !s.acting() || s.status.Failover != nil {
		return nil
	}
	m, known := s.obs.Member(name)
	switch f := s.obs.Handover; {
	case name == s.status.Primary:
		return &Answer{Done: true, Message: name + " is the primary"}
	case !known || !m.Wanted:
		return &Answer{Message: fmt.Sprintf("there is no instance %q; the instances are %v", name, s.wanted())}
	case s.excluded(m):
		return &Answer{Message: fmt.Sprintf("%s %s, and cannot become the primary before its repair; the condition ReplicasConsistent says more", name, standingInWords[standingExcluded])}
	case f != nil && f.Target == name && f.Reason == v1alpha1.FailoverSwitchover && f.Failures >= handoverAttempts:
		return &Answer{Message: fmt.Sprintf("%s could not hand over to %s in %d attempts: %v", s.status.Primary, name, f.Failures, f.Err)}
	}
	return nil
}

// switchoverWaits says what a switchover waits for; empty when nothing holds it up,
// or when it has been answered. A condition shows it, so it must not hold a number
// that keeps growing.
func (s situation) switchoverWaits() string {
	name := s.switchoverTarget()
	m, known := s.obs.Member(name)
	if !known || !m.Wanted || name == s.status.Primary || !s.acting() || s.status.Failover != nil || s.canTakeOver(m) {
		return ""
	}
	why := "is not ready"
	switch {
	case m.Pod.Deleting:
		why = "is being deleted"
	case s.ready(m) && unfitForFloor(m.View.Status, s.cluster.SlotFloor()) == StandingNoSlots:
		why = standingInWords[StandingNoSlots]
	case s.ready(m):
		why = "is too far behind"
	}
	return fmt.Sprintf("the switchover waits for %s, which %s; remove the annotation %s to cancel the switchover",
		name, why, v1alpha1.AnnotationSwitchover)
}
