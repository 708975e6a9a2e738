package managed

import (
	"os"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// TestVolumesFromOneSnapshotAreDifferentInstances: people restore all instances from a snapshot of one volume, or
// make a new replica from a copy of another one's. Their primary took them for one instance that came back on
// another connection again and again.
func TestVolumesFromOneSnapshotAreDifferentInstances(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	original := t.TempDir()
	before := c.startDurable("demo-1", original)
	before.promote(1, 1)
	before.Client(t).Must("OK", "SET", "key", "value")
	was := before.status().InstanceID
	before.Kill()

	var all []*member
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(original)); err != nil {
			t.Fatal(err)
		}
		all = append(all, c.startDurable(name, dir))
	}
	primary := all[0]
	if id := primary.status().InstanceID; id != was {
		t.Errorf("the instance to which the volume belonged was %s, and is %s", was, id)
	}
	primary.promote(2, 3)
	for _, replica := range all[1:] {
		replica.follow(2, primary)
	}
	primary.until("both replicas are online", func(st *instance.Status) bool {
		return len(st.Replicas) == 2 && st.Replicas[0].State == instance.FeedOnline && st.Replicas[1].State == instance.FeedOnline
	})
	for _, replica := range all[1:] {
		if st := replica.connected(); st.Upstream.FullSyncs > 0 {
			t.Errorf("%s took a full copy of what it had", st.Name)
		}
	}
}

// TestACopyOfAVolumeTellsWhoseItIs: by that the operator tells somebody's restore from a member that has been away.
func TestACopyOfAVolumeTellsWhoseItIs(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	original, copied := t.TempDir(), t.TempDir()
	m := c.startDurable("demo-1", original)
	belongs := func(when string, st *instance.Status, want string) {
		t.Helper()
		if st.ClusterUID != want {
			t.Errorf("%s: the volume is of the cluster %q, want %q", when, st.ClusterUID, want)
		}
	}
	m.fence(1)
	belongs("named in an epoch that it had", m.must(m.api.Fence(m.ctx(), instance.FenceRequest{Epoch: 1, ClusterUID: "a"})), "a")
	belongs("promoted", m.must(m.api.Promote(m.ctx(), instance.PromoteRequest{Epoch: 2, ClusterUID: "b", Members: 1, LeaseMillis: m.lease})), "b")
	belongs("fenced without a name", m.fence(3), "b")
	if _, err := m.api.Fence(m.ctx(), instance.FenceRequest{Epoch: 2, ClusterUID: "late"}); err == nil {
		t.Error("an epoch that is over was accepted")
	}
	m.Kill()

	if err := os.CopyFS(copied, os.DirFS(original)); err != nil {
		t.Fatal(err)
	}
	m = c.startDurable("demo-2", copied)
	belongs("copied", m.status(), "b")
	belongs("told to follow", m.must(m.Orders().Follow(m.ctx(), instance.FollowRequest{
		Epoch: 3, ClusterUID: "c", LeaseMillis: m.lease, Primary: instance.Endpoint{Host: "127.0.0.1", Port: 1},
	})), "c")
}
