package main

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// missed is how many bytes a replica has missed while it was away. They have left its primary's
// memory, which keeps 1 MiB.
const missed = 1 << 30

// measureBehind reports how fast a replica gets from the primary's disk what it has missed, and what
// the primary's clients feel of that. Other servers make a full copy instead.
func measureBehind(cfg config, r *report) error {
	return errors.Join(compareBehind(cfg, r, false), compareBehind(cfg, r, true))
}

// compareBehind adds the rows. With apart, the replica has a core of its own, as it has a machine of its own in
// a cluster, and the primary shares the others with its client.
func compareBehind(cfg config, r *report, apart bool) (err error) {
	where, cores := "", runtime.NumCPU()
	if apart {
		where = ", the replica on a core of its own"
		if err := pin(os.Getpid(), 1, cores); err != nil { // what this process starts inherits that
			r.notes = append(r.notes, fmt.Sprintf("A replica on a core of its own was not measured: %v.", err))
			return nil
		}
		defer func() { err = errors.Join(err, pin(os.Getpid(), 0, cores)) }()
	}
	p := cfg.programs[0]
	p.args = append([]string{"--appendonly", "yes", "--lockstep-disk-backlog-size", "2gb"}, p.args...)
	s, err := start(p)
	if err != nil {
		return err
	}
	defer s.stop()
	p.args = append([]string{"--replicaof", "127.0.0.1 " + strconv.Itoa(s.port)}, p.args...)
	replica, err := start(p)
	if err != nil {
		return err
	}
	defer replica.stop()

	var speeds []float64
	gets := make([][]float64, 2) // p99: while the replica is fed, and before
	for range cfg.rounds {
		if err := errors.Join(awaitLevel(s, replica), awaitLog(replica)); err != nil {
			return err
		}
		replica.kill()
		value := strings.Repeat("v", 10_000)
		if err := fill(s.port, missed/len(value), func(i int) []string { return []string{"SET", key(i % 1000), value} }); err != nil {
			return err
		}
		syscall.Sync() // or the kernel is busy with what was just written
		before, err := felt(s.port, func() error { time.Sleep(2 * time.Second); return nil })
		if err != nil {
			return err
		}
		if _, err := replica.restart(); err != nil { // elsewhere it would be another machine that loads its data
			return err
		}
		if apart {
			if err := pin(replica.process(), 0, 1); err != nil {
				return err
			}
		}
		began := time.Now()
		fed, err := felt(s.port, func() error { return awaitLevelEvery(250*time.Millisecond, s, replica) })
		speeds = append(speeds, missed/1e6/time.Since(began).Seconds())
		if err != nil {
			return err
		}
		for i, times := range [][]time.Duration{fed, before} {
			slices.Sort(times)
			gets[i] = append(gets[i], micros(quantile(times, 0.99)))
		}
	}
	if stats, err := s.info("stats"); err != nil || stats["sync_full"] != "1" {
		return errors.Join(err, fmt.Errorf("the replica took %s full copies, and only the first was due", stats["sync_full"]))
	}
	r.compare(row{name: "p99 of GET while a replica that is 1 GiB behind gets that from disk" + where, unit: "µs", target: 2},
		[]*server{s, {name: "Lockstep without such a replica"}}, gets)
	r.rows = append(r.rows, row{name: "what a replica that is 1 GiB behind gets from disk, each second" + where, unit: "MB", ours: median(speeds)})
	return nil
}

// awaitLog waits until a server's log has a base: a new replica first has to make its copy one.
func awaitLog(s *server) error {
	for deadline := time.Now().Add(levelSoon); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if now, err := s.info("persistence"); err != nil || now["aof_rewrite_in_progress"] == "0" && now["aof_rewrite_scheduled"] == "0" {
			return err
		}
	}
	return fmt.Errorf("after %v the log of %s has no base", levelSoon, s.name)
}
