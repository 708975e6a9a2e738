package managed

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// orderCopy has m follow a primary with a full copy from source.
func (m *member) orderCopy(epoch uint64, primary, source *member) {
	m.t.Helper()
	at := func(m *member) *instance.Endpoint {
		return &instance.Endpoint{Host: "127.0.0.1", Port: m.Port, TLS: m.status().TLS}
	}
	st := m.status()
	m.must(m.api.Follow(m.ctx(), instance.FollowRequest{
		Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq, LeaseMillis: m.lease, Primary: *at(primary), Source: at(source),
	}))
}

// followThrough does that, and waits until m is connected to the primary.
func (m *member) followThrough(epoch uint64, primary, source *member) *instance.Status {
	m.t.Helper()
	m.orderCopy(epoch, primary, source)
	return m.until("it is connected to the primary", func(st *instance.Status) bool {
		return st.Upstream != nil && st.Upstream.State == instance.LinkConnected && st.Upstream.LastSync == instance.SyncPartial
	})
}

// TestAFullCopyIsTakenFromAnotherReplica: the primary sends the new replica only what follows the
// copy.
func TestAFullCopyIsTakenFromAnotherReplica(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	one, two, three := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
	one.promote(1, 3)
	one.write("before", 100)
	two.follow(1, one)
	two.caughtUp(one)

	three.followThrough(1, one, two)
	one.write("after", 100)
	three.caughtUp(one)
	if a, b := one.digest(), three.digest(); a != b {
		t.Errorf("the data differs: %s and %s", a, b)
	}
	for _, m := range []*member{one, two} {
		// The primary has copied itself to demo-2, and demo-2 itself to demo-3.
		if n := m.Client(t).Info("stats")["sync_full"]; n != "1" {
			t.Errorf("%s has sent %s full copies, want 1", m.status().Name, n)
		}
	}
}

// TestACopyFromAReplicaCountsOnlyWhatThePrimaryLacks: a former primary compared its stream with the source's own
// history. If that did not reach back to the failover, all that it had ever written was saved and reported as lost.
func TestACopyFromAReplicaCountsOnlyWhatThePrimaryLacks(t *testing.T) {
	t.Parallel()
	for story, followed := range map[string]bool{"the source was behind at the failover": true, "the source is new": false} {
		t.Run(story, func(t *testing.T) {
			c := newCluster(t, longLease)
			old, next, source := c.start("demo-1"), c.start("demo-2"), c.start("demo-3")
			old.lead(next)
			if followed {
				source.follow(1, old)
				source.caughtUp(old)
				source.fence(2)
			}
			old.write("kept", 100)
			next.caughtUp(old)
			had := *next.fence(2).Offset
			old.write("lost", 10)
			lost := *old.fence(2).Offset - had
			next.promote(2, 3)
			source.follow(2, next)
			source.caughtUp(next)

			st := old.followThrough(2, next, source)
			if st.TailBytes != lost || st.SavedTail == nil || st.SavedTail.Bytes != lost {
				t.Errorf("%d bytes are lost; it reports %d, and has saved %+v", lost, st.TailBytes, st.SavedTail)
			}
		})
	}
}

// TestACopyFromAReplicaOutlastsARepeatedOrder: a new operator repeats the order, and does not know its source. The
// replica then gave up its copy, however far that was, and took one from the primary.
func TestACopyFromAReplicaOutlastsARepeatedOrder(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, source, replica := c.start("demo-1"), c.start("demo-2", "--repl-diskless-sync-delay", "600"), c.start("demo-3")
	primary.lead(source)
	replica.orderCopy(1, primary, source)
	source.until("the replica waits for its copy", func(st *instance.Status) bool { return len(st.Replicas) == 1 })

	replica.follow(1, primary)
	source.Client(t).Must("OK", "CONFIG", "SET", "repl-diskless-sync-delay", "0")
	replica.connected()
	if n := primary.Client(t).Info("stats")["sync_full"]; n != "1" {
		t.Errorf("the primary has sent %s full copies, want only that of the source", n)
	}
}
