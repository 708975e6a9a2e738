package moves

import (
	"flag"
	"fmt"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig/checks"
)

var checkedMoves = flag.Int("checked-moves", 2, "how many moves TestChecksAgreeInEachPhaseOfAMove makes, with up to 12 checks each")

func TestChecksAgreeInEachPhaseOfAMove(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1, Direct: true})
	repeat(source.Client(), 5000, "'set','{b}'..i,string.rep('v',100)")
	// The slots move back and forth faster than go-redis' pause before a redirect, so each redirect could arrive too late.
	writer := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{source.Address()}, MinRetryBackoff: -1, MaxRetryBackoff: -1})
	t.Cleanup(func() { _ = writer.Close() })
	stop := writeUntil(t, writer, 1, func(p redis.Pipeliner) {
		for i := range 20 {
			p.Incr(t.Context(), fmt.Sprint("counter", i))
			p.HIncrBy(t.Context(), "{b}hash", fmt.Sprint(i), 1)
		}
	})
	defer stop()
	agreed := 0
	// during starts a check on each shard, so that the step meets both.
	during := func(step func()) {
		t.Helper()
		ids := map[*shards.Shard]string{}
		for _, s := range set.Shards {
			ids[s] = s.Client().Text("REPLCHECK", "START")
		}
		step()
		for s, id := range ids {
			if checks.Await(t, s.Client(), id).State == "given-up" {
				continue
			}
			if status := checks.Await(t, s.Replicas()[0].Client(), id); status.State != "same" {
				t.Fatalf("the replica's check ends with %+v", status)
			}
			agreed++
		}
	}
	for range *checkedMoves {
		m := set.Plan(source, target, moving)
		for _, step := range []func(){m.Begin, m.Arm, m.HandOver, m.Settle, m.Drop, source.AwaitClean} {
			during(step)
		}
		source, target = target, source
	}
	t.Logf("%d checks agreed", agreed)
	if agreed < 8**checkedMoves {
		t.Errorf("only %d checks came to an end", agreed)
	}
}
