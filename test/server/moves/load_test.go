package moves

import (
	"flag"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

var bigKey = flag.Int("big-key", 0, "megabytes of the hash that moves under the default lease; 0: a small one, under a long lease")

// writeUntil repeats a pipeline, and counts the rounds that were acknowledged.
func writeUntil(t *testing.T, c *redis.ClusterClient, writers int, round func(redis.Pipeliner)) (stop func() int64) {
	var running sync.WaitGroup
	var stopped atomic.Bool
	var rounds atomic.Int64
	for range writers {
		running.Go(func() {
			for ok := true; ok; ok = !stopped.Load() {
				p := c.Pipeline()
				round(p)
				if _, err := p.Exec(t.Context()); err != nil {
					t.Error(err)
					return
				}
				rounds.Add(1)
			}
		})
	}
	stop = func() int64 {
		stopped.Store(true)
		running.Wait()
		return rounds.Load()
	}
	t.Cleanup(func() { stop() })
	return stop
}

// As in valkey-io/valkey#4545.
func TestSaturatingWritesAreNeitherLostNorRepeated(t *testing.T) {
	for name, o := range map[string]shards.Options{
		"async":  {Replicas: 1, Direct: true},
		"quorum": {Replicas: 1, Direct: true, Quorum: true, AOF: true, TLS: true, Password: "secret"},
	} {
		t.Run(name, func(t *testing.T) {
			set, source, target := start(t, o)
			repeat(source.Client(), 30000, "'set','{b}'..i,string.rep('v',100)")
			c, ctx := set.ClusterClient(), t.Context()
			const keys = 100
			stop := writeUntil(t, c, 4, func(p redis.Pipeliner) {
				for i := range keys {
					p.Incr(ctx, fmt.Sprint("counter", i))
					p.RPush(ctx, fmt.Sprint("list", i), i)
				}
			})
			set.Move(source, target, moving)
			set.Move(target, source, "0-9,3000-4095,9000-16383")
			rounds := stop()
			for i := range keys {
				count, _ := c.Get(ctx, fmt.Sprint("counter", i)).Int64()
				if length := c.LLen(ctx, fmt.Sprint("list", i)).Val(); count != rounds || length != rounds {
					t.Fatalf("counter %d is at %d and its list at %d, after %d rounds", i, count, length, rounds)
				}
			}
			replicasAgree(t, source, target)
		})
	}
}

// As in redis/redis#13122. A lease that ran out would fail a write.
func TestABigHashMovesWhileItChanges(t *testing.T) {
	o, fields := shards.Options{Replicas: 1, Direct: true}, 10000
	if *bigKey > 0 {
		o.Lease, fields = 1200*time.Millisecond, *bigKey*1000
	}
	set, source, target := start(t, o)
	repeat(source.Client(), fields, "'hset','b',i,string.rep('v',1000)..i")
	source.AwaitReplicas()
	c, ctx := set.ClusterClient(), t.Context()
	stop := writeUntil(t, c, 1, func(p redis.Pipeliner) {
		p.HIncrBy(ctx, "b", "count", 1)
		p.Incr(ctx, "a")
	})
	set.Move(source, target, moving)
	rounds := stop()
	expect(t, target.Client(), "HLEN b", fmt.Sprint(":", fields+1))
	target.Client().Must(fmt.Sprintf("[%d %s77]", rounds, strings.Repeat("v", 1000)), "HMGET", "b", "count", "77")
	for _, s := range set.Shards {
		if refused := s.Client().Info("errorstats")["errorstat_READONLY"]; refused != "" {
			t.Errorf("%s has lost its lease: %s", s.Name, refused)
		}
	}
	replicasAgree(t, source, target)
	if u := target.Replicas()[0].Status().Upstream; u.FullSyncs+u.PartialSyncs != 1 || u.State != instance.LinkConnected {
		t.Errorf("the import has outrun the target's replica: %+v", u)
	}
}
