// Package inplace decides whether a running pod can become what the spec asks for, or has to be replaced.
//
// It is pure, and keeps nothing: the pod's annotations say what the operator has asked for, and the kubelet and
// the server say how far they have got. So any operator can continue a change, and the server of whatever version
// is the one that knows which directives need a restart.
package inplace

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// resizePatience is how long a node may defer a resize, or fail at it, before the pod is replaced.
const resizePatience = time.Minute

// Change is what to do about a pod. The zero value is: nothing.
type Change struct {
	// Replace: only a new pod will do. Failed: because a resize was tried in vain.
	Replace, Failed bool
	// ForSize: the pod is replaced for the size that the operator has decided on, and not for the spec.
	ForSize bool
	// Infeasible: no node could give the resources, so the resize stays as it is. Package growth finds that out.
	Infeasible bool
	// Resize: ask Kubernetes for the spec's resources. Resizing: the kubelet has yet to provide them.
	Resize, Resizing bool
	// Config is the configuration file to declare for the pod; empty when the declared one stays.
	Config string
	// Reconfiguring: the server does not run with the spec's directives yet.
	Reconfiguring bool
	// ForBacklog: all that the server lacks is the size that the operator has chosen for the backlog.
	ForBacklog bool
}

// Plan compares the pod of a member with the one that the spec asks for.
func Plan(c *v1alpha1.LockstepCluster, pod, wanted *corev1.Pod, m decide.Member, now time.Time) Change {
	change := compare(c, pod, wanted, m, now)
	if sized.Autoscales(c) {
		return withGrowth(c, pod, m, change, now)
	}
	return change
}

func compare(c *v1alpha1.LockstepCluster, pod, wanted *corev1.Pod, m decide.Member, now time.Time) Change {
	st := m.View.Status
	resize := desired.ResourcesChanged(c, pod)
	grows := sized.Autoscales(c) && lacksMemory(pod) // which may last for hours, and must hold up no other change
	switch {
	case !desired.ChangesInPlace(pod, wanted):
		if desired.Outdated(pod, wanted) {
			return Change{Replace: true}
		}
		return configure(c, pod, st) // of an earlier operator
	case resize && desired.ResizeRefused(c, pod):
		return Change{Replace: true, Failed: true}
	case !resize && !grows && ResizeFails(pod, now, resizePatience): // another request takes the place of one that has failed
		return Change{Replace: true, Failed: true}
	case m.Pod.State != decide.PodRunning || m.Pod.Trouble != "", st != nil && st.Config == nil:
		// No server would take new directives.
		otherFile := pod.Annotations[v1alpha1.AnnotationConfigHash] != wanted.Annotations[v1alpha1.AnnotationConfigHash]
		if otherFile || resize && m.Pod.State != decide.PodRunning {
			return Change{Replace: true}
		}
	}
	switch {
	case resize && !desired.Resizable(c, pod):
		return Change{Replace: true}
	case resize || (resizing(pod) && !grows):
		return Change{Resize: resize, Resizing: !resize}
	}
	return configure(c, pod, st)
}

// configure compares directives. st is nil when the server has not been heard.
func configure(c *v1alpha1.LockstepCluster, pod *corev1.Pod, st *instance.Status) Change {
	if st == nil || st.Config == nil {
		return Change{}
	}
	file := liveFile(c, pod)
	version := instance.ConfigVersion(file)
	switch declared := desired.DeclaredConfig(pod); {
	case declared != file && (declared != "" || st.Config.Version != version || sized.Autoscales(c)): // see followMaxmemory
		return Change{Config: file, Reconfiguring: true, ForBacklog: onlyBacklogDiffers(c, pod, st.Config)}
	case st.Config.Version != version:
		return Change{Reconfiguring: true, ForBacklog: onlyBacklogDiffers(c, pod, st.Config)}
	}
	// A new pod with the same file would be no different.
	otherFile := pod.Annotations[v1alpha1.AnnotationConfigHash] != instance.ConfigVersion(desired.Config(c))
	return Change{Replace: len(st.Config.PendingRestart) > 0 && otherFile}
}

// liveFile returns the configuration file that the running server of a pod is to have.
func liveFile(c *v1alpha1.LockstepCluster, pod *corev1.Pod) string {
	return desired.LiveConfig(c, sized.WithoutLoadLimit(c, pod, desired.MemoryLimit(pod))) + keyMetricsConfig(c.Spec.Monitoring)
}

// resizing reports whether the kubelet has yet to give the server what the pod asks for. The conditions come a
// moment after the request, or not at all.
func resizing(pod *corev1.Pod) bool {
	return lacksMemory(pod) || slices.ContainsFunc(pod.Status.Conditions, aboutResize)
}

func lacksMemory(pod *corev1.Pod) bool {
	return desired.MemoryLimit(pod) < desired.Server(pod).Resources.Limits.Memory().Value()
}

func aboutResize(c corev1.PodCondition) bool {
	return (c.Type == corev1.PodResizePending || c.Type == corev1.PodResizeInProgress) && c.Status == corev1.ConditionTrue
}

// ResizeFails reports whether the kubelet cannot give a pod what it asks for, or has not for some time. Its answer to
// an earlier request stays on the pod for a moment, and does not count.
func ResizeFails(pod *corev1.Pod, now time.Time, patience time.Duration) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		fails := aboutResize(c) && (c.Reason == corev1.PodReasonInfeasible || now.Sub(c.LastTransitionTime.Time) >= patience)
		earlier := c.Type == corev1.PodResizePending && c.ObservedGeneration != 0 && c.ObservedGeneration < pod.Generation
		return fails && !earlier && !hasItsResources(pod)
	})
}

// hasItsResources reports whether the kubelet says that the server runs with the resources in the pod's spec.
func hasItsResources(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == desired.ContainerName && equality.Semantic.DeepEqual(s.Resources, &desired.Server(pod).Resources)
	})
}

// NextResize is the instance to resize now: one at a time, and the primary last. It is empty when there is none,
// or while a resize has failed: the next one would most likely fail as well.
func NextResize(members []decide.Member, changes map[string]Change, primary string) (name string) {
	for _, m := range members {
		switch change := changes[m.Name]; {
		case !m.Wanted || m.Pod.Deleting || m.Pod.NodeLost:
		case change.Resizing, change.Failed:
			return ""
		case change.Resize && (name == "" || name == primary):
			name = m.Name
		}
	}
	return name
}

// AwaitsMemory reports whether an instance must keep its directives because another one has yet to get as much
// memory. Replicas hold whatever their primary does, so a higher maxmemory there would have them OOM-killed.
func AwaitsMemory(members []decide.Member, m decide.Member) bool {
	return slices.ContainsFunc(members, func(other decide.Member) bool {
		pod := other.Pod
		return other.Wanted && !pod.NodeLost && (pod.Resizing || pod.Outdated) && pod.MemoryLimit > 0 && pod.MemoryLimit < m.Pod.MemoryLimit
	})
}
