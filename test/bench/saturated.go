package main

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// So many clients with pipelines so deep keep a server busy for tens of milliseconds in each turn of its loop.
const (
	saturatingClients = 100
	saturatingDepth   = 8
	// busyScript takes some 30 µs.
	busyScript = "local s=0 for i=1,2000 do s=s+i end "
)

// A chore is work that a server has to get done besides, however busy its clients keep it.
type chore struct {
	name, unit string
	measure    func(p program, s *server) (float64, error)
}

var chores = []chore{
	{"expired keys that are still there, of those written", "%", expiredLeft},
	{"a save of a million keys", "s", saturatedSave},
	{"a replica's copy of a million keys", "s", saturatedCopy},
}

// measureSaturated compares how chores get on while clients use up all the time of the server that has them.
func measureSaturated(cfg config, r *report) error {
	programs := cfg.quickestWith("--repl-diskless-sync-delay", "0")
	for _, c := range chores {
		name := "beside clients that never rest: " + c.name
		if !cfg.rows.MatchString(name) {
			continue
		}
		servers, values := make([]*server, len(programs)), make([][]float64, len(programs))
		for range cfg.rounds {
			for i, p := range programs {
				s, err := start(p)
				if err != nil {
					return err
				}
				value, err := c.measure(p, s)
				s.stop()
				if err != nil {
					return fmt.Errorf("%s, %s: %w", p.name, name, err)
				}
				servers[i], values[i] = s, append(values[i], value)
			}
		}
		r.compare(row{name: name, unit: c.unit}, servers, values)
	}
	r.notes = append(r.notes, fmt.Sprintf("Clients that never rest are %d, each with %d short scripts at a time; for the copy they are the replica's. "+
		"Keys live for 100 ms and are written for 5 s, so those of one tick (hz) are 2 %%.", saturatingClients, saturatingDepth))
	return nil
}

func expiredLeft(_ program, s *server) (percent float64, err error) {
	const life = 100 // milliseconds
	var written atomic.Int64
	set := busyScript + "redis.call('SET',KEYS[1],'v','PX'," + strconv.Itoa(life) + ")"
	_, err = saturated(s, func() []string { return []string{"EVAL", set, "1", key(int(written.Add(1)))} }, func() error {
		time.Sleep(5 * time.Second)
		due := float64(written.Load())
		time.Sleep(life * time.Millisecond)
		stats, err := s.info("stats")
		gone, parse := strconv.ParseFloat(stats["expired_keys"], 64)
		percent = 100 * max(due-gone, 1) / due
		return errors.Join(err, parse)
	})
	return percent, err
}

func saturatedSave(_ program, s *server) (seconds float64, err error) {
	if err := fill(s.port, stallKeys, copiedKey); err != nil {
		return 0, err
	}
	return saturated(s, onlyBusy, s.save)
}

// saturatedCopy saturates the replica, which answers from its old data until the copy has arrived.
func saturatedCopy(p program, primary *server) (seconds float64, err error) {
	replica, err := start(p)
	if err != nil {
		return 0, err
	}
	defer replica.stop()
	// Compressed, these values would be next to nothing to read.
	if err := errors.Join(primary.do("CONFIG", "SET", "rdbcompression", "no"), fill(primary.port, stallKeys, copiedKey)); err != nil {
		return 0, err
	}
	return saturated(replica, onlyBusy, func() error {
		return errors.Join(replica.follow(primary.port), awaitLevel(primary, replica))
	})
}

func onlyBusy() []string { return []string{"EVAL_RO", busyScript, "0"} }

// saturated returns how long something takes while clients send requests without a pause. They do not
// mind errors in replies, such as LOADING.
func saturated(s *server, request func() []string, happen func() error) (seconds float64, err error) {
	var over atomic.Bool
	var clients sync.WaitGroup
	failures := make([]error, saturatingClients)
	for i := range failures {
		clients.Go(func() { failures[i] = saturate(s.port, request, &over) })
	}
	time.Sleep(500 * time.Millisecond) // all of them have begun by then
	began := time.Now()
	err = happen()
	seconds = time.Since(began).Seconds()
	over.Store(true)
	clients.Wait()
	return seconds, errors.Join(err, errors.Join(failures...))
}

func saturate(port int, request func() []string, over *atomic.Bool) error {
	c, err := dial(port)
	if err != nil {
		return err
	}
	defer c.close()
	batch := make([][]string, saturatingDepth)
	for err == nil && !over.Load() {
		for i := range batch {
			batch[i] = request()
		}
		_, err = c.Conn.Write(respclient.Encode(batch...))
		for i := 0; i < len(batch) && err == nil; i++ {
			if err = respclient.Skip(c.Replies); errors.Is(err, respclient.ErrRefused) {
				err = nil
			}
		}
	}
	return err
}
