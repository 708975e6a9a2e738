package rig

import (
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// StartReplicaOf runs a replica and returns when its link is up.
func StartReplicaOf(t *testing.T, primary *servertest.Instance, directives ...string) *servertest.Instance {
	t.Helper()
	replica := servertest.Start(t, append(directives, "--replicaof", "127.0.0.1 "+strconv.Itoa(primary.Port))...)
	c := replica.Client(t)
	c.AwaitInfo("replication", "master_link_status", "up")
	return replica
}
