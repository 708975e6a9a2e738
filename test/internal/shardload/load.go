// Package shardload is an application that uses a set of shards while slots move: counters, lists, and queues with
// blocked consumers. It records what was acknowledged, and then looks for writes that were lost or applied twice.
package shardload

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/test/rig"
)

const (
	// groups have one slot each, evenly spaced, so that every move of a sixteenth of the slots takes one along.
	groups = 16
	// pace leaves most of a small machine to the servers.
	pace = 50 * time.Millisecond
	// last ends a consumer.
	last = "last"
)

// Keys is how many keys a verified load leaves: its queues are empty.
const Keys = 2 * groups

// Load is a running application. Its keys begin with "load:".
type Load struct {
	t                  testing.TB
	client             *redis.ClusterClient
	groups             []*group
	stopping           atomic.Bool
	writers, consumers sync.WaitGroup
	rounds             [groups]atomic.Int64 // acknowledged increments

	mu       sync.Mutex // guards failures
	failures []error
}

// group is the record of one slot. Its writer and its consumer own their fields until they have ended.
type group struct {
	counter, list, queue string

	increments, unsureIncrements int64
	listed, queued               []string // acknowledged

	popped     []string
	unsurePops int
}

// Start returns when every slot of the load has been written to.
func Start(t testing.TB, o *redis.ClusterOptions) *Load {
	t.Helper()
	o.PoolSize = 3 * groups
	l := &Load{t: t, client: redis.NewClusterClient(o)}
	l.client.OnNewNode(func(node *redis.Client) { node.AddHook(sendOnce{}) })
	t.Cleanup(func() {
		_ = l.client.Close() // wakes the consumers
		l.writers.Wait()
		l.consumers.Wait()
	})
	for i := range groups {
		prefix := "load:{" + tagOf(slots.Slot((2*i+1)*slots.Count/(2*groups))) + "}:"
		g := &group{counter: prefix + "counter", list: prefix + "list", queue: prefix + "queue"}
		l.groups = append(l.groups, g)
		l.writers.Go(func() { l.write(g, &l.rounds[i]) })
		l.consumers.Go(func() { l.consume(g) })
	}
	l.AwaitWrites()
	return l
}

func tagOf(slot slots.Slot) string {
	for n := 0; ; n++ {
		if tag := strconv.Itoa(n); slots.Of([]byte(tag)) == slot {
			return tag
		}
	}
}

// AwaitWrites returns when every slot of the load has taken further writes.
func (l *Load) AwaitWrites() {
	l.t.Helper()
	var before [groups]int64
	for i := range groups {
		before[i] = l.rounds[i].Load()
	}
	for i, g := range l.groups {
		rig.Until(l.t, g.counter+" is written to", func() error {
			if l.rounds[i].Load() > before[i] {
				return nil
			}
			failures := l.Failures()
			return fmt.Errorf("the last failures are %v", failures[max(0, len(failures)-3):])
		})
	}
}

// Failures returns the errors that the application has seen.
func (l *Load) Failures() []error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.failures)
}

// MustHaveNoFailures fails the test if the application has seen an error.
func (l *Load) MustHaveNoFailures() {
	l.t.Helper()
	if failures := l.Failures(); len(failures) > 0 {
		l.t.Errorf("%d commands have failed:\n%v", len(failures), errors.Join(failures[:min(len(failures), 10)]...))
	}
}

func (l *Load) succeeded(cmd redis.Cmder) bool {
	if cmd.Err() == nil {
		return true
	}
	if errors.Is(cmd.Err(), errClosedByClient) {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failures = append(l.failures, fmt.Errorf("%s %v: %w", time.Now().Format(time.StampMilli), cmd.Args(), cmd.Err()))
	return false
}

func (l *Load) write(g *group, rounds *atomic.Int64) {
	ctx := l.t.Context()
	for n := 0; ctx.Err() == nil && !l.stopping.Load(); n++ {
		item := strconv.Itoa(n)
		if l.succeeded(l.client.RPush(ctx, g.list, item)) {
			g.listed = append(g.listed, item)
		}
		if l.succeeded(l.client.RPush(ctx, g.queue, item)) {
			g.queued = append(g.queued, item)
		}
		if l.succeeded(l.client.Incr(ctx, g.counter)) {
			g.increments++
			rounds.Add(1)
		} else {
			g.unsureIncrements++
		}
		time.Sleep(pace)
	}
}

func (l *Load) consume(g *group) {
	for ctx := l.t.Context(); ctx.Err() == nil; {
		switch cmd := l.client.BLPop(ctx, rig.Deadline, g.queue); {
		case l.succeeded(cmd) && cmd.Val()[1] != last:
			g.popped = append(g.popped, cmd.Val()[1])
		case cmd.Err() == nil:
			return
		default:
			if g.unsurePops++; l.stopping.Load() {
				return
			}
			time.Sleep(pace)
		}
	}
}

// Verify stops the load, and fails the test if an acknowledged write is missing, or any was applied twice. It returns
// the number of acknowledged writes.
func (l *Load) Verify() (acknowledged int) {
	l.t.Helper()
	l.AwaitWrites()
	l.stopping.Store(true)
	l.writers.Wait()
	ctx := l.t.Context()
	for _, g := range l.groups {
		l.succeeded(l.client.RPush(ctx, g.queue, last))
	}
	l.consumers.Wait()
	for _, g := range l.groups {
		if n, err := l.client.Get(ctx, g.counter).Int64(); err != nil || n < g.increments || n > g.increments+g.unsureIncrements {
			l.t.Errorf("%s is %d (%v) after %d acknowledged and %d failed increments", g.counter, n, err, g.increments, g.unsureIncrements)
		}
		l.compare(g.list, g.listed, nil, 0)
		l.compare(g.queue, g.queued, g.popped, g.unsurePops)
		acknowledged += int(g.increments) + len(g.listed) + len(g.queued) + len(g.popped)
	}
	return acknowledged
}

// compare looks for each pushed item among the popped and the remaining ones. A pop that failed may have taken one.
func (l *Load) compare(key string, pushed, popped []string, unsurePops int) {
	l.t.Helper()
	remaining, err := l.client.LRange(l.t.Context(), key, 0, -1).Result()
	if err != nil {
		l.t.Fatalf("read %s: %v", key, err)
	}
	seen := map[string]bool{}
	for _, item := range slices.Concat(popped, remaining) {
		if seen[item] {
			l.t.Errorf("%s has had item %s twice", key, item)
		}
		seen[item] = true
	}
	if lost := slices.DeleteFunc(slices.Clone(pushed), func(item string) bool { return seen[item] }); len(lost) > unsurePops {
		l.t.Errorf("%s has lost %d acknowledged items, from %s on; %d pops have failed", key, len(lost), lost[0], unsurePops)
	}
}

// errClosedByClient leaves a command's outcome open, but is no failure of the set. A minute after go-redis has read the slots, it
// closes the connections to each node that no later reading has named. A node that MOVED has only just introduced is among them.
var errClosedByClient = errors.New("the client has closed its own connection")

// sendOnce hides the kind of a network error, so that the client does not repeat a write that may have been applied.
type sendOnce struct{}

func (sendOnce) DialHook(next redis.DialHook) redis.DialHook { return next }

func (sendOnce) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (sendOnce) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		var reply redis.Error
		err := next(ctx, cmd)
		if errors.Is(err, net.ErrClosed) || errors.Is(err, redis.ErrClosed) {
			return errClosedByClient
		}
		if err != nil && !errors.As(err, &reply) {
			return errors.New("no reply: " + err.Error())
		}
		return err
	}
}
