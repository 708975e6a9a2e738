// Package moves measures what a move of slots and a failover cost a set of shards, beside the clusters of Valkey and
// Redis. test/results/moves.md has the method.
package moves

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/shardset"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

var rounds = flag.Int("rounds", 3, "how often to measure each figure")

const (
	lastMoved             = slots.Count/3 - 1
	movingKey, stayingKey = "b", "a"
	valueBytes            = 100
)

// fewKeys stands for a shard whose third just fits one batch.
const fewKeys = 300_000

// directives are those of all servers. AOF rewrites would fall into the rounds of one contestant and not of the others.
var directives = []string{"--appendonly", "yes", "--auto-aof-rewrite-percentage", "0"}

// pair is two primaries with a replica each. The first has all slots at first.
type pair struct {
	servers, replicas []*servertest.Instance
	// move has the first third of the slots change sides. It may return before they have.
	move func(from, to int)
}

// lockstepPair moves in the operator's batches, with their size scaled down to fewKeys.
func lockstepPair(b *testing.B, keys int) pair {
	set := shards.StartManaged(b, shards.Options{Shards: 1, Replicas: 1, Direct: true, Directives: directives, Program: rig.Program(b, "lockstep-server")})
	set.AddShard()
	var p pair
	for _, s := range set.Shards {
		p.servers, p.replicas = append(p.servers, s.Primary.Instance), append(p.replicas, s.Replicas()[0].Instance)
	}
	p.move = func(from, to int) {
		const batchKeys = fewKeys/3 + 100 // keys stand in for bytes
		source := set.Shards[from]
		for first := 0; first <= lastMoved; {
			n := lastMoved + 1 - first
			if held := source.Slots.Len(); from == 0 { // the way back is not measured
				n = shardset.Batch(n, held, int64(keys*held/slots.Count), batchKeys)
			}
			set.Move(source, set.Shards[to], fmt.Sprint(first, "-", first+n-1))
			source.AwaitClean() // DBSIZE leaves out what is yet to be deleted
			first += n
		}
	}
	return p
}

func peerPair(b *testing.B, name string) pair {
	nodes := shards.StartPeers(b, rig.Peer(b, name), []string{"0-16383", "replica", "", "replica"}, directives...)
	return pair{servers: []*servertest.Instance{nodes[0], nodes[2]}, replicas: []*servertest.Instance{nodes[1], nodes[3]}}
}

func valkeyPair(b *testing.B, _ int) pair {
	p := peerPair(b, "valkey91")
	p.move = func(from, to int) {
		target := p.servers[to].Client(b).Text("CLUSTER", "MYID")
		p.servers[from].Client(b).Must("OK", "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", fmt.Sprint(lastMoved), "NODE", target)
	}
	return p
}

func redisPair(b *testing.B, _ int) pair {
	p := peerPair(b, "redis86")
	p.move = func(_, to int) {
		p.servers[to].Client(b).Text("CLUSTER", "MIGRATION", "IMPORT", "0", fmt.Sprint(lastMoved))
	}
	return p
}

func BenchmarkMove(b *testing.B) {
	for _, keys := range []int{fewKeys, 10 * fewKeys} {
		b.Run(strconv.Itoa(keys), func(b *testing.B) {
			var results table
			for column, contestant := range []struct {
				name  string
				start func(b *testing.B, keys int) pair
			}{{"lockstep", lockstepPair}, {"valkey", valkeyPair}, {"redis", redisPair}} {
				b.Run(contestant.name, func(b *testing.B) {
					p := contestant.start(b, keys)
					staying, moving := fill(p.servers[0].Client(b), keys)
					for round := range *rounds {
						if round > 0 {
							p.move(1, 0)
						}
						p.measure(b, staying, moving, results.column(column))
					}
					for _, s := range slices.Concat(p.servers, p.replicas) {
						s.Kill()
					}
				})
			}
			results.print()
		})
	}
}

func fill(c *servertest.Client, keys int) (staying, moving int64) {
	const depth = 1000
	random, value := rand.NewChaCha8([32]byte{}), make([]byte, valueBytes)
	skipReplies := func() { _, _ = io.CopyN(io.Discard, c.Conn(), depth*int64(len("+OK\r\n"))) } // settle counts the keys
	var requests []byte
	for first := 0; first < keys; first += depth {
		requests = requests[:0]
		for i := range depth {
			key := "key:" + strconv.Itoa(first+i)
			if slots.Of([]byte(key)) <= lastMoved {
				moving++
			}
			_, _ = random.Read(value) // never fails
			requests = append(requests, servertest.Request("SET", key, string(value))...)
		}
		if c.Write(requests); first > 0 { // one batch ahead, so that the server never waits
			skipReplies()
		}
	}
	skipReplies()
	c.Must("1", "INCR", stayingKey)
	c.Must("1", "INCR", movingKey)
	return int64(keys) - moving + 1, moving + 1
}

func (p pair) measure(b *testing.B, staying, moving int64, record func(string, time.Duration)) {
	p.settle(b, staying+moving, 0, 0)
	all := p.clients(b)
	source, target := all[0], all[1]
	moved, stayed := p.probe(b, movingKey), p.probe(b, stayingKey)
	probing := cpuInASpan(b, all)
	sourceBefore, targetBefore, allBefore := cpu(b, source), cpu(b, target), cpu(b, all...)
	began := time.Now()
	p.move(0, 1)
	p.settle(b, staying, moving, probing)
	moved.stop()
	stayed.stop()
	record("CPU of the source", cpu(b, source)-sourceBefore)
	record("CPU of the target", cpu(b, target)-targetBefore)
	record("CPU of both, with their replicas", cpu(b, all...)-allBefore)
	record("longest pause", max(moved.longest, stayed.longest))
	record("until the target serves", moved.redirected.Sub(began))
}

// clients connects to the two primaries, and then to their replicas.
func (p pair) clients(b *testing.B) (all []*servertest.Client) {
	for _, s := range slices.Concat(p.servers, p.replicas) {
		all = append(all, s.Client(b))
	}
	return all
}

// settle waits until the shards have so many keys each and are idle, since they all free memory in the background.
// probing is the CPU time that the probes take in a span.
func (p pair) settle(b *testing.B, first, second int64, probing time.Duration) {
	all, want := p.clients(b), []int64{first, second, first, second}
	for deadline := time.Now().Add(2 * time.Minute); ; {
		var keys []int64
		for _, c := range all {
			n, _ := c.Do("DBSIZE").(int64) // a replica that is loading has none
			keys = append(keys, n)
		}
		used := cpuInASpan(b, all)
		if used < probing+span/5 && slices.Equal(keys, want) {
			return
		}
		if time.Now().After(deadline) {
			b.Fatalf("%v of CPU in %v, and %v keys; want idle servers with %v", used, span, keys, want)
		}
	}
}

// span is for how long servers are watched to tell whether they are idle.
const span = 200 * time.Millisecond

func cpuInASpan(b *testing.B, servers []*servertest.Client) time.Duration {
	before := cpu(b, servers...)
	time.Sleep(span)
	return cpu(b, servers...) - before
}

// cpu is the user and system time of servers and their forks so far.
func cpu(b *testing.B, servers ...*servertest.Client) (sum time.Duration) {
	for _, c := range servers {
		info := c.Info("cpu")
		for _, field := range []string{"sys", "user", "sys_children", "user_children"} {
			used, err := time.ParseDuration(info["used_cpu_"+field] + "s")
			if err != nil {
				b.Fatal(err)
			}
			sum += used
		}
	}
	return sum
}

// probe is a client that increments a key every millisecond. Its figures may be read after stop.
type probe struct {
	stop       func()
	longest    time.Duration // from a request to its result, with redirects
	redirected time.Time
}

func (p pair) probe(b *testing.B, key string) *probe {
	var stopped atomic.Bool
	var running sync.WaitGroup
	seen := &probe{stop: func() { stopped.Store(true); running.Wait() }}
	owner, other := p.servers[0].Client(b), p.servers[1].Client(b)
	b.Cleanup(seen.stop)
	count := owner.Do("INCR", key).(int64)
	running.Go(func() {
		for pace := time.Tick(time.Millisecond); !stopped.Load(); <-pace {
			sent := time.Now()
			reply := owner.Do("INCR", key)
			for strings.HasPrefix(fmt.Sprint(reply), "MOVED ") && !stopped.Load() {
				owner, other, seen.redirected = other, owner, time.Now()
				reply = owner.Do("INCR", key)
			}
			if count++; reply != count {
				b.Errorf("INCR %s gives %v, want %d", key, reply, count)
				return
			}
			seen.longest = max(seen.longest, time.Since(sent))
		}
	})
	return seen
}
