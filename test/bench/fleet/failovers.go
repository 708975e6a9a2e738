package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

const (
	// roundsAtOnce is how often all victims fail together. One round takes only a second, so any other work on the machine
	// distorts its times.
	roundsAtOnce = 5
	// restBetweenRounds lets the upkeep that follows the earlier failovers end, so that the rounds are independent.
	restBetweenRounds = 3 * time.Second
)

// victim is a cluster whose primary the benchmark kills.
type victim interface {
	killPrimary(context.Context) error
	// outage is the time from the kill to the next promotion. It is an error while there has been no promotion.
	outage(context.Context) (time.Duration, error)
	// restart starts the killed instance again.
	restart() error
	// recovered is an error until all instances replicate again.
	recovered(context.Context) error
}

// victims returns up to n clusters.
func (b *bench) victims(n int) (victims []victim) {
	if b.real {
		for i := range b.clusters {
			victims = append(victims, &realVictim{bench: b, key: b.clusterKey(i)})
		}
	}
	for _, g := range b.nodes.simulated() {
		victims = append(victims, g)
	}
	return victims[:min(n, len(victims))]
}

func (b *bench) measureFailovers(ctx context.Context) error {
	victims := b.victims(b.failovers)
	if len(victims) == 0 {
		return nil
	}
	var single []time.Duration
	for _, v := range victims {
		took, err := b.failOver(ctx, v)
		if err != nil {
			return err
		}
		single = append(single, took...)
	}
	b.table.add("primaries killed", "%d", len(victims))
	b.table.add("failover, one by one: median / p99, ms", "%d / %d", percentile(single, 50), percentile(single, 99))
	var together []time.Duration
	for range roundsAtOnce {
		if err := pause(ctx, restBetweenRounds); err != nil {
			return err
		}
		took, err := b.failOver(ctx, victims...)
		if err != nil {
			return err
		}
		together = append(together, took...)
	}
	b.table.add("failover, all at once: median / last, ms", "%d / %d", percentile(together, 50), percentile(together, 100))
	return nil
}

// failOver kills the primaries of clusters at once, and returns how long each was without one. Then it restarts them.
func (b *bench) failOver(ctx context.Context, victims ...victim) ([]time.Duration, error) {
	if err := killPrimaries(ctx, victims); err != nil {
		return nil, err
	}
	took, err := awaitPromotions(ctx, victims)
	if err != nil {
		return nil, err
	}
	return took, b.awaitRecovery(ctx, victims)
}

func killPrimaries(ctx context.Context, victims []victim) error {
	for _, v := range victims {
		if err := v.killPrimary(ctx); err != nil {
			return err
		}
	}
	return nil
}

// awaitPromotions returns the outages, and then restarts the killed instances.
func awaitPromotions(ctx context.Context, victims []victim) ([]time.Duration, error) {
	took := make([]time.Duration, len(victims))
	for i, v := range victims {
		err := await(ctx, func() (err error) {
			took[i], err = v.outage(ctx)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	for _, v := range victims {
		if err := v.restart(); err != nil {
			return nil, err
		}
	}
	return took, nil
}

func (b *bench) awaitRecovery(ctx context.Context, victims []victim) error {
	for _, v := range victims {
		if err := await(ctx, func() error { return v.recovered(ctx) }); err != nil {
			return err
		}
	}
	_, err := b.awaitHealthy(ctx, b.clusters)
	return err
}

// percentile is by nearest rank, in milliseconds.
func percentile(times []time.Duration, p int) int64 {
	slices.Sort(times)
	return times[(len(times)*p+99)/100-1].Milliseconds()
}

// realVictim is a cluster of real servers. Its status says when the promotion was answered.
type realVictim struct {
	*bench
	key      client.ObjectKey
	epoch    int64 // of the killed primary
	killedAt time.Time
}

func (v *realVictim) status(ctx context.Context) (v1alpha1.LockstepClusterStatus, error) {
	var cluster v1alpha1.LockstepCluster
	err := v.client.Get(ctx, v.key, &cluster)
	return cluster.Status, err
}

func (v *realVictim) killPrimary(ctx context.Context) error {
	status, err := v.status(ctx)
	if err != nil {
		return err
	}
	pods := v.nodes.Pods()
	i := slices.IndexFunc(pods, func(pod kubelet.Pod) bool { return pod.Name == status.Primary && pod.Process != nil })
	if i < 0 {
		return fmt.Errorf("%s has no primary to kill", v.key)
	}
	v.epoch, v.killedAt = status.Epoch, time.Now()
	return pods[i].Process.Kill()
}

func (v *realVictim) outage(ctx context.Context) (time.Duration, error) {
	status, err := v.status(ctx)
	last := status.LastFailover
	if err != nil || last == nil || last.Epoch <= v.epoch {
		return 0, errors.Join(err, fmt.Errorf("%s has no new primary", v.key))
	}
	promotedAt := last.CompletedAt.Time // the upper bound, if the operator has missed the answer to the promotion
	if millis := last.Steps.PromotedMillis; millis != nil {
		promotedAt = last.StartedAt.Add(time.Duration(*millis) * time.Millisecond)
	}
	return promotedAt.Sub(v.killedAt), nil
}

// restart is left to the kubelet.
func (v *realVictim) restart() error { return nil }

func (v *realVictim) recovered(ctx context.Context) error {
	status, err := v.status(ctx)
	if err == nil && (status.Epoch <= v.epoch || status.Phase != v1alpha1.PhaseHealthy) {
		return fmt.Errorf("%s is %s in epoch %d", v.key, status.Phase, status.Epoch)
	}
	return err
}
