package compat

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

func TestTheReleaseFollowsAStreamWithTimestamps(t *testing.T) {
	primary := servertest.Start(t, "--lockstep-stream-clock", "yes", "--repl-diskless-sync-delay", "0")
	replica := lastRelease(t).server(t)(t, "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port)).Client(t)
	replica.AwaitInfo("replication", "master_link_status", "up")
	c := primary.Client(t)
	c.Must("OK", "FLUSHALL")
	c.Must("OK", "SET", "k", "v")
	c.Must("1", "WAIT", "1", "0")
	replica.Must("v", "GET", "k")
	c.AwaitInfo("stats", "sync_full", "1")
}

// The release also passes the markers on.
func TestTheReleaseFollowsAPrimaryThatChecks(t *testing.T) {
	primary := servertest.Start(t, "--repl-diskless-sync-delay", "0")
	between := lastRelease(t).server(t)(t, "--repl-diskless-sync-delay", "0", "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port))
	between.Client(t).AwaitInfo("replication", "master_link_status", "up")
	last := servertest.Start(t, "--replicaof", "127.0.0.1", strconv.Itoa(between.Port))
	last.Client(t).AwaitInfo("replication", "master_link_status", "up")
	c := primary.Client(t)
	c.Must("OK", "SET", "k", "v")
	if state := checks.Await(t, last.Client(t), c.Text("REPLCHECK", "START")).State; state != "same" {
		t.Errorf("behind the release, the check ends as %q", state)
	}
	c.AwaitInfo("stats", "sync_full", "1")
	c.AwaitInfo("stats", "sync_partial_ok", "0")
}

// During a rolling update, instances of two versions compare their sums. Another hash would exclude a sound replica.
func TestAConsistencyCheckAgreesWithARelease(t *testing.T) {
	old := lastRelease(t).server(t)
	pairs := map[string][2]testoperator.Launcher{"as primary": {old, servertest.Start}, "as replica": {servertest.Start, old}}
	for name, pair := range pairs {
		t.Run(name, func(t *testing.T) {
			source := pair[0](t, "--repl-diskless-sync-delay", "0")
			primary, replica := source.Client(t), pair[1](t, "--replicaof", "127.0.0.1", strconv.Itoa(source.Port)).Client(t)
			replica.AwaitInfo("replication", "master_link_status", "up")
			populate(t, primary, "0", small, large)
			if state := checks.Await(t, replica, primary.Text("REPLCHECK", "START")).State; state != "same" {
				t.Errorf("the check ends as %q", state)
			}
		})
	}
}

// Each side compresses for the other: a full resync, the stream, and the stream after a partial resync.
func TestCompressedLinksWorkWithARelease(t *testing.T) {
	old := lastRelease(t).server(t)
	for name, pair := range map[string][2]testoperator.Launcher{"from it": {old, servertest.Start}, "to it": {servertest.Start, old}} {
		t.Run(name, func(t *testing.T) {
			directives := []string{"--lockstep-repl-compression", "yes", "--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes"}
			source := pair[0](t, directives...)
			primary, replica := source.Client(t), pair[1](t, directives...).Client(t)
			populate(t, primary, "0", small, large)
			arrivesCompressed := func(how string, then func()) {
				t.Helper()
				const size = 256 << 10 // the primary does not compress more than 1 MiB at once
				replica.Must("OK", "CONFIG", "RESETSTAT")
				primary.Must("OK", "SET", how, strings.Repeat("x", size))
				then()
				primary.Must("1", "WAIT", "1", "0")
				replica.Must(primary.Text("DEBUG", "DIGEST"), "DEBUG", "DIGEST")
				if got, err := strconv.Atoi(replica.Info("stats")["total_net_repl_input_bytes"]); err != nil || got > size/2 {
					t.Errorf("%s: the link has carried %d bytes (%v) for a value of %d", how, got, err, size)
				}
			}
			primary.Must("OK", "CONFIG", "SET", "rdbcompression", "no") // only the link is to compress
			arrivesCompressed("full resync", func() {
				replica.Must("OK", "REPLICAOF", "127.0.0.1", strconv.Itoa(source.Port))
				replica.AwaitInfo("replication", "master_link_status", "up")
			})
			arrivesCompressed("stream", func() {})
			primary.Must("1", "CLIENT", "KILL", "TYPE", "replica")
			arrivesCompressed("partial resync", func() { primary.AwaitInfo("stats", "sync_partial_ok", "1") })
			primary.AwaitInfo("stats", "sync_full", "1")
		})
	}
}
