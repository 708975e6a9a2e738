package pods

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// A container is in a crash loop from its second restart on, unless its last run was
// so long that the kubelet has forgotten the earlier ones.
const (
	loopRestarts = 2
	forgottenRun = 10 * time.Minute
)

// crashLoop is the kubelet's word for a container that ends again and again.
const crashLoop = "CrashLoopBackOff"

// trouble is why a container does not start or does not stay; empty when nothing is
// known to be wrong. "ContainerCreating" is no trouble.
func trouble(s corev1.ContainerStatus) string {
	w := s.State.Waiting
	switch {
	case crashLoops(s) && lastEnd(s) != nil:
		return crashLoop + ": " + endInWords(lastEnd(s))
	case w == nil || w.Reason == "ContainerCreating" || w.Reason == "PodInitializing":
		return ""
	case w.Message == "":
		return w.Reason
	}
	return w.Reason + ": " + w.Message
}

// preparation is how long a node may take until the volumes and the network of a pod are ready. A volume that comes
// from another node has to be detached there first, and Kubernetes waits six minutes for a node that is dead.
const preparation = 8 * time.Minute

// unprepared returns what is wrong with a pod that has waited for its volumes or its network for too long; empty when
// it has not. The reason is only in its events, which the operator does not read.
func unprepared(pod *corev1.Pod, now time.Time) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse && now.Sub(c.LastTransitionTime.Time) >= preparation {
			return fmt.Sprintf("its volumes or its network are not ready; the events of the pod say why: kubectl describe pod --namespace %s %s", pod.Namespace, pod.Name)
		}
	}
	return ""
}

// podEnd says how a pod has ended for good: in the kubelet's words, such as those about a node without memory, or in
// the server's last ones.
func podEnd(pod *corev1.Pod) string {
	switch {
	case pod.Status.Reason != "" && pod.Status.Message != "":
		return scope.Shortened(pod.Status.Reason + ": " + pod.Status.Message)
	case pod.Status.Reason != "":
		return pod.Status.Reason
	}
	for _, s := range ServerStatuses(pod) {
		if end := lastEnd(s); end != nil {
			return endInWords(end)
		}
	}
	return "Kubernetes reports no reason"
}

// rejectedWithin is how soon a pod ends that its node does not take. The scheduler does not know what the kubelet looks
// at, such as the layout of the processors, or that the machine is shutting down. It would choose the same node again
// at once, and pods would come and go several times a second.
const rejectedWithin = 10 * time.Second

// rejected reports whether a pod that has ended was made a moment ago. If the operator's clock is behind, that is not
// known, and assumed not to be so.
func rejected(ended *corev1.Pod, now time.Time) bool {
	age := now.Sub(ended.CreationTimestamp.Time)
	return age >= 0 && age < rejectedWithin
}

// cleanUp is how long the owner of a finalizer may take. Most take theirs off within a second, which is no problem to report.
const cleanUp = 30 * time.Second

// kept reports whether finalizers keep a pod that has ended and was deleted. Its successor needs its name.
func kept(ended *corev1.Pod, now time.Time) bool {
	return ended.DeletionTimestamp != nil && len(ended.Finalizers) > 0 && now.Sub(ended.DeletionTimestamp.Time) >= cleanUp
}

// crashLoops reports whether a container ends again and again. The kubelet says so only
// between two attempts. One that runs, or has just ended, will most likely end again.
func crashLoops(s corev1.ContainerStatus) bool {
	if w := s.State.Waiting; w != nil {
		return w.Reason == crashLoop
	}
	end := lastEnd(s)
	return !s.Ready && s.RestartCount >= loopRestarts && end != nil && end.ExitCode != 0 &&
		end.FinishedAt.Sub(end.StartedAt.Time) < forgottenRun
}

// longBackOff is the number of restarts after which the kubelet waits for more than a
// minute: it waits for 0, 10, 20, 40 and 80 seconds, and so on up to 5 minutes.
const longBackOff = 4

// backedOff reports whether the kubelet makes a server wait for long that might well run
// if started now. A server that ended by itself, with code 1, has said why it cannot
// run, and would end the same way again.
func backedOff(s corev1.ContainerStatus) bool {
	w, end := s.State.Waiting, lastEnd(s)
	return w != nil && w.Reason == crashLoop && s.RestartCount >= longBackOff && end != nil && end.ExitCode != 1
}

// backsOff reports whether a server that might well run is down, after a crash that was not its first. The kubelet names its
// back-off only at its next look at the pod, which can take as long as the back-off itself.
func backsOff(s corev1.ContainerStatus) bool {
	end := lastEnd(s)
	return s.State.Running == nil && s.RestartCount > 0 && end != nil && end.ExitCode != 1
}

// lastEnd is how the container ended last; nil when it never has.
func lastEnd(s corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if s.State.Terminated != nil {
		return s.State.Terminated
	}
	return s.LastTerminationState.Terminated
}

// endInWords says how a container ended: the kubelet's reason, and the server's last
// words. The kubelet's own message about a crash loop has neither.
func endInWords(t *corev1.ContainerStateTerminated) string {
	if result, err := control.ParseResult(t.Message); err == nil {
		return "the recovery failed: " + result.Message
	}
	how := fmt.Sprintf("the server exited with code %d", t.ExitCode)
	if t.Reason != "" && t.Reason != "Error" && t.Reason != "Completed" {
		how += " (" + t.Reason + ")"
	}
	if t.Reason == "OOMKilled" { // its last line is about something else
		return how + ": raise spec.resources.limits.memory"
	}
	const killed = 128 + 9 // a server that gets SIGKILL has no last words, so its last line is about something else too
	if word := lastWord(t.Message); word != "" && t.ExitCode != killed {
		how += ": " + word
	}
	return how
}

// restoreResult is the report of a restore that has ended, or a substitute if it has left none.
func restoreResult(t *corev1.ContainerStateTerminated) *control.Result {
	result, err := control.ParseResult(t.Message)
	switch {
	case err == nil:
	case t.ExitCode == 0:
		result = control.Result{Outcome: control.Restored, Message: "the restore exited without a report"}
	default:
		result = control.Result{Outcome: control.Failed, Message: fmt.Sprintf("exit code %d (%s): %s", t.ExitCode, t.Reason, lastWord(t.Message))}
	}
	return &result
}

// logPrefix matches the beginning of a log line: process, role, time and level. The
// time would make the same reason look like a new one.
var logPrefix = regexp.MustCompile(`^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ [-.*#] `)

// lastWord finds the reason in the end of a server's output: the last line, with
// the line of the configuration that it is about, or the beginning of a panic.
func lastWord(output string) string {
	var lines []string
	for line := range strings.Lines(output) {
		line = logPrefix.ReplaceAllString(strings.TrimSpace(line), "")
		if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			return scope.Shortened(line) // what follows is the stack
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return ""
	}
	word := lines[len(lines)-1]
	if len(lines) > 1 {
		if quoted, ok := strings.CutPrefix(lines[len(lines)-2], ">>> "); ok {
			word = quoted + ": " + word
		}
	}
	return scope.Shortened(word)
}
