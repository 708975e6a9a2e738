package deployed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

type fault struct {
	name   string
	signal syscall.Signal
}

// A frozen primary is like one on a lost node: nothing answers, and no connection is reset.
var faults = []fault{{"killed", syscall.SIGKILL}, {"frozen", syscall.SIGSTOP}}

type failoverRow struct {
	setup Setup
	fault string
	of    []outages // by contestant
}

type outages struct {
	gaps        []float64 // seconds
	acked, lost int
}

// measureFailovers fails all contestants over side by side: they mostly wait for timers.
func (r *Report) measureFailovers(ctx context.Context, setup Setup, f fault, all []*Contestant) error {
	row := failoverRow{setup, f.name, make([]outages, len(all))}
	r.failovers = append(r.failovers, row)
	var wg sync.WaitGroup
	errs := make([]error, len(all))
	for i, c := range all {
		wg.Go(func() {
			for range r.Plan.Failovers {
				if err := c.failOver(ctx, f, &row.of[i]); err != nil {
					errs[i] = fmt.Errorf("%s: %w", c.Name, err)
					return
				}
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (c *Contestant) failOver(ctx context.Context, f fault, into *outages) error {
	if err := c.reset(ctx); err != nil {
		return err
	}
	var l ledger
	victim, err := l.writeThrough(ctx, c, f)
	if err != nil {
		return err
	}
	members, err := c.ask(ctx, c.Primary(), []string{"SMEMBERS", ledgerKey})
	if err != nil {
		return err
	}
	into.gaps = append(into.gaps, l.gap.Seconds())
	into.acked += len(l.acked)
	into.lost += l.missingFrom(strings.Fields(members))
	if f.signal != syscall.SIGKILL {
		if err := syscall.Kill(victim.PID, syscall.SIGKILL); err != nil {
			return err
		}
	}
	return c.Rejoin(victim)
}

const (
	ledgerKey     = "ledger"
	ledgerWriters = 4
	ledgerPause   = 4 * time.Millisecond // of each writer: at most 1,000 writes a second in all
	ledgerWrites  = 200                  // at least, before the fault and after it
)

// A ledger adds unique members to a set, and remembers which were acknowledged.
type ledger struct {
	sent atomic.Int64

	mu    sync.Mutex // guards what follows
	acked []string
	last  time.Time
	gap   time.Duration // the longest between two acknowledgements
}

// writeThrough writes before, during and after a fault of the primary, which it returns.
func (l *ledger) writeThrough(ctx context.Context, c *Contestant, f fault) (Instance, error) {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	wg.Go(func() { l.followPrimary(ctx, c) })
	// The random part keeps the fault out of step with heartbeats.
	if err := l.awaitMore(ctx, ledgerWrites+rand.IntN(4*ledgerWrites)); err != nil {
		return Instance{}, err
	}
	primary := c.Primary()
	for _, in := range c.Instances() {
		if in.Address == primary {
			return in, errors.Join(syscall.Kill(in.PID, f.signal), l.awaitMore(ctx, ledgerWrites))
		}
	}
	return Instance{}, fmt.Errorf("the primary %q is none of the instances", primary)
}

// followPrimary drops all connections as soon as another primary is announced, so that no client's timeout adds to the gap.
func (l *ledger) followPrimary(ctx context.Context, c *Contestant) {
	for ctx.Err() == nil {
		var wg sync.WaitGroup
		primary := c.Primary()
		term, end := context.WithCancel(ctx)
		for range ledgerWriters {
			wg.Go(func() {
				for ; term.Err() == nil; time.Sleep(pollInterval) {
					l.write(term, c, primary)
				}
			})
		}
		for ctx.Err() == nil && c.Primary() == primary {
			time.Sleep(pollInterval)
		}
		end()
		wg.Wait()
	}
}

// write goes on until the first error, which a failover is expected to cause.
func (l *ledger) write(ctx context.Context, c *Contestant, address string) {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	for cl, err := c.dial(ctx, address); err == nil; time.Sleep(ledgerPause) {
		member := strconv.FormatInt(l.sent.Add(1), 10)
		if err = cl.do(c.encodeWrites([]string{"SADD", ledgerKey, member})); err == nil {
			l.acknowledge(member, time.Now())
		}
	}
}

func (l *ledger) acknowledge(member string, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.acked) > 0 {
		l.gap = max(l.gap, now.Sub(l.last))
	}
	l.acked, l.last = append(l.acked, member), now
}

func (l *ledger) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acked)
}

func (l *ledger) awaitMore(ctx context.Context, writes int) error {
	before := l.count()
	return await(ctx, func() error {
		if got := l.count() - before; got < writes {
			return fmt.Errorf("only %d of %d writes were acknowledged", got, writes)
		}
		return nil
	})
}

// missingFrom counts acknowledged writes. The writers must have stopped.
func (l *ledger) missingFrom(members []string) (lost int) {
	slices.Sort(members)
	for _, m := range l.acked {
		if _, found := slices.BinarySearch(members, m); !found {
			lost++
		}
	}
	return lost
}
