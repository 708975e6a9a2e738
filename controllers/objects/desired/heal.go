package desired

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

const healingPrefix = "heal-"

// Heals reports whether the cluster restores its archive if data of the primary of an epoch is lost. The epoch 0 stands
// for an earlier cluster that has left its volumes.
func Heals(c *v1alpha1.LockstepCluster, epoch int64) bool {
	value := strconv.FormatInt(epoch, 10)
	calledOff := c.Annotations[v1alpha1.AnnotationStartEmpty] == value || c.Annotations[v1alpha1.AnnotationSkipRestore] == value
	return !calledOff && archiveToHealFrom(c, epoch) != nil
}

// archiveToHealFrom is nil when there is none.
func archiveToHealFrom(c *v1alpha1.LockstepCluster, epoch int64) *v1alpha1.ArchiveSource {
	switch backup := c.Spec.Backup; {
	case backup != nil:
		return &v1alpha1.ArchiveSource{Source: backup.Destination, StoreAccess: backup.StoreAccess}
	case epoch == 0 && ResumesLatest(c):
		return c.Spec.Bootstrap.Recovery.Archive
	}
	return nil
}

// HealingSeed is the value of v1alpha1.AnnotationSeed for an instance that is to restore the cluster's own archive
// now; empty for any other. It changes with each loss, with the way to the store, and with the history that the restore compares.
func HealingSeed(c *v1alpha1.LockstepCluster, instance string) string {
	r := c.Status.Recovery
	if r == nil || r.Phase != v1alpha1.RecoveryRestoring || r.Instance != instance || !Heals(c, r.Epoch) {
		return ""
	}
	from := archiveToHealFrom(c, r.Epoch)
	access, _ := json.Marshal(from.StoreAccess) // strings always encode
	return fmt.Sprintf("%s%d-%s", healingPrefix, r.Epoch, hash(string(from.Source)+string(access)+r.StaleHistory))
}

// IsHealingSeed reports whether HealingSeed has made a value.
func IsHealingSeed(id string) bool { return strings.HasPrefix(id, healingPrefix) }

// heal has a pod restore the cluster's own archive before its server starts.
func heal(c *v1alpha1.LockstepCluster, pod *corev1.Pod, id string) {
	pod.Annotations[v1alpha1.AnnotationSeed] = id
	r := c.Status.Recovery
	from := archiveToHealFrom(c, r.Epoch)
	seeder := seedContainer(Server(pod), control.Program, control.CommandRestore)
	addSwitch(&seeder, control.FlagInPlace, true)
	addArg(&seeder, control.FlagFrom, ArchiveLocation(from.Source, cmp.Or(from.ClusterName, c.Name)))
	if r.StaleHistory != "" && r.StaleOffset != nil {
		addArg(&seeder, control.FlagAheadOf, fmt.Sprintf("%s:%d", r.StaleHistory, *r.StaleOffset))
	} else {
		addArg(&seeder, control.FlagArchive, ArchiveID(c))
	}
	addArg(&seeder, control.FlagFor, fmt.Sprintf("%s/%d", c.UID, r.Epoch))
	addArg(&seeder, control.FlagResultFile, corev1.TerminationMessagePathDefault)
	addSwitch(&seeder, control.FlagRDB, c.Spec.LogFsync() == "")
	if r.SetsAside && r.StaleOffset != nil {
		addArg(&seeder, control.FlagDisplace, strconv.FormatInt(*r.StaleOffset, 10))
	}
	// A store that has no backup may be the wrong one, and only a person can tell. But a shard is not archived before it has
	// slots. It looks all the same, because its status may be from a backup of etcd.
	addSwitch(&seeder, control.FlagAllowEmpty, r.Epoch > 0 && c.AwaitsFirstSlots())
	admitToStore(pod, &seeder, from.StoreAccess)
	seeder.Args = append(seeder.Args, dataDirectory)
	pod.Spec.InitContainers = append(pod.Spec.InitContainers, seeder)
}
