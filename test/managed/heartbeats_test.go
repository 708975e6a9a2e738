package managed

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// With appendfsync always, no disk is synced for heartbeats. So nobody may wait for them.

// syncedPair is a primary and its replica whose every write is on the disk before the reply.
func syncedPair(t *testing.T, replicas int) (primary, replica *member) {
	const lease = 4000 // a heartbeat each second
	c := newCluster(t, lease)
	primary, replica = c.startDurable("demo-1", t.TempDir(), "--appendfsync", "always"), c.startDurable("demo-2", t.TempDir(), "--appendfsync", "always")
	primary.promoteSync(1, 2, replicas, replica)
	replica.follow(1, primary)
	replica.connected()
	doAll(t, primary.Client(t), "XGROUP CREATE stream group 0 MKSTREAM; WAITAOF 1 1 0")
	primary.awaitHeartbeat()
	return primary, replica
}

// awaitHeartbeat waits until the stream of a primary without writers has grown.
func (m *member) awaitHeartbeat() {
	m.t.Helper()
	before := *m.newStatus().Offset
	m.until("has sent a heartbeat", func(st *instance.Status) bool { return *st.Offset > before })
}

// TestACommandThatChangesNothingWaitsForNoHeartbeat: one poll of an empty stream hung, and four leases later the
// primary refused all writes for good.
func TestACommandThatChangesNothingWaitsForNoHeartbeat(t *testing.T) {
	primary, _ := syncedPair(t, 1)
	c := primary.Client(t)
	c.Must("0", "XACK", "stream", "group", "1-1")
	c.Must("1", "DBSIZE")
	c.Must("OK", "SET", "key", "value")
}

// TestNewTermsWaitForNoHeartbeat: in a cluster without writes, a change of the voters was never complete.
func TestNewTermsWaitForNoHeartbeat(t *testing.T) {
	primary, replica := syncedPair(t, 1)
	primary.syncTerms(&instance.SyncTerms{Replicas: 1, Instances: []string{strings.Repeat("0", 40), replica.status().InstanceID}})
	primary.until("has settled its terms", func(st *instance.Status) bool { return st.Sync.Settled })
}

// TestClientsThatArePassedOnWaitForNoHeartbeat: they got no reply unless somebody else wrote to the new primary.
func TestClientsThatArePassedOnWaitForNoHeartbeat(t *testing.T) {
	old, next := syncedPair(t, 0)
	c := old.Client(t)
	c.Must("1", "INCR", "n")
	old.awaitHeartbeat()
	changePrimary(old, next)
	next.awaitHeartbeat()
	c.Must("2", "INCR", "n")
}
