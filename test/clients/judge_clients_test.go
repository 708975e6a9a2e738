package clients

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

const (
	lockName, retriesName = "a lock", "retries"
	// clientPause is the time between two steps of a client, and between two attempts.
	clientPause = 20 * time.Millisecond
	// impatience is the timeout of the client that retries. It is a little longer than a lease, and several fit into a stall.
	impatience = 1200 * time.Millisecond
)

func startClients(t *testing.T, address string) map[string]application {
	return map[string]application{
		lockName: startLock(t, address), "a cache": startCache(t, address), retriesName: startRetries(t, address),
	}
}

// loops is an application that consists of goroutines.
type loops struct {
	ctx         context.Context
	stop        context.CancelFunc
	running     sync.WaitGroup
	done, wrong atomic.Int64
}

func newLoops(t *testing.T) *loops {
	l := &loops{}
	l.ctx, l.stop = context.WithCancel(t.Context())
	t.Cleanup(l.running.Wait)
	return l
}

// repeat runs a step again and again.
func (l *loops) repeat(step func()) {
	l.running.Go(func() {
		for ; l.ctx.Err() == nil; time.Sleep(clientPause) {
			step()
		}
	})
}

// insist repeats an attempt until it succeeds, and reports whether it has before the end.
func (l *loops) insist(attempt func() bool) bool {
	for ; l.ctx.Err() == nil; time.Sleep(clientPause) {
		if attempt() {
			return true
		}
	}
	return false
}

func (l *loops) progress() int { return int(l.done.Load()) }

func (l *loops) finish() harm {
	l.stop()
	l.running.Wait()
	return harm{done: l.progress(), wrong: int(l.wrong.Load())}
}

// connect returns a client that never retries by itself.
func connect(t *testing.T, address string, timeout time.Duration) *redis.Client {
	c := redis.NewClient(&redis.Options{Addr: address, MaxRetries: -1, ReadTimeout: timeout, DisableIdentity: true})
	t.Cleanup(func() { _ = c.Close() }) // nothing is under way
	return c
}

// Both scripts are safe to repeat. The lock has no TTL, so that only a lost write can give it to two holders.
const (
	acquireLock = `if redis.call('SET', KEYS[1], ARGV[1], 'NX') or redis.call('GET', KEYS[1]) == ARGV[1] then return 1 end return 0`
	releaseLock = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end return 1`
)

func startLock(t *testing.T, address string) application {
	l := newLoops(t)
	var holders atomic.Int64
	for owner := range 3 {
		client := connect(t, address, impatience)
		succeeds := func(script string) func() bool {
			return func() bool { return client.Eval(l.ctx, script, []string{"lock"}, owner).Val() == int64(1) }
		}
		l.repeat(func() {
			if !l.insist(succeeds(acquireLock)) {
				return
			}
			if holders.Add(1) > 1 {
				l.wrong.Add(1)
			}
			time.Sleep(5 * clientPause) // the work under the lock
			holders.Add(-1)
			l.insist(succeeds(releaseLock))
			l.done.Add(1)
		})
	}
	return l
}

// startCache caches a key that another connection changes. The cached value is stale if the write was acknowledged, and the cache
// gets replies for some time afterwards, but no invalidation. That allows for a cache which a late Service has led to a replica.
func startCache(t *testing.T, address string) application {
	l, writer := newLoops(t), connect(t, address, impatience)
	l.repeat(func() {
		conn, err := net.DialTimeout("tcp", address, impatience)
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }() // the cache is emptied with it
		cache := &trackingClient{Client: respclient.New(conn, 4096)}
		for ok := cache.ask("HELLO", "3") && cache.ask("CLIENT", "TRACKING", "ON"); ok && l.ctx.Err() == nil; time.Sleep(clientPause) {
			ok = cache.ask("GET", "cached")
			cache.invalidated = false
			ok = ok && writer.Incr(l.ctx, "cached").Err() == nil // after a failure the cache begins anew
			within(impatience, func() bool {
				ok = ok && cache.ask("PING")
				return !ok || cache.invalidated
			})
			if ok {
				l.done.Add(1)
			}
			if ok && !cache.invalidated {
				l.wrong.Add(1)
			}
		}
	})
	return l
}

type trackingClient struct {
	*respclient.Client
	invalidated bool
}

// ask reports whether a command has succeeded, and notes the invalidations before its reply.
func (c *trackingClient) ask(args ...string) bool {
	_ = c.Conn.SetDeadline(time.Now().Add(2 * stallLasts)) // on a closed connection the write fails too
	_, err := c.Conn.Write(respclient.Encode(args))
	for err == nil {
		var reply []byte
		if reply, err = respclient.Read(c.Replies, nil); err == nil && reply[0] != '>' {
			return reply[0] != '-'
		}
		c.invalidated = true
	}
	return false
}

// retries is a client with a short timeout, which repeats each write until it is acknowledged. The attempt that first timed out
// may stay, so two copies of a write are its own doing, but no more.
type retries struct {
	*loops
	t      *testing.T
	client *redis.Client
	// retried are the numbers of the writes with an attempt that timed out. It belongs to the goroutine.
	retried map[string]bool
}

func startRetries(t *testing.T, address string) application {
	r := &retries{loops: newLoops(t), t: t, client: connect(t, address, impatience), retried: map[string]bool{}}
	r.repeat(func() {
		number := strconv.Itoa(r.progress())
		if r.insist(func() bool {
			err := r.client.RPush(r.ctx, "retried", number).Err()
			r.retried[number] = r.retried[number] || strings.Contains(fmt.Sprint(err), "timeout")
			return err == nil
		}) {
			r.done.Add(1)
		}
	})
	return r
}

func (r *retries) finish() harm {
	h, copies := r.loops.finish(), map[string]int{}
	var stored []string
	var err error
	read := func() bool {
		stored, err = r.client.LRange(r.t.Context(), "retried", 0, -1).Result()
		return err == nil
	}
	if !within(limit, read) {
		r.t.Errorf("read what was retried: %v", err)
	}
	for _, number := range stored {
		copies[number]++
	}
	for n := range h.done {
		number := strconv.Itoa(n)
		h.lost, h.doubled = h.lost+max(0, 1-copies[number]), h.doubled+max(0, copies[number]-1)
		if r.retried[number] && copies[number] > 1 {
			h.timedOut++
		}
	}
	return h
}
