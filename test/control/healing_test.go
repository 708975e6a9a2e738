package control

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// freezeInstances stops the servers of a cluster that are about to be lost, and returns their pods. A primary that still ran
// when its pod is deleted would hand over, and so begin another epoch.
func (c *cluster) freezeInstances(o *v1alpha1.LockstepCluster) (frozen []kubelet.Pod) {
	for _, pod := range c.kubelet.Pods() {
		if _, isInstance := desired.Ordinal(o.Name, pod.Name); isInstance {
			_ = pod.Process.Signal(syscall.SIGSTOP) // it may have exited
			frozen = append(frozen, pod)
		}
	}
	return frozen
}

// loseAllVolumes pauses the cluster meanwhile, so that no new instance copies from an old one.
func (c *cluster) loseAllVolumes() {
	c.t.Helper()
	c.mergeSpec(`{"paused": true}`)
	o := c.says(v1alpha1.ConditionReconciling, v1alpha1.ReasonPaused, "")
	frozen := c.freezeInstances(o)
	c.succeeds(stage.client.DeleteAllOf(c.t.Context(), &corev1.PersistentVolumeClaim{}, client.InNamespace(c.namespace)))
	c.succeeds(stage.client.DeleteAllOf(c.t.Context(), &corev1.Pod{}, client.InNamespace(c.namespace), client.MatchingLabels(desired.PodLabels(o))))
	for _, pod := range frozen {
		_ = pod.Process.Kill() // it may have exited
	}
	c.mergeSpec(`{"paused": false}`)
}

// archiveAll returns when the archive has every write so far.
func (c *cluster) archiveAll() {
	c.t.Helper()
	b := &v1alpha1.LockstepBackup{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, GenerateName: "all-"}, Spec: v1alpha1.LockstepBackupSpec{ClusterName: "demo"}}
	c.succeeds(stage.client.Create(c.t.Context(), b))
	c.eventually("the backup is complete", func(*v1alpha1.LockstepCluster) bool {
		c.succeeds(stage.client.Get(c.t.Context(), client.ObjectKeyFromObject(b), b))
		return b.Status.Phase == v1alpha1.BackupCompleted
	})
}

func (c *cluster) reportsRecovery(epoch int64, phase v1alpha1.RecoveryPhase) {
	c.t.Helper()
	c.eventually("a Warning and the status say "+string(phase), func(o *v1alpha1.LockstepCluster) bool {
		var events eventsv1.EventList
		c.succeeds(stage.client.List(c.t.Context(), &events, client.InNamespace(c.namespace), client.MatchingFields{"reason": string(phase), "type": corev1.EventTypeWarning}))
		r := o.Status.Recovery
		return r != nil && r.Epoch >= epoch && r.Phase == phase && len(events.Items) > 0
	})
}

func (c *cluster) recovers(epoch int64, phase v1alpha1.RecoveryPhase) *v1alpha1.RecoveryStatus {
	c.t.Helper()
	c.reportsRecovery(epoch, phase)
	return c.upToDate().Status.Recovery
}

func (c *cluster) healsWith(keys int64) {
	c.t.Helper()
	c.write(fmt.Sprint("key", keys), "kept")
	c.archiveAll()
	epoch := c.get().Status.Epoch
	c.loseAllVolumes()
	if r := c.recovers(epoch, v1alpha1.RecoveryRestored); *r.Keys != keys || r.AsOf == nil {
		c.t.Fatalf("want %d keys: %+v", keys, r)
	}
}

func backedUp(t *testing.T, instances int32) v1alpha1.LockstepClusterSpec {
	rig.Program(t, "lockstep-archiver")
	return v1alpha1.LockstepClusterSpec{Instances: instances, Backup: &v1alpha1.BackupSpec{
		Destination: "s3://backups?endpoint=http://127.0.0.1:1", DrillSchedule: v1alpha1.ScheduleNever,
	}}
}

func TestAClusterHealsTwiceAndItsStandbyOutlivesAnEmptyStart(t *testing.T) {
	t.Parallel()
	east, west := newCluster(t, backedUp(t, 2)), newCluster(t, v1alpha1.LockstepClusterSpec{Instances: 1})
	east.ready()
	west.ready()
	ofEast, _ := east.exposed(west)
	west.setStandby(ofEast)
	west.awaitStandby(v1alpha1.ReasonInStep)
	east.healsWith(1)
	east.healsWith(2)
	east.write("last", "copy")
	west.mustHold("demo-1", "last", "copy")

	t.Log("without its backup the source waits until a person has it start empty")
	buckets := filepath.Join(east.kubelet.Dir, "buckets")
	east.succeeds(os.WriteFile(filepath.Join(buckets, "broken"), nil, 0o600))
	east.mergeSpec(`{"backup": {"destination": "s3://broken?endpoint=http://127.0.0.1:1"}}`)
	east.loseAllVolumes()
	epoch := east.says(v1alpha1.ConditionStalled, v1alpha1.ReasonRestoreFailing, "has failed").Status.Recovery.Epoch
	east.annotate(v1alpha1.AnnotationStartEmpty, fmt.Sprint(epoch))
	east.recovers(epoch, v1alpha1.RecoveryStartedEmpty)

	t.Log("the standby keeps the last copy, also through its own restart")
	west.awaitStandby(v1alpha1.ReasonHistoryDiverged)
	west.failOver()
	west.says(v1alpha1.ConditionStalled, v1alpha1.ReasonHistoryDiverged, "discardHistory")
	ofEast.Promote = v1alpha1.PromoteForced
	west.setStandby(ofEast)
	west.ready()
	west.mustHold("demo-1", "last", "copy")
}

func TestAnEphemeralClusterHealsAndKeepsItsDatabases(t *testing.T) {
	t.Parallel()
	spec := backedUp(t, 1)
	spec.Storage.Ephemeral = true
	c := newCluster(t, spec)
	c.ready()
	c.healsWith(1)
	c.succeeds(c.clientOf("demo-1").Move(t.Context(), "key1", 9).Err())
	pods := c.podsByUID()

	t.Log("the spec usually reaches the operator before the heartbeat that tells of the move")
	c.mergeSpec(`{"config": {"databases": "4"}}`)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonSpecInvalid, "database 9 has keys")
	c.archiveAll()
	if now := c.podsByUID(); !maps.Equal(now, pods) {
		t.Fatalf("pods were replaced for a refused spec: %v, then %v", pods, now)
	}

	t.Log("a lost pod comes back with the databases that its backup needs")
	epoch := c.get().Status.Epoch
	c.loseAllVolumes()
	c.reportsRecovery(epoch, v1alpha1.RecoveryRestored)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonSpecInvalid, "database 9 has keys")
	c.allRunWith("databases", "16")

	t.Log("the spec takes effect once the key has moved back")
	onNine := c.clientOf("demo-1").Conn()
	c.succeeds(onNine.Select(t.Context(), 9).Err())
	c.succeeds(onNine.Move(t.Context(), "key1", 0).Err())
	c.succeeds(onNine.Close())
	c.eventually("the status has accepted 4 databases", func(o *v1alpha1.LockstepCluster) bool {
		return o.Status.Accepted.Config["databases"] == "4"
	})
	c.allRunWith("databases", "4")
	c.mustHold("demo-1", "key1", "kept")
}

func TestOneManifestInstallsAndRecovers(t *testing.T) {
	t.Parallel()
	spec := backedUp(t, 1)
	spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{
		Archive: &v1alpha1.ArchiveSource{Source: spec.Backup.Destination, IfEmpty: v1alpha1.IfEmptyCreate},
	}}
	c := newCluster(t, *spec.DeepCopy())
	c.succeeds(os.MkdirAll(filepath.Join(c.kubelet.Dir, "buckets", "backups", "demo"), 0o700))
	c.ready()
	for round, claimsStay := range []bool{false, true, false} {
		c.write("round", fmt.Sprint(round))
		c.archiveAll()
		c.deleteWithItsObjects(claimsStay)
		c.create(*spec.DeepCopy())
		if r := c.ready().Status.Recovery; (r == nil) != claimsStay {
			t.Errorf("round %d: the recovery is %+v", round, r)
		}
		c.mustHold("demo-1", "round", fmt.Sprint(round))
	}
	c.getOneKeyBack()
}

// deleteWithItsObjects plays the garbage collector.
func (c *cluster) deleteWithItsObjects(claimsStay bool) {
	c.t.Helper()
	c.succeeds(stage.client.Delete(c.t.Context(), c.get()))
	kinds := []client.Object{&corev1.Pod{}, &corev1.Secret{}, &corev1.ConfigMap{}, &corev1.Service{}, &corev1.ServiceAccount{},
		&discoveryv1.EndpointSlice{}, &policyv1.PodDisruptionBudget{}}
	if !claimsStay {
		kinds = append(kinds, &corev1.PersistentVolumeClaim{})
	}
	servertest.Until(c.t, "the pods are gone", func() error {
		pods := c.podsByUID()
		for _, kind := range kinds {
			c.succeeds(stage.client.DeleteAllOf(c.t.Context(), kind, client.InNamespace(c.namespace)))
		}
		if len(pods) > 0 {
			return fmt.Errorf("left: %v", pods)
		}
		return nil
	})
}
