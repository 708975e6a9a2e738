package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// A stopped instance has no pod. It stays a voter, so every rule about majorities treats it as a lost one.

// stopped reports whether the spec asks for an instance to have no pod for now.
func (s situation) stopped(m Member) bool {
	return s.cluster.Spec.Hibernated || slices.Contains(s.cluster.Spec.FencedInstances, m.Name)
}

// Hibernated is what to store as status.hibernated.
func Hibernated(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) bool {
	return newSituation(c, obs, now).hibernated()
}

// hibernated lasts until the last primary is back, or a person names another: a replica may have been behind,
// and may get its node minutes earlier.
func (s situation) hibernated() bool {
	if spec := s.cluster.Spec; spec.Hibernated && !spec.Paused {
		return true
	}
	last, known := s.obs.Member(s.old().Name)
	return s.status.Hibernated && known && (!s.up(last) || leaving(last)) && s.switchoverTarget() == ""
}

func (s situation) awaitWake() Step {
	step := Step{Kind: StepWait, Why: WhyHibernated, Message: "spec.hibernated is true"}
	if !s.cluster.Spec.Hibernated {
		step.Message = fmt.Sprintf("the cluster wakes, and waits for its last primary %s; to go on without it, annotate the cluster with %s=INSTANCE",
			s.old().Name, v1alpha1.AnnotationSwitchover)
	}
	return step
}

// nextToStop is the next pod to delete for a fence or a hibernation; nil when there is none for now.
func (s situation) nextToStop() *PodDeletion {
	for _, m := range s.obs.Members {
		if s.stopped(m) && m.Pod.UID != "" && !m.Pod.Deleting && !s.dataGoesWithPod(m) && s.turnToStop(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteStopped}
		}
	}
	return nil
}

// dataGoesWithPod reports whether an instance may hold the last copy, on a volume that does not outlive its pod.
func (s situation) dataGoesWithPod(m Member) bool {
	return (m.Claim == ClaimEphemeral || m.Claim == ClaimDeleted) && (m.Name == s.status.Primary || !s.acting() || s.primaryLeaves())
}

func (s situation) turnToStop(m Member) bool {
	if s.cluster.Spec.Hibernated {
		// The primary goes first, so that the replicas get its last writes.
		return s.status.Hibernated && (m.Name == s.status.Primary || s.primary.Pod.State != PodRunning || lingers(s.primary))
	}
	// A fenced primary hands over first, if there is anybody to wait for.
	successor := func(other Member) bool { return other.Wanted && !s.stopped(other) }
	return m.Name != s.status.Primary && s.status.Failover == nil || !slices.ContainsFunc(s.obs.Members, successor)
}

// unknownFenced is a name in spec.fencedInstances that no instance has; empty when there is none.
func (s situation) unknownFenced() string {
	for _, name := range s.cluster.Spec.FencedInstances {
		if _, known := s.obs.Member(name); !known {
			return name
		}
	}
	return ""
}
