package control

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// recorder is a client that writes one key after the other to the primary, and records when each was acknowledged.
type recorder struct {
	c    *cluster
	stop func() // returns when the client has ended

	mu           sync.Mutex // guards what follows
	acknowledged []recordedWrite
	errors       []string
}

type recordedWrite struct {
	key          string
	sent, answer time.Time
}

// record starts a recorder whose keys begin with a prefix, and returns when its first write is acknowledged.
func (c *cluster) record(prefix string, valueBytes int, pace time.Duration) *recorder {
	c.t.Helper()
	with := options("primary:6379", c.password())
	with.MaxRetries, with.PoolSize, with.DialerRetries, with.ReadTimeout = -1, 1, 1, patience
	with.Dialer = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{Timeout: time.Second}).DialContext(ctx, network, c.primaryAddress())
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	r := &recorder{c: c, stop: func() { cancel(); running.Wait() }}
	c.t.Cleanup(r.stop)
	running.Go(func() {
		value, ticks := strings.Repeat("v", valueBytes), time.Tick(pace)
		for n := 0; ctx.Err() == nil; {
			// A new client after each error: a pool that has failed to dial waits for a second.
			client := redis.NewClient(new(*with))
			forget := context.AfterFunc(ctx, func() { _ = client.Close() })
			for ok := true; ok; <-ticks {
				n++
				ok = r.write(ctx, client, fmt.Sprint(prefix, ":", n), value)
			}
			forget()
			_ = client.Close()
		}
	})
	r.goesOn()
	return r
}

func (r *recorder) write(ctx context.Context, client *redis.Client, key, value string) bool {
	sent := time.Now()
	err := client.Set(ctx, key, value, 0).Err()
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.acknowledged = append(r.acknowledged, recordedWrite{key, sent, time.Now()})
	} else if ctx.Err() == nil {
		r.errors = append(r.errors, err.Error())
	}
	return err == nil
}

func (r *recorder) seen() (acknowledged []recordedWrite, errors []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clip(r.acknowledged), slices.Clip(r.errors)
}

// goesOn waits until a write that is sent from now on is acknowledged, and returns when that was.
func (r *recorder) goesOn() (at time.Time) {
	r.c.t.Helper()
	now := time.Now()
	r.c.eventually("a write is acknowledged", func(*v1alpha1.LockstepCluster) bool {
		writes, _ := r.seen()
		i := slices.IndexFunc(writes, func(w recordedWrite) bool { return w.sent.After(now) })
		if i >= 0 {
			at = writes[i].answer
		}
		return i >= 0
	})
	return at
}

// isRefused waits until the last error has a text.
func (r *recorder) isRefused(text string) {
	r.c.t.Helper()
	r.c.eventually("writes fail with "+text, func(*v1alpha1.LockstepCluster) bool {
		_, errors := r.seen()
		return len(errors) > 0 && strings.Contains(errors[len(errors)-1], text)
	})
}

func (r *recorder) mustHaveNoError() {
	r.c.t.Helper()
	if _, errors := r.seen(); len(errors) > 0 {
		r.c.t.Errorf("%d writes have failed, the first with %s", len(errors), errors[0])
	}
}

func (r *recorder) longestPause() (longest time.Duration) {
	writes, _ := r.seen()
	for i := 1; i < len(writes); i++ {
		longest = max(longest, writes[i].answer.Sub(writes[i-1].answer))
	}
	return longest.Round(time.Millisecond)
}

// missingOn returns the acknowledged writes that an instance lacks.
func (r *recorder) missingOn(name string) (missing []recordedWrite) {
	r.c.t.Helper()
	writes, _ := r.seen()
	pipeline := r.c.clientOf(name).Pipeline()
	found := make([]*redis.IntCmd, len(writes))
	for i, w := range writes {
		found[i] = pipeline.Exists(r.c.t.Context(), w.key)
	}
	_, err := pipeline.Exec(r.c.t.Context())
	r.c.succeeds(err)
	for i, w := range writes {
		if found[i].Val() == 0 {
			missing = append(missing, w)
		}
	}
	return missing
}

// mustHaveLostNothing stops the recorder, and looks for its writes on the primary of the healthy cluster.
func (r *recorder) mustHaveLostNothing() {
	r.c.t.Helper()
	r.goesOn()
	r.stop()
	if lost := r.missingOn(r.c.ready().Status.Primary); len(lost) > 0 {
		r.c.t.Errorf("%d acknowledged writes of %v are lost", len(lost), spanOf(lost))
	}
}

// spanOf is the least time that can lie between the acknowledgements of the first and the last of some writes.
func spanOf(writes []recordedWrite) time.Duration {
	if len(writes) == 0 {
		return 0
	}
	return max(0, writes[len(writes)-1].sent.Sub(writes[0].answer))
}
