package compat

import (
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestReleasesFollowAStreamWithTimestamps(t *testing.T) {
	for _, commit := range releases {
		primary := servertest.Start(t, "--lockstep-stream-clock", "yes", "--repl-diskless-sync-delay", "0")
		replica := startReleased(t, commit, "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port)).Client(t)
		replica.AwaitInfo("replication", "master_link_status", "up")
		c := primary.Client(t)
		c.Must("OK", "FLUSHALL")
		c.Must("OK", "SET", "k", "v")
		c.Must("1", "WAIT", "1", "0")
		replica.Must("v", "GET", "k")
		c.AwaitInfo("stats", "sync_full", "1")
	}
}
