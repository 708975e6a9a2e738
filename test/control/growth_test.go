package control

import (
	"fmt"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestAMigrationTakesNoMoreThanItCanGrowFor(t *testing.T) {
	t.Parallel()
	host, port := startOldServer(t)
	old := redis.NewClient(options(net.JoinHostPort(host, fmt.Sprint(port)), "old-password"))
	defer old.Close()
	const keys = 400
	for n := range keys {
		if err := old.Set(t.Context(), fmt.Sprint(n), strings.Repeat("x", 100<<10), 0).Err(); err != nil {
			t.Fatal(err)
		}
	}
	spec := v1alpha1.LockstepClusterSpec{Instances: 1, Bootstrap: &v1alpha1.BootstrapSpec{ReplicaOf: &v1alpha1.OriginSpec{
		Host: host, Port: int32(port), Plaintext: v1alpha1.PlaintextAccepted,
		PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "old"}, Key: "password"},
	}}}
	smallAndGrowing(&spec)
	spec.Autoscaling.MaxMemoryLimit = resource.MustParse("128Mi")
	c := newNamespace(t)
	c.succeeds(stage.client.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "old"}, StringData: map[string]string{"password": "old-password"},
	}))
	c.create(spec)
	c.start().says(v1alpha1.ConditionStalled, v1alpha1.ReasonSourceTooLarge, "raise spec.autoscaling.maxMemoryLimit")
	if copies := old.InfoMap(t.Context(), "stats").Item("Stats", "sync_full"); copies != "0" {
		t.Errorf("the source has made %s snapshots that did not fit", copies)
	}

	c.mergeSpec(`{"autoscaling": {"maxMemoryLimit": "1Gi"}}`)
	o := c.says(v1alpha1.ConditionCutoverReady, v1alpha1.ReasonInStep, "")
	if has := c.clientOf("demo-1").DBSize(t.Context()); has.Val() != keys || o.Status.Size.ReachedBytes <= 128<<20 {
		t.Errorf("%v, with the size %+v", has, o.Status.Size)
	}
}

func TestALowerLimitWaitsUntilNeitherAOFNorArchiveHasDeletedKeys(t *testing.T) {
	t.Parallel()
	spec := backedUp(t, 1)
	spec.Config = map[string]v1alpha1.DirectiveValue{"auto-aof-rewrite-percentage": "0"}
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512Mi")}
	c := newCluster(t, spec)
	c.ready()
	firstBase := c.says(v1alpha1.ConditionBackupCurrent, v1alpha1.ReasonArchiving, "").Status.Backup.LastBase
	server, pods := c.clientOf("demo-1"), c.podsByUID()
	c.succeeds(server.Set(t.Context(), "kept", "1", 0).Err())
	c.succeeds(server.SetRange(t.Context(), "large", 120<<20, "x").Err())
	c.eventually("the operator knows of the data", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Memory.UsedBytes > 100<<20 })
	c.mergeSpec(`{"resources": {"limits": {"memory": "128Mi"}}}`)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonDataDoesNotFit, "or delete keys")

	// A flush that comes after the lower limit may be an accident, so the AOF keeps the keys.
	c.eventually("the limit is older than the flush", func(o *v1alpha1.LockstepCluster) bool {
		held := meta.FindStatusCondition(o.Status.Conditions, v1alpha1.ConditionConfigApplied)
		return time.Since(held.LastTransitionTime.Time) > 2*time.Second
	})
	c.succeeds(server.FlushAll(t.Context()).Err())
	c.succeeds(server.Set(t.Context(), "kept", "1", 0).Err())
	c.says(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonAwaitsAOFRewrite, "run BGREWRITEAOF on demo-1")
	for n := range 5 { // each change of the spec is one more decision, of which every second one ended the hold
		c.mergeSpec(fmt.Sprintf(`{"config": {"hz": "%d"}}`, 20+n))
		c.eventually("the next decision", func(o *v1alpha1.LockstepCluster) bool {
			if !o.Status.Size.Held {
				t.Fatal("the hold has ended")
			}
			return o.Status.ObservedGeneration == o.Generation
		})
	}
	if !maps.Equal(c.podsByUID(), pods) {
		t.Fatal("a pod was replaced that could not have loaded its AOF")
	}
	c.succeeds(server.BgRewriteAOF(t.Context()).Err())
	o := c.eventually("the lower limit", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Memory.LimitBytes == 128<<20 })
	if o.Status.Backup.SizeBase == "" || !firstBase.Before(o.Status.Backup.LastBase) {
		t.Errorf("a restore would replay the deleted key: %+v", o.Status.Backup)
	}
	c.mustHold("demo-1", "kept", "1")
}

func TestALowerLimitAfterAFlushNeedsNoManualRewrite(t *testing.T) {
	t.Parallel()
	spec := v1alpha1.LockstepClusterSpec{Instances: 2}
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512Mi")}
	c := newCluster(t, spec)
	c.ready()
	server := c.clientOf("demo-1")
	c.succeeds(server.SetRange(t.Context(), "large", 120<<20, "x").Err())
	c.eventually("the operator knows of the data", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Memory.UsedBytes > 100<<20 })
	c.succeeds(server.FlushAll(t.Context()).Err())
	c.succeeds(server.Set(t.Context(), "kept", "1", 0).Err())
	c.hasWarned("Flushed", `FLUSHALL by user "default"`)
	c.hasWarned("Flushed", "To undo the flush")
	c.mergeSpec(`{"resources": {"limits": {"memory": "128Mi"}}}`)
	c.eventually("the lower limit", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Memory.LimitBytes == 128<<20 })
	c.ready()
	c.mustHold("demo-1", "kept", "1")
}
