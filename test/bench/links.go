package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/proxy"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// What happens between a primary and its replica while clients write.
const (
	linkRate = 5000 // writes a second
	linkKeys = 10_000
	linkCut  = 2 * time.Second
	lagTime  = 2 * time.Second // for which the lag is measured
)

// measureLinks compares the lag of a replica, how soon it recovers from a cut of its link, and for how
// long FAILOVER pauses writes.
func measureLinks(cfg config, r *report) error {
	cfg.programs = cfg.quickestWith("--repl-backlog-size", "64mb") // it outlasts the cut
	primaries, err := startAll(cfg)
	defer stopAll(primaries)
	if err != nil {
		return err
	}
	replicas, err := startReplicas(cfg, primaries)
	defer stopAll(replicas)
	if err != nil {
		return err
	}
	for _, m := range []struct {
		row     row
		measure func(primary, replica *server) (time.Duration, error)
	}{
		{row{name: "a replica's lag: p99"}, lag},
		{row{name: "FAILOVER: pause of writes", limit: 50}, failoverPause},
		{row{name: "after a cut of the link: until it is up", limit: 10}, recovery(awaitLink)},
		{row{name: "after a cut of the link: until the replica is level", limit: 60}, recovery(awaitLevel)},
	} {
		if !cfg.rows.MatchString(m.row.name) {
			continue
		}
		values, err := alternate(cfg.rounds, primaries, func(s *server) (float64, error) {
			took, err := m.measure(s, replicas[slices.Index(primaries, s)])
			return micros(took) / 1000, err
		})
		if err != nil {
			return fmt.Errorf("%s: %w", m.row.name, err)
		}
		m.row.unit = "ms"
		r.compare(m.row, primaries, values)
	}
	r.notes = append(r.notes, fmt.Sprintf("Lag, FAILOVER and a cut of the link are measured under %d writes a second. "+
		"Lag is the time from a PUBLISH on the primary to its message on the replica. During the cut, of %v and a random part of a second, connections are refused.", linkRate, linkCut))
	return nil
}

// startReplicas gives each server a replica of its own kind. After an error the replicas that run are
// returned as well.
func startReplicas(cfg config, primaries []*server) ([]*server, error) {
	replicas, err := startAll(cfg)
	for i := 0; i < len(replicas) && err == nil; i++ {
		err = errors.Join(primaries[i].do("CONFIG", "SET", "repl-diskless-sync-delay", "0"),
			replicas[i].follow(primaries[i].port), awaitLevel(primaries[i], replicas[i]))
	}
	return replicas, err
}

func (s *server) follow(port int) error { return s.do("REPLICAOF", "127.0.0.1", strconv.Itoa(port)) }

// lag is the time within which 99 of 100 writes reach the replica.
func lag(primary, replica *server) (time.Duration, error) {
	stop := writeSteadily(primary.port, linkRate, linkKeys)
	times, err := probed(func() error { time.Sleep(lagTime); return nil }, strconv.Itoa(primary.port), strconv.Itoa(replica.port))
	if err := errors.Join(err, stop()); err != nil {
		return 0, err
	}
	slices.Sort(times)
	return quantile(times, 0.99), nil
}

func dialBoth(a, b *server) (toA, toB *client, err error) {
	if toA, err = dial(a.port); err != nil {
		return nil, nil, err
	}
	if toB, err = dial(b.port); err != nil {
		toA.close()
	}
	return toA, toB, err
}

// failoverPause is the time from FAILOVER to the first write that the replica accepts. Afterwards
// both have their old roles again.
func failoverPause(primary, replica *server) (time.Duration, error) {
	pause, err := changeRoles(primary, replica)
	if err == nil {
		_, err = changeRoles(replica, primary)
	}
	return pause, err
}

func changeRoles(primary, replica *server) (time.Duration, error) {
	from, to, err := dialBoth(primary, replica)
	if err != nil {
		return 0, err
	}
	defer from.close()
	defer to.close()
	stop := writeSteadily(primary.port, linkRate, linkKeys)
	defer func() { _ = stop() }()   // the old primary refuses its writers in the end
	time.Sleep(rand.N(time.Second)) // some servers do their work once a second
	began := time.Now()
	if err := from.Do([]string{"FAILOVER"}); err != nil {
		return 0, err
	}
	for {
		err := to.Do(copiedKey(0))
		if err == nil {
			return time.Since(began), awaitLevel(replica, primary)
		}
		if !errors.Is(err, respclient.ErrRefused) || time.Since(began) > levelSoon {
			return 0, err
		}
		time.Sleep(200 * time.Microsecond)
	}
}

// awaitLink waits until the replica says that its link is up.
func awaitLink(_, replica *server) error {
	for deadline := time.Now().Add(levelSoon); time.Now().Before(deadline); time.Sleep(500 * time.Microsecond) {
		if now, err := replica.info("replication"); err != nil || now["master_link_status"] == "up" {
			return err
		}
	}
	return fmt.Errorf("after %v the link is not up", levelSoon)
}

// recovery measures the time from the end of a cut until await returns.
func recovery(await func(primary, replica *server) error) func(primary, replica *server) (time.Duration, error) {
	return func(primary, replica *server) (time.Duration, error) { return afterCut(primary, replica, await) }
}

func afterCut(primary, replica *server, await func(primary, replica *server) error) (took time.Duration, err error) {
	link, err := proxy.Listen("127.0.0.1:0", func() string { return loopback(primary.port) })
	if err != nil {
		return 0, err
	}
	err = errors.Join(replica.follow(link.Port()), awaitLevel(primary, replica))
	link.Close() // with its port, so that the replica's attempts are refused
	if err != nil {
		return 0, err
	}
	stop := writeSteadily(primary.port, linkRate, linkKeys)
	defer func() { err = errors.Join(err, stop()) }()
	time.Sleep(linkCut + rand.N(time.Second))
	if link, err = proxy.Listen(link.Addr(), func() string { return loopback(primary.port) }); err != nil {
		return 0, err
	}
	began := time.Now()
	err = await(primary, replica)
	took = time.Since(began)
	link.Close()
	return took, errors.Join(err, replica.follow(primary.port), awaitLevel(primary, replica))
}
