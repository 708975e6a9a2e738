package desired

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const (
	// SeedContainerName is the container that copies data to begin with before the server starts.
	SeedContainerName = "seed"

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
	return b != nil && (b.Snapshot != nil || b.Recovery != nil || b.Upload != nil)
}

// CopiesOtherData reports whether a pod was made to copy data that spec.bootstrap names no longer. The
// revision does not tell. Neither does the epoch matter: without spec.bootstrap another instance may
// become the first primary while this pod still tries.
func CopiesOtherData(pod *corev1.Pod, c *v1alpha1.LockstepCluster) bool {
	made := pod.Annotations[v1alpha1.AnnotationSeed]
	return made != "" && !IsHealingSeed(made) && (!namesCopy(c.Spec.Bootstrap) || made != seedHash(c.Spec.Bootstrap))
}

// RestoresArchive reports whether a pod restores an archive before its server starts.
func RestoresArchive(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == SeedContainerName && slices.Contains(c.Command, control.Program)
	})
}

// ResumesLatest reports whether spec.bootstrap asks for the latest state, if there is one: the form that stays in a
// manifest for good. Volumes that an earlier cluster has left are used instead, unless its archive has more.
func ResumesLatest(c *v1alpha1.LockstepCluster) bool {
	b := c.Spec.Bootstrap
	if b == nil || b.Recovery == nil || b.Recovery.Archive == nil {
		return false
	}
	r := b.Recovery
	return r.Archive.IfEmpty == v1alpha1.IfEmptyCreate && r.Archive.History == "" && r.Until == "" && r.Backup == "" && !r.BeforeFlush
}

func seedHash(b *v1alpha1.BootstrapSpec) string {
	if b.Upload != nil || b.Recovery != nil && b.Recovery.Archive != nil {
		text, _ := json.Marshal(b) // strings and booleans always encode
		return hash(string(text))
	}
	claim, arguments := seedSource(b)
	return hash(fmt.Sprintf("%s %q", claim, arguments))
}

// seed has a pod fetch that data before its server starts. Unlike a Job, that works with ephemeral storage too.
func seed(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	b, server := c.Spec.Bootstrap, Server(pod)
	pod.Annotations[v1alpha1.AnnotationSeed] = seedHash(b)
	seeder := seedContainer(server, server.Command[0], "--seed", "--for", string(c.UID))
	switch {
	case b.Upload != nil:
		seeder.Args, seeder.Stdin, seeder.StdinOnce = append(seeder.Args, "-"), true, true
	case b.Recovery != nil && b.Recovery.Archive != nil:
		restoreArchive(c, pod, &seeder)
	default:
		claim, from := seedSource(b)
		seeder.Args = append(seeder.Args, from...)
		mount(pod, &seeder, volumeSeed, seedDirectory, corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		})
	}
	seeder.Args = append(seeder.Args, dataDirectory)
	pod.Spec.InitContainers = append(pod.Spec.InitContainers, seeder)
}

// boundRestore has the restore of an archive ask for a larger pod before it begins, if the data needs one and the
// cluster can still grow.
func boundRestore(c *v1alpha1.LockstepCluster, pod *corev1.Pod) {
	limit := MemoryLimit(pod)
	if !sized.Autoscales(c) || limit >= sized.Ceiling(c) || !RestoresArchive(pod) {
		return
	}
	data, _, _ := MemoryShares(sized.Base(c), limit)
	seeder := &pod.Spec.InitContainers[len(pod.Spec.InitContainers)-1]
	seeder.Env = append(seeder.Env, corev1.EnvVar{Name: control.EnvMaxMemory, Value: strconv.FormatInt(data, 10)})
}

func seedContainer(server *corev1.Container, program string, args ...string) corev1.Container {
	seeder := sibling(server, SeedContainerName, program, args...)
	seeder.Resources = server.Resources
	seeder.VolumeMounts = []corev1.VolumeMount{{Name: volumeData, MountPath: dataDirectory}}
	return seeder
}

func restoreArchive(c *v1alpha1.LockstepCluster, pod *corev1.Pod, seeder *corev1.Container) {
	r := c.Spec.Bootstrap.Recovery
	seeder.Command, seeder.Args = []string{control.Program}, []string{control.CommandRestore}
	addArg(seeder, control.FlagFrom, ArchiveLocation(r.Archive.Source, cmp.Or(r.Archive.ClusterName, c.Name)))
	addArg(seeder, control.FlagArchive, r.Archive.ID)
	addArg(seeder, control.FlagShardOf, c.Annotations[v1alpha1.AnnotationRestoredFrom])
	addArg(seeder, control.FlagHistory, r.Archive.History)
	addArg(seeder, control.FlagFor, string(c.UID))
	addArg(seeder, control.FlagResultFile, corev1.TerminationMessagePathDefault)
	addArg(seeder, control.FlagUntil, r.Until)
	addArg(seeder, control.FlagBackup, r.Backup)
	addSwitch(seeder, control.FlagBeforeFlush, r.BeforeFlush)
	addSwitch(seeder, control.FlagAllowEmpty, r.Archive.IfEmpty == v1alpha1.IfEmptyCreate)
	addSwitch(seeder, control.FlagRDB, c.Spec.LogFsync() == "")
	admitToStore(pod, seeder, r.Archive.StoreAccess)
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
