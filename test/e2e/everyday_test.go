package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

// Backups, shards and autoscaling each have a long run of their own. CI takes the ordinary path through each of them.
// These tests disturb no node, and those that depend on no timer run side by side.

func TestARestoreHasWhatWasWrittenBeforeAndAfterTheBaseBackup(t *testing.T) {
	t.Parallel()
	store := storetest.S3(t, controlPlane)
	source := newCluster(t, "archived", nil)
	data := source.grower()
	succeed(t, data.growTo(8, 0))
	source.backUpTo(store)
	succeed(t, data.growTo(16, 0))
	written := time.Now()
	eventually(t, settle, "the archive to have all writes", func() (bool, string) {
		st := source.get().Status.Backup
		return st.CurrentAsOf.After(written), fmt.Sprintf("%+v", st)
	})

	backup := source.get().Spec.Backup
	archive := &v1alpha1.ArchiveSource{Source: backup.Destination, StoreAccess: backup.StoreAccess, ClusterName: source.name}
	restored := &cluster{t: t, name: "restored", namespace: source.namespace}
	restored.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
	})
	data.mustBeIn(restored)
}

// This test runs alone. Commands succeed only while kube-proxy keeps within the routing delay, and a hand-over within its 500 ms.
func TestAShardIsAddedUnderLoad(t *testing.T) {
	s := newShardSet(t, "third-shard")
	load := s.startLoad()
	s.scale(3)
	s.waitReady()
	load.Verify()
	load.MustHaveNoFailures()
	s.mustHaveRestingKeys()
	for _, shard := range s.get().Status.Shards {
		c := s.shard(shard.Name)
		if c.infoField(c.address(c.get().Status.Primary), "keyspace", "db0") == "" {
			t.Errorf("%s has no keys", shard.Name)
		}
	}
}

func TestMemoryGrowsByOneStep(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "one-step", autoscaling("256Mi", "1Gi"))
	mustBeUndisturbed, data := c.undisturbed(), c.grower()
	succeed(t, data.growTo(crowding, 0))
	c.waitLimit("384Mi", 186)
	succeed(t, data.growTo(120, 0)) // more than the earlier maxmemory
	mustBeUndisturbed()
	c.mustBeUnharmed()
	data.mustBeIn(c)
}
