package main

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

const (
	// catalogDepth is how often an item is sent before the replies are read, unless that would take
	// longer than catalogTime, which is about how long one measurement takes.
	catalogDepth = 16
	catalogTime  = 25 * time.Millisecond
	// examineFactor is how much longer a row with a ratio above examineAbove runs once more. The kernel tells its
	// own share in hundredths of a second.
	examineFactor = 24
	examineAbove  = 0.8
	// Five rounds gave one row ratios from 0.74 to 1.26. So a row that is above closeShare of examineAbove
	// is measured anew with closeRounds times as many.
	closeShare  = 0.85
	closeRounds = 5
)

// measureCommands compares the CPU time of all items of the catalog.
func measureCommands(cfg config, r *report) error {
	servers, err := startAll(cfg)
	defer stopAll(servers)
	if err != nil {
		return err
	}
	return compareCatalog(cfg, r, servers, way{})
}

// A way is how the catalog is sent.
type way struct {
	name    string // ends the names of its rows
	sharded bool   // to a shard, which refuses some commands
	shared  bool   // each line in a write of its own, without a wait for the replies to the last few
}

// sweep is measureCommands for trios.
func sweep(how way) func(config, *report) error {
	return func(cfg config, r *report) error {
		primaries, stop, err := startTrios(cfg, how.sharded)
		defer stop()
		if err != nil {
			return err
		}
		r.note("In a sweep, each server has two replicas, AOFs and encrypted links, which are not compressed. " +
			"The figure is the CPU of all three, without the others' forks. Only Lockstep's replies wait for a replica.")
		return compareCatalog(cfg, r, primaries, how)
	}
}

func compareCatalog(cfg config, r *report, servers []*server, how way) error {
	items, err := parseCatalog(catalogText)
	if err == nil && how.sharded {
		err = inOneSlot(items, servers[0])
	}
	for _, s := range servers {
		stop, companionErr := startCompanions(s)
		defer stop()
		err = errors.Join(err, companionErr)
	}
	if err != nil {
		return err
	}
	var replicas []*server
	defer func() { stopAll(replicas) }()
	for _, it := range items {
		it.way = how
		if it.data == 0 && !cfg.rows.MatchString(it.title()) {
			continue
		}
		if it.replicated && replicas == nil && servers[0].replicas == nil {
			if replicas, err = startReplicas(cfg, servers); err != nil {
				return err
			}
		}
		if err := compareItem(cfg, r, servers, it); err != nil {
			return fmt.Errorf("%s: %w", it.title(), err)
		}
	}
	r.note(fmt.Sprintf("A row in backquotes is a line of test/bench/catalog.txt, which explains the notation and has the data. "+
		"One client sends it up to %d deep. The figure is the server's CPU time for the whole line. Servers that lack a command are left out. "+
		"A ratio above %.2f is measured anew with %d rounds, and only that counts. "+
		"A row above %.2f also has the kernel's part of Lockstep's time. Where that is most of it, the reads, writes and polls "+
		"for one line follow, first those of Lockstep and then those of the fastest other server.", catalogDepth, closeShare*examineAbove, closeRounds*cfg.rounds, examineAbove))
	return nil
}

// compareItem writes an item's data, or adds its row.
func compareItem(cfg config, r *report, servers []*server, it item) error {
	var able []*server
	for i, s := range servers {
		switch err := it.try(s); {
		case err == nil:
			able = append(able, s)
		case i == 0 && it.way.sharded && it.data == 0 && errors.Is(err, respclient.ErrRefused):
			return nil
		case i == 0 || it.data > 0 || !errors.Is(err, respclient.ErrRefused):
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	if it.data > 0 {
		return nil
	}
	times, err := it.calibrate(servers[0])
	if err != nil {
		return err
	}
	var best int
	for _, rounds := range []int{cfg.rounds, closeRounds * cfg.rounds} {
		costs, err := alternate(rounds, able, func(s *server) (float64, error) { return it.cost(s, times) })
		if err != nil {
			return err
		}
		best = r.compare(row{name: it.title(), unit: "µs"}, able, costs)
		if added := r.rows[len(r.rows)-1]; rounds > cfg.rounds || added.ratio <= closeShare*examineAbove {
			break
		}
		r.rows = r.rows[:len(r.rows)-1]
	}
	if added := r.rows[len(r.rows)-1]; added.ratio <= examineAbove {
		return nil
	}
	ours, err1 := it.examine(able[0], times*examineFactor)
	theirs, err2 := it.examine(able[best], times)
	r.explain(ours.kernel, ours.calls, theirs.calls)
	return errors.Join(err1, err2)
}

// examine sends the item about so many times, to find out what its time is spent on.
func (it item) examine(s *server, times int) (cost, error) {
	return s.costOf(func() (int, error) {
		_, err := it.cost(s, times)
		depth := min(times, catalogDepth)
		return (times + depth - 1) / depth * depth, err
	})
}

// try sends the item and looks at its replies. The error wraps respclient.ErrRefused if one is an error.
func (it item) try(s *server) error {
	if err := s.do("DEL", it.key("x"), it.key("y")); err != nil {
		return err
	}
	return fill(s.port, max(1, it.data)*len(it.commands), func(i int) []string { return it.commands[i%len(it.commands)] })
}

// calibrate finds out how often the item can be sent in catalogTime.
func (it item) calibrate(s *server) (times int, err error) {
	for times = 1; ; times *= 4 {
		first, err1 := it.cost(s, times)
		second, err2 := it.cost(s, times) // work in the background may have fallen into one of them
		if err := errors.Join(err1, err2); err != nil {
			return 0, err
		}
		if each := min(first, second); each*float64(times) >= micros(catalogTime)/8 {
			return max(2, int(micros(catalogTime)/each)), nil
		}
	}
}

// cost sends the item about so many times, and returns the server's CPU time for each in microseconds.
func (it item) cost(s *server, times int) (float64, error) {
	c, err := dial(s.port)
	if err != nil {
		return 0, err
	}
	defer c.close()
	depth := min(times, catalogDepth)
	if err := c.pipeline(nil); err != nil { // the server has accepted the connection after that
		return 0, err
	}
	before, err := s.settledCPU()
	if err != nil {
		return 0, err
	}
	sent := (times + depth - 1) / depth * depth
	if err := it.send(c, sent, depth); err != nil {
		return 0, err
	}
	after, err := s.settledCPU()
	return (after.micros - before.micros) / float64(sent), err
}

// send has up to depth repetitions of the item under way at once.
func (it item) send(c *client, times, depth int) (err error) {
	line := respclient.Encode(it.commands...)
	if it.way.shared {
		return c.share(line, len(it.commands), times, depth)
	}
	batch := bytes.Repeat(line, depth)
	for sent := 0; sent < times && err == nil; sent += depth {
		err = c.pipeline(batch)
	}
	return err
}

// settledCPU is cpu when the server has fallen asleep: the kernel's account of a running thread is up
// to 4 ms old.
func (s *server) settledCPU() (cpuTime, error) {
	for _, replica := range s.replicas {
		if err := awaitLevelEvery(5*time.Millisecond, s, replica); err != nil {
			return cpuTime{}, err
		}
	}
	time.Sleep(500 * time.Microsecond)
	return s.cpu()
}
