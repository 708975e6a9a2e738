package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lockstep-db/lockstep/test/rig"
)

// killAfter is how long the operators are throttled before primaries are killed, so that a backlog of work has built up.
const killAfter = 10 * time.Second

// counters are totals of all operators.
type counters struct {
	elections, lockTakeovers, reconciles float64
	lagSeconds, lagSamples               float64
}

func (b *bench) readCounters(ctx context.Context) (counters, error) {
	var c counters
	var locks coordinationv1.LeaseList
	census, err := takeCensus(ctx, b.client)
	errs := []error{err, b.live.List(ctx, &locks)}
	c.elections = float64(census.epochs)
	for _, lock := range locks.Items {
		if lock.Name == lockName && lock.Spec.LeaseTransitions != nil {
			c.lockTakeovers += float64(*lock.Spec.LeaseTransitions)
		}
	}
	for series, total := range map[string]*float64{
		reconcilesSeries: &c.reconciles,
		"lockstep_operator_timer_lag_seconds_sum":   &c.lagSeconds,
		"lockstep_operator_timer_lag_seconds_count": &c.lagSamples,
	} {
		*total, err = metric(ctx, slices.Concat(b.leaders, b.standbys), series)
		errs = append(errs, err)
	}
	return c, errors.Join(errs...)
}

func (b *bench) measureThrottled(ctx context.Context) error {
	for _, millicores := range b.quotas {
		if err := b.throttle(ctx, millicores); err != nil {
			return fmt.Errorf("at %d millicores: %w", millicores, err)
		}
	}
	return nil
}

// throttle gives each operator a CPU quota for a while, and kills primaries meanwhile.
func (b *bench) throttle(ctx context.Context, millicores int) error {
	row := func(name, format string, values ...any) {
		b.table.add(fmt.Sprintf("%d millicores: %s", millicores, name), format, values...)
	}
	before, err := b.readCounters(ctx)
	if err != nil {
		return err
	}
	lift, err := b.limitOperators(millicores)
	defer lift()
	if err != nil {
		return err
	}
	ends := time.Now().Add(b.throttleFor)
	defer time.AfterFunc(b.throttleFor, lift).Stop()
	victims := b.victims(b.throttledKills)
	if err := errors.Join(pause(ctx, min(killAfter, b.throttleFor/2)), killPrimaries(ctx, victims)); err != nil {
		return err
	}
	took, err := awaitPromotions(ctx, victims)
	if err := errors.Join(err, pause(ctx, time.Until(ends))); err != nil {
		return err
	}
	lift()
	during, err := b.readCounters(ctx)
	if err := errors.Join(err, b.awaitRecovery(ctx, victims)); err != nil {
		return err
	}
	if len(took) > 0 {
		row("failover: median / last, ms", "%d / %d", percentile(took, 50), percentile(took, 100))
	}
	row("all Healthy after the quota's end, s", "%.1f", time.Since(ends).Seconds())
	row("reconciles a minute", "%.0f", (during.reconciles-before.reconciles)/b.throttleFor.Minutes())
	row("mean timer lag, ms", "%.0f", 1000*(during.lagSeconds-before.lagSeconds)/(during.lagSamples-before.lagSamples))
	after, err := b.readCounters(ctx)
	row("needless failovers", "%.0f", after.elections-before.elections-float64(len(victims)))
	row("changes of leader", "%.0f", after.lockTakeovers-before.lockTakeovers)
	return err
}

// limitOperators gives each operator a quota of its own. lift may be called more than once, also after an error.
func (b *bench) limitOperators(millicores int) (lift func(), err error) {
	var lifts []func()
	for _, p := range slices.Concat(b.leaders, b.standbys) {
		liftOne, failed := rig.LimitCPU(p.pid, float64(millicores)/1000)
		lifts, err = append(lifts, liftOne), errors.Join(err, failed)
	}
	return sync.OnceFunc(func() {
		for _, liftOne := range lifts {
			liftOne()
		}
	}), err
}
