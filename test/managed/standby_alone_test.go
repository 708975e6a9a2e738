package managed

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// The primary refused its replicas while its source was down, and those that were connected gave up after repl-timeout.
func TestAStandbyKeepsItsReplicasWhileItsSourceIsDown(t *testing.T) {
	t.Parallel()
	source := newCluster(t, longLease).startProcess("east-1")
	source.promote(1, 1)
	source.Client(t).Must("OK", "SET", "key", "from the source")
	origin := originOf(source.Instance)
	origin.Standby = &instance.StandbyTerms{}
	c := newCluster(t, longLease)
	primary, replica := c.start("west-1"), c.start("west-2", "--repl-timeout", "1")
	primary.promoteBehind(1, 2, origin)
	primary.connected()
	source.Kill()
	primary.until("its link is down", func(st *instance.Status) bool { return st.Upstream.State != instance.LinkConnected })

	follow := func(m *member, epoch uint64, to *member) *instance.Status {
		m.Follow(instance.FollowRequest{Epoch: epoch, LeaseMillis: c.lease, Primary: instance.Endpoint{Port: to.Port}, OriginIsDown: true})
		return m.connected()
	}
	follow(replica, 1, primary)
	replica.Client(t).Must("from the source", "GET", "key")
	silent := replica.until("the primary has been silent for long", func(st *instance.Status) bool {
		return *st.Upstream.LastIOMillis > (2500*time.Millisecond).Milliseconds() || st.Upstream.PartialSyncs > 0
	})
	if silent.Upstream.PartialSyncs > 0 {
		t.Errorf("the replica has ended its link: %s", spell(silent))
	}
	if reply := primary.Client(t).Do("PSYNC", "?", "-1"); !refused(reply, "NOMASTERLINK") {
		t.Errorf("a server from outside is answered with %v", reply)
	}

	primary.must(primary.handover(1, replica.status().InstanceID, instance.MaxHandoverMillis))
	replica.fence(2)
	replica.promoteBehind(2, 2, origin)
	if link := follow(primary, 2, replica).Upstream; link.LastSync != instance.SyncPartial {
		t.Errorf("the former primary has come back by %+v", link)
	}
}
