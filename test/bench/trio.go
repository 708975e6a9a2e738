package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"
)

// A trio is a primary and two replicas with AOFs and encrypted links: ours as the operator deploys them by default, and the others
// without any wait for replicas. A sharded trio has all slots of a Redis Cluster.

// startTrios returns the primary of each program. Call stop also after an error.
func startTrios(cfg config, sharded bool) (primaries []*server, stop func(), err error) {
	var stops []func()
	stop = func() {
		for _, stop := range slices.Backward(stops) {
			stop()
		}
	}
	for _, p := range cfg.programs {
		startTrio := startTheirTrio
		if p.ours {
			startTrio = startOurTrio
		}
		primary, stopTrio, err := startTrio(p.fsync("everysec"), sharded)
		stops = append(stops, stopTrio)
		if err != nil {
			return nil, stop, fmt.Errorf("start three of %s: %w", p.name, err)
		}
		primaries = append(primaries, primary)
	}
	return primaries, stop, nil
}

func startOurTrio(p program, sharded bool) (primary *server, stop func(), err error) {
	c, err := startCluster(p, 3, 10*time.Second)
	if err != nil {
		return nil, c.stop, err
	}
	primary = c.members[0].server
	for _, m := range c.members[1:] {
		primary.replicas = append(primary.replicas, m.server)
	}
	if sharded {
		err = c.takeAllSlots()
	}
	return primary, c.stop, err
}

func startTheirTrio(p program, sharded bool) (primary *server, stop func(), err error) {
	p.args = append(p.args, "--repl-diskless-sync-delay", "0", "--tls-ciphersuites", "TLS_AES_128_GCM_SHA256",
		"--tls-replication", "yes", "--tls-ca-cert-file", "cert.pem")
	var all []*server
	stop = func() { stopAll(all) }
	var primaryBus string
	for i := range 3 {
		bus, err := freePort()
		if err != nil {
			return nil, stop, err
		}
		own := p
		if sharded {
			own.args = slices.Concat(p.args,
				[]string{"--cluster-enabled", "yes", "--tls-cluster", "yes", "--cluster-port", strconv.Itoa(bus)})
		}
		if i > 0 { // all have one certificate, which each checks on the cluster bus
			certificate, key := filepath.Join(primary.dir, "cert.pem"), filepath.Join(primary.dir, "key.pem")
			own.args = slices.Concat(own.args,
				[]string{"--tls-ca-cert-file", certificate, "--tls-cert-file", certificate, "--tls-key-file", key})
		}
		s, err := start(own)
		if err != nil {
			return nil, stop, err
		}
		all = append(all, s)
		if i == 0 {
			primary, primaryBus = s, strconv.Itoa(bus)
		}
	}
	primary.replicas = all[1:]
	if sharded {
		err = formCluster(primary, primaryBus)
	} else {
		for _, replica := range primary.replicas {
			err = errors.Join(err, replica.do("REPLICAOF", "127.0.0.1", strconv.Itoa(primary.tlsPort)))
		}
	}
	for _, replica := range primary.replicas {
		if err == nil {
			err = awaitLevel(primary, replica)
		}
	}
	return primary, stop, err
}
