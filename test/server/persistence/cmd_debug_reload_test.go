package persistence_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestAReplicaLosesNoWritesWhileItReloads: it executed its primary's commands on data that it then replaced.
func TestAReplicaLosesNoWritesWhileItReloads(t *testing.T) {
	p := servertest.Start(t, "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0")
	primary := p.Client(t)
	primary.Must("OK", "DEBUG", "POPULATE", "100000")
	replica := rig.StartReplicaOf(t, p, "--enable-debug-command", "yes").Client(t)
	replica.Send("DEBUG", "RELOAD")
	for range 1000 {
		primary.Do("INCR", "n")
	}
	if got := replica.Receive(); got != "OK" {
		t.Fatalf("DEBUG RELOAD: %v", got)
	}
	primary.Must("1", "WAIT", "1", "0")
	replica.Must("1000", "GET", "n")
	if copies := primary.Info("stats")["sync_full"]; copies != "1" {
		t.Errorf("%s full copies", copies)
	}
}

// TestAFullCopyWaitsForAReload: a replica that had asked for it before began a second load.
func TestAFullCopyWaitsForAReload(t *testing.T) {
	p := servertest.Start(t, "--repl-diskless-sync-delay", "1000")
	primary := p.Client(t)
	primary.Must("OK", "SET", "k", "v")
	replica := servertest.StartProcess(t, "--enable-debug-command", "yes").Client(t)
	replica.Must("OK", "DEBUG", "POPULATE", "300000")
	replica.Must("OK", "SAVE")
	replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(p.Port))
	primary.AwaitInfo("replication", "connected_slaves", "1")
	replica.Send("DEBUG", "RELOAD", "NOSAVE")
	primary.Must("OK", "CONFIG", "SET", "repl-diskless-sync-delay", "0")
	replica.Receive()
	replica.AwaitInfo("replication", "master_link_status", "up")
	replica.Must("1", "DBSIZE")
}

// TestNoReplicaGetsHalfALog: its snapshot began while the primary executed the commands of its log again.
func TestNoReplicaGetsHalfALog(t *testing.T) {
	p := servertest.Start(t, "--enable-debug-command", "yes", "--appendonly", "yes", "--repl-diskless-sync-delay", "1000")
	primary := p.Client(t)
	awaitRewrite(t, primary)
	primary.Do("SETBIT", "bits", "80000000", "1")
	for range 200 { // the load takes many turns
		primary.Do("BITOP", "NOT", "bits", "bits")
		primary.Do("SET", "padding", strings.Repeat("v", 100_000))
	}
	primary.Must("OK", "SET", "last", "v")
	replica := servertest.Start(t).Client(t)
	replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(p.Port))
	primary.AwaitInfo("replication", "connected_slaves", "1")
	observer := p.Client(t)
	primary.Send("DEBUG", "LOADAOF")
	primary.Send("SET", "ended", "v")
	servertest.Until(t, "the load has begun", func() error {
		if keys := observer.Info("keyspace")["db0"]; keys == "" || strings.HasPrefix(keys, "keys=3,") {
			return servertest.ReplyError(keys)
		}
		return nil
	})
	observer.Must("OK", "CONFIG", "SET", "repl-diskless-sync-delay", "0")
	replica.AwaitInfo("replication", "master_link_status", "up")
	replica.Must("v", "GET", "last")
}

// TestAReloadEndsWhatClientsHaveCached: they kept values that the file does not have.
func TestAReloadEndsWhatClientsHaveCached(t *testing.T) {
	i := servertest.Start(t, "--enable-debug-command", "yes")
	c, caching := i.Client(t), i.Client(t)
	c.Must("OK", "SAVE")
	c.Must("OK", "SET", "k", "v")
	caching.Do("HELLO", "3")
	caching.Must("OK", "CLIENT", "TRACKING", "ON")
	caching.Must("v", "GET", "k")
	c.Must("OK", "DEBUG", "RELOAD", "NOSAVE")
	if got := caching.Raw("PING"); !strings.Contains(got, "invalidate") {
		t.Errorf("the client hears %q first", got)
	}
}

// TestAReloadLeavesNoExpiredKeyAtReplicas: the primary dropped it in silence, and later writes built on it there.
func TestAReloadLeavesNoExpiredKeyAtReplicas(t *testing.T) {
	p := servertest.Start(t, "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0")
	primary, replica := p.Client(t), rig.StartReplicaOf(t, p).Client(t)
	primary.Must("OK", "DEBUG", "SET-ACTIVE-EXPIRE", "0")
	primary.Must("OK", "SET", "n", "5", "PX", "1")
	primary.Must("OK", "DEBUG", "SLEEP", "0.01")
	primary.Must("OK", "DEBUG", "RELOAD")
	primary.Must("1", "INCR", "n")
	primary.Must("1", "WAIT", "1", "0")
	replica.Must("1", "GET", "n")
}
