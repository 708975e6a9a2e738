package deployed

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A workload is a closed loop: each client sends a pipeline, and the next when it has all replies.
type workload struct {
	command                    string
	size, depth, clients, keys int
}

var workloads = []workload{
	{command: "SET", size: 32, depth: 1, clients: 50, keys: 50_000},
	{command: "SET", size: 32, depth: 16, clients: 50, keys: 50_000},
	{command: "SET", size: 1 << 10, depth: 1, clients: 50, keys: 10_000},
	{command: "SET", size: 1 << 10, depth: 16, clients: 50, keys: 10_000},
	{command: "SET", size: 64 << 10, depth: 1, clients: 10, keys: 200},
	{command: "GET", size: 32, depth: 1, clients: 50, keys: 50_000},
}

func (w workload) writes() bool { return w.command == "SET" }

func (w workload) String() string {
	name := fmt.Sprintf("%s %d B", w.command, w.size)
	if w.size >= 1<<10 {
		name = fmt.Sprintf("%s %d KiB", w.command, w.size>>10)
	}
	if w.depth > 1 {
		name += fmt.Sprint(", pipeline ", w.depth)
	}
	return name
}

func key(i int) string { return fmt.Sprintf("key:%012d", i) }

// value does not compress, so that an AOF rewrite has its full size.
func value(size int) string {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // never fails
	return string(b)
}

// requests name each key once, in an order that is the same for all contestants.
func (w workload) requests(c *Contestant) (all []request) {
	rest, pack := []string(nil), encode
	if w.writes() {
		rest, pack = []string{value(w.size)}, c.encodeWrites
	}
	for keys := range slices.Chunk(rand.New(rand.NewPCG(1, 1)).Perm(w.keys), w.depth) {
		var commands [][]string
		for _, k := range keys {
			commands = append(commands, append([]string{w.command, key(k)}, rest...))
		}
		all = append(all, pack(commands...))
	}
	return all
}

// fill replaces the data with so many keys, whose values have size bytes.
func (c *Contestant) fill(ctx context.Context, keys, size int) error {
	if err := c.reset(ctx); err != nil {
		return err
	}
	c.keys = keys
	const batch = 10_000
	v := value(size)
	for from := 0; from < keys; from += batch {
		var commands [][]string
		for k := from; k < min(keys, from+batch); k++ {
			commands = append(commands, []string{"SET", key(k), v})
		}
		if _, err := c.ask(ctx, c.Primary(), commands...); err != nil {
			return err
		}
	}
	return c.settle(ctx)
}

// A memoryRow has the resident MiB of each contestant.
type memoryRow struct {
	setup Setup
	mib   []float64
}

const memoryValueSize = 32

func (r *Report) measureMemory(ctx context.Context, setup Setup, all []*Contestant) error {
	row := memoryRow{setup: setup}
	for _, c := range all {
		if err := c.fill(ctx, r.Plan.Keys, memoryValueSize); err != nil {
			return err
		}
		mib, err := c.residentMiB()
		if err != nil {
			return err
		}
		row.mib = append(row.mib, mib)
	}
	r.memory = append(r.memory, row)
	return nil
}

// A loadRow has samples by contestant and round.
type loadRow struct {
	setup    Setup
	workload workload
	cpu      [][]float64 // µs of all instances for a command
	rate     [][]float64 // thousands of commands a second
	p99      [][]float64 // ms for a pipeline
}

// measureLoad begins again after an error: on a starved machine any contestant may fail over unasked.
func (r *Report) measureLoad(ctx context.Context, setup Setup, w workload, all []*Contestant) (err error) {
	const attempts = 3
	for range attempts {
		row := loadRow{setup: setup, workload: w}
		if err = row.measure(ctx, r.Plan, all); err == nil {
			r.loads = append(r.loads, row)
			break
		}
		r.repeated = append(r.repeated, fmt.Sprintf("%v, %v: %v", setup, w, err))
	}
	return err
}

func (row *loadRow) measure(ctx context.Context, plan Plan, all []*Contestant) error {
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	var drivers []*driver
	for _, c := range all {
		d, err := newDriver(ctx, c, row.workload)
		if err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		drivers = append(drivers, d)
	}
	for range plan.Rounds {
		// In a fixed order one contestant would always inherit the same other's dirty pages.
		for _, i := range rand.Perm(len(drivers)) {
			if err := drivers[i].burst(ctx, plan.Burst); err != nil {
				return fmt.Errorf("%s: %w", all[i].Name, err)
			}
		}
	}
	time.Sleep(time.Second) // the fsync of the last burst belongs to its cost
	for _, d := range drivers {
		if err := d.chargeCPU(); err != nil {
			return err
		}
		row.cpu, row.rate, row.p99 = append(row.cpu, d.micros), append(row.rate, d.rate), append(row.p99, d.p99)
	}
	return nil
}

// A driver sends one workload to one contestant.
type driver struct {
	to       *Contestant
	depth    int
	clients  []*client
	requests []request

	charged           time.Duration // the contestant's CPU time when the last burst began
	commands          float64       // of the last burst
	micros, rate, p99 []float64     // as in loadRow
}

func newDriver(ctx context.Context, c *Contestant, w workload) (*driver, error) {
	if err := c.fill(ctx, w.keys, w.size); err != nil {
		return nil, err
	}
	d, primary := &driver{to: c, depth: w.depth, requests: w.requests(c)}, c.Primary()
	for range w.clients {
		cl, err := c.dial(ctx, primary)
		if err != nil {
			return nil, err
		}
		d.clients = append(d.clients, cl)
	}
	return d, nil
}

// chargeCPU charges the last burst with all CPU time since it began, so that deferred work is not free.
func (d *driver) chargeCPU() error {
	now, err := d.to.cpu()
	if d.commands > 0 {
		d.micros = append(d.micros, float64((now-d.charged).Microseconds())/d.commands)
	}
	d.charged = now
	return err
}

func (d *driver) burst(ctx context.Context, length time.Duration) error {
	if err := d.chargeCPU(); err != nil {
		return err
	}
	var wg sync.WaitGroup
	seen, errs := make([][]time.Duration, len(d.clients)), make([]error, len(d.clients))
	began := time.Now()
	for i, cl := range d.clients {
		wg.Go(func() { seen[i], errs[i] = d.send(cl, began.Add(length)) })
	}
	wg.Wait()
	took := time.Since(began)
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	latencies := slices.Concat(seen...)
	slices.Sort(latencies)
	d.commands = float64(len(latencies) * d.depth)
	d.rate = append(d.rate, d.commands/1000/took.Seconds())
	d.p99 = append(d.p99, 1000*latencies[len(latencies)*99/100].Seconds())
	return d.to.settle(ctx)
}

// send sends at least one request.
func (d *driver) send(cl *client, until time.Time) (latencies []time.Duration, err error) {
	err = cl.conn.SetDeadline(until.Add(patience))
	for sent := time.Now(); err == nil && (latencies == nil || sent.Before(until)); {
		err = cl.do(d.requests[rand.IntN(len(d.requests))])
		now := time.Now()
		latencies, sent = append(latencies, now.Sub(sent)), now
	}
	return latencies, err
}
