package managed

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// TestASnapshotIsTakenOutOfACluster as the documentation tells: with redis-cli --rdb,
// from a primary as well as from a replica.
func TestASnapshotIsTakenOutOfACluster(t *testing.T) {
	t.Parallel()
	cli := rig.RedisTool(t, "redis-cli")
	c := newCluster(t, longLease)
	primary, replica := c.start("demo-1"), c.start("demo-2")
	primary.lead(replica)
	primary.Client(t).Must("OK", "SET", "key", "value")
	replica.caughtUp(primary)
	for name, m := range map[string]*member{"the primary": primary, "a replica": replica} {
		dir := t.TempDir()
		out, err := exec.Command(cli, "-p", strconv.Itoa(m.Port), "--rdb", filepath.Join(dir, "dump.rdb")).CombinedOutput()
		if err != nil {
			t.Fatalf("from %s: %v\n%s", name, err, out)
		}
		servertest.Start(t, "--dir", dir).Client(t).Must("value", "GET", "key")
	}
}
