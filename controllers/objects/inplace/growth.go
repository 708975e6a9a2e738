package inplace

import (
	"cmp"
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// GrowthPatience is how long a kubelet may take for a step of growth. It is shorter than for a change of the spec,
// because the data does not wait.
const GrowthPatience = 30 * time.Second

// withGrowth amends a change for a cluster that autoscales. Package growth asks for the memory itself.
func withGrowth(c *v1alpha1.LockstepCluster, pod *corev1.Pod, m decide.Member, change Change, now time.Time) Change {
	if !change.Replace && hasWrongSize(c, pod, m, now) {
		change = Change{Replace: true, ForSize: true}
	}
	switch resizes := change.Resize || change.Resizing; {
	case (resizes || change.ForSize) && desired.DeclaredConfig(pod) == "":
		// Autoscaling has just been turned on, so the server still has the maxmemory of its mounted file.
		first := configure(c, pod, m.View.Status)
		change.Config, change.Reconfiguring = first.Config, first.Reconfiguring
	case resizes || change.Replace:
		// The other directives wait for the new pod or its resources, which may take long. Writes must not wait with them.
		change.Config, change.Reconfiguring = followMaxmemory(c, pod, m.View.Status)
	}
	return change
}

// hasWrongSize reports whether only a new pod gives an instance the memory that it is to have. It judges by what the
// operator has requested: admission would change the limit of the next pod in the same way.
func hasWrongSize(c *v1alpha1.LockstepCluster, pod *corev1.Pod, m decide.Member, now time.Time) bool {
	limit, target, start := desired.MemoryLimit(pod), c.Status.Size.TargetBytes, sized.StartLimit(c)
	requested := cmp.Or(sized.RequestedLimit(pod), limit)
	tooSmall := max(requested, limit) < start
	switch {
	case target > 0 && min(requested, limit) > target:
		return true // the ceiling was lowered
	case m.Pod.State == decide.PodPending:
		restoreNeedsMore := m.Pod.Seed.Result != nil && m.Pod.Seed.Result.Outcome == control.NeedsMemory
		// A pod that holds the data keeps its request and its place in the scheduler's queue. It is resized once it runs.
		maxMemory, _, _ := desired.MemoryShares(c, limit)
		willDo := m.Pod.Trouble == "" && c.Status.Memory.UsedBytes <= maxMemory && c.Status.Size.RestoreBytes <= limit
		tooLarge := requested > start && m.Pod.Unschedulable != ""
		serverRuns := m.View.Open() // the kubelet may not have reported that yet
		return ((tooSmall && !willDo) || restoreNeedsMore || tooLarge) && !serverRuns
	}
	// A working pod is never replaced for growth: another pod could take its room on the node.
	return m.Pod.Trouble != "" && ResizeFails(pod, now, GrowthPatience) && limit < start
}

var maxmemoryLine = regexp.MustCompile(`(?m)^maxmemory \d+$`)

// followMaxmemory returns the declared configuration with the present maxmemory, or nothing if it has that already, and
// whether the server has yet to take it.
func followMaxmemory(c *v1alpha1.LockstepCluster, pod *corev1.Pod, st *instance.Status) (file string, pending bool) {
	declared := desired.DeclaredConfig(pod)
	line := maxmemoryLine.FindString(desired.LiveConfig(c, desired.MemoryLimit(pod)))
	if declared == "" || line == "" || st == nil || st.Config == nil {
		return "", false
	}
	file = maxmemoryLine.ReplaceAllLiteralString(declared, line)
	if file != declared {
		return file, true
	}
	return "", st.Config.Version != instance.ConfigVersion(declared)
}
