package deployed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// The p99 is measured with reads beside the writes.
const (
	fixedRate    = 5000 // requests a second, half of each command
	fixedClients = 20
	fixedKeys    = 20_000 // 15 MB, whose rewrite takes far more than a hundredth of a round
)

var fixedCommands = [2]string{"GET", "SET"}

// A latencyRow has the p99 in ms, by contestant and round.
type latencyRow struct {
	command string
	rewrite bool // each round begins with an AOF rewrite on the primary
	p99     [][]float64
}

func (row latencyRow) String() string {
	if row.rewrite {
		return row.command + " through an AOF rewrite"
	}
	return row.command
}

func (r *Report) measureLatency(ctx context.Context, all []*Contestant) error {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	var loops []*openLoop
	for _, c := range all {
		l, err := newOpenLoop(ctx, c)
		if err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		loops = append(loops, l)
	}
	var rows []latencyRow
	for _, rewrite := range []bool{true, false} { // after a rewrite none is due for long
		p99, err := r.Plan.sampleLatency(ctx, loops, rewrite)
		if err != nil {
			return err
		}
		for i, command := range fixedCommands {
			rows = append(rows, latencyRow{command, rewrite, p99[i]})
		}
	}
	r.latencies = append(r.latencies, rows...)
	return nil
}

// sampleLatency returns the p99 by command, contestant and round.
func (p Plan) sampleLatency(ctx context.Context, loops []*openLoop, rewrite bool) ([2][][]float64, error) {
	p99 := [2][][]float64{make([][]float64, len(loops)), make([][]float64, len(loops))}
	err := p.inBatches(func() ([]ratio, error) {
		for range p.Rounds {
			for _, i := range rand.Perm(len(loops)) {
				seen, err := loops[i].round(ctx, p.Burst, rewrite)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", loops[i].to.Name, err)
				}
				for command := range p99 {
					p99[command][i] = append(p99[command][i], percentile(seen[command], 99))
				}
			}
		}
		return []ratio{againstLowest(p99[0]), againstLowest(p99[1])}, nil
	})
	return p99, err
}

// percentile is in milliseconds.
func percentile(seen []time.Duration, percent int) float64 {
	slices.Sort(seen)
	return 1000 * seen[len(seen)*percent/100].Seconds()
}

// An openLoop sends the fixed rate to one contestant. Client i sends fixedCommands[i%2].
type openLoop struct {
	to       *Contestant
	clients  []*client
	requests [2][]request
}

func newOpenLoop(ctx context.Context, c *Contestant) (l *openLoop, err error) {
	if err := c.fill(ctx, fixedKeys, values.JSON); err != nil {
		return nil, err
	}
	l = &openLoop{to: c}
	for i, command := range fixedCommands {
		l.requests[i] = workload{command: command, value: values.JSON, depth: 1, keys: fixedKeys}.requests(c)
	}
	l.clients, err = c.dialMany(ctx, fixedClients)
	return l, err
}

func (l *openLoop) round(ctx context.Context, length time.Duration, rewrite bool) (seen [2][]time.Duration, err error) {
	var wg sync.WaitGroup
	var refused error
	if rewrite { // only there: the replicas would have processors and disks of their own
		primary := l.to.Primary()
		wg.Go(func() { _, refused = l.to.ask(ctx, primary, []string{"BGREWRITEAOF"}) })
	}
	seen, err = l.send(int(fixedRate * length.Seconds()))
	wg.Wait()
	return seen, errors.Join(err, refused, l.to.settle(ctx))
}

// send returns the latencies of n requests by command.
func (l *openLoop) send(n int) (seen [2][]time.Duration, err error) {
	took, err := sendAtRate(l.clients, n, fixedRate, func(client int) request {
		requests := l.requests[client%2]
		return requests[rand.IntN(len(requests))]
	})
	for i := range took {
		seen[i%2] = append(seen[i%2], took[i]...)
	}
	return seen, err
}
