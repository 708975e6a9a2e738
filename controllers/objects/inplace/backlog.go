package inplace

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// onlyBacklogDiffers reports whether a server runs with the directives of the spec, but with another status.backlog than the present
// one. A server reports only the hash of its file, so each size that decide.Backlog can choose is tried: 0, and the powers of two.
func onlyBacklogDiffers(c *v1alpha1.LockstepCluster, pod *corev1.Pod, running *instance.ConfigState) bool {
	const smallest, largest = 1 << 20, 1 << 44
	earlier := *c
	for size := int64(0); size <= largest; size = max(2*size, smallest) {
		earlier.Status.Backlog = v1alpha1.GrownBacklog{DiskBytes: size}
		if c.Spec.Storage.Ephemeral {
			earlier.Status.Backlog = v1alpha1.GrownBacklog{MemoryBytes: size}
		}
		if earlier.Status.Backlog != c.Status.Backlog && instance.ConfigVersion(liveFile(&earlier, pod)) == running.Version {
			return true
		}
	}
	return false
}
