// Package podmemory enlarges a one-off pod that was OOM-killed while it loaded older data: a restore drill, or the pod of
// kubectl lockstep restore-keys. Such a pod starts with the cluster's present limit, which may have been lowered since
// the data was written, and only loading shows how much memory the data takes.
package podmemory

import (
	corev1 "k8s.io/api/core/v1"
)

// MaxDoublings bounds the attempts. It covers data that is 64 times what the cluster holds today.
const MaxDoublings = 6

// Double doubles a container's memory limit and memory request, where it has them.
func Double(container *corev1.Container) {
	container.Resources = *container.Resources.DeepCopy()
	for _, list := range []corev1.ResourceList{container.Resources.Limits, container.Resources.Requests} {
		if memory, found := list[corev1.ResourceMemory]; found {
			memory.Mul(2)
			list[corev1.ResourceMemory] = memory
		}
	}
}
