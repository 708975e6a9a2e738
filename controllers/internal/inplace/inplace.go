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

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

// resizePatience is how long a node may defer a resize, or fail at it, before the pod is replaced.
const resizePatience = time.Minute

// Change is what to do about a pod. The zero value is: nothing.
type Change struct {
	// Replace: only a new pod will do. Failed: because a resize was tried in vain.
	Replace, Failed bool
	// Resize: ask Kubernetes for the spec's resources. Resizing: the kubelet has yet to provide them.
	Resize, Resizing bool
	// Config is the configuration file to declare for the pod; empty when the declared one stays.
	Config string
	// Reconfiguring: the server does not run with the spec's directives yet.
	Reconfiguring bool
}

// Plan compares the pod of a member with the one that the spec asks for.
func Plan(c *v1alpha1.LockstepCluster, pod, wanted *corev1.Pod, m decide.Member, now time.Time) Change {
	st := m.View.Status
	resize := desired.ResourcesChanged(c, pod)
	switch {
	case !desired.ChangesInPlace(pod, wanted):
		if desired.Outdated(pod, wanted) {
			return Change{Replace: true}
		}
		return configure(c, pod, st) // of an earlier operator
	case resizeFails(pod, now), resize && desired.ResizeRefused(c, pod):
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
	case resize || resizing(pod):
		return Change{Resize: resize, Resizing: !resize}
	}
	return configure(c, pod, st)
}

// configure compares directives. st is nil when the server has not been heard.
func configure(c *v1alpha1.LockstepCluster, pod *corev1.Pod, st *instance.Status) Change {
	if st == nil || st.Config == nil {
		return Change{}
	}
	file := desired.LiveConfig(c, desired.MemoryLimit(pod))
	version := instance.ConfigVersion(file)
	switch declared := desired.DeclaredConfig(pod); {
	case declared != file && (declared != "" || st.Config.Version != version):
		return Change{Config: file, Reconfiguring: true}
	case st.Config.Version != version:
		return Change{Reconfiguring: true}
	}
	// A new pod with the same file would be no different.
	otherFile := pod.Annotations[v1alpha1.AnnotationConfigHash] != instance.ConfigVersion(desired.Config(c))
	return Change{Replace: len(st.Config.PendingRestart) > 0 && otherFile}
}

// resizing reports whether the kubelet has yet to give the server what the pod asks for. The conditions come a
// moment after the request, or not at all.
func resizing(pod *corev1.Pod) bool {
	return desired.MemoryLimit(pod) < desired.Server(pod).Resources.Limits.Memory().Value() ||
		slices.ContainsFunc(pod.Status.Conditions, aboutResize)
}

func aboutResize(c corev1.PodCondition) bool {
	return (c.Type == corev1.PodResizePending || c.Type == corev1.PodResizeInProgress) && c.Status == corev1.ConditionTrue
}

func resizeFails(pod *corev1.Pod, now time.Time) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return aboutResize(c) && (c.Reason == corev1.PodReasonInfeasible || now.Sub(c.LastTransitionTime.Time) >= resizePatience)
	})
}

// NextResize is the instance to resize now: one at a time, and the primary last. It is empty when there is none.
func NextResize(members []decide.Member, changes map[string]Change, primary string) (name string) {
	for _, m := range members {
		switch change := changes[m.Name]; {
		case !m.Wanted || m.Pod.Deleting || m.Pod.NodeLost:
		case change.Resizing:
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
