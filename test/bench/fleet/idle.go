package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// idleCost is what one installation takes while nothing happens.
type idleCost struct {
	leader, standby      float64 // millicores
	mebibytes            float64 // of the leader
	requests, reconciles float64 // of the leader, a minute
}

func (b *bench) measureIdle(ctx context.Context) error {
	if b.idle == 0 {
		return nil
	}
	span := b.idle
	if b.clusters == slices.Max(b.sizes) {
		span = max(span, b.soak)
	}
	b.table.add("idle for, minutes", "%.2g", span.Minutes())
	return b.countElections(ctx, "needless failovers while idle", func() error {
		costs, err := b.idleCosts(ctx, span)
		if err := errors.Join(err, b.checkLeaders(ctx)); err != nil {
			return err
		}
		row := func(name string, figure func(idleCost) float64) {
			var each []string
			for _, cost := range costs {
				each = append(each, fmt.Sprintf("%.0f", figure(cost)))
			}
			b.table.add(name, "%s", strings.Join(each, " / "))
		}
		row("leader: CPU, millicores", func(c idleCost) float64 { return c.leader })
		if b.standby {
			row("standby: CPU, millicores", func(c idleCost) float64 { return c.standby })
		}
		row("leader: resident memory, MiB", func(c idleCost) float64 { return c.mebibytes })
		row("leader: API requests a minute, with its lock", func(c idleCost) float64 { return c.requests })
		row("leader: reconciles a minute", func(c idleCost) float64 { return c.reconciles })
		b.table.add("load average", "%s", loadAverage())
		return nil
	})
}

// idleCosts measures all installations over the same span of time.
func (b *bench) idleCosts(ctx context.Context, span time.Duration) ([]idleCost, error) {
	const requests = "rest_client_requests_total"
	costs := make([]idleCost, len(b.leaders))
	var errs []error
	count := func(sign float64) {
		for i, leader := range b.leaders {
			for series, rate := range map[string]*float64{requests: &costs[i].requests, reconcilesSeries: &costs[i].reconciles} {
				n, err := leader.metric(ctx, series)
				*rate += sign * n / span.Minutes()
				errs = append(errs, err)
			}
		}
	}
	var alone [][]*process
	for _, p := range slices.Concat(b.leaders, b.standbys) {
		alone = append(alone, []*process{p})
	}
	count(-1)
	used, err := millicores(ctx, span, alone...)
	if err != nil {
		return nil, err
	}
	count(1)
	for i := range costs {
		costs[i].leader = used[i]
		if b.standby {
			costs[i].standby = used[len(costs)+i]
		}
		costs[i].mebibytes, err = mebibytes(alone[i])
		errs = append(errs, err)
	}
	return costs, errors.Join(errs...)
}
