package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

// A full copy is what a new replica gets while clients go on writing.
const (
	copyValue = 200    // bytes
	copyRate  = 20_000 // writes a second
	levelSoon = 2 * time.Minute
)

// measureCopies compares what clients feel of a full copy, and how long it takes: on the whole
// machine, and with the primary limited to one core, as pods often are.
func measureCopies(cfg config, r *report) error {
	for _, cores := range []float64{0, 1} {
		name := "a full copy: "
		if cores > 0 {
			name = "a full copy, the primary limited to one core: "
		}
		if !cfg.rows.MatchString(name) {
			continue
		}
		if err := compareCopies(cfg, r, name, cores); errors.Is(err, rig.ErrNoGroups) {
			r.notes = append(r.notes, fmt.Sprintf("Full copies with one core were not measured: %v.", err))
		} else if err != nil {
			return fmt.Errorf("%s%w", name, err)
		}
	}
	r.notes = append(r.notes, fmt.Sprintf("A full copy is that of %d keys with %d bytes each to a new replica, under %d writes a second. It ends when the replica has all that the primary had a moment before.",
		cfg.copied, copyValue, copyRate),
		"The client that measures how long a GET takes during a full copy or a stall goes before all others on the processors, as if it ran on another machine. Requests do not count while the host of this virtual machine has taken the processors away.")
	return nil
}

// copied is what one full copy was like.
type copied struct {
	gets []time.Duration // sorted
	took time.Duration   // until the replica was level
}

func (c copied) millis(share float64) float64 { return micros(quantile(c.gets, share)) / 1000 }

var copyFigures = []struct {
	name, unit string
	target     float64
	of         func(copied) float64
}{
	{"longest GET", "ms", 0.2, func(c copied) float64 { return c.millis(1) }},
	{"p99.9 of GET", "ms", 0, func(c copied) float64 { return c.millis(0.999) }},
	{"p99 of GET", "ms", 1, func(c copied) float64 { return c.millis(0.99) }},
	{"until the replica is level", "s", 0.5, func(c copied) float64 { return c.took.Seconds() }},
}

// compareCopies has each server copied once a round, each time to another replica. They take turns, because
// a virtual machine is slower with memory that it has not used for a while. Looking at memory would disturb a
// copy, so that is done once, in a further round.
func compareCopies(cfg config, r *report, name string, cores float64) error {
	cfg.programs = cfg.quickestWith("--repl-diskless-sync-delay", "0") // there is one replica to wait for
	servers, err := startAll(cfg)
	var groups []func()
	defer func() {
		stopAll(servers)
		for _, free := range groups {
			free()
		}
	}()
	for i := 0; i < len(servers) && err == nil; i++ {
		if err = fill(servers[i].port, cfg.copied, copiedKey); err == nil && cores > 0 {
			var free func()
			free, err = rig.LimitCPU(servers[i].cmd.Process.Pid, cores)
			groups = append(groups, free)
		}
	}
	if err != nil {
		return err
	}
	copyOf := func(s *server) (copied, error) {
		return copyOnce(cfg.programs[slices.Index(servers, s)], s, cfg.copied)
	}
	seen, err := alternate(cfg.rounds, servers, copyOf)
	if err != nil {
		return err
	}
	for _, f := range copyFigures {
		values := make([][]float64, len(servers))
		for i := range seen {
			for _, c := range seen[i] {
				values[i] = append(values[i], f.of(c))
			}
		}
		r.compare(row{name: name + f.name, unit: f.unit, target: f.target}, servers, values)
	}
	grown, err := alternate(1, servers, func(s *server) (float64, error) {
		return s.growth(func() error {
			_, err := copyOf(s)
			return err
		})
	})
	if err == nil {
		r.compare(row{name: name + "memory beside the data", unit: "%", limit: 10}, servers, grown)
	}
	return err
}

func copiedKey(i int) []string { return []string{"SET", key(i), strings.Repeat("v", copyValue)} }

// copyOnce gives the server a replica for as long as that takes to become level.
func copyOnce(p program, s *server, keys int) (c copied, err error) {
	replica, err := start(p)
	if err != nil {
		return c, err
	}
	defer replica.stop()
	stop := writeSteadily(s.port, copyRate, keys)
	c.gets, err = felt(s.port, func() error {
		began := time.Now()
		if err := replica.follow(s.port); err != nil {
			return err
		}
		err := awaitLevel(s, replica)
		c.took = time.Since(began)
		return err
	})
	slices.Sort(c.gets)
	return c, errors.Join(err, stop())
}

// awaitLevel waits until the replica has all that the primary had a moment before.
func awaitLevel(primary, replica *server) error {
	return awaitLevelEvery(10*time.Millisecond, primary, replica)
}

// awaitLevelEvery is awaitLevel with a pause between its looks. Each look keeps a core busy for a third of a
// millisecond, which shows in a p99 unless it is rare.
func awaitLevelEvery(pause time.Duration, primary, replica *server) error {
	for deadline := time.Now().Add(levelSoon); time.Now().Before(deadline); time.Sleep(pause) {
		there, err := primary.info("replication")
		if err != nil {
			return err
		}
		here, err := replica.info("replication")
		if err != nil {
			return err
		}
		end, err1 := strconv.Atoi(there["master_repl_offset"])
		has, err2 := strconv.Atoi(here["slave_repl_offset"])
		if err := errors.Join(err1, err2); here["master_link_status"] == "up" && (err != nil || has >= end) {
			return err
		}
	}
	return fmt.Errorf("after %v the replica is not level", levelSoon)
}
