package decide

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
	"github.com/lockstep-db/lockstep/controllers/decide/lifecycle"
	"github.com/lockstep-db/lockstep/controllers/decide/stall"
)

// verdict says whether waiting can still help with the cluster's problems. Package stall has the rule, and classifies the reasons.
func (rp report) verdict(d Decision, problems []Problem) stall.Verdict {
	var all []stall.Problem
	for _, found := range rp.mostUrgentFirst(d, problems) {
		problem := stall.New(found.Reason, found.Message)
		if found.Reason == v1alpha1.ReasonFailoverRefused && d.Step.Why != WhyDiverged &&
			slices.ContainsFunc(rp.obs.Members, rp.isStarting) {
			problem.Outlook = stall.MayPass // the instance that starts may be the missing voter, or have the missing writes
		}
		all = append(all, problem)
	}
	return stall.Judge(all, rp.status.Problems, rp.cluster.Generation, rp.now)
}

// stalledCondition returns the condition Stalled, which is True when a person has to act.
func stalledCondition(v stall.Verdict) metav1.Condition {
	return condition(v1alpha1.ConditionStalled, v.Stalled, v.Reason, "%s", v.Explanation())
}

// mostUrgentFirst lists everything that is wrong: a missing primary,
// then problems met while acting, then instances that do not start. Instances that have
// never started come before instances that crash, because a mistake in the pod explains more.
func (rp report) mostUrgentFirst(d Decision, problems []Problem) []Problem {
	var all, crashing, unschedulable []Problem
	switch {
	case rp.refusesFailover(d.Step):
		all = append(all, Problem{v1alpha1.ReasonFailoverRefused, d.Step.Message})
	case d.Step.Why == WhyHoldsData:
		all = append(all, Problem{v1alpha1.ReasonHoldsData, d.Step.Message})
	}
	all = slices.Concat(all, rp.restoreProblems(d.Step), rp.strayShard(), rp.lifecycleProblems(d.Step), rp.originProblems(),
		rp.dataQuestions(d))
	if why := rp.specMistake(); why != "" {
		all = append(all, Problem{v1alpha1.ReasonSpecInvalid, why})
	}
	all = slices.Concat(all, rp.obs.Size.problems(), problems)
	for _, kept := range rp.outsideDataInWords() {
		all = append(all, Problem{v1alpha1.ReasonHoldsData, kept})
	}
	for _, deleted := range rp.deletedClaims() {
		all = append(all, Problem{v1alpha1.ReasonVolumesDeleted, deleted})
	}
	all = append(all, rp.diskProblems()...)
	if rp.memoryFull() && !rp.obs.Size.Growing {
		all = append(all, Problem{v1alpha1.ReasonMemoryFull, rp.memoryFullMessage()})
	}
	for _, m := range rp.obs.Members {
		switch failed := (Problem{v1alpha1.ReasonPodsCanNotStart, m.Name + ": " + m.Pod.Trouble}); {
		case !rp.upkeep.hasToRun(m), rp.facts.needsRemount(m):
		case m.Pod.Kept:
			_, message := rp.stateOf(m, d)
			all = append(all, Problem{v1alpha1.ReasonPodsCanNotStart, m.Name + ": " + message})
		case rp.facts.failing(m) && m.Pod.CrashLoops:
			crashing = append(crashing, failed)
		case rp.facts.failing(m):
			all = append(all, failed)
		case m.View.Status == nil && m.Pod.State == PodRunning && rp.unanswered(m):
			_, message := rp.stateOf(m, d)
			all = append(all, Problem{v1alpha1.ReasonPortClosed, message})
		case m.Pod.Unschedulable != "":
			unschedulable = append(unschedulable, Problem{v1alpha1.ReasonPodsUnschedulable, m.Name + ": " + m.Pod.Unschedulable})
		}
	}
	all = slices.Concat(all, crashing, unschedulable)
	if why := rp.volumeBelowMemory(); why != "" && !rp.obs.Size.VolumesGrow {
		all = append(all, Problem{v1alpha1.ReasonVolumesTooSmall, why})
	}
	return all
}

// memoryFull reports whether the primary refuses writes only because the data has reached maxmemory.
func (rp report) memoryFull() bool {
	st := rp.primary.View.Status
	mayWrite := rp.facts.primaryActs() && st.Writes == instance.WritesAllowed
	return mayWrite && st.Refusal != nil && st.Refusal.Reason == instance.RefusesMemory
}

// memoryFullMessage says that the primary is at maxmemory, and names the setting that gives this cluster more memory.
func (rp report) memoryFullMessage() string {
	remedy := "raise spec.resources.limits.memory"
	if _, stated := rp.cluster.Spec.Config["maxmemory"]; stated {
		remedy = "raise maxmemory in spec.config"
	}
	if rp.cluster.Spec.Autoscaling != nil {
		remedy = "do what the condition CanGrow says"
	}
	if rp.cluster.ShardSet() != "" {
		remedy += " in the set's template, add shards"
	}
	message := fmt.Sprintf("%s refuses writes, because %s; %s, delete keys, or choose a maxmemory-policy that evicts",
		rp.status.Primary, rp.primary.View.Status.Refusal.Message, remedy)
	if cause := rp.obs.Size.CannotGrow; cause != "" {
		message += "; CanGrow says: " + cause
	}
	return message
}

// refusesFailover reports whether a step waits for something that may never come. Waits that pass by themselves do not count: the only
// instance is starting, the election is still fencing the instances, or pods are starting for a restore.
func (rp report) refusesFailover(step Step) bool {
	switch step.Why {
	case WhyNoCandidate, WhyNoMajority:
		return !rp.onlyInstanceStarts() && !rp.fenceUnderWay() && !rp.startsForRestore()
	case WhyWouldLose:
		return !rp.onlyInstanceStarts() && !rp.fenceUnderWay()
	case WhyDisabled, WhyDiverged:
		return !rp.onlyInstanceStarts()
	default:
		return false
	}
}

// fenceUnderWay reports whether an election has just begun, and a reachable instance has not confirmed the new epoch yet. A lack
// of candidates is normal at that stage.
func (rp report) fenceUnderWay() bool {
	f := rp.status.Failover
	return f.Electing() && rp.now.Sub(f.StartedAt.Time).Abs() < restartGrace && slices.ContainsFunc(rp.obs.Members, func(m Member) bool {
		return rp.facts.isUp(m) && !rp.source.isOutsider(m) && !Obeys(m.View.Status, rp.epoch)
	})
}

// onlyInstanceStarts reports whether a cluster of one lacks its primary because the pod is being replaced or the
// server is starting. Nobody expects a failover then, and a pod that cannot start is reported as a problem of its own.
func (rp report) onlyInstanceStarts() bool {
	return len(rp.obs.Members) == 1 && rp.isStarting(rp.obs.Members[0])
}

// startsForRestore reports whether a cluster that restores itself only waits for its new pods: no instance that is up
// has data, and the others are starting. Nobody has to act then, and Helm and Flux would roll back on Stalled.
func (rp report) startsForRestore() bool {
	starting := false
	for _, m := range rp.obs.Members {
		switch {
		case rp.facts.isUp(m) && !hasContent(m.View.Status):
		case !rp.facts.isUp(m) && rp.isStarting(m):
			starting = true
		default:
			return false
		}
	}
	return starting && rp.source.healsFromArchive()
}

// isStarting reports whether an instance's pod is being replaced, or the instance's server is starting or loading.
func (rp report) isStarting(m Member) bool {
	if rp.upkeep.deniedAPod(m) {
		return false
	}
	hasExited := m.View.Severed && m.View.Closed // the kubelet reports that only later
	notRunning := m.Pod.State != PodRunning || m.Pod.Deleting || rp.facts.failing(m) || hasExited
	newAndNotUp := !m.Pod.Ready && rp.now.Sub(m.Pod.CreatedAt) < stall.Patience && !rp.facts.isUp(m)
	loading := m.heard() && m.View.Status.Loading != nil
	return !m.Pod.NodeLost && (notRunning || newAndNotUp || loading)
}

// replicasConsistent returns the condition ReplicasConsistent from package consistency, with a message of bounded length.
func (rp report) replicasConsistent(d Decision) metav1.Condition {
	c := consistency.Condition(rp.facts.forChecks(d.Step), rp.now)
	c.Message = Shorten(c.Message, longestMessage)
	return c
}

// dataQuestions returns the problem with the instances' data that only a person can solve, if there is such a problem: a dispute about
// which data is right, or a full resync that is blocked. The answers that the message offers are mostly switchovers and resyncs, which
// the operator carries out only under an acting primary.
func (rp report) dataQuestions(d Decision) []Problem {
	reason, message := consistency.Question(rp.facts.forChecks(d.Step), rp.now)
	if reason == "" || !rp.facts.primaryActs() {
		return nil // without a primary, none of the answers can be given
	}
	return []Problem{{Reason: reason, Message: message}}
}

// lifecycleProblems are the waits that only a change of the spec can end.
func (rp report) lifecycleProblems(step Step) (all []Problem) {
	if rp.life.StopsAll() {
		if rp.life.Paused && rp.life.Stage == lifecycle.Hibernating {
			return []Problem{{v1alpha1.ReasonPaused, "the hibernation has stopped the primary, and cannot stop the other pods: set spec.paused to false"}}
		}
		return nil
	}
	for _, m := range rp.obs.Members {
		if rp.upkeep.deniedAPod(m) && rp.waitsFor(m, step) {
			all = append(all, Problem{v1alpha1.ReasonInstanceStopped, fmt.Sprintf(
				"the cluster is waiting for %s, but may not start its pod: %s", m.Name, rp.life.Remedy(m.Name))})
		}
	}
	if last, _ := rp.obs.Member(rp.facts.oldPrimary().Name); rp.life.Stage == lifecycle.Waking && (len(all) > 0 || last.Pod.NodeLost) {
		all = append(all, Problem{v1alpha1.ReasonWaking, waitWaking{}.explain(rp.words)})
	}
	return all
}

// waitsFor reports whether the return of an instance would help a cluster that takes no writes.
func (rp report) waitsFor(m Member, step Step) bool {
	switch {
	case rp.life.Stage == lifecycle.Waking:
		return m.Name == rp.facts.oldPrimary().Name
	case step.Why == WhyRestoring:
		return rp.source.isRestoreTarget(m)
	case step.Why == WhyBootstrap:
		return !knownEmpty(m) || !slices.ContainsFunc(rp.obs.Members, func(o Member) bool { return !rp.upkeep.deniedAPod(o) })
	case rp.facts.primaryActs() && rp.primary.View.Status.Sync != nil:
		replicas := 0
		for _, o := range rp.obs.Members {
			replicas += oneIf(o.Voter && o.Name != rp.status.Primary && !rp.upkeep.deniedAPod(o))
		}
		return m.Voter && replicas < rp.primary.View.Status.Sync.Replicas
	}
	return rp.refusesFailover(step)
}

// unknownFenced is a name in spec.fencedInstances that no instance has; empty when all names are known.
func (rp report) unknownFenced() string {
	for _, name := range rp.cluster.Spec.FencedInstances {
		if _, known := rp.obs.Member(name); !known {
			return name
		}
	}
	return ""
}
