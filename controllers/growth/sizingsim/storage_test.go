package sizingsim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/test/rig/schedulersays"
)

// expansionTime is how long the storage takes to expand a volume.
const expansionTime = 10 * time.Second

// storage is the one storage class.
type storage struct {
	expansion expansionKind
	// local volumes tie their pods to a node.
	local bool
	// minSize is the least that the provisioner accepts, as 4Gi is for GKE's Hyperdisk.
	minSize int64
	// staticSize is the size of the volumes that an administrator has made, for a class without a provisioner.
	staticSize int64
	// classAt is when the class becomes the default, as on a new EKS cluster. provisionerAt is when its driver is installed.
	classAt, provisionerAt time.Time
}

const className = "standard"

// defaultClass is what admission fills into a claim.
func (w *world) defaultClass() *string {
	if w.now.Before(w.storage.classAt) {
		return nil
	}
	return new(className)
}

func (s storage) provisioner() string {
	if s.staticSize > 0 {
		return "kubernetes.io/no-provisioner"
	}
	return "disks.example.com"
}

// availableVolumes are enough for all instances. A class with a provisioner has a small one that somebody has left behind.
func (s storage) availableVolumes() []corev1.PersistentVolume {
	volume := corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{
		StorageClassName: className, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Capacity: corev1.ResourceList{corev1.ResourceStorage: quantity(cmp.Or(s.staticSize, gi))},
	}}
	volume.Status.Phase = corev1.VolumeAvailable
	return slices.Repeat([]corev1.PersistentVolume{volume}, maxInstances)
}

func (s storage) String() string {
	return fmt.Sprintf("volumes expand %s; local: %t; at least %s; static: %s", s.expansion, s.local, spell(s.minSize), spell(s.staticSize))
}

type expansionKind string

const (
	expandsOnline expansionKind = ""
	// expandsNever is a class without allowVolumeExpansion, such as kind's.
	expandsNever expansionKind = "never"
	// expandsFourTimes is EBS, which takes four modifications of a volume in 24 hours.
	expandsFourTimes expansionKind = "four times a day"
	// expandsOffline refuses with FailedPrecondition while a pod uses the volume, as CSI prescribes.
	expandsOffline expansionKind = "offline"
	// expandsAtMount expands the file system only for a new pod.
	expandsAtMount expansionKind = "at the next mount"
	// expandsUntilTheNode fails on the node. The kubelet then keeps FileSystemResizePending beside NodeResizeError.
	expandsUntilTheNode expansionKind = "but not their file systems"
)

// disk is the volume behind a claim.
type disk struct {
	node *node // nil unless the volume is local
	// data is what a server holds after loading, and replay the most that it holds during loading.
	data, replay  int64
	expansionAt   time.Time
	modifications int
}

func capacityOf(i *replica) int64 {
	if i.claim == nil {
		return 0
	}
	return i.claim.Status.Capacity.Storage().Value()
}

// provides reports whether a claim of a size gets a volume.
func (s storage) provides(bytes int64) bool {
	return bytes >= s.minSize && (s.staticSize == 0 || bytes <= s.staticSize)
}

// bind gives a claim a volume. If it cannot, it returns the scheduler's message, which is empty while a provisioner tries.
func (w *world) bind(i *replica, n *node) (bound bool, why string) {
	size := requestedStorage(i.claim)
	switch {
	case i.claim.Status.Phase == corev1.ClaimBound:
		return true, ""
	case !w.storage.provides(size) && w.storage.staticSize > 0:
		return false, schedulersays.NoVolumeToBind
	case !w.storage.provides(size), w.now.Before(w.storage.provisionerAt):
		i.pod.Status.Conditions = nil
		return false, ""
	}
	i.claim.Spec.VolumeName, i.claim.Status.Phase = "volume", corev1.ClaimBound
	i.claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: quantity(max(size, w.storage.staticSize))}
	nextVersion(&i.claim.ObjectMeta)
	if w.storage.local {
		i.disk.node = n
	}
	return true, ""
}

func isExpanding(i *replica) bool {
	return capacityOf(i) > 0 && capacityOf(i) < requestedStorage(i.claim)
}

// expandVolume is the external resizer.
func (w *world) expandVolume(i *replica) {
	if !isExpanding(i) {
		return
	}
	switch kind := w.storage.expansion; {
	case kind == expandsOffline && i.pod != nil:
		i.disk.expansionAt = w.now
		w.setClaimCondition(i, corev1.PersistentVolumeClaimControllerResizeError,
			"rpc error: code = FailedPrecondition desc = volume is in use")
	case kind == expandsFourTimes && i.disk.modifications >= 4:
		w.setClaimCondition(i, corev1.PersistentVolumeClaimControllerResizeError,
			"rpc error: code = Internal desc = too many modifications")
	case w.now.Sub(i.disk.expansionAt) < expansionTime:
		w.busy = true
	case kind == expandsAtMount:
		w.setClaimCondition(i, corev1.PersistentVolumeClaimFileSystemResizePending, "waiting for user to (re-)start a pod")
	case kind == expandsUntilTheNode:
		w.setClaimCondition(i, corev1.PersistentVolumeClaimFileSystemResizePending, "waiting for user to (re-)start a pod")
		w.setClaimCondition(i, corev1.PersistentVolumeClaimNodeResizeError, "resize2fs has failed")
	default:
		w.finishExpansion(i)
	}
}

// mount is the kubelet's part at the start of a pod.
func (w *world) mount(i *replica) {
	if w.storage.expansion == expandsAtMount && len(i.claim.Status.Conditions) > 0 {
		w.finishExpansion(i)
	}
}

func (w *world) finishExpansion(i *replica) {
	i.claim.Status.Capacity[corev1.ResourceStorage], i.claim.Status.Conditions = quantity(requestedStorage(i.claim)), nil
	i.disk.modifications++
	w.tell("the volume of %s has %s", i.name, spell(capacityOf(i)))
}

func (w *world) setClaimCondition(i *replica, kind corev1.PersistentVolumeClaimConditionType, message string) {
	conditions := &i.claim.Status.Conditions
	if !slices.ContainsFunc(*conditions, func(c corev1.PersistentVolumeClaimCondition) bool { return c.Type == kind }) {
		w.tell("the claim of %s: %s", i.name, message)
		*conditions = append(*conditions, corev1.PersistentVolumeClaimCondition{
			Type: kind, Status: corev1.ConditionTrue, Message: message, LastTransitionTime: metav1.NewTime(w.now),
		})
	}
}
