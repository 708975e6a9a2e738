package control

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// stop fences an instance, and returns when its server has exited.
func (c *cluster) stop(name string) {
	c.t.Helper()
	pods := c.kubelet.Pods() // the kubelet stops listing a pod before its process has exited
	process := pods[slices.IndexFunc(pods, func(pod kubelet.Pod) bool { return pod.Name == name })].Process
	c.mergeSpec(`{"fencedInstances": ["` + name + `"]}`)
	c.eventually(name+" is stopped", func(*v1alpha1.LockstepCluster) bool {
		return errors.Is(process.Signal(syscall.Signal(0)), os.ErrProcessDone)
	})
}

// leaveOnlyAStaleVolume has one instance miss the write of a key, which is archived, and then loses the other volumes.
// It returns the last primary's epoch.
func (c *cluster) leaveOnlyAStaleVolume(stale, key string) int64 {
	c.t.Helper()
	c.write("before", key)
	c.mustHold(stale, "before", key)
	c.stop(stale)
	c.write(key, "archived")
	c.archiveAll()
	c.mergeSpec(`{"paused": true}`)
	o := c.says(v1alpha1.ConditionReconciling, v1alpha1.ReasonPaused, "")
	for _, pod := range c.freezeInstances(o) {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: desired.ClaimName(pod.Name)}}
		c.succeeds(stage.client.Delete(c.t.Context(), claim))
		c.succeeds(stage.client.Delete(c.t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: pod.Name}}))
		_ = pod.Process.Kill() // it may have exited
	}
	c.mergeSpec(`{"paused": false, "fencedInstances": null}`)
	return o.Status.Epoch
}

func TestTheArchiveWinsAgainstAStaleVolume(t *testing.T) {
	t.Parallel()
	c := newCluster(t, backedUp(t, 3))
	c.ready()
	epoch := c.leaveOnlyAStaleVolume("demo-3", "first")
	c.recovers(epoch, v1alpha1.RecoveryRestored)
	c.mustHold("demo-3", "first", "archived")

	t.Log("Quorum asks first, and names the backup")
	c.mergeSpec(`{"durability": {"mode": "Quorum"}}`)
	c.says(v1alpha1.ConditionQuorumSatisfied, v1alpha1.ReasonWritesHeld, "")
	epoch = c.leaveOnlyAStaleVolume("demo-3", "second")
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "The backup has the writes before")
	c.annotate(v1alpha1.AnnotationAcceptLoss, strconv.FormatInt(epoch, 10))
	c.recovers(epoch, v1alpha1.RecoveryRestored)
	c.mustHold("demo-3", "first", "archived")
	c.mustHold("demo-3", "second", "archived")
}

func TestAVolumeThatWasRolledBackIsSetAsideForTheArchive(t *testing.T) {
	t.Parallel()
	c := newCluster(t, backedUp(t, 1))
	c.ready()
	volume, snapshot := c.volumeOf("demo-1"), filepath.Join(t.TempDir(), "snapshot")
	whileStopped := func(change func()) {
		c.stop("demo-1")
		change()
		c.mergeSpec(`{"fencedInstances": null}`)
	}
	c.write("key", "old")
	whileStopped(func() { c.succeeds(os.CopyFS(snapshot, os.DirFS(volume))) })
	c.upToDate()
	c.write("key", "archived")
	c.archiveAll()
	epoch := c.get().Status.Epoch
	whileStopped(func() {
		c.succeeds(os.RemoveAll(volume))
		c.succeeds(os.CopyFS(volume, os.DirFS(snapshot)))
	})
	r := c.recovers(epoch, v1alpha1.RecoveryRestored)
	c.mustHold("demo-1", "key", "archived")
	kept, err := filepath.Glob(filepath.Join(volume, "displaced-*"))
	if err != nil || len(kept) != 1 || !strings.Contains(strings.Join(r.Warnings, ""), filepath.Base(kept[0])) {
		t.Fatalf("kept: %v (%v); the warnings are %q", kept, err, r.Warnings)
	}
}

// volumeOf is the directory that stands for an instance's volume.
func (c *cluster) volumeOf(name string) string {
	c.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	c.succeeds(stage.client.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: desired.ClaimName(name)}, claim))
	return filepath.Join(c.kubelet.Dir, "claims", claim.Name+"_"+string(claim.UID))
}
