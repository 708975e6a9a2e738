package desired

import (
	"fmt"
	"path"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// seedContainerName is the container that copies data to begin with before the server starts.
	seedContainerName = "seed"

	volumeSeed    = "seed"
	seedDirectory = "/seed"
)

// BeginsWithCopy reports whether an instance's first pod copies the data that spec.bootstrap names: the
// first instance of a cluster that has had no primary yet.
func BeginsWithCopy(c *v1alpha1.LockstepCluster, instance string) bool {
	return namesCopy(c.Spec.Bootstrap) && BeforeFirstPrimary(c) && instance == InstanceName(c.Name, 1)
}

// BeforeFirstPrimary reports whether no primary of the cluster has been chosen yet. The epoch alone does not tell: it
// is stored first, and a pod may be lost while that election goes on.
func BeforeFirstPrimary(c *v1alpha1.LockstepCluster) bool {
	f := c.Status.Failover
	return c.Status.Epoch == 0 || f.Electing() && f.From == ""
}

func namesCopy(b *v1alpha1.BootstrapSpec) bool {
	return b != nil && (b.Snapshot != nil || b.Recovery != nil)
}

// CopiesOtherData reports whether a pod was made to copy data that spec.bootstrap names no longer. The
// revision does not tell. Neither does the epoch matter: without spec.bootstrap another instance may
// become the first primary while this pod still tries.
func CopiesOtherData(pod *corev1.Pod, c *v1alpha1.LockstepCluster) bool {
	made := pod.Annotations[v1alpha1.AnnotationSeed]
	return made != "" && (!namesCopy(c.Spec.Bootstrap) || made != seedHash(c.Spec.Bootstrap))
}

func seedHash(b *v1alpha1.BootstrapSpec) string {
	claim, arguments := seedSource(b)
	return hash(fmt.Sprintf("%s %q", claim, arguments))
}

// seed has a pod copy that data. The same program does it, so the image needs no other.
func seed(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	pod.Annotations[v1alpha1.AnnotationSeed] = seedHash(c.Spec.Bootstrap)
	spec := &pod.Spec
	claim, from := seedSource(c.Spec.Bootstrap)
	spec.Volumes = append(spec.Volumes, corev1.Volume{Name: volumeSeed, VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
	}})
	server := spec.Containers[0]
	spec.InitContainers = append(spec.InitContainers, corev1.Container{
		Name:            seedContainerName,
		Image:           server.Image,
		ImagePullPolicy: server.ImagePullPolicy,
		Command:         server.Command,
		Args:            append(append([]string{"--seed", "--for", string(c.UID)}, from...), dataDirectory),
		Resources:       server.Resources,
		VolumeMounts: []corev1.VolumeMount{
			{Name: volumeData, MountPath: dataDirectory},
			{Name: volumeSeed, MountPath: seedDirectory, ReadOnly: true},
		},
		TerminationMessagePolicy: server.TerminationMessagePolicy,
		SecurityContext:          server.SecurityContext,
	})
}

// seedSource is the volume claim with the data to begin with, and how to say which of it.
func seedSource(b *v1alpha1.BootstrapSpec) (claim string, arguments []string) {
	if b.Snapshot != nil {
		return b.Snapshot.ClaimName, []string{path.Join(seedDirectory, b.Snapshot.Path)}
	}
	if b.Recovery.Until != "" {
		arguments = []string{"--until", b.Recovery.Until}
	}
	return b.Recovery.ClaimName, append(arguments, seedDirectory)
}
