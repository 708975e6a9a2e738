package replication_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func mustTransact(c *servertest.Client, want string, requests ...string) {
	rig.QueueAll(c, requests)
	c.Must(want, "EXEC")
}

func levelPair(t *testing.T) (primary, replica *servertest.Client, replicaPort string) {
	t.Helper()
	p := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	r := rig.StartReplicaOf(t, p, "--repl-diskless-sync-delay", "0")
	primary = p.Client(t)
	primary.Must("OK", "SET", "k", "v")
	primary.Must("1", "WAIT", "1", "0")
	return primary, r.Client(t), strconv.Itoa(r.Port)
}

// TestWritesAroundReplicaOfCount: they were in no stream, so the server continued its new primary's with other data.
func TestWritesAroundReplicaOfCount(t *testing.T) {
	old, next, port := levelPair(t)
	next.Must("OK", "REPLICAOF", "NO", "ONE")
	mustTransact(old, "[OK OK OK]", "SET before 1", "REPLICAOF 127.0.0.1 "+port, "SET behind 1")
	old.AwaitInfo("replication", "master_link_status", "up")
	old.Must("0", "EXISTS", "before", "behind")
}

func TestWritesAroundARevokedReplicaOfReachReplicas(t *testing.T) {
	primary, replica, port := levelPair(t)
	mustTransact(primary, "[OK OK OK]", "REPLICAOF 127.0.0.1 "+port, "SET between 1", "REPLICAOF NO ONE")
	primary.Must("1", "WAIT", "1", "0")
	replica.Must("1", "EXISTS", "between")
}

func TestWritesAroundFailoverReachItsTarget(t *testing.T) {
	old, next, _ := levelPair(t)
	servertest.Until(t, "the replica has acknowledged everything", func() error {
		info := old.Info("replication")
		if !strings.Contains(info["slave0"], "offset="+info["master_repl_offset"]+",") {
			return servertest.ReplyError(info["slave0"])
		}
		return nil
	})
	mustTransact(old, "[OK OK OK]", "SET before 1", "FAILOVER", "SET behind 1")
	old.AwaitInfo("replication", "master_link_status", "up")
	next.Must("2", "EXISTS", "before", "behind")
}
