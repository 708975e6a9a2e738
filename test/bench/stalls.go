package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A stall is something that one client does, or that falls due, and that others should not
// feel.
type stall struct {
	name    string
	limit   float64 // milliseconds; besides, no other server may be quicker
	prepare func(s *server) error
	// happen ends when nothing more is to be expected from it.
	happen func(s *server) error
}

const (
	stallValue = 100 << 20
	stallKeys  = 1_000_000
	// keysExpireIn is long enough for the slowest server to take all keys in.
	keysExpireIn = 6 * time.Second
	// keysGoneWithin is ample: Valkey can take more than a minute for the fields of a hash.
	keysGoneWithin = 5 * time.Minute
)

var stalls = []stall{
	{name: "a value of 100 MB is written", limit: 5,
		prepare: func(*server) error { return nil },
		happen: func(s *server) error {
			set := []string{"SET", "large", strings.Repeat("x", stallValue)}
			return fill(s.port, 1, func(int) []string { return set })
		}},
	{name: "a million keys expire in the same second", limit: 5,
		prepare: func(s *server) error {
			at := strconv.FormatInt(time.Now().Add(keysExpireIn).UnixMilli(), 10)
			return fill(s.port, stallKeys, func(i int) []string { return []string{"SET", key(i), "value", "PXAT", at} })
		},
		happen: waitUntilEmpty},
	{name: "a million fields of a hash expire in the same second", limit: 5,
		prepare: func(s *server) error {
			at := strconv.FormatInt(time.Now().Add(keysExpireIn).UnixMilli(), 10)
			return fill(s.port, stallKeys/10, func(i int) []string {
				set := []string{"HSETEX", "hash", "PXAT", at, "FIELDS", "10"}
				for f := range 10 {
					set = append(set, key(10*i+f), "value")
				}
				return set
			})
		},
		happen: waitUntilEmpty},
	{name: "a large sorted set changes during a snapshot", limit: 2, prepare: fillLarge("ZADD", scored),
		happen: saveWhile(func(i int) []string { return []string{"ZINCRBY", "large", "7", scored(i * 7919 % largeMembers)[1]} })},
	{name: "a large hash changes during a snapshot", limit: 2, prepare: fillLarge("HSET", field),
		happen: saveWhile(func(i int) []string { return []string{"HSET", "large", field(i * 7919 % largeMembers)[0], "changed"} })},
}

// largeMembers is how many a collection has that changes while it is saved.
const largeMembers = 3_000_000

func fillLarge(command string, element func(i int) []string) func(s *server) error {
	const each = 1000
	return func(s *server) error {
		return fill(s.port, largeMembers/each, func(i int) []string {
			return numbered(command, "large", each, func(n int) []string { return element(i*each + n) })
		})
	}
}

// saveWhile has the server save, and changes a large collection until that is done.
func saveWhile(change func(i int) []string) func(s *server) error {
	return func(s *server) error {
		saved, stop := make(chan error, 1), make(chan struct{})
		go func() {
			saved <- s.save()
			close(stop)
		}()
		i := 0
		err := every(s.port, time.Millisecond, stop, func() []string {
			i++
			return change(i)
		})
		return errors.Join(err, <-saved)
	}
}

// waitUntilEmpty waits until every key but that of the probe is gone.
func waitUntilEmpty(s *server) error {
	c, err := dial(s.port)
	if err != nil {
		return err
	}
	defer c.close()
	for deadline := time.Now().Add(keysGoneWithin); time.Now().Before(deadline); {
		keys, err := c.Ask("DBSIZE")
		if err != nil {
			return err
		}
		if keys == int64(1) {
			return nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return fmt.Errorf("after %v, expired keys are still there", keysGoneWithin)
}

// measureStalls compares the longest time that a GET of another client takes meanwhile, for
// those programs that know the commands.
func measureStalls(cfg config, r *report) error {
	for _, st := range stalls {
		if !cfg.rows.MatchString(st.name) {
			continue
		}
		var longest [][]float64
		var servers []*server
		for _, p := range cfg.programs {
			var all []float64
			for range cfg.rounds {
				millis, err := longestGET(p, st)
				if err != nil && strings.Contains(err.Error(), "unknown command") {
					break
				}
				if err != nil {
					return fmt.Errorf("%s, while %s: %w", p.name, st.name, err)
				}
				all = append(all, millis)
			}
			if all != nil {
				servers, longest = append(servers, &server{name: p.name}), append(longest, all)
			}
		}
		if len(servers) < 2 {
			r.rows = append(r.rows, row{name: "longest GET while " + st.name, unit: "ms", ours: median(longest[0])})
			continue
		}
		r.compare(row{name: "longest GET while " + st.name, unit: "ms", target: 1, limit: st.limit}, servers, longest)
	}
	return nil
}

func longestGET(p program, st stall) (millis float64, err error) {
	s, err := start(p)
	if err != nil {
		return 0, err
	}
	defer s.stop()
	if err := errors.Join(s.do("SET", "probe", "x"), st.prepare(s)); err != nil {
		return 0, err
	}
	times, err := felt(s.port, func() error { return st.happen(s) })
	if err != nil {
		return 0, err
	}
	return micros(slices.Max(times)) / 1000, nil
}
