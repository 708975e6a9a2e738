// Package moves measures what a move of slots and a failover cost a set of shards, beside the clusters of Valkey and
// Redis. docs/reference/benchmarks-moves.md has the method.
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

	"github.com/lockstep-db/lockstep/internal/rig"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

var rounds = flag.Int("rounds", 3, "how often to measure each figure")

const (
	lastMoved             = slots.Count/3 - 1
	movingKey, stayingKey = "b", "a"
	valueBytes            = 100
)

// pair is two primaries, of which the first has all slots at first.
type pair struct {
	servers []*servertest.Instance
	// move has the first third of the slots change sides. It may return before they have.
	move func(from, to int)
}

func lockstepPair(b *testing.B) pair {
	set := shards.StartManaged(b, shards.Options{Shards: 1, Direct: true, Program: rig.Program(b, "lockstep-server")})
	return pair{[]*servertest.Instance{set.Shards[0].Primary.Instance, set.AddShard().Primary.Instance}, func(from, to int) {
		set.Move(set.Shards[from], set.Shards[to], fmt.Sprint("0-", lastMoved))
		set.Shards[from].AwaitClean() // DBSIZE leaves out what is yet to be deleted
	}}
}

func valkeyPair(b *testing.B) pair {
	nodes := shards.StartPeers(b, rig.Peer(b, "valkey91"), []string{"0-16383", ""})
	return pair{nodes, func(from, to int) {
		nodes[from].Client(b).Must("OK", "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", fmt.Sprint(lastMoved), "NODE", nodes[to].Client(b).Text("CLUSTER", "MYID"))
	}}
}

func redisPair(b *testing.B) pair {
	nodes := shards.StartPeers(b, rig.Peer(b, "redis86"), []string{"0-16383", ""})
	return pair{nodes, func(_, to int) {
		nodes[to].Client(b).Text("CLUSTER", "MIGRATION", "IMPORT", "0", fmt.Sprint(lastMoved))
	}}
}

func BenchmarkMove(b *testing.B) {
	for _, keys := range []int{500_000, 5_000_000} {
		b.Run(strconv.Itoa(keys), func(b *testing.B) {
			var results table
			for column, start := range []func(*testing.B) pair{lockstepPair, valkeyPair, redisPair} {
				p := start(b)
				staying, moving := fill(p.servers[0].Client(b), keys)
				for round := range *rounds {
					if round > 0 {
						p.move(1, 0)
						p.settle(b, staying+moving, 0)
					}
					p.measure(b, staying, moving, results.column(column))
				}
				for _, s := range p.servers {
					s.Kill()
				}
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
	p.settle(b, staying+moving, 0)
	source, target := p.servers[0].Client(b), p.servers[1].Client(b)
	sourceBefore, targetBefore := cpu(b, source), cpu(b, target)
	moved, stayed := p.probe(b, movingKey), p.probe(b, stayingKey)
	began := time.Now()
	p.move(0, 1)
	p.settle(b, staying, moving)
	moved.stop()
	stayed.stop()
	sourceCPU, targetCPU := cpu(b, source)-sourceBefore, cpu(b, target)-targetBefore
	record("CPU of the source", sourceCPU)
	record("CPU of the target", targetCPU)
	record("CPU of both", sourceCPU+targetCPU)
	record("longest pause", max(moved.longest, stayed.longest))
	record("until the target serves", moved.redirected.Sub(began))
}

// settle waits until the servers have so many keys each and are idle, since they all free memory in the background.
func (p pair) settle(b *testing.B, first, second int64) {
	const span = 200 * time.Millisecond
	one, other := p.servers[0].Client(b), p.servers[1].Client(b)
	for deadline := time.Now().Add(time.Minute); ; {
		before := cpu(b, one) + cpu(b, other)
		keys := []int64{one.Do("DBSIZE").(int64), other.Do("DBSIZE").(int64)}
		time.Sleep(span)
		used := cpu(b, one) + cpu(b, other) - before
		if used < span/5 && slices.Equal(keys, []int64{first, second}) {
			return
		}
		if time.Now().After(deadline) {
			b.Fatalf("%v of CPU in %v, and %v keys; want idle servers with %d and %d", used, span, keys, first, second)
		}
	}
}

// cpu is the user and system time of a server and its forks so far.
func cpu(b *testing.B, c *servertest.Client) (sum time.Duration) {
	info := c.Info("cpu")
	for _, field := range []string{"sys", "user", "sys_children", "user_children"} {
		used, err := time.ParseDuration(info["used_cpu_"+field] + "s")
		if err != nil {
			b.Fatal(err)
		}
		sum += used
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
