package decide

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/stall"
)

// verdict says whether waiting can still help with the cluster's problems. Package stall has the rule, and classifies the reasons.
func (s situation) verdict(d Decision, problems []Problem) stall.Verdict {
	var all []stall.Problem
	for _, found := range s.mostUrgentFirst(d, problems) {
		problem := stall.New(found.Reason, found.Message)
		if found.Reason == v1alpha1.ReasonFailoverRefused && d.Step.Why != WhyDiverged && slices.ContainsFunc(s.obs.Members, s.isStarting) {
			problem.Outlook = stall.MayPass // the instance that starts may be the missing voter, or have the missing writes
		}
		all = append(all, problem)
	}
	return stall.Judge(all, s.status.Problems, s.cluster.Generation, s.now)
}

func stalledCondition(v stall.Verdict) metav1.Condition {
	return condition(v1alpha1.ConditionStalled, v.Stalled, v.Reason, "%s", v.Explanation())
}

// mostUrgentFirst lists everything that is wrong: a missing primary,
// then problems met while acting, then instances that do not start. Those that have
// never started come before those that crash, because a wrong pod explains more.
func (s situation) mostUrgentFirst(d Decision, problems []Problem) []Problem {
	var all, crashing, homeless []Problem
	switch {
	case s.refusesFailover(d.Step):
		all = append(all, Problem{v1alpha1.ReasonFailoverRefused, d.Step.Message})
	case d.Step.Why == WhyHoldsData:
		all = append(all, Problem{v1alpha1.ReasonHoldsData, d.Step.Message})
	}
	all = slices.Concat(all, s.restoreProblems(d.Step), s.strayShard(), s.lifecycleProblems(d.Step), s.originProblems(), s.dataQuestions(d))
	if why := s.specMistake(); why != "" {
		all = append(all, Problem{v1alpha1.ReasonSpecInvalid, why})
	}
	all = slices.Concat(all, s.obs.Size.problems(), problems)
	for _, kept := range s.unwiped() {
		all = append(all, Problem{v1alpha1.ReasonHoldsData, kept})
	}
	for _, deleted := range s.deletedClaims() {
		all = append(all, Problem{v1alpha1.ReasonVolumesDeleted, deleted})
	}
	for _, failing := range s.failingDisks() {
		all = append(all, Problem{v1alpha1.ReasonVolumesFailing, failing})
	}
	if s.memoryFull() && !s.obs.Size.Growing {
		all = append(all, Problem{v1alpha1.ReasonMemoryFull, s.memoryFullMessage()})
	}
	for _, m := range s.obs.Members {
		switch failed := (Problem{v1alpha1.ReasonPodsCanNotStart, m.Name + ": " + m.Pod.Trouble}); {
		case !s.hasToRun(m):
		case m.Pod.Kept:
			_, message := s.stateOf(m, d)
			all = append(all, Problem{v1alpha1.ReasonPodsCanNotStart, m.Name + ": " + message})
		case s.failing(m) && m.Pod.CrashLoops:
			crashing = append(crashing, failed)
		case s.failing(m):
			all = append(all, failed)
		case m.View.Status == nil && m.Pod.State == PodRunning && s.unanswered(m):
			_, message := s.stateOf(m, d)
			all = append(all, Problem{v1alpha1.ReasonPortClosed, message})
		case m.Pod.Unschedulable != "":
			homeless = append(homeless, Problem{v1alpha1.ReasonPodsUnschedulable, m.Name + ": " + m.Pod.Unschedulable})
		}
	}
	all = slices.Concat(all, crashing, homeless)
	if why := s.volumeBelowMemory(); why != "" && !s.obs.Size.VolumesGrow {
		all = append(all, Problem{v1alpha1.ReasonVolumesTooSmall, why})
	}
	return all
}

// memoryFull reports whether the primary refuses writes that its role allows, because it has reached maxmemory.
func (s situation) memoryFull() bool {
	st := s.primary.View.Status
	return s.acting() && st.Writes == instance.WritesAllowed && st.Refusal != nil && st.Refusal.Reason == instance.RefusesMemory
}

func (s situation) memoryFullMessage() string {
	remedy := "raise spec.resources.limits.memory"
	if _, stated := s.cluster.Spec.Config["maxmemory"]; stated {
		remedy = "raise maxmemory in spec.config"
	}
	if s.cluster.Spec.Autoscaling != nil {
		remedy = "do what the condition CanGrow says"
	}
	if s.cluster.ShardSet() != "" {
		remedy += " in the set's template, add shards"
	}
	return fmt.Sprintf("%s refuses writes, because %s; %s, delete keys, or choose a maxmemory-policy that evicts",
		s.status.Primary, s.primary.View.Status.Refusal.Message, remedy)
}

// refusesFailover reports whether a step waits for something that may never come.
func (s situation) refusesFailover(step Step) bool {
	switch step.Why {
	case WhyNoCandidate, WhyNoMajority:
		return !s.onlyInstanceStarts() && !s.fenceUnderWay() && !s.startsForRestore()
	case WhyWouldLose:
		return !s.onlyInstanceStarts() && !s.fenceUnderWay()
	case WhyDisabled, WhyDiverged:
		return !s.onlyInstanceStarts()
	default:
		return false
	}
}

// fenceUnderWay reports whether a young election has yet to get the answer of an instance that is in touch.
func (s situation) fenceUnderWay() bool {
	f := s.status.Failover
	return f.Electing() && s.now.Sub(f.StartedAt.Time).Abs() < restartGrace && slices.ContainsFunc(s.obs.Members, func(m Member) bool {
		return s.up(m) && !s.keptOut(m) && !Obeys(m.View.Status, s.epoch)
	})
}

// onlyInstanceStarts reports whether a cluster of one lacks its primary because the pod is being replaced or its
// server started. Nobody expects a failover then, and what keeps the pod from starting is reported by itself.
func (s situation) onlyInstanceStarts() bool {
	return len(s.obs.Members) == 1 && s.isStarting(s.obs.Members[0])
}

// startsForRestore reports whether a cluster that restores itself only waits for its new pods: no instance that is up
// has data, and the others are starting. Nobody has to act then, and Helm and Flux would roll back on Stalled.
func (s situation) startsForRestore() bool {
	starting := false
	for _, m := range s.obs.Members {
		switch {
		case s.up(m) && !hasContent(m.View.Status):
		case !s.up(m) && s.isStarting(m):
			starting = true
		default:
			return false
		}
	}
	return starting && s.heals()
}

// isStarting reports whether an instance's pod is being replaced, or its server started.
func (s situation) isStarting(m Member) bool {
	if s.keptAway(m) {
		return false
	}
	starting := m.Pod.State != PodRunning || m.Pod.Deleting || s.failing(m) ||
		(!m.Pod.Ready && s.now.Sub(m.Pod.CreatedAt) < stall.Patience && !s.up(m))
	return !m.Pod.NodeLost && (starting || m.View.Heard(s.now, s.silence) && m.View.Status.Loading != nil)
}
