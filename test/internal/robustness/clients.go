package robustness

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

const (
	// pace bounds how short an overlap of two primaries can be seen.
	pace           = 15 * time.Millisecond
	retryPause     = 50 * time.Millisecond
	serviceTimeout = time.Second
	// keyLife is the TTL of each write. The moment of expiry tells when the server has executed the write.
	keyLife = 24 * time.Hour

	lockLife    = 4 * time.Second
	renewScript = `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0`
)

// Target is the cluster of an episode.
type Target struct {
	Password         string
	Writers, Readers string // the Services, as host:port
	// DialInstance connects to an instance from that instance's own node, and so from its side of any cut.
	DialInstance func(ctx context.Context, name string) (net.Conn, error)
}

// RunClients runs all clients until stop is called.
func (r *Recorder) RunClients(ctx context.Context, t Target) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { r.WriteAtInstances(ctx, t) })
	w := &writer{
		recorder: r, identity: Request{Client: AtService}, pace: pace, timeout: serviceTimeout,
		dial: func(ctx context.Context) (net.Conn, string, error) {
			conn, err := dialService(ctx, t.Writers)
			return conn, t.Password, err
		},
	}
	running.Go(func() { repeat(ctx, retryPause, w.session) })
	readTimeout := r.readTimeout()
	running.Go(func() { repeat(ctx, 2*retryPause, func(ctx context.Context) { r.read(ctx, t, readTimeout) }) })
	running.Go(func() { r.holdLock(ctx, t) })
	return func() {
		cancel()
		running.Wait()
	}
}

// WriteAtInstances runs a writer at each instance until the context ends. Those writers need no Services.
func (r *Recorder) WriteAtInstances(ctx context.Context, t Target) {
	var running sync.WaitGroup
	var instances []string
	r.Change(func(record *Record) { instances = record.Instances })
	for _, name := range instances {
		w := &writer{
			recorder: r, identity: Request{Client: AtInstance, Instance: name}, pace: pace, timeout: 2 * longestWait,
			dial: func(ctx context.Context) (net.Conn, string, error) {
				conn, err := t.DialInstance(ctx, name)
				return conn, t.Password, err
			},
		}
		running.Go(func() { repeat(ctx, retryPause, w.session) })
	}
	running.Wait()
}

func repeat(ctx context.Context, pause time.Duration, f func(context.Context)) {
	for f(ctx); rest(ctx, pause); {
		f(ctx)
	}
}

// rest reports whether the context has lasted for a pause.
func rest(ctx context.Context, pause time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(pause):
		return true
	}
}

func dialService(ctx context.Context, address string) (net.Conn, error) {
	return (&net.Dialer{Timeout: serviceTimeout}).DialContext(ctx, "tcp", address)
}

func ask(c *respclient.Client, timeout time.Duration, args ...string) (any, error) {
	if err := c.Conn.SetDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	return c.Ask(args...)
}

// ended returns a request with the outcome that its error stands for.
func ended(q Request, err error) Request {
	switch {
	case err == nil:
		q.Outcome = Answered
		return q
	case errors.Is(err, respclient.ErrRefused):
		q.Outcome = Refused
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, net.ErrClosed), errors.Is(err, context.Canceled):
		q.Outcome = Abandoned
	default:
		q.Outcome = Broken
	}
	q.Error = strings.TrimPrefix(err.Error(), respclient.ErrRefused.Error()+": ")
	return q
}

// writer sends each write once. One goroutine owns it.
type writer struct {
	recorder      *Recorder
	identity      Request // the fields that all of the writer's requests have
	dial          func(context.Context) (conn net.Conn, password string, err error)
	value         string
	pace, timeout time.Duration

	writes int
	tag    int // of its keys. In a shard, the writer goes on to the next tag until a slot is the shard's.
}

// session writes on one connection, until a write fails.
func (w *writer) session(ctx context.Context) {
	q := w.identity
	q.Sent = w.recorder.Now()
	conn, password, err := w.dial(ctx)
	if q.Client == AtService && errors.Is(err, syscall.ECONNREFUSED) {
		w.recorder.add(ended(q, err))
	}
	if err != nil {
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	c := respclient.New(conn, 4096)
	if _, err := ask(c, serviceTimeout, "AUTH", password); err != nil {
		return
	}
	if q.Client == AtInstance {
		q.History = awaitLead(ctx, c)
		if q.History == "" {
			return
		}
	}
	for ctx.Err() == nil {
		w.writes++
		q.Key, q.Sent = fmt.Sprintf("{%d}%s:%s:%d", w.tag, q.Client, q.Instance+q.Application, w.writes), w.recorder.Now()
		w.recorder.send(q)
		_, err := ask(c, w.timeout, "SET", q.Key, w.value, "PX", strconv.FormatInt(keyLife.Milliseconds(), 10))
		if stopped := err != nil && ctx.Err() != nil; stopped && q.Application != "" {
			return // a test counts an application's errors, and this one is the test's own doing
		}
		done := ended(q, err)
		if strings.HasPrefix(done.Error, "MOVED") {
			w.tag++
		}
		w.recorder.add(done)
		if err != nil || !rest(ctx, w.pace) {
			return
		}
	}
}

// awaitLead returns the replication ID of a server as soon as the server calls itself a primary; empty if the connection ends.
func awaitLead(ctx context.Context, c *respclient.Client) string {
	// A former primary proxies no client that tracks keys, so its successor's replies cannot pass for its own.
	if _, err := ask(c, serviceTimeout, "CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "nothing:"); err != nil {
		return ""
	}
	for rest(ctx, pace) {
		reply, err := ask(c, serviceTimeout, "INFO", "replication")
		if err != nil {
			return ""
		}
		info := fmt.Sprint(reply)
		if _, id, _ := strings.Cut(info, "master_replid:"); strings.Contains(info, "role:master") && len(id) >= 8 {
			return id[:8]
		}
	}
	return ""
}

// readTimeout returns how long the reader waits for an answer.
func (r *Recorder) readTimeout() time.Duration {
	var kind Kind
	r.Change(func(record *Record) { kind = record.Episode.Kind })
	if kind.PausesReads() {
		return longestWait // readHeldTooLong judges the wait
	}
	return serviceTimeout
}

func (r *Recorder) read(ctx context.Context, t Target, timeout time.Duration) {
	q := Request{Client: Reader, Sent: r.Now()}
	conn, err := dialService(ctx, t.Readers)
	if err == nil {
		defer conn.Close()
		c := respclient.New(conn, 4096)
		if _, err = ask(c, serviceTimeout, "AUTH", t.Password); err == nil {
			_, err = ask(c, timeout, "DBSIZE") // needs the data, and no slot
		}
	}
	if ctx.Err() == nil {
		r.add(ended(q, err))
	}
}

// holdLock takes a lock, and renews it as the usual libraries do. It takes the lock again after a loss.
func (r *Recorder) holdLock(ctx context.Context, t Target) {
	client := redis.NewClient(&redis.Options{Addr: t.Writers, Password: t.Password})
	defer client.Close()
	held, tag := false, 0
	repeat(ctx, lockLife/8, func(ctx context.Context) {
		q, key := Request{Client: LockHolder, Sent: r.Now(), Outcome: Answered}, fmt.Sprintf("{%d}lock", tag)
		renewed, err := 1, error(nil)
		if held {
			renewed, err = client.Eval(ctx, renewScript, []string{key}, "mine", lockLife.Milliseconds()).Int()
		} else {
			err = client.Set(ctx, key, "mine", lockLife).Err()
		}
		switch {
		case redis.HasErrorPrefix(err, "MOVED"):
			held, tag = false, tag+1
			return
		case err != nil:
			q.Outcome, q.Error = Broken, err.Error()
		case renewed == 0:
			held, q.Outcome = false, Refused
		default:
			held = true
		}
		r.add(q)
	})
}
