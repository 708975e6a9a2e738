package inplace

import (
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/sized"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/sizing"
)

// GrowthPatience is how long a node may defer a step of growth before it counts as full. It is shorter than for a
// change of the spec, because the data does not wait.
const GrowthPatience = 30 * time.Second

// withGrowth amends a change for a cluster that autoscales. Package growth asks for the memory itself.
func withGrowth(c *v1alpha1.LockstepCluster, pod *corev1.Pod, m decide.Member, change Change, now time.Time) Change {
	if !change.Replace && hasWrongSize(c, pod, m, now) {
		change = Change{Replace: true, ForSize: true}
	}
	if change.Replace || change.Resize || change.Resizing {
		// The other directives wait for the new pod or its resources, which may take long. Writes must not wait with them.
		change.Config, change.Reconfiguring = followMaxmemory(c, pod, m.View.Status)
	}
	return change
}

// hasWrongSize reports whether only a new pod gives an instance the memory that it is to have.
func hasWrongSize(c *v1alpha1.LockstepCluster, pod *corev1.Pod, m decide.Member, now time.Time) bool {
	limit, target, start := desired.MemoryLimit(pod), c.Status.Size.TargetBytes, sized.StartLimit(c, m.Name)
	switch {
	case target > 0 && limit > target:
		return true
	case m.Pod.State == decide.PodPending:
		result := m.Pod.Seed.Result
		tooSmall := limit < start || (result != nil && result.Outcome == control.NeedsMemory)
		tooLarge := limit > start && m.Pod.Unschedulable != ""
		return (tooSmall || tooLarge) && !m.View.Open() // the kubelet may not have said yet that its server runs
	case m.Pod.Trouble != "" && ResizeFails(pod, now, GrowthPatience):
		return limit < start
	}
	return sizing.Reschedules(c.Status.Size, m.Name) && limit < target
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
