package managed

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// followOver is follow by way of a relay.
func (m *member) followOver(relay *proxy.Proxy) {
	m.t.Helper()
	st := m.status()
	m.must(m.api.Follow(m.ctx(), instance.FollowRequest{Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, LeaseMillis: m.lease,
		Primary: instance.Endpoint{Host: "127.0.0.1", Port: relay.Port()}}))
}

// The link carries 2 MB/s, and clients write up to 10 MB/s that do not compress.
func TestALinkThatIsSlowerThanTheWritesGetsNoLoopOfFullResyncs(t *testing.T) {
	t.Parallel()
	primary := newCluster(t, longLease).start("demo-1", "--client-output-buffer-limit", "replica 32mb 0 0")
	primary.promote(1, 1)
	defer primary.keepGranting(1, longLease)()
	relay := proxy.Start(t, primary.Addr)
	relay.SetDistance(proxy.Distance{RoundTrip: 10 * time.Millisecond, BytesPerSecond: 2e6})
	replica, standby := newCluster(t, longLease).start("demo-2"), newCluster(t, longLease).start("west-1")
	replica.followOver(relay)
	standby.promoteBehind(1, 1, &instance.Origin{Endpoint: instance.Endpoint{Host: "127.0.0.1", Port: relay.Port()}, Revision: "1", Standby: &instance.StandbyTerms{}})
	replica.connected()
	standby.connected()

	writer := redis.NewClient(&redis.Options{Addr: primary.Addr})
	defer writer.Close()
	random, value := rand.NewChaCha8([32]byte{}), make([]byte, 500_000)
	stop := sync.OnceFunc(steady(50*time.Millisecond, func() {
		_, _ = random.Read(value) // never fails
		if err := writer.Set(t.Context(), "key", value, 0).Err(); err != nil {
			t.Error(err)
		}
	}))
	defer stop()

	primary.until("it names both links", func(st *instance.Status) bool { return len(st.SlowLinks) == 2 })
	replica.until("its full resync is deferred", func(st *instance.Status) bool {
		return strings.Contains(st.Upstream.LastError, "waits for fewer writes")
	})
	said := standby.until("its full resync is deferred", func(st *instance.Status) bool {
		return strings.Contains(st.Origin.Standby.TooSlow, "waits for fewer writes")
	}).Origin.Standby.TooSlow
	var link, writes float64
	if _, err := fmt.Sscanf(said, "receives %f MB/s while clients write %f MB/s", &link, &writes); err != nil || link <= 0 || link >= writes {
		t.Errorf("the standby says %q: %v", said, err)
	}
	resyncs := func() int64 { return replica.newStatus().Upstream.FullSyncs + standby.newStatus().Upstream.FullSyncs }
	before := resyncs()
	t.Logf("after %d full resyncs the standby %s", before, said)

	stop()
	for _, m := range []*member{replica, standby} {
		m.caughtUp(primary)
		m.Client(t).Must(string(value), "GET", "key")
	}
	if more := resyncs() - before; more != 2 {
		t.Errorf("%d more full resyncs, want one each", more)
	}
	primary.until("no link is slow", func(st *instance.Status) bool { return len(st.SlowLinks) == 0 })
	standby.until("its link is not slow", func(st *instance.Status) bool { return st.Origin.Standby.TooSlow == "" })
}
