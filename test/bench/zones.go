package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// betweenZones is a usual round trip between two zones of a cloud.
const betweenZones = time.Millisecond

// measureZones compares trios whose replicas are in other zones than the primary and its clients.
func measureZones(cfg config, r *report) error {
	primaries, stop, err := startTrios(cfg, betweenZones)
	defer stop()
	if err != nil {
		return err
	}
	for _, load := range []struct {
		name   string
		target writeCost
		send   func(s *server, isOurs bool) (writeCost, error)
	}{
		{"800 writes in flight, the others do not wait", writeCost{throughput: 1, cpu: 1}, func(s *server, _ bool) (writeCost, error) {
			return writeHeld(s, 50, 16, 10*cfg.commands, false)
		}},
		{"50 clients, the others with WAIT", writeCost{throughput: 1, cpu: 0.7}, func(s *server, isOurs bool) (writeCost, error) {
			return writeHeld(s, 50, 1, cfg.commands, !isOurs)
		}},
		{"1 client, the others with WAIT", writeCost{p50: 1}, func(s *server, isOurs bool) (writeCost, error) {
			return writeHeld(s, 1, 1, cfg.commands/3, !isOurs)
		}},
	} {
		send := func(s *server) (writeCost, error) { return load.send(s, s == primaries[0]) }
		name := fmt.Sprintf("%v between zones, %s", betweenZones, load.name)
		if err := compareWrites(cfg, r, name, primaries, load.target, send); err != nil {
			return err
		}
	}
	// WAIT holds up all later commands on its connection, so the others cannot share one.
	shared := func(s *server) (writeCost, error) { return writeShared(s, cfg.commands/30) }
	name := fmt.Sprintf("%v between zones, a shared connection", betweenZones)
	if err := compareWrites(cfg, r, name, primaries[:1], writeCost{p50: 1}, shared); err != nil {
		return err
	}
	r.notes = append(r.notes, "Between zones, a relay in this process delays the links of a primary and two replicas, with AOFs and TLS. "+
		"The CPU is that of all three.")
	return nil
}

// writeShared sends n writes on one connection, about one in each round trip between zones, without waiting for the replies.
func writeShared(s *server, n int) (writeCost, error) {
	c, err := dial(s.port)
	if err != nil {
		return writeCost{}, err
	}
	defer c.close()
	request := respclient.Encode([]string{"SET", "shared", strings.Repeat("v", 32)})
	before, err := s.cpu()
	sent, failed := make(chan time.Time, n), make(chan error, 1)
	go func() {
		defer close(sent)
		var err error
		for ; n > 0 && err == nil; n-- {
			sleepUntil(time.Now().Add(time.Duration(rand.ExpFloat64() * float64(betweenZones))))
			sent <- time.Now()
			_, err = c.Conn.Write(request)
		}
		failed <- err
	}()
	var times []time.Duration
	for at := range sent {
		if err == nil {
			err = c.Await(1)
		}
		times = append(times, time.Since(at))
	}
	after, cpuErr := s.cpu()
	slices.Sort(times)
	cost := writeCost{p50: micros(quantile(times, 0.5)), cpu: (after.micros - before.micros) / float64(len(times))}
	return cost, errors.Join(err, cpuErr, <-failed)
}
