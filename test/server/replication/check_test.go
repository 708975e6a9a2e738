package replication_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/checks"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestREPLCHECKNamesTheKeysThatDiffer(t *testing.T) {
	t.Parallel()
	source := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	primary := source.Client(t)
	rig.FillWithAllTypes(primary)
	replica := rig.StartReplicaOf(t, source, "--enable-debug-command", "yes").Client(t)
	if status := checks.Read(t, replica); status.State != "none" {
		t.Errorf("before any check: %+v", status)
	}
	if status := checks.Await(t, replica, primary.Text("REPLCHECK", "START")); status.State != "same" {
		t.Fatalf("after a full resync: %+v", status)
	}

	replica.Must("OK", "SELECT", "3")
	replica.Must("OK", "DEBUG", "DIVERGE", "SET", "only here", "v")
	first := checks.Await(t, replica, primary.Text("REPLCHECK", "START"))
	second := checks.Await(t, replica, primary.Text(append([]string{"REPLCHECK", "START", "FIND"}, first.Suspects...)...))
	if second.State != "different" || second.Found != "[[3 only here]]" {
		t.Errorf("with an extra key: %+v", second)
	}
}

func TestREPLCHECKSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	source := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes")
	primary, replica := source.Client(t), rig.StartReplicaOf(t, source).Client(t)
	refuses := func(c *servertest.Client, request, want string) {
		t.Helper()
		if got := c.Raw(strings.Fields(request)...); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
	refuses(replica, "REPLCHECK START", "-ERR only a primary")
	refuses(primary, "REPLCHECK START FIND", "-ERR syntax")
	refuses(primary, "REPLCHECK START FIND key", "-ERR FIND takes up to 16 key IDs")
	refuses(primary, "DEBUG DIVERGE GET k", "-ERR DEBUG DIVERGE takes a write")
	primary.Must("OK", "MULTI")
	refuses(primary, "REPLCHECK START", "-ERR Command not allowed inside a transaction")
}

func TestASaveTakesThePlaceOfACheck(t *testing.T) {
	t.Parallel()
	source := servertest.Start(t, "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes")
	primary, replica := source.Client(t), rig.StartReplicaOf(t, source).Client(t)
	rig.FillWithAllTypes(primary)
	for _, save := range []string{"SAVE", "BGSAVE"} {
		primary.Write(append(servertest.Request("REPLCHECK", "START"), servertest.Request(save)...))
		id := primary.Receive().(string)
		if err, failed := primary.Receive().(error); failed {
			t.Fatalf("%s: %v", save, err)
		}
		for _, c := range []*servertest.Client{primary, replica} {
			if status := checks.Await(t, c, id); status.State != "given-up" {
				t.Errorf("beside %s: %+v", save, status)
			}
		}
	}
	primary.AwaitInfo("persistence", "rdb_saves", "2")
}

// They also pass the markers on.
func TestRedisAndValkeyFollowAPrimaryThatChecks(t *testing.T) {
	t.Parallel()
	for _, peer := range []string{"redis70", "valkey81", "redis88", "valkey91"} {
		t.Run(peer, func(t *testing.T) {
			source := servertest.Start(t, "--repl-diskless-sync-delay", "0")
			between := rig.StartPeer(t, peer, "--repl-diskless-sync-delay", "0", "--propagation-error-behavior", "panic", "--replicaof", "127.0.0.1 "+strconv.Itoa(source.Port))
			between.Client(t).AwaitInfo("replication", "master_link_status", "up")
			primary, last := source.Client(t), rig.StartReplicaOf(t, between).Client(t)
			rig.FillWithAllTypes(primary)
			if status := checks.Await(t, last, primary.Text("REPLCHECK", "START")); status.State != "same" {
				t.Errorf("behind the peer: %+v", status)
			}
			// Most of them know no XNACK, and their snapshots have the entry at a consumer without a name.
			for _, line := range []string{"XADD jobs 1-1 f v", "XGROUP CREATE jobs g 0", "XREADGROUP GROUP g c STREAMS jobs >"} {
				primary.Do(strings.Fields(line)...)
			}
			primary.Must("1", "XNACK", "jobs", "g", "FAIL", "IDS", "1", "1-1")
			primary.Must("1", "WAIT", "1", "0")
			late := rig.StartReplicaOf(t, between).Client(t)
			if status := checks.Await(t, late, primary.Text("REPLCHECK", "START")); status.State != "same" {
				t.Errorf("behind the peer, with a released entry: %+v", status)
			}
			primary.AwaitInfo("stats", "sync_full", "1")
			primary.AwaitInfo("stats", "sync_partial_ok", "0")
		})
	}
}
