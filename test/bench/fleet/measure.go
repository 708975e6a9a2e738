package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// warmUp lets the work that follows a change end before the idle state is measured.
	warmUp = 15 * time.Second
	// patience bounds each wait for a condition.
	patience = 3 * time.Minute
	// createdAtOnce is the size of a batch of new clusters. Two batches may be on their way to Healthy.
	createdAtOnce = 10
)

type bench struct {
	options
	dir               string
	client            client.Client // reads from caches
	live              client.Reader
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
	defer b.table.print(b.real)
	if err := errors.Join(createNamespaces(ctx, b.client, b.installations), b.startLeaders()); err != nil {
		return err
	}
	if err := b.startStandbys(ctx); err != nil {
		return err
	}
	if b.server != "" && !b.real {
		if err := b.measureServers(ctx); err != nil {
			return err
		}
	}
	for _, size := range b.sizes {
		if err := b.grow(ctx, size); err != nil {
			return err
		}
		b.table.add("clusters", "%d", size)
		for _, phase := range []func(context.Context) error{b.measureIdle, b.measureFailovers, b.measureThrottled, b.measureRestart} {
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
		if b.clusters%createdAtOnce == 0 {
			if _, err := b.awaitHealthy(ctx, b.clusters-createdAtOnce); err != nil {
				return err
			}
		}
		if err := b.client.Create(ctx, newCluster(b.clusterKey(b.clusters))); err != nil {
			return fmt.Errorf("create cluster: %w", err)
		}
	}
	if _, err := b.awaitHealthy(ctx, size); err != nil {
		return err
	}
	if err := b.awaitGo(ctx); err != nil {
		return err
	}
	return b.settle(ctx)
}

func (b *bench) clusterKey(i int) client.ObjectKey {
	return client.ObjectKey{Namespace: namespace(i % b.installations), Name: fmt.Sprint("c", i)}
}

// awaitGo stops the operators until the file of -wait-for exists, so that a fleet can be built before the machine is quiet.
func (b *bench) awaitGo(ctx context.Context) error {
	if b.waitFor == "" {
		return nil
	}
	b.stopOperators()
	progress("%d clusters are ready; waiting for the file %s", b.clusters, b.waitFor)
	for os.Remove(b.waitFor) != nil {
		if err := pause(ctx, time.Second); err != nil {
			return err
		}
	}
	_, err := b.restartLeaders(ctx)
	return err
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

// measureRestart replaces all operators at once, which leaves no standby with open streams.
func (b *bench) measureRestart(ctx context.Context) error {
	if !b.restart {
		return nil
	}
	return b.countElections(ctx, "needless failovers at the restart", func() error {
		b.stopOperators()
		took, err := b.restartLeaders(ctx)
		if err != nil {
			return err
		}
		b.table.add("restart until all instances are watched, s", "%.1f", took.Seconds())
		return b.settle(ctx)
	})
}

// restartLeaders returns how long new leaders have taken to watch all stand-ins.
func (b *bench) restartLeaders(ctx context.Context) (time.Duration, error) {
	began := time.Now()
	if err := b.startLeaders(); err != nil {
		return 0, err
	}
	for _, g := range b.nodes.simulated() {
		if err := await(ctx, func() error { return g.watchedSince(began) }); err != nil {
			return 0, err
		}
	}
	return time.Since(began), nil
}

// await polls until check returns nil.
func await(ctx context.Context, check func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		began := time.Now()
		last := check()
		if last == nil {
			return nil
		}
		// A census of a large fleet is slow, and must not take the CPU from what it waits for.
		if err := pause(ctx, max(50*time.Millisecond, min(10*time.Since(began), time.Second))); err != nil {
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
