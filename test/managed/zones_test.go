package managed

import (
	"flag"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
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
