package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// podIDs returns the UID of each instance that has a pod.
func (c *cluster) podIDs() map[string]types.UID {
	c.t.Helper()
	pods, ids := &corev1.PodList{}, map[string]types.UID{}
	succeed(c.t, kube.List(c.t.Context(), pods, client.InNamespace(c.namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.name}))
	for _, pod := range pods.Items {
		ids[pod.Name] = pod.UID
	}
	return ids
}

// waitWholeStandby returns when all instances are connected, and each has so many keys.
func (c *cluster) waitWholeStandby(keys int) {
	c.t.Helper()
	lc := c.waitStatus("all instances to be ready", func(st *v1alpha1.LockstepClusterStatus) bool {
		return st.ReadyInstances == 3 && st.Failover == nil
	})
	for _, m := range lc.Status.Members {
		eventually(c.t, settle, m.Name+" to have all keys", func() (bool, string) {
			keyspace := c.infoField(c.address(m.Name), "keyspace", "db0")
			var has int
			_, err := fmt.Sscanf(keyspace, "keys=%d", &has)
			return err == nil && has == keys, keyspace
		})
	}
}

// A restarted replica got no order, so the update stalled, and a drain could evict the primary while no replica was connected.
// The standby has no volumes, so its data outlasts the test only if each pod goes when the others have everything.
func TestStandbyIsUpdatedAndDrainedWhileItsSourceIsDown(t *testing.T) {
	needPlugin(t, "test-nodes")
	const keys = 100
	east := newCluster(t, "east", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Instances = 1 })
	source := east.dial("rw")
	write := func(key int) {
		eventually(t, settle, "a write", func() (bool, string) {
			err := source.Set(t.Context(), fmt.Sprint("key:", key), key, 0).Err()
			return err == nil, fmt.Sprint(err)
		})
	}
	for key := range keys {
		write(key)
	}
	west := &cluster{t: t, name: "west", namespace: east.namespace}
	west.create(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Standby, lc.Spec.Storage.Ephemeral = &v1alpha1.StandbySpec{OriginSpec: *originNamed(east.name)}, true
	})
	west.waitWholeStandby(keys)
	east.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Hibernated = true })
	eventually(t, settle, "the source to be down", func() (bool, string) { return len(east.podIDs()) == 0, "" })

	old := west.podIDs()
	west.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Config = map[string]v1alpha1.DirectiveValue{"databases": "32"}
	})
	for name, id := range old {
		eventuallyEvery(t, 10*poll, 2*settle, "the update of "+name, func() (bool, string) {
			next, hasPod := west.podIDs()[name]
			return hasPod && next != id, fmt.Sprintf("%+v", west.get().Status.Members)
		})
	}
	west.waitWholeStandby(keys)

	// As in a pool's upgrade, each drain follows the last one at once, and only the budget holds it up.
	for _, node := range workers {
		ctx, giveUp := context.WithTimeout(t.Context(), longestDrain)
		began, err := time.Now(), drainPods(ctx, node, v1alpha1.LabelCluster+"="+west.name)
		giveUp()
		succeed(t, kubectl("uncordon", node))
		if err != nil {
			t.Fatalf("the drain of %s has not ended after %v: %v", node, time.Since(began), err)
		}
	}
	west.waitWholeStandby(keys)

	east.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Hibernated = false })
	east.waitReady()
	write(keys)
	west.waitWholeStandby(keys + 1)
}
