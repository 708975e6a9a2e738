package e2e

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

// verifies asks again if a check is given up for the snapshot of a new instance.
func (c *cluster) verifies(reason string) {
	c.t.Helper()
	eventually(c.t, 2*settle, "a check that ends with "+reason, func() (bool, string) {
		out, _ := c.plugin("verify " + c.name).CombinedOutput() // it fails for a difference
		condition := meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionReplicasConsistent)
		return condition.Reason == reason, string(out)
	})
}

func TestLeftoversOfADisputeKeepTheRightCopyAndARepairIsUndone(t *testing.T) {
	s := setIn(t, "dispute")
	c := s.shard("demo")
	c.create(nil)
	app, before := c.dial("rw"), c.get()
	putSomeKeys(t, app)
	c.verifies(v1alpha1.ReasonSameData)
	unreplicated := "redis.set_repl(redis.REPL_NONE); return redis.call('SET', 'key:7', 'only on the primary')"
	s.must(app.Eval(t.Context(), unreplicated, nil).Err())
	c.verifies(v1alpha1.ReasonPrimaryDiffers)

	t.Log("a copy of the primary does not outvote the last replica")
	lost, right := c.replicas(before)[0], c.replicas(before)[1]
	s.remove("pvc/"+lost+"-data", "pod/"+lost, "--wait=false")
	c.says(2*settle, v1alpha1.ConditionStalled, v1alpha1.ReasonNoMajorityAgrees)
	eventually(t, 2*settle, "a check of the new volume", func() (bool, string) {
		checks := c.get().Status.Consistency
		copied := slices.ContainsFunc(checks.Last.Instances, func(entry v1alpha1.CheckedInstance) bool {
			return entry.Name == lost && entry.Result == v1alpha1.ResultSame
		})
		return copied && checks.Running == nil, fmt.Sprintf("%+v", checks.Last)
	})
	if checks := c.get().Status.Consistency; len(checks.Repairs) > 0 || checks.Dispute == nil {
		t.Fatalf("the operator has decided by itself: %+v", checks)
	}
	c.succeeds("cli demo --instance "+right+" -- GET key:7", "^key:7\n")

	t.Log("a person chooses that replica")
	c.succeeds("switchover demo "+right, "Done")
	c.succeeds("resync demo "+lost, "Done")
	c.succeeds("resync demo "+before.Status.Primary, "Done")
	c.says(2*settle, v1alpha1.ConditionReplicasConsistent, v1alpha1.ReasonSameData)

	t.Log("the operator repairs a former primary, and a person takes a key back")
	s.must(c.dial("rw").Eval(t.Context(), unreplicated, nil).Err())
	c.verifies(v1alpha1.ReasonPrimaryDiffers)
	c.succeeds("switchover demo "+lost, "Done")
	c.says(2*settle, v1alpha1.ConditionReplicasConsistent, v1alpha1.ReasonSameData)
	c.succeeds("cli demo --instance "+right+" -- GET key:7", "^key:7\n")
	if events := c.events("DataSetAside"); len(events) != 1 {
		t.Errorf("the events about replaced data are %q", events)
	}
	c.succeeds("restore-keys demo --set-aside "+right+" --match key:7 --replace", "restored 1 key of")
	c.succeeds("cli demo -- GET key:7", "^only on the primary\n")
}

func TestLeftoversOfTheFirstInstanceLoseAgainstTheArchive(t *testing.T) {
	s := setIn(t, "stale-first")
	c := s.shard("demo")
	c.create(nil)
	c.backUpTo(storetest.S3(t, controlPlane))
	spec := c.get().Spec
	archive := v1alpha1.ArchiveSource{Source: spec.Backup.Destination, StoreAccess: spec.Backup.StoreAccess}
	archive.IfEmpty = v1alpha1.IfEmptyCreate
	spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: &archive}}
	c.succeeds("cli demo -- SET early 1", "OK")
	c.succeeds("fence demo demo-1", "Done")
	putSomeKeys(t, c.dial("rw"))
	c.succeeds("backup demo", "Done")

	s.remove("lsc", "demo", "--cascade=foreground")
	s.remove(string(corev1.ResourcePersistentVolumeClaims), "demo-2-data", "demo-3-data")
	c.submit(func(lc *v1alpha1.LockstepCluster) { lc.Spec = spec })
	c.acceptRestore()
	c.waitReady()
	mustHaveSomeKeys(t, c.dial("rw"))
	recovery := c.get().Status.Recovery
	if recovery == nil || recovery.Phase != v1alpha1.RecoveryRestored {
		t.Errorf("status.recovery is %+v", recovery)
	}
}
