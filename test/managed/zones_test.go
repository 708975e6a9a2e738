package managed

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

var compression = flag.String("compression", "auto", "lockstep-repl-compression of all instances")

func TestOnlyTheLinkBetweenZonesIsCompressed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 60_000)
	primary := c.start("demo-1", "--lockstep-repl-compression", "auto")
	primary.must(primary.api.Promote(primary.ctx(), instance.PromoteRequest{Epoch: 1, Members: 1, LeaseMillis: c.lease, Zone: "a"}))
	client := primary.Client(t)
	for _, zone := range []string{"a", "b"} {
		m := c.start("demo-"+zone, "--lockstep-repl-compression", "auto")
		st := m.status()
		m.must(m.api.Follow(m.ctx(), instance.FollowRequest{Epoch: 1, BootID: st.BootID, StatusSeq: st.Seq, LeaseMillis: c.lease, Zone: zone,
			Primary: instance.Endpoint{Host: "127.0.0.1", Port: primary.Port}}))
		if drift, got := m.connected().Config.Drift, m.Client(t).Info("server")["availability_zone"]; got != zone || len(drift) > 0 {
			t.Errorf("the replica in %s tells clients %q, and has the drift %v", zone, got, drift)
		}
		value := strings.Repeat(zone, 1000)
		client.Must("OK", "SET", "k", value)
		m.caughtUp(primary)
		m.Client(t).Must(value, "GET", "k")
	}
	if info := client.Info("replication"); info["lockstep_compressed_link0"] != "" || info["lockstep_compressed_link1"] == "" {
		t.Errorf("the links are %v", info)
	}
}

// All 19.5 MB were sent as they were: the socket never refused a write, so the link did not count as slow.
func TestACatchUpBetweenZonesIsCompressed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary := c.start("demo-1", "--lockstep-repl-compression", "auto", "--repl-backlog-size", "32mb", "--availability-zone", "a")
	replica := c.start("demo-2", "--lockstep-repl-compression", "auto", "--availability-zone", "b")
	primary.promote(1, 1)
	relay := proxy.Start(t, primary.Addr)
	relay.SetDistance(proxy.Distance{BytesPerSecond: 1e6})
	replica.followOver(relay)
	replica.caughtUp(primary)
	relay.Cut()
	primary.until("the link has ended", func(st *instance.Status) bool { return len(st.Replicas) == 0 })

	client, random := primary.Client(t), rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var documents strings.Builder
		for documents.Len() < 100_000 {
			fmt.Fprintf(&documents, `{"order":%d,"state":"paid","currency":"EUR","items":[{"sku":"A-%d","count":1}]}`,
				random.IntN(1e6), random.IntN(100))
		}
		client.Must("OK", "SET", "key", documents.String())
	}
	relay.Heal()
	replica.caughtUp(primary)
	var plain, wire int
	counts := client.Info("replication")["lockstep_compressed_link0"]
	if _, err := fmt.Sscanf(counts, "plain_bytes=%d,wire_bytes=%d", &plain, &wire); err != nil || plain < 20e6 || wire > plain/2 {
		t.Errorf("the catch-up has taken %q: %v", counts, err)
	}
	t.Log(counts)
}
