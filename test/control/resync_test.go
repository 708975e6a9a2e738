package control

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestAStoppedReplicaResyncsPartially(t *testing.T) {
	t.Parallel()
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	defer c.newJudge().verdict()
	const replica = "demo-3"
	primary := c.clientOf(c.ready().Status.Primary)
	resyncs := func() (full, partial string) {
		info := primary.InfoMap(t.Context(), "stats")
		c.succeeds(info.Err())
		return info.Item("Stats", "sync_full"), info.Item("Stats", "sync_partial_ok")
	}
	c.write("before", "1")
	c.mustHold(replica, "before", "1")
	c.mergeSpec(`{"fencedInstances": ["` + replica + `"]}`)
	c.eventually("the replica has no pod", func(*v1alpha1.LockstepCluster) bool { return c.kubelet.clientAddress(replica) == "" })
	full, partial := resyncs()
	c.write("meanwhile", "2")
	c.mergeSpec(`{"fencedInstances": null}`)
	c.ready()
	c.write("after", "3")
	c.mustHold(replica, "after", "3")
	c.mustHold(replica, "meanwhile", "2")
	if fullNow, partialNow := resyncs(); fullNow != full || partialNow == partial {
		t.Errorf("full resyncs went from %s to %s, and partial ones from %s to %s", full, fullNow, partial, partialNow)
	}
}
