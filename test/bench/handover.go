package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// handoverLimit is how long a planned move may pause writes: G9 in docs/internals/guarantees.md.
const handoverLimit = 500 * time.Millisecond

// measureHandover times the steps of a planned move, while readers use up all the time of both instances.
func measureHandover(cfg config, r *report) error {
	var pauses []float64
	for range cfg.rounds {
		pause, err := saturatedHandover(cfg.programs[0].fsync("everysec"))
		if err != nil {
			return fmt.Errorf("hand over among busy clients: %w", err)
		}
		pauses = append(pauses, micros(pause)/1000)
	}
	r.rows = append(r.rows, row{name: "beside clients that never rest: a handover in quorum mode", unit: "ms", ours: median(pauses), limit: micros(handoverLimit) / 1000})
	r.notes = append(r.notes, "For that handover both instances have such clients, with scripts so long that one pipeline of each adds up to a second. "+
		"It counts from the order until the successor is the primary. Its clients then wait for each other, as before, and so does a replica that connects.")
	return nil
}

func saturatedHandover(p program) (pause time.Duration, err error) {
	c, err := startCluster(p, 2, frozenLease)
	defer c.stop()
	if err != nil {
		return 0, err
	}
	old, next := c.members[0], c.members[1]
	slowRead := func() []string { return []string{"EVAL_RO", strings.Repeat(busyScript, 40), "0"} }
	var moved error
	_, _ = saturated(next.server, slowRead, func() error { // a change of roles may end connections
		_, _ = saturated(old.server, slowRead, func() error {
			stop := writeSteadily(old.port, linkRate, linkKeys)
			defer func() { _ = stop() }()
			time.Sleep(3 * time.Second) // some of its writes are on their way by then
			began := time.Now()
			moved = c.handOver(old, next)
			pause = time.Since(began)
			moved = errors.Join(moved, c.follow(old, next, 2)) // until then its writers wait
			return nil
		})
		return nil
	})
	return pause, moved
}

// handOver takes the operator's steps from epoch 1 to 2.
func (c *cluster) handOver(old, next *node) error {
	ctx := context.Background()
	if _, err := old.orders().Handover(ctx, instance.HandoverRequest{
		Epoch: 1, TargetInstanceID: next.id, TimeoutMillis: handoverLimit.Milliseconds(),
	}); err != nil {
		return err
	}
	if _, err := next.api.Fence(ctx, instance.FenceRequest{Epoch: 2}); err != nil {
		return err
	}
	return c.promote(next, 2)
}
