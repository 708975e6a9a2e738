package command_test

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

var (
	trials     = flag.Uint64("trials", 0, "how many trials TestTrialsRaiseNoFalseAlarm makes of each peer")
	firstTrial = flag.Uint64("trial-seed", 1, "the seed of the first")
)

// This test stands here because the generator of the differential tests does. Odd seeds have evictions,
// and every fourth has a replica as the source.
func TestTrialsRaiseNoFalseAlarm(t *testing.T) {
	if *trials == 0 {
		t.Skip("it needs -trials; run make test-trial")
	}
	for _, peer := range []string{"redis70", "redis80", "redis86", "redis88", "valkey81", "valkey91"} {
		for seed := *firstTrial; seed < *firstTrial+*trials; seed++ {
			t.Run(fmt.Sprintf("%s/seed %d", peer, seed), func(t *testing.T) { tryUnderRandomCommands(t, peer, seed) })
		}
	}
}

func tryUnderRandomCommands(t *testing.T, peer string, seed uint64) {
	start := func(directives ...string) rig.Server {
		directives = append(directives, "--repl-diskless-sync-delay", "0", "--repl-backlog-size", "64mb")
		return rig.StartServer(t, rig.Peer(t, peer), append(directives, "--hz", "500")...) // blocking commands time out sooner
	}
	primary := start()
	source := primary
	if seed%4 == 0 {
		source = start("--replicaof", "127.0.0.1", strconv.Itoa(primary.Port))
		servertest.Dial(t, source.Addr()).AwaitInfo("replication", "master_link_status", "up")
	}
	writer, admin := servertest.Dial(t, primary.Addr()), servertest.Dial(t, primary.Addr())
	// A replica of Redis really differs after short field TTLs: see test/findings/late-replica-loses-persisted-hash-fields.sh.
	next, evicts := command.RandomRequestsFor(peer, seed, source == primary), seed%2 == 1
	write := func() {
		var pipeline []byte
		var replies int
		for range 250 {
			for _, args := range next() {
				pipeline, replies = resp.AppendCommand(pipeline, args...), replies+1
			}
		}
		writer.Write(pipeline)
		for range replies {
			writer.RawReply()
		}
		if evicts {
			evictSome(t, admin)
		}
	}
	for range 4 {
		write()
	}
	if source != primary {
		writer.Must("1", "WAIT", "1", "0") // the primary begins to stream only after the replica's first acknowledgement
	}

	// The trial follows for a number of pipelines, however busy the machine is. They go on during both snapshots.
	const pipelines = 20
	following, interrupts, reports := &secondStep{}, make(chan os.Signal, 1), make(chan trial.Report, 1)
	go func() {
		reports <- trial.Run(t.Context(), trial.Options{
			Source: control.Source{Address: source.Addr()}, For: time.Hour, Interrupts: interrupts, Progress: following,
			// The trial may look at the source just when evictSome has lowered its maxmemory.
			Consent: uplink.Consent{AllowFull: evicts},
		})
	}()
	for followed := 0; len(reports) == 0; {
		write()
		if following.Load() {
			followed++
		}
		if followed == pipelines {
			interrupts <- os.Interrupt
		}
	}
	report := <-reports
	if report.Verdict != trial.Same || report.Followed.Writes == 0 {
		t.Fatalf("\n%v", report)
	}
	stats := admin.Info("stats")
	t.Logf("%d writes of %d commands, %d keys; %s expired, %s evicted",
		report.Followed.Writes, report.Followed.Commands, report.Compared.Keys, stats["expired_keys"], stats["evicted_keys"])
}

// secondStep reads a trial's progress, and is true once the trial follows the source.
type secondStep struct{ atomic.Bool }

func (s *secondStep) Write(line []byte) (int, error) {
	if strings.HasPrefix(string(line), "2/5") {
		s.Store(true)
	}
	return len(line), nil
}

// evictSome lowers maxmemory for a moment. A fixed limit would leave no key once the backlog has grown to it.
func evictSome(t *testing.T, c *servertest.Client) {
	for i := range 4 {
		c.Do("SET", fmt.Sprint("ballast:", i), strings.Repeat("x", 20_000))
	}
	memory := c.Info("memory")
	used, err := strconv.Atoi(memory["used_memory"])
	if err != nil {
		t.Fatal(err)
	}
	notCounted, _ := strconv.Atoi(memory["mem_not_counted_for_evict"]) // 0 will do
	c.Must("OK", "CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", strconv.Itoa(used-notCounted-10_000))
	c.Must("OK", "CONFIG", "SET", "maxmemory", "0")
}
