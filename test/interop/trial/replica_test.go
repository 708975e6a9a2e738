package trial_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The source takes the trial for a replica, and must never rely on it.

func TestWaitDoesNotCountTheTrial(t *testing.T) {
	for _, peer := range []string{rig.Redis, "valkey81", "redis88"} {
		t.Run(peer, func(t *testing.T) {
			t.Parallel()
			s := start(t, peer)
			expect(t, s.try(steps{following: func() {
				s.awaitStream()
				s.run("SET k v")
				s.Must("0", "WAIT", "1", "1500") // longer than the trial's pause between two acknowledgements
			}}), trial.Same)
		})
	}
}

func TestAPrimaryThatCountsItsReplicasIsRefused(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--min-replicas-to-write", "1")
	expect(t, s.try(nil), trial.Incomplete, "min-replicas-to-write", "--allow-primary")
	if syncs := s.number("sync_full"); syncs != 0 {
		t.Errorf("the source has made %d snapshots", syncs)
	}
	expect(t, s.try(nil, func(o *trial.Options) { o.AllowPrimary = true }), trial.Same)

	t.Log("a replica with that directive will do, until it is promoted")
	replica := s.startReplica(rig.Redis, "--min-replicas-to-write", "1")
	promoted := steps{following: func() { replica.run("REPLICAOF NO ONE") }}
	expect(t, replica.try(promoted, forLong), trial.Incomplete, "--allow-primary", "the source made 1 snapshot")
}

func TestASourceWithoutMemoryForABacklogIsRefused(t *testing.T) {
	for _, peer := range []string{rig.Redis, "valkey91"} {
		t.Run(peer, func(t *testing.T) {
			t.Parallel()
			s := start(t, peer, "--maxmemory", "12mb") // less than its repl-backlog-size
			expect(t, s.try(nil), trial.Incomplete, "maxmemory", "--allow-full")
			if s.number("repl_backlog_active") != 0 {
				t.Error("the source has a backlog")
			}
			expect(t, s.try(nil, func(o *trial.Options) { o.AllowFull = true }), trial.Same)
			t.Log("a backlog that exists costs nothing more")
			expect(t, s.try(nil), trial.Same)
			expect(t, start(t, peer, "--maxmemory", "32mb").try(nil), trial.Same)
		})
	}
}

func TestASentinelDoesNotPromoteTheTrial(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	report := s.try(steps{following: func() {
		s.awaitStream()
		sentinel := startSentinel(t, s)
		rig.Until(t, "the Sentinel knows of the trial", func() error {
			replicas, _ := sentinel.Do("SENTINEL", "REPLICAS", "shop").([]any)
			return unless(len(replicas) > 0, replicas)
		})
		if reply := fmt.Sprint(sentinel.Do("SENTINEL", "FAILOVER", "shop")); !strings.HasPrefix(reply, "NOGOODSLAVE") {
			t.Errorf("the Sentinel answers %s", reply)
		}
		expect(t, sentinel.try(nil), trial.Incomplete, "the source is a Sentinel")
	}})
	expect(t, report, trial.Same)
}

func startSentinel(t *testing.T, primary *source) *source {
	config := filepath.Join(t.TempDir(), "sentinel.conf")
	server := rig.Server{Port: rig.FreePort(t)}
	text := fmt.Sprintf("port %d\nbind 127.0.0.1\nsentinel monitor shop 127.0.0.1 %d 1\n", server.Port, primary.Port)
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	server.Process = rig.Start(t, exec.Command(rig.Peer(t, rig.Redis), config, "--sentinel"), "+monitor")
	return &source{Server: server, Client: servertest.Dial(t, server.Addr()), t: t}
}
