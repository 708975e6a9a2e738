package listappend

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// queueKey is in the first group.
const queueKey = "append:{0}:queue"

// workTakes is the worker's time for one number.
const workTakes = 10 * time.Millisecond

// StartPops adds a queue of unique numbers, with a producer and a slower worker. If a pop is answered before it is safe, a
// failover brings its number back. finish stops both, and returns an error if that has happened. The servers must be serving then.
func (w *Workload) StartPops() (finish func() error) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	w.t.Cleanup(running.Wait)
	repeat := func(step func(*client) error) {
		running.Go(func() {
			c := newClient(w.options)
			defer c.close()
			for ctx.Err() == nil {
				if step(c) != nil {
					time.Sleep(retryPause)
				}
				time.Sleep(max(w.options.Pace, time.Millisecond))
			}
		})
	}
	pushed, delivered := 0, map[string]int{}
	// A pop of a number whose push is lost too would go unnoticed. So the worker takes only acknowledged numbers. It is
	// slower than the producer, which leaves it some for the time in which the producer waits for replicas.
	var acknowledged, taken atomic.Int64
	repeat(func(c *client) error {
		pushed += 4 // no request is sent twice
		err := c.askQueue("RPUSH", queueKey, pushed-3, pushed-2, pushed-1, pushed).Err()
		if err == nil {
			acknowledged.Add(4)
		}
		return err
	})
	repeat(func(c *client) error {
		if taken.Load() >= acknowledged.Load() {
			return nil
		}
		taken.Add(1)
		time.Sleep(workTakes)
		number, err := c.askQueue("LPOP", queueKey).Text()
		if err == nil {
			delivered[number]++
		}
		return err
	})
	return func() error {
		cancel()
		running.Wait()
		return w.checkPops(delivered)
	}
}

// checkPops takes how often each number was popped.
func (w *Workload) checkPops(delivered map[string]int) error {
	if len(delivered) == 0 {
		return errors.New("no pop was answered")
	}
	patient := w.options
	patient.Timeout = finalTimeout
	c := newClient(patient)
	defer c.close()
	read := func() ([]string, error) { return c.askQueue("LRANGE", queueKey, 0, -1).StringSlice() }
	left, err := read()
	for deadline := time.Now().Add(finalTimeout); err != nil; left, err = read() {
		if time.Now().After(deadline) {
			return fmt.Errorf("read %s at the end: %w", queueKey, err)
		}
		time.Sleep(retryPause)
	}
	for _, number := range left {
		delivered[number]++
	}
	for number, times := range delivered {
		if times > 1 {
			return fmt.Errorf("%s was in %s again after its pop was answered", number, queueKey)
		}
	}
	return nil
}

// askQueue sends a command about the queue once.
func (c *client) askQueue(args ...any) *redis.Cmd {
	address, err := c.connect(0)
	if err != nil {
		return redis.NewCmdResult(nil, err)
	}
	cmd := c.connections[address].Do(context.Background(), args...)
	switch err := cmd.Err(); {
	case err == nil, errors.Is(err, redis.Nil):
	case redis.HasErrorPrefix(err, "MOVED"):
		words := strings.Fields(err.Error())
		c.redirected[0] = words[len(words)-1]
	default:
		c.forget(address)
	}
	return cmd
}
