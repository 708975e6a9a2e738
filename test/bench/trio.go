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
// without any wait for replicas.

// startTrios returns the primary of each program. roundTrip, unless 0, lies between a primary and its replicas. Call stop also after an error.
func startTrios(cfg config, roundTrip time.Duration) (primaries []*server, stop func(), err error) {
	var stops []func()
	stop = func() {
		for _, stop := range slices.Backward(stops) {
			stop()
		}
	}
	for _, p := range cfg.programs {
		var link *longLink
		stops = append(stops, func() { link.stop() }) // after the servers, whose connections it waits for
		reach := func(port int) (int, error) {
			if roundTrip == 0 {
				return port, nil
			}
			var err error
			if link, err = startLongLink(port, roundTrip); err != nil {
				return 0, err
			}
			return link.port, nil
		}
		startTrio := startTheirTrio
		if p.ours {
			startTrio = startOurTrio
		}
		primary, stopTrio, err := startTrio(p.fsync("everysec"), reach)
		stops = append(stops, stopTrio)
		if err != nil {
			return nil, stop, fmt.Errorf("start three of %s: %w", p.name, err)
		}
		primaries = append(primaries, primary)
	}
	return primaries, stop, nil
}

// A route returns the port through which replicas reach a port of their primary.
type route func(port int) (int, error)

func startOurTrio(p program, reach route) (primary *server, stop func(), err error) {
	c, err := startMembers(p, 3, 10*time.Second)
	if err != nil {
		return nil, c.stop, err
	}
	first := c.members[0]
	first.linkPort, err = reach(first.linkPort)
	for _, m := range c.members[1:] {
		first.replicas = append(first.replicas, m.server)
	}
	return first.server, c.stop, errors.Join(err, c.assignRoles())
}

func startTheirTrio(p program, reach route) (primary *server, stop func(), err error) {
	p.args = append(p.args, "--repl-diskless-sync-delay", "0", "--tls-ciphersuites", "TLS_AES_128_GCM_SHA256")
	if primary, err = start(p); err != nil {
		return nil, func() {}, err
	}
	stop = func() { stopAll(append(primary.replicas, primary)) }
	port, err := reach(primary.tlsPort)
	p.args = append(p.args, "--tls-replication", "yes", "--tls-ca-cert-file", filepath.Join(primary.dir, "cert.pem"),
		"--replicaof", "127.0.0.1", strconv.Itoa(port))
	for range 2 {
		var replica *server
		if err == nil {
			replica, err = start(p)
		}
		if err == nil {
			primary.replicas = append(primary.replicas, replica)
			err = awaitLevel(primary, replica)
		}
	}
	return primary, stop, err
}
