package main

import (
	"fmt"
	"os/exec"
)

// measurePersistence compares what it costs to keep writes on the disk, and how soon a server that
// was killed has its data again.
func measurePersistence(cfg config, r *report) error {
	quickest := cfg.quickest()
	without := quickest[0]
	without.name += " without persistence"
	everySecond := []program{quickest[0].fsync("everysec"), without}
	always := []program{quickest[0].fsync("always"), quickest[1].fsync("always")}
	if err := compareLogs(cfg, r, "a write that is on the disk within a second", everySecond, writeCost{cpu: 1.15}); err != nil {
		return err
	}
	if err := compareLogs(cfg, r, "a write that is on the disk before the reply", always, writeCost{throughput: 1}); err != nil {
		return err
	}
	if err := compareOnSlowDisk(cfg, r, always); err != nil {
		return err
	}
	if err := compareRewrites(cfg, r, quickest); err != nil {
		return err
	}
	return compareRestarts(cfg, r, quickest)
}

// slowSyncs makes each sync of a program a millisecond longer, as on a volume that is reached over a
// network. strace stops the program for these calls only.
var slowSyncs = []string{"strace", "-D", "-f", "-qq", "--seccomp-bpf", "-o", "/dev/null",
	"-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_exit=1000"}

func compareOnSlowDisk(cfg config, r *report, programs []program) error {
	if _, err := exec.LookPath(slowSyncs[0]); err != nil {
		r.notes = append(r.notes, fmt.Sprintf("A slower disk was not measured: %v.", err))
		return nil
	}
	var slowed []program
	for _, p := range programs {
		p.under = slowSyncs
		slowed = append(slowed, p)
	}
	return compareLogs(cfg, r, "a write that is on the disk before the reply, each sync 1 ms slower", slowed, writeCost{throughput: 1})
}

// fsync is the program with a log on disk.
func (p program) fsync(policy string) program {
	p.args = append([]string{"--appendonly", "yes", "--appendfsync", policy}, p.args...)
	return p
}

// compareLogs has 50 clients write to each program in turn.
func compareLogs(cfg config, r *report, name string, programs []program, target writeCost) error {
	servers, err := startAll(config{programs: programs})
	defer stopAll(servers)
	if err != nil {
		return err
	}
	return compareWrites(cfg, r, name+", 50 clients", servers, target, func(s *server) (writeCost, error) {
		if err := s.waitLoaded(); err != nil {
			return writeCost{}, err
		}
		return writeHeld(s, 50, cfg.commands, false)
	})
}

func compareRestarts(cfg config, r *report, programs []program) error {
	var servers []*server
	var seconds [][]float64
	for _, p := range programs {
		took, err := restartsOf(p, cfg)
		if err != nil {
			return fmt.Errorf("restart %s: %w", p.name, err)
		}
		servers, seconds = append(servers, &server{name: p.name}), append(seconds, took)
	}
	r.compare(row{name: fmt.Sprintf("restart with %d keys", cfg.copied), unit: "s", target: 0.7}, servers, seconds)
	return nil
}

// restartsOf kills and starts a server with a snapshot once a round, and returns how many seconds
// it needed to have its data again.
func restartsOf(p program, cfg config) (seconds []float64, err error) {
	s, err := start(p)
	if err != nil {
		return nil, err
	}
	defer s.stop()
	if err := fill(s.port, cfg.copied, copiedKey); err != nil {
		return nil, err
	}
	if err := s.save(); err != nil {
		return nil, err
	}
	for range cfg.rounds {
		took, err := s.restart()
		if err != nil {
			return nil, err
		}
		seconds = append(seconds, took.Seconds())
	}
	return seconds, nil
}
