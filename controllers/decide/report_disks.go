package decide

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// diskProblems describes each instance that cannot write to its volume.
func (rp report) diskProblems() []Problem {
	var problems []Problem
	for _, m := range rp.obs.Members {
		st := m.View.Status
		switch {
		case rp.facts.needsRemount(m):
			problems = append(problems, Problem{v1alpha1.ReasonVolumesShutDown,
				"the file system of " + m.Name + " has shut down or is read-only; " + rp.remountInWords(m)})
		case !m.heard() || st.DiskError == "" || st.DiskVerdict() == instance.DiskSlow:
		case st.DiskVerdict() == instance.DiskHung:
			problems = append(problems, Problem{v1alpha1.ReasonVolumesHung, "the disk of " + m.Name + " hangs: " + st.DiskError})
		default:
			problems = append(problems, Problem{v1alpha1.ReasonVolumesFailing, m.Name + " cannot write to its volume: " + st.DiskError})
		}
	}
	return problems
}

// remountInWords says who gets an instance's volume mounted again.
func (rp report) remountInWords(m Member) string {
	switch {
	case !m.Claim.HasVolume():
		return "delete its pod once another instance has the data, which goes with the pod"
	case rp.life.Paused, m.heard() && !rp.facts.memoryIsSpare(m):
		return "unless another instance takes over, delete its pod: that mounts the volume again, and loses what only the memory has"
	}
	return "the operator replaces its pod as soon as writes can do without it, which mounts the volume again"
}

// disksCondition returns the condition StorageReady if a disk cannot be written. more is added to its message.
func (rp report) disksCondition(more ...string) (c metav1.Condition, failing bool) {
	problems := rp.diskProblems()
	if len(problems) == 0 {
		return c, false
	}
	var messages []string
	for _, p := range problems {
		messages = append(messages, p.Message)
	}
	return condition(v1alpha1.ConditionStorageReady, false, problems[0].Reason, "%s", strings.Join(append(messages, more...), "; ")), true
}

// unlessDisksAreSlow returns a true condition StorageReady as it is, or names the slow disks. The condition becomes false
// only if an instance has had to give up its AOF or a snapshot.
func (rp report) unlessDisksAreSlow(ready metav1.Condition) metav1.Condition {
	var slow []string
	keepUp := true
	for _, m := range rp.obs.Members {
		st := m.View.Status
		if !m.heard() || st.DiskVerdict() != instance.DiskSlow {
			continue
		}
		words := "the disk of " + m.Name + " is slow"
		if st.DiskError != "" {
			words, keepUp = words+" ("+st.DiskError+")", false
		}
		slow = append(slow, words)
	}
	if len(slow) == 0 {
		return ready
	}
	return condition(ready.Type, keepUp, v1alpha1.ReasonVolumesSlow,
		"%s: writes may wait, so give the volumes more throughput or IOPS", strings.Join(slow, "; "))
}

// diskInWords says what is wrong with an instance's disk; empty when nothing is. One
// that cannot store an epoch stays fenced.
func diskInWords(st *instance.Status) string {
	switch {
	case st.DiskError != "":
		return "the server cannot write to its volume: " + st.DiskError
	case st.DiskVerdict() == instance.DiskSlow:
		return "its disk is slow"
	}
	return ""
}
