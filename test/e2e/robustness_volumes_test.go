package e2e

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig/realdisk"
)

const (
	volumeSize = "600Mi"
	// declaredSize is what the volumes claim to have where autoscaling asks for its minimum. The data needs less than volumeSize.
	declaredSize = "1Gi"
	// spareVolumes replace those that a condition and an event destroy.
	spareVolumes = 2
)

// realVolumes is a storage class whose volumes are ext4 or XFS on devices that can hang, fail and lose power. The kubelet
// mounts such a volume, and mounts it again for each new pod.
type realVolumes struct {
	t          *testing.T
	class      string
	capacity   string
	fileSystem string
	all        []*realVolume
}

type realVolume struct {
	*realdisk.Disk
	name, device string
	node         string // empty for a spare
}

// newRealVolumes offers a volume on each of the nodes. Their pods must be gone before the test's cleanup gets here.
func newRealVolumes(t *testing.T, class, capacity string, dice *rand.Rand, nodes []string) *realVolumes {
	v := &realVolumes{t: t, class: class, capacity: capacity, fileSystem: realdisk.FileSystems[dice.IntN(len(realdisk.FileSystems))]}
	for i := range len(nodes) + spareVolumes {
		disk := realdisk.New(t, v.fileSystem)
		v.all = append(v.all, &realVolume{Disk: disk, name: fmt.Sprint(class, "-", i), device: disk.Attach()})
	}
	remove := func() error { return kubectl("delete", "persistentvolumes,storageclasses", "--selector", "e2e="+class) }
	succeed(t, remove()) // of a run that was stopped
	t.Cleanup(func() { succeed(t, remove()) })
	succeed(t, apply(fmt.Sprintf("{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %s, labels: {e2e: %[1]s}}, "+
		"provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}", class)))
	v.offerOn(nodes...)
	return v
}

func apply(manifests ...string) error {
	command := exec.Command("kubectl", "apply", "--validate=false", "--filename", "-")
	command.Stdin = strings.NewReader("---\n" + strings.Join(manifests, "\n---\n"))
	if out, err := command.CombinedOutput(); err != nil {
		return errors.Join(err, errors.New(string(out)))
	}
	return nil
}

// offerOn turns spares into volumes of the nodes.
func (v *realVolumes) offerOn(nodes ...string) {
	var manifests []string
	for _, volume := range v.all {
		if volume.node != "" || len(nodes) == 0 {
			continue
		}
		volume.node, nodes = nodes[0], nodes[1:]
		manifests = append(manifests, fmt.Sprintf("{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s, labels: {e2e: %s}}, "+
			"spec: {storageClassName: %[2]s, capacity: {storage: %s}, accessModes: [ReadWriteOnce], local: {path: %s, fsType: %s}, "+
			"nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [%s]}]}]}}}}",
			volume.name, v.class, v.capacity, volume.device, v.fileSystem, corev1.LabelHostname, volume.node))
	}
	succeed(v.t, apply(manifests...))
}

func (e *episode) claimOf(instance string) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	succeed(e.t, kube.Get(context.Background(), client.ObjectKey{Namespace: e.namespace, Name: desired.ClaimName(instance)}, claim))
	return claim
}

func (e *episode) volumeOf(instance string) *realVolume {
	name := e.claimOf(instance).Spec.VolumeName
	for _, volume := range e.volumes.all {
		if volume.name == name {
			return volume
		}
	}
	e.t.Fatalf("%s has the volume %q, which is not the test's", instance, name)
	return nil
}
