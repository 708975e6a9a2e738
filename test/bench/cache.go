package main

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// A cache is always full: each write evicts, and what it evicts decides how often the application misses.
const (
	cacheMemory = "24mb"
	cacheValue  = 900  // bytes; such an entry takes 1 KiB in each of the servers
	cacheHot    = 9000 // keys that get most of the reads, about half of those that fit
	cacheRate   = 20_000
	cacheTime   = 15 * time.Second // servers tell idle times in seconds
)

// measureCaches compares servers that evict.
func measureCaches(cfg config, r *report) error {
	for _, policy := range []string{"allkeys-lru", "allkeys-lfu", "volatile-lru"} {
		if err := compareCaches(cfg, r, policy); err != nil {
			return fmt.Errorf("%s: %w", policy, err)
		}
	}
	r.notes = append(r.notes, fmt.Sprintf("A full cache has %s. For the misses, it is read %d times a second for %v, and what is missing is written, "+
		"with %d bytes. Seven reads of ten are for %d keys, the others for a million, of which some are far more popular. The last third counts.",
		cacheMemory, cacheRate, cacheTime, cacheValue, cacheHot))
	return nil
}

func compareCaches(cfg config, r *report, policy string) error {
	servers, err := startAll(cfg)
	defer stopAll(servers)
	for i := 0; i < len(servers) && err == nil; i++ {
		err = servers[i].do("CONFIG", "SET", "maxmemory", cacheMemory, "maxmemory-policy", policy)
	}
	if err != nil {
		return err
	}
	if name := "a full cache with " + policy + ": reads that miss"; cfg.rows.MatchString(name) {
		shares, err := alternate(1, servers, missesOf)
		if err != nil {
			return err
		}
		r.compare(row{name: name, unit: "%"}, servers, shares)
	}
	name := "a full cache with " + policy + ": CPU for a SET of 32 bytes that evicts"
	if !cfg.rows.MatchString(name) {
		return nil
	}
	const writes, warmUp = 100_000, 5 // rounds, after which these keys have replaced all others
	next, value := 0, strings.Repeat("v", 32)
	costs, err := alternate(warmUp+cfg.rounds, servers, func(s *server) (float64, error) {
		used, err := s.costOf(func() (int, error) {
			return writes, flood(s, writes, func() []string {
				next++
				return []string{"SET", key(next), value, "EX", "10000"}
			})
		})
		return used.micros, err
	})
	if err != nil {
		return err
	}
	for i := range costs {
		costs[i] = costs[i][warmUp:]
	}
	r.compare(row{name: name, unit: "µs"}, servers, costs)
	return nil
}

// flood sends requests catalogDepth at a time. Unlike fill it takes refusals: Redis 8.6 refuses a write
// now and then, although it could evict (test/findings/full-cache-refuses-writes.sh).
func flood(s *server, requests int, request func() []string) error {
	c, err := dial(s.port)
	if err != nil {
		return err
	}
	defer c.close()
	batch := make([][]string, catalogDepth)
	for sent := 0; sent < requests && err == nil; sent += len(batch) {
		for i := range batch {
			batch[i] = request()
		}
		err = c.pipeline(respclient.Encode(batch...))
	}
	return err
}

// missesOf uses a server as a cache, and returns how many percent of the reads miss once it is full.
func missesOf(s *server) (float64, error) {
	c, err := dial(s.port)
	if err != nil {
		return 0, err
	}
	defer c.close()
	const step = 10 * time.Millisecond
	rng, value := rand.New(rand.NewPCG(1, 1)), strings.Repeat("v", cacheValue)
	reads := make([][]string, cacheRate/int(time.Second/step))
	missed, counted, began := 0, 0, time.Now()
	for at := time.Duration(0); at < cacheTime; at += step {
		time.Sleep(time.Until(began.Add(at)))
		for i := range reads {
			reads[i] = []string{"GET", key(popular(rng))}
		}
		missing, err := c.missing(reads)
		var writes [][]string
		for _, read := range missing {
			writes = append(writes, []string{"SET", read[1], value, "EX", "10000"})
		}
		if err := errors.Join(err, c.pipeline(respclient.Encode(writes...))); err != nil {
			return 0, err
		}
		if at >= cacheTime*2/3 {
			missed, counted = missed+len(missing), counted+len(reads)
		}
	}
	return 100 * float64(missed) / float64(counted), nil
}

// popular draws the number of a key that is read.
func popular(rng *rand.Rand) int {
	if rng.IntN(10) < 7 {
		return rng.IntN(cacheHot)
	}
	return int(math.Pow(rng.Float64(), 6) * 1e6)
}

// missing sends reads, and returns those that are answered with a null.
func (c *client) missing(reads [][]string) (missing [][]string, err error) {
	if _, err := c.Conn.Write(respclient.Encode(reads...)); err != nil {
		return nil, err
	}
	for _, read := range reads {
		if begins, _ := c.Replies.Peek(2); string(begins) == "$-" { // Skip reports a failure
			missing = append(missing, read)
		}
		if err := respclient.Skip(c.Replies); err != nil {
			return nil, err
		}
	}
	return missing, nil
}
