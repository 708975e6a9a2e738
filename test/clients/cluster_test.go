package clients

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestClusterClientsInJavaScript(t *testing.T) {
	runNode(t, "cluster.mjs", shards.Start(t, shards.Plain).Low)
}

func TestTheClusterClientOfRedisPy(t *testing.T) {
	runPython(t, pythonWith(t, "redis.cluster"), "cluster.py", shards.Start(t, shards.Plain).Low)
}

func TestRedisCliChecksAFixedMap(t *testing.T) {
	s := shards.Start(t, shards.Plain)
	s.Replica.Client(t).AwaitInfo("replication", "master_link_status", "up")
	out, err := exec.CommandContext(t.Context(), rig.RedisTool(t, "redis-cli"), "--cluster", "check", s.High.Addr).CombinedOutput()
	for _, want := range []string{"All nodes agree", "All 16384 slots covered", "1 additional replica"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("want %q; got %v:\n%s", want, err, out)
		}
	}
}
