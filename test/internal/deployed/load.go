package deployed

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// A workload is a closed loop: each client sends a pipeline, and the next when it has all replies.
type workload struct {
	command, kind        string
	value                values.Maker
	depth, clients, keys int
}

var workloads = []workload{
	{command: "SET", kind: "session", value: values.Session, depth: 1, clients: 50, keys: 20_000},
	{command: "SET", kind: "32 B", value: values.Bytes(32, 32), depth: 16, clients: 50, keys: 50_000},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 1, clients: 50, keys: 10_000},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 16, clients: 50, keys: 10_000},
	{command: "SET", kind: "64 KiB", value: values.Bytes(64<<10, 64<<10), depth: 1, clients: 10, keys: 200},
	{command: "GET", kind: "session", value: values.Session, depth: 1, clients: 50, keys: 20_000},
}

func (w workload) writes() bool { return w.command == "SET" }

func (w workload) String() string {
	name := w.command + " " + w.kind
	if w.depth > 1 {
		name += fmt.Sprint(", pipeline ", w.depth)
	}
	return name
}

func key(i int) string { return fmt.Sprintf("key:%012d", i) }

// requests name each key once, in an order that is the same for all contestants.
func (w workload) requests(c *Contestant) (all []request) {
	random, pack := rand.New(rand.NewPCG(1, 1)), encode
	if w.writes() {
		pack = c.encodeWrites
	}
	for keys := range slices.Chunk(random.Perm(w.keys), w.depth) {
		var commands [][]string
		for _, k := range keys {
			command := []string{w.command, key(k)}
			if w.writes() {
				command = append(command, w.value(random))
			}
			commands = append(commands, command)
		}
		all = append(all, pack(commands...))
	}
	return all
}

// fill replaces the data with so many keys.
func (c *Contestant) fill(ctx context.Context, keys int, value values.Maker) error {
	if err := c.reset(ctx); err != nil {
		return err
	}
	c.keys = keys
	const batch = 10_000
	random := rand.New(rand.NewPCG(2, 2))
	for from := 0; from < keys; from += batch {
		var commands [][]string
		for k := from; k < min(keys, from+batch); k++ {
			commands = append(commands, []string{"SET", key(k), value(random)})
		}
		if _, err := c.ask(ctx, c.Primary(), commands...); err != nil {
			return err
		}
	}
	return c.settle(ctx)
}

// A loadRow has samples by contestant and round.
type loadRow struct {
	setup    Setup
	workload workload
	cpu      [][]float64 // µs of all instances for a command
	rate     [][]float64 // thousands of commands a second
}

func (r *Report) measureLoad(ctx context.Context, setup Setup, w workload, all []*Contestant) error {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	var drivers []*driver
	for _, c := range all {
		d, err := newDriver(ctx, c, w)
		if err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		drivers = append(drivers, d)
	}
	row := loadRow{setup: setup, workload: w, cpu: make([][]float64, len(all)), rate: make([][]float64, len(all))}
	err := r.Plan.inBatches(func() (ratios []ratio, _ error) {
		if err := r.Plan.sendBatch(ctx, drivers); err != nil {
			return nil, err
		}
		for i, d := range drivers {
			row.cpu[i], row.rate[i] = d.micros, d.rate
		}
		for _, m := range metrics {
			ratios = append(ratios, m.of(row))
		}
		return ratios, nil
	})
	if err == nil {
		r.loads = append(r.loads, row)
	}
	return err
}

func (p Plan) sendBatch(ctx context.Context, drivers []*driver) error {
	for range p.Rounds {
		// In a fixed order one contestant would always inherit the same other's dirty pages.
		for _, i := range rand.Perm(len(drivers)) {
			if err := drivers[i].burst(ctx, p.Burst); err != nil {
				return fmt.Errorf("%s: %w", drivers[i].to.Name, err)
			}
		}
	}
	time.Sleep(time.Second) // the fsync of the last burst belongs to its cost
	for _, d := range drivers {
		if err := d.chargeCPU(); err != nil {
			return err
		}
	}
	return nil
}

// A driver sends one workload to one contestant.
type driver struct {
	to       *Contestant
	depth    int
	clients  []*client
	requests []request

	charged      time.Duration // the contestant's CPU time when the last burst began
	commands     float64       // of the last burst, until it is charged
	micros, rate []float64     // as in loadRow
}

func newDriver(ctx context.Context, c *Contestant, w workload) (*driver, error) {
	if err := c.fill(ctx, w.keys, w.value); err != nil {
		return nil, err
	}
	clients, err := c.dialMany(ctx, w.clients)
	return &driver{to: c, depth: w.depth, clients: clients, requests: w.requests(c)}, err
}

// chargeCPU charges the last burst with all CPU time since it began, so that deferred work is not free.
func (d *driver) chargeCPU() error {
	now, err := d.to.cpu()
	if d.commands > 0 {
		d.micros = append(d.micros, float64((now-d.charged).Microseconds())/d.commands)
	}
	d.charged, d.commands = now, 0
	return err
}

func (d *driver) burst(ctx context.Context, length time.Duration) error {
	if err := d.chargeCPU(); err != nil {
		return err
	}
	var wg sync.WaitGroup
	var answered atomic.Int64
	errs := make([]error, len(d.clients))
	began := time.Now()
	for i, cl := range d.clients {
		wg.Go(func() { errs[i] = d.send(cl, began.Add(length), &answered) })
	}
	wg.Wait()
	took := time.Since(began)
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	d.commands = float64(answered.Load()) * float64(d.depth)
	d.rate = append(d.rate, d.commands/1000/took.Seconds())
	return d.to.settle(ctx)
}

// send sends at least one request.
func (d *driver) send(cl *client, until time.Time, answered *atomic.Int64) error {
	err := cl.conn.SetDeadline(until.Add(patience))
	for more := true; more && err == nil; more = time.Now().Before(until) {
		err = cl.do(d.requests[rand.IntN(len(d.requests))])
		answered.Add(1)
	}
	return err
}
