package interop

import (
	"context"
	"fmt"
	"testing"
)

// WAITAOF counts the replicas that have a write on their disks. Redis 7.0 does not know it.
func TestWaitForTheDisksOfReplicas(t *testing.T) {
	for _, pair := range [][2]string{{lockstep, lockstep}, {lockstep, "valkey81"}, {"valkey81", lockstep}} {
		t.Run(pair[0]+" feeds "+pair[1], func(t *testing.T) {
			t.Parallel()
			primary := start(t, pair[0], "--appendonly", "yes")
			durable, forgetful := start(t, pair[1], "--appendonly", "yes"), start(t, pair[1])
			for _, replica := range []*node{durable, forgetful} {
				replica.follow(primary.port)
				replica.caughtUp(primary)
			}
			ctx, c := context.Background(), primary.client.Conn()
			defer c.Close()
			c.Set(ctx, "k", "v", 0)
			// The second replica has no log, so the second wait runs out.
			for _, wait := range []struct{ replicas, millis int }{{1, 0}, {2, 100}} {
				if got, err := c.Do(ctx, "WAITAOF", 1, wait.replicas, wait.millis).Result(); err != nil || fmt.Sprint(got) != "[1 1]" {
					t.Errorf("WAITAOF for %d replicas: %v, %v", wait.replicas, got, err)
				}
			}
		})
	}
}

// Each real server starts from the data directory of a Lockstep server that was killed, and the other
// way round, also when the directory has files of both.
func TestADataDirectoryChangesHands(t *testing.T) {
	for _, p := range bridgedNow() {
		t.Run(p.kind, func(t *testing.T) {
			t.Parallel()
			n := start(t, lockstep, "--appendonly", "yes", "--appendfsync", "always")
			for round, next := range []string{p.kind, lockstep, p.kind, lockstep} {
				write := func() {
					n.do("RPUSH", "list", round)
					n.do("HINCRBY", "hash", round, 1)
					n.do("ZINCRBY", "zset", 1.5, round)
					n.do("SADD", "set", round)
					n.do("XADD", "stream", "*", "round", round)
					n.do("SET", round, n.kind, "EX", 100_000)
				}
				write()
				if round < 2 { // each of the two writes a base once, and once only appends to that of the other
					n.do("BGREWRITEAOF")
					n.untilField("aof_rewrite_scheduled", "0")
					n.untilField("aof_rewrite_in_progress", "0")
				}
				write()
				from, want := n.kind, n.do("DEBUG", "DIGEST")
				n.kill()
				n.kind = next
				n.launch()
				if got := n.do("DEBUG", "DIGEST"); got != want {
					t.Fatalf("round %d: %s has other data than %s had", round, next, from)
				}
			}
		})
	}
}
