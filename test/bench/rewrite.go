package main

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// A log that gets much has to begin new files and remove old ones. These rows show what writers feel of that.

const (
	// filledLog is how many bytes of writes a log gets in each round.
	filledLog = 1 << 30
	// logValue is the size of each of them, in bytes.
	logValue = 16 << 10
)

func compareRewrites(cfg config, r *report, programs []program) error {
	var logged []program
	for _, p := range programs {
		logged = append(logged, p.fsync("everysec"))
	}
	servers, err := startAll(config{programs: logged})
	defer stopAll(servers)
	if err != nil {
		return err
	}
	rates, err := alternate(cfg.rounds, servers, func(s *server) (float64, error) { return fillLog(s, "100") })
	if err != nil {
		return err
	}
	r.compareRates(row{name: fmt.Sprintf("1 GiB of SETs of %s, with a log that is rewritten as it grows: throughput", size(logValue)), unit: "MB/s"}, servers, rates)
	longest, err := alternate(cfg.rounds, servers, longestWriteOfRewrite)
	if err != nil {
		return err
	}
	r.compare(row{name: "longest write that is on the disk before the reply, while a log of 1 GiB is replaced", unit: "ms"}, servers, longest)
	return nil
}

// fillLog returns how many megabytes a second the server has taken. percent is auto-aof-rewrite-percentage.
func fillLog(s *server, percent string) (rate float64, err error) {
	if err := errors.Join(s.waitLoaded(), s.do("CONFIG", "SET", "appendfsync", "everysec", "auto-aof-rewrite-percentage", percent)); err != nil {
		return 0, err
	}
	began, set := time.Now(), []string{"SET", "key:__rand_int__", strings.Repeat("v", logValue)}
	if err := s.benchmark(set, filledLog/logValue, shape{clients: 20, keys: 100}, 1, surroundings{}); err != nil {
		return 0, err
	}
	rate = filledLog / 1e6 / time.Since(began).Seconds()
	return rate, errors.Join(awaitLog(s), syncLog(s)) // or the next server would share the disk
}

// syncLog returns when the disk has the log, and leaves the server with appendfsync always.
func syncLog(s *server) error {
	return errors.Join(s.do("CONFIG", "SET", "appendfsync", "always"), s.do("SET", "synced", "yes"))
}

// longestWriteOfRewrite returns milliseconds.
func longestWriteOfRewrite(s *server) (float64, error) {
	// Other servers free the old files after they have reported the end of the rewrite.
	const afterwards = time.Second
	if _, err := fillLog(s, "0"); err != nil {
		return 0, err
	}
	c, err := dial(s.port)
	if err != nil {
		return 0, err
	}
	defer c.close()
	ended := make(chan error, 1)
	go func() {
		err := errors.Join(s.do("BGREWRITEAOF"), awaitLog(s))
		time.Sleep(afterwards)
		ended <- err
	}()
	var longest time.Duration
	for len(ended) == 0 {
		sent := time.Now()
		if err := c.Do([]string{"SET", "small", "v"}); err != nil {
			return 0, errors.Join(err, <-ended)
		}
		longest = max(longest, time.Since(sent))
	}
	return micros(longest) / 1000, <-ended
}
