package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// warmUp lets the work that follows a change end before the idle state is measured.
	warmUp = 15 * time.Second
	// patience bounds each wait for a condition.
	patience = 3 * time.Minute
	// createdAtOnce is how many new clusters may be on their way to Healthy.
	createdAtOnce = 10
)

type bench struct {
	options
	dir               string
	client            client.Client
	nodes             *nodes
	leaders, standbys []*process
	clusters          int
	hasSet            bool
	table             table
}

func measure(ctx context.Context, o options) (err error) {
	debug.SetGCPercent(400) // stand-ins share one heap, and a collection delays all their heartbeats
	b := &bench{options: o}
	if b.dir, err = os.MkdirTemp("", "lockstep-fleet-"); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("%w; logs are in %s", err, b.dir)
			return
		}
		err = os.RemoveAll(b.dir)
	}()
	return b.onKubernetes(ctx, b.run)
}

func (b *bench) run(ctx context.Context) error {
	defer b.stopOperators()
	defer b.table.print()
	if err := errors.Join(createNamespaces(ctx, b.client, b.installations), b.startLeaders()); err != nil {
		return err
	}
	if err := b.startStandbys(ctx); err != nil {
		return err
	}
	if b.server != "" {
		if err := b.measureServers(ctx); err != nil {
			return err
		}
	}
	for _, size := range b.sizes {
		if err := b.grow(ctx, size); err != nil {
			return err
		}
		b.table.add("clusters", "%d", size)
		for _, phase := range []func(context.Context) error{b.measureIdle, b.measureFailovers, b.measureRestart} {
			if err := phase(ctx); err != nil {
				return fmt.Errorf("with %d clusters: %w", size, err)
			}
		}
	}
	return nil
}

func (b *bench) grow(ctx context.Context, size int) error {
	killAll(b.standbys) // their CPU is better spent on new clusters
	b.standbys = nil
	if b.shards > 0 && b.clusters+b.shards <= size && !b.hasSet {
		if err := b.addSet(ctx); err != nil {
			return err
		}
	}
	for ; b.clusters < size; b.clusters++ {
		if b.clusters%100 == 0 {
			progress("creating clusters: %d of %d", b.clusters, size)
		}
		if _, err := b.awaitHealthy(ctx, b.clusters-createdAtOnce); err != nil {
			return err
		}
		key := client.ObjectKey{Namespace: namespace(b.clusters % b.installations), Name: fmt.Sprint("c", b.clusters)}
		if err := b.client.Create(ctx, newCluster(key)); err != nil {
			return fmt.Errorf("create cluster: %w", err)
		}
	}
	if _, err := b.awaitHealthy(ctx, size); err != nil {
		return err
	}
	return b.settle(ctx)
}

// settle starts the standbys, and gives them time to dial all instances.
func (b *bench) settle(ctx context.Context) error {
	if err := b.startStandbys(ctx); err != nil {
		return err
	}
	return pause(ctx, warmUp+time.Duration(b.clusters)*30*time.Millisecond)
}

func (b *bench) awaitHealthy(ctx context.Context, want int) (sum census, err error) {
	err = await(ctx, func() (err error) {
		if sum, err = takeCensus(ctx, b.client); err == nil && sum.healthy < want {
			return fmt.Errorf("%d of %d clusters are healthy; %s", sum.healthy, want, sum.unwell)
		}
		return err
	})
	return sum, err
}

// countElections adds a row with the number of elections during a phase in which no primary fails.
func (b *bench) countElections(ctx context.Context, row string, phase func() error) error {
	before, err := b.awaitHealthy(ctx, b.clusters)
	if err != nil {
		return err
	}
	if err := phase(); err != nil {
		return err
	}
	after, err := b.awaitHealthy(ctx, b.clusters)
	if err == nil {
		b.table.add(row, "%d", after.epochs-before.epochs)
	}
	return err
}

func (b *bench) measureFailovers(ctx context.Context) error {
	victims := b.nodes.simulated()[:min(b.failovers, b.clusters)]
	var single []time.Duration
	for _, g := range victims {
		took, err := b.failOver(ctx, g)
		if err != nil {
			return err
		}
		single = append(single, took...)
	}
	b.table.add("primaries killed", "%d", len(victims))
	b.table.add("failover, one by one: median / p99, ms", "%d / %d", percentile(single, 50), percentile(single, 99))
	together, err := b.failOver(ctx, victims...)
	if err == nil {
		b.table.add("failover, all at once: median / last, ms", "%d / %d", percentile(together, 50), percentile(together, 100))
	}
	return err
}

// failOver kills the primaries of clusters, and returns how long each was without one. Then it restarts them.
func (b *bench) failOver(ctx context.Context, groups ...*group) (took []time.Duration, err error) {
	for _, g := range groups {
		g.killPrimary()
	}
	for _, g := range groups {
		if err := await(ctx, g.hasPrimary); err != nil {
			return nil, err
		}
		took = append(took, g.outage())
	}
	for _, g := range groups {
		if err := g.restart(); err != nil {
			return nil, err
		}
	}
	for _, g := range groups {
		if err := await(ctx, g.replicates); err != nil {
			return nil, err
		}
	}
	_, err = b.awaitHealthy(ctx, b.clusters)
	return took, err
}

// measureRestart replaces all operators at once, which leaves no standby with open streams.
func (b *bench) measureRestart(ctx context.Context) error {
	return b.countElections(ctx, "needless failovers at the restart", func() error {
		b.stopOperators()
		began := time.Now()
		if err := b.startLeaders(); err != nil {
			return err
		}
		for _, g := range b.nodes.simulated() {
			if err := await(ctx, func() error { return g.watchedSince(began) }); err != nil {
				return err
			}
		}
		b.table.add("restart until all instances are watched, s", "%.1f", time.Since(began).Seconds())
		return b.settle(ctx)
	})
}

// percentile is by nearest rank, in milliseconds.
func percentile(times []time.Duration, p int) int64 {
	slices.Sort(times)
	return times[(len(times)*p+99)/100-1].Milliseconds()
}

// await polls until check returns nil.
func await(ctx context.Context, check func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		last := check()
		if last == nil {
			return nil
		}
		if err := pause(ctx, 50*time.Millisecond); err != nil {
			return fmt.Errorf("%w: %w", err, last)
		}
	}
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
