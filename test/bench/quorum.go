package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A write that a replica has: in quorum mode the reply to SET says so, and the others are asked
// with WAIT. Each server has one replica.

// heldWrites is a load of such writes, with the targets for what it costs.
var heldWrites = []struct {
	clients int
	target  writeCost
}{{50, writeCost{throughput: 1, cpu: 0.8}}, {1, writeCost{p50: 0.8}}}

// writeCost is what a load of writes has shown.
type writeCost struct {
	throughput float64 // thousands of writes a second
	p50, cpu   float64 // a write's median time, and the server's CPU for it, in microseconds
}

func measureQuorum(cfg config, r *report) error {
	var primaries []*server
	for _, p := range cfg.programs {
		primary, stop, err := startPair(p)
		defer stop()
		if err != nil {
			return fmt.Errorf("start %s with a replica: %w", p.name, err)
		}
		primaries = append(primaries, primary)
	}
	for _, load := range heldWrites {
		name := fmt.Sprintf("a write that a replica has, %d clients", load.clients)
		if err := compareWrites(cfg, r, name, primaries, load.target, func(s *server) (writeCost, error) {
			return writeHeld(s, load.clients, cfg.commands, s != primaries[0])
		}); err != nil {
			return err
		}
	}
	r.notes = append(r.notes, "A write that a replica has is a SET in quorum mode here, and SET with WAIT 1 0 in one packet elsewhere.")
	return nil
}

// compareWrites adds rows for the CPU that a load takes, and for the other figures that have a target.
func compareWrites(cfg config, r *report, name string, servers []*server, target writeCost, load func(*server) (writeCost, error)) error {
	p50, cpu := make([][]float64, len(servers)), make([][]float64, len(servers))
	throughput, err := alternate(cfg.rounds, servers, func(s *server) (float64, error) {
		cost, err := load(s)
		at := slices.Index(servers, s)
		p50[at], cpu[at] = append(p50[at], cost.p50), append(cpu[at], cost.cpu)
		return cost.throughput, err
	})
	if err != nil {
		return err
	}
	if target.throughput > 0 {
		r.compareRates(row{name: name + ": throughput", unit: "k/s", target: target.throughput}, servers, throughput)
	}
	if target.p50 > 0 {
		r.compare(row{name: name + ": p50", unit: "µs", target: target.p50}, servers, p50)
	}
	r.compare(row{name: name + ": CPU of the primary", unit: "µs", target: target.cpu}, servers, cpu)
	return nil
}

// startPair starts a primary and its replica.
func startPair(p program) (primary *server, stop func(), err error) {
	if p.ours {
		c, err := startCluster(p, 2, time.Minute)
		if err != nil {
			return nil, c.stop, err
		}
		return c.members[0].server, c.stop, nil
	}
	var both []*server
	stop = func() { stopAll(both) }
	for range 2 {
		s, err := start(p)
		if err != nil {
			return nil, stop, err
		}
		both = append(both, s)
	}
	if err := both[1].follow(both[0].port); err != nil {
		return nil, stop, err
	}
	return both[0], stop, awaitReplica(both[0])
}

// awaitReplica waits until the server has a replica that takes writes.
func awaitReplica(s *server) error {
	return s.do("WAIT", "1", "30000")
}

// writeHeld has clients write n times in all, each waiting for its last reply.
func writeHeld(s *server, clients, n int, wait bool) (writeCost, error) {
	if clients == 1 {
		n /= 10
	}
	before, err := s.cpu()
	if err != nil {
		return writeCost{}, err
	}
	var all sync.WaitGroup
	seen, errs := make([][]time.Duration, clients), make([]error, clients)
	began := time.Now()
	for c := range clients {
		all.Go(func() { seen[c], errs[c] = writeOnes(s.port, uint64(c), n/clients, wait) })
	}
	all.Wait()
	took := time.Since(began)
	after, err := s.cpu()
	if err := errors.Join(append(errs, err)...); err != nil {
		return writeCost{}, err
	}
	times := slices.Concat(seen...)
	slices.Sort(times)
	writes := float64(len(times))
	return writeCost{throughput: writes / 1000 / took.Seconds(), p50: micros(quantile(times, 0.5)), cpu: (after.micros - before.micros) / writes}, nil
}

func writeOnes(port int, seed uint64, n int, wait bool) ([]time.Duration, error) {
	c, err := dial(port)
	if err != nil {
		return nil, err
	}
	defer c.close()
	rng := rand.New(rand.NewPCG(seed, 1))
	value, seen := strings.Repeat("v", 32), make([]time.Duration, 0, n)
	for range n {
		commands := [][]string{{"SET", "key:" + strconv.Itoa(rng.IntN(1_000_000)), value}}
		if wait {
			commands = append(commands, []string{"WAIT", "1", "0"})
		}
		sent := time.Now()
		if err := c.Do(commands...); err != nil {
			return nil, err
		}
		seen = append(seen, time.Since(sent))
	}
	return seen, nil
}
