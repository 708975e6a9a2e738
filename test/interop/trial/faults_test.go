package trial_test

import (
	"context"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// forLong has a trial follow until something ends it.
func forLong(o *trial.Options) { o.For = 3 * rig.Deadline }

func TestABrokenLinkContinues(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	report := s.try(steps{following: func() {
		s.awaitStream()
		s.run("INCR n\nCLIENT KILL TYPE replica\nINCR n")
		s.AwaitInfo("stats", "sync_partial_ok", "2")
		s.run("CLIENT KILL TYPE replica\nINCR n")
	}})
	expect(t, report, trial.Same, "3 writes")
	s.mustBeAlone()
	if snapshots := s.number("sync_full"); snapshots != 2 {
		t.Errorf("the source has made %d snapshots", snapshots)
	}
}

func TestAGapInTheStreamCostsNoFurtherSnapshot(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--repl-backlog-size", "16kb")
	network := proxy.Start(t, s.Addr())
	report := try(t.Context(), t, network.Addr(), steps{following: func() {
		s.awaitStream()
		network.Cut()
		s.AwaitInfo("replication", "connected_slaves", "0")
		for range 20 {
			s.Must("OK", "SET", "k", strings.Repeat("x", 20_000))
		}
		network.Heal()
	}}, forLong)
	expect(t, report, trial.Incomplete, "repl-backlog-size")
	s.mustBeAlone()
	if snapshots := s.number("sync_full"); snapshots != 1 {
		t.Errorf("the source has made %d snapshots", snapshots)
	}
}

func TestASourceThatRestartsLeavesTheTrialIncomplete(t *testing.T) {
	for _, step := range []string{following, secondSnapshot} {
		t.Run(step[:1], func(t *testing.T) {
			t.Parallel()
			s := start(t, rig.Redis)
			report := s.try(steps{step: func() {
				s.awaitStream()
				s.Kill()
				again := exec.Command(rig.Peer(t, rig.Redis), rig.Arguments(s.Port, t.TempDir(), quickSnapshots)...)
				rig.Start(t, again, rig.ServerReady)
				s.Client = servertest.Dial(t, s.Addr())
			}})
			expect(t, report, trial.Incomplete, "has restarted or failed over")
			s.mustBeAlone()
		})
	}
}

func TestASourceThatIsGoneLeavesTheTrialIncomplete(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	report := s.try(steps{following: s.Kill}, forLong, func(o *trial.Options) { o.Patience = time.Second })
	expect(t, report, trial.Incomplete, "unavailable for 1s")
}

func TestATrialGoesOnThroughAFailover(t *testing.T) {
	t.Parallel()
	primary := start(t, rig.Redis)
	replica := primary.startReplica(rig.Redis)
	report := replica.try(steps{following: func() {
		primary.run("SET before v")
		replica.awaitCaughtUp(primary)
		replica.run("REPLICAOF NO ONE\nSET after v")
	}})
	expect(t, report, trial.Same, "2 writes", "the same data in 2 keys")
}

// Both histories get one write of the same length, so only their IDs tell them apart.
func TestAFailoverThatLosesWritesLeavesTheTrialIncomplete(t *testing.T) {
	t.Parallel()
	primary := start(t, rig.Redis, "--repl-ping-replica-period", "3600")
	replica := primary.startReplica(rig.Redis)
	var target atomic.Pointer[source]
	target.Store(primary)
	service, err := proxy.Listen("127.0.0.1:0", func() string { return target.Load().Addr() })
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	report := try(t.Context(), t, service.Addr(), steps{secondSnapshot: func() {
		replica.run("REPLICAOF NO ONE\nSET k v")
		primary.awaitStream()
		primary.run("SET k v")
		target.Store(replica) // the connection for the stream stays with the old primary
	}}, func(o *trial.Options) { o.Patience = 3 * time.Second })
	expect(t, report, trial.Incomplete, "has restarted or failed over")
	if snapshots := replica.number("sync_full"); snapshots != 1 {
		t.Errorf("the new primary has made %d snapshots, want only the trial's second", snapshots)
	}
}

func TestABrokenSnapshotIsNotAskedForAgain(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--rdbcompression", "no")
	s.run("DEBUG POPULATE 100 key 100000")
	network := proxy.Start(t, s.Addr())
	network.SetDistance(proxy.Distance{BytesPerSecond: 200 << 10}) // the snapshot would take 50 s
	reports := make(chan trial.Report, 1)
	go func() { reports <- try(t.Context(), t, network.Addr(), nil) }()
	s.awaitStream()
	network.Cut()
	network.Heal()
	expect(t, <-reports, trial.Incomplete, "a snapshot broke off")
	s.mustBeAlone()
	if snapshots := s.number("sync_full"); snapshots != 1 {
		t.Errorf("the source has made %d snapshots", snapshots)
	}
}

func TestATrialThatFallsBehindDisconnects(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis, "--repl-backlog-size", "1mb")
	network := proxy.Start(t, s.Addr())
	network.SetDistance(proxy.Distance{BytesPerSecond: 200 << 10})
	report := try(t.Context(), t, network.Addr(), steps{following: func() {
		s.awaitStream()
		s.Must("OK", "SET", "k", strings.Repeat("x", 64<<20))
	}}, forLong)
	expect(t, report, trial.Incomplete, "fell behind")
}

func TestAnInterruptedTrialLeavesNothing(t *testing.T) {
	for _, step := range []string{firstSnapshot, following, secondSnapshot, loading, comparing} {
		t.Run(step[:1], func(t *testing.T) {
			t.Parallel()
			s := start(t, rig.Redis)
			s.run(someData)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			expect(t, try(ctx, t, s.Addr(), steps{step: interrupt}), trial.Incomplete, "interrupted")
			s.mustBeAlone()
		})
	}
}

func TestSpaceIsCheckedBeforeAndDuringTheRecording(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	var free atomic.Pointer[trial.Space]
	measured := func(o *trial.Options) { o.Space = func(string) (trial.Space, error) { return *free.Load(), nil } }
	const plenty, little = 1 << 40, 1 << 20

	free.Store(&trial.Space{Memory: plenty, Disk: little})
	expect(t, s.try(nil, measured), trial.Incomplete, "of scratch space, and 1.0Mi are free", "--scratch")
	free.Store(&trial.Space{Memory: little, Disk: plenty})
	expect(t, s.try(nil, measured), trial.Incomplete, "of memory, and 1.0Mi are free")
	if snapshots := s.number("sync_full"); snapshots != 0 {
		t.Errorf("the source has made %d snapshots in vain", snapshots)
	}

	free.Store(&trial.Space{Memory: plenty, Disk: plenty})
	fills := steps{following: func() { free.Store(&trial.Space{Memory: plenty, Disk: little}) }}
	expect(t, s.try(fills, measured, forLong), trial.Same, "ended early, because the scratch space")
}
