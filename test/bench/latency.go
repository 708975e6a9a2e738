package main

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Latency is measured at a fixed rate that both servers sustain easily, so that
// what shows is what a request waits for and not how fast the servers are: every
// connection sends at times fixed in advance, and a request's latency counts from
// the time at which it was due.
const (
	latencyClients = 20
	latencyRate    = 4000 // requests per second, all clients together
	latencySeconds = 8    // of one round
	latencyKeys    = 200_000
	latencyTarget  = 1.5
)

// mixed is a request of the mix: two thirds reads, over all types.
func mixed(r *rand.Rand) []string {
	n := r.IntN(latencyKeys)
	k := strconv.Itoa(n)
	switch r.IntN(12) {
	case 0, 1:
		return []string{"SET", "s:" + k, strings.Repeat("v", 32+r.IntN(1000))}
	case 2:
		return []string{"HSET", "h:" + strconv.Itoa(n%1000), "f" + k, k}
	case 3:
		return []string{"ZADD", "z:" + strconv.Itoa(n%10), k, "m" + k}
	case 4:
		return []string{"LPUSH", "l:" + strconv.Itoa(n%100), k}
	case 5:
		return []string{"RPOP", "l:" + strconv.Itoa(n%100)}
	case 6:
		return []string{"HGET", "h:" + strconv.Itoa(n%1000), "f" + k}
	case 7:
		return []string{"ZSCORE", "z:" + strconv.Itoa(n%10), "m" + k}
	}
	return []string{"GET", "s:" + k}
}

func measureLatency(cfg config, r *report) error {
	// The generator's own collections would be taken for the server's.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	servers, err := startAll(cfg)
	defer stopAll(servers)
	if err != nil {
		return err
	}
	for _, s := range servers {
		fillRand := rand.New(rand.NewPCG(1, 1))
		if err := fill(s.port, latencyKeys, func(int) []string { return mixed(fillRand) }); err != nil {
			return fmt.Errorf("fill %s: %w", s.name, err)
		}
	}
	quantiles := []struct {
		name   string
		share  float64
		target float64
		values [][]float64 // microseconds, by server and round
	}{{name: "p50", share: 0.5}, {name: "p99", share: 0.99}, {name: "p99.9", share: 0.999, target: latencyTarget}, {name: "longest", share: 1}}
	for i := range quantiles {
		quantiles[i].values = make([][]float64, len(servers))
	}
	before := servers[0].gc()
	for round := range cfg.rounds {
		for i, s := range servers {
			seen, err := latencies(s.port, uint64(round))
			if err != nil {
				return fmt.Errorf("load %s: %w", s.name, err)
			}
			slices.Sort(seen)
			for _, q := range quantiles {
				q.values[i] = append(q.values[i], micros(quantile(seen, q.share)))
			}
		}
	}
	for _, q := range quantiles {
		r.compare(row{name: "latency: " + q.name, unit: "µs", target: q.target}, servers, q.values)
	}
	gc := servers[0].gc()
	seconds := float64(cfg.rounds * latencySeconds)
	r.rows = append(r.rows,
		row{name: "latency: garbage collections meanwhile", ours: float64(gc.count - before.count)},
		row{name: "latency: time in which a garbage collection held everything up", unit: "ppm", ours: (gc.pausedMillis - before.pausedMillis) * 1000 / seconds})
	r.notes = append(r.notes, fmt.Sprintf("Latency is that of a mix of reads and writes over all types, %d requests a second from %d connections, counted from the time at which a request was due.",
		latencyRate, latencyClients))
	return nil
}

func micros(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1000 }

// quantile is the value below which the share q of the sorted values is.
func quantile(sorted []time.Duration, q float64) time.Duration {
	return sorted[min(len(sorted)-1, int(float64(len(sorted))*q))]
}

func latencies(port int, seed uint64) ([]time.Duration, error) {
	const perClient = latencyRate * latencySeconds / latencyClients
	var (
		clients sync.WaitGroup
		seen    [latencyClients][]time.Duration
		errs    [latencyClients]error
	)
	begin := time.Now()
	for c := range latencyClients {
		clients.Go(func() {
			seen[c], errs[c] = oneClient(port, rand.New(rand.NewPCG(seed, uint64(c))), begin, perClient)
		})
	}
	clients.Wait()
	var all []time.Duration
	for c := range seen {
		if errs[c] != nil {
			return nil, errs[c]
		}
		all = append(all, seen[c]...)
	}
	return all, nil
}

func oneClient(port int, r *rand.Rand, begin time.Time, requests int) ([]time.Duration, error) {
	c, err := dial(port)
	if err != nil {
		return nil, err
	}
	defer c.close()
	interval := time.Second * latencyClients / latencyRate
	phase := time.Duration(r.Int64N(int64(interval)))
	seen := make([]time.Duration, 0, requests)
	for i := range requests {
		due := begin.Add(phase + time.Duration(i)*interval)
		time.Sleep(time.Until(due))
		if err := c.Do(mixed(r)); err != nil {
			return nil, err
		}
		seen = append(seen, time.Since(due))
	}
	return seen, nil
}
