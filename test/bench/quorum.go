package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/controllers/pki"
)

// A write that a replica has: in quorum mode the reply to SET says so, and the others are asked
// with WAIT. Each server has one replica.

// heldWrites is a load of such writes.
var heldWrites = []struct {
	clients     int
	time, micro float64 // targets for a write's time, and for the primary's CPU in it
}{{clients: 50, time: 1, micro: 0.8}, {clients: 1, time: 0.8}}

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
		times, used := make([][]float64, len(primaries)), make([][]float64, len(primaries))
		for round := range cfg.rounds {
			for i := range primaries {
				at := (round + i) % len(primaries)
				typical, cpu, err := writeHeld(primaries[at], load.clients, cfg.commands, at > 0)
				if err != nil {
					return fmt.Errorf("write to %s: %w", primaries[at].name, err)
				}
				times[at], used[at] = append(times[at], typical), append(used[at], cpu)
			}
		}
		name := fmt.Sprintf("a write that a replica has, %d clients: ", load.clients)
		r.compare(row{name: name + "p50", unit: "µs", target: load.time}, primaries, times)
		r.compare(row{name: name + "CPU of the primary", unit: "µs", target: load.micro}, primaries, used)
	}
	r.notes = append(r.notes, "A write that a replica has is a SET in quorum mode here, and SET with WAIT 1 0 in one packet elsewhere.")
	return nil
}

// startPair starts a primary and its replica.
func startPair(p program) (primary *server, stop func(), err error) {
	var both []*server
	stop = func() { stopAll(both) }
	if p.ours {
		return startManaged(p, &both, stop)
	}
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

// startManaged is startPair for servers of a cluster. This program is the operator.
func startManaged(p program, both *[]*server, stop func()) (*server, func(), error) {
	name := pki.Cluster{Namespace: "default", Name: "bench"}
	keys, _, err := pki.Renew(name, pki.Material{}, time.Now())
	if err != nil {
		return nil, stop, err
	}
	config, err := instance.ClientTLS(keys.ForOperator(), pki.ServerName(name))
	if err != nil {
		return nil, stop, err
	}
	certs, err := os.MkdirTemp("", "lockstep-bench")
	if err != nil {
		return nil, stop, err
	}
	end := func() {
		stop()
		_ = os.RemoveAll(certs)
	}
	pem := keys.ForServer()
	for file, content := range map[string][]byte{"api.crt": pem.Cert, "api.key": pem.Key, "ca.crt": pem.CA} {
		if err := os.WriteFile(filepath.Join(certs, file), content, 0o600); err != nil {
			return nil, end, err
		}
	}
	var clients [2]*instance.Client
	var states [2]*instance.Status
	ctx := context.Background()
	for i := range clients {
		port, err := freePort()
		if err != nil {
			return nil, end, err
		}
		q := p
		q.args = []string{"--lockstep-managed", "yes", "--lockstep-cluster", "default/bench", "--lockstep-instance-name", fmt.Sprint("bench-", i+1),
			"--lockstep-api-port", strconv.Itoa(port), "--lockstep-http-port", "0", "--lockstep-api-cert-file", filepath.Join(certs, "api.crt"),
			"--lockstep-api-key-file", filepath.Join(certs, "api.key"), "--lockstep-api-ca-file", filepath.Join(certs, "ca.crt")}
		s, err := start(q)
		if err != nil {
			return nil, end, err
		}
		*both = append(*both, s)
		clients[i] = instance.NewClient(fmt.Sprintf("127.0.0.1:%d", port), config)
		for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(20 * time.Millisecond) { // the API may listen later than the rest
			if states[i], err = instancetest.Admit(ctx, clients[i]); err == nil {
				break
			}
			if time.Now().After(deadline) {
				return nil, end, err
			}
		}
	}
	const lease = 60_000 // the replica renews it
	_, promoted := clients[0].Promote(ctx, instance.PromoteRequest{
		Epoch: 1, Members: 2, LeaseMillis: lease, BootID: states[0].BootID, StatusSeq: states[0].Seq,
		Sync: &instance.SyncTerms{Replicas: 1, Instances: []string{states[1].InstanceID}},
	})
	_, followed := clients[1].Follow(ctx, instance.FollowRequest{
		Epoch: 1, BootID: states[1].BootID, StatusSeq: states[1].Seq, LeaseMillis: lease,
		Primary: instance.Endpoint{Host: "127.0.0.1", Port: (*both)[0].port},
	})
	if err := errors.Join(promoted, followed); err != nil {
		return nil, end, err
	}
	return (*both)[0], end, awaitReplica((*both)[0])
}

// awaitReplica waits until the server has a replica that takes writes.
func awaitReplica(s *server) error {
	return s.do("WAIT", "1", "30000")
}

// writeHeld writes n times, and returns a write's median time and the server's CPU for each, in
// microseconds.
func writeHeld(s *server, clients, n int, wait bool) (typical, cpu float64, err error) {
	if clients == 1 {
		n /= 10
	}
	before, err := s.cpu()
	if err != nil {
		return 0, 0, err
	}
	var all sync.WaitGroup
	seen, errs := make([][]time.Duration, clients), make([]error, clients)
	for c := range clients {
		all.Go(func() { seen[c], errs[c] = writeOnes(s.port, uint64(c), n/clients, wait) })
	}
	all.Wait()
	after, err := s.cpu()
	if err := errors.Join(append(errs, err)...); err != nil {
		return 0, 0, err
	}
	times := slices.Concat(seen...)
	slices.Sort(times)
	return micros(quantile(times, 0.5)), (after.micros - before.micros) / float64(len(times)), nil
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
		if err := c.do(commands...); err != nil {
			return nil, err
		}
		seen = append(seen, time.Since(sent))
	}
	return seen, nil
}
