package managed

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestWritesToLargeStringsWaitForTheSnapshot: each small write hands over the old megabytes first, so
// it may have to wait for the disk. It is carried out all the same, and the snapshot gets complete.
func TestWritesToLargeStringsWaitForTheSnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	one := c.startDurable("demo-1", t.TempDir(), "--client-output-buffer-limit", "replica 4mb 0 0", "--rdbcompression", "no",
		"--auto-aof-rewrite-percentage", "0") // the one below is the only one
	one.promote(1, 1)
	client := one.Client(t)
	const large = 24
	for i := range large {
		client.Must("OK", "SET", fmt.Sprint("bits", i), strings.Repeat("x", 4<<20))
	}
	rewrites := client.Info("persistence")["aof_rewrites"]
	client.Must("Background append only file rewriting started", "BGREWRITEAOF")
	for i := range large {
		client.Must("0", "SETBIT", fmt.Sprint("bits", large-1-i), "0", "1")
	}
	servertest.Until(t, "the snapshot is complete", func() error {
		if now := client.Info("persistence")["aof_rewrites"]; now == rewrites {
			return errors.New("still " + now)
		}
		return nil
	})
	for i := range large {
		client.Must("1", "GETBIT", fmt.Sprint("bits", i), "0")
	}
}
