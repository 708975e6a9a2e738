package deployed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// A workload has a fixed rate, or else is a closed loop: each client sends a pipeline, and the next when it has all replies.
type workload struct {
	command, kind        string
	value                values.Maker
	depth, clients, keys int
	rate                 int  // commands a second, of all clients; 0: as many as the cluster takes
	everySetup           bool // otherwise only the default one
	bulk                 bool // one client sends megabytes at once, and would wait for their compression
}

// Both rates leave every contestant time to spare on two cores, as a cluster in production has.
const everydayRate, steadyRate = 2000, 10_000

// The keys are so many that a value comes again only after far more bytes than any codec remembers.
var workloads = []workload{
	{command: "SET", kind: "JSON", value: values.JSON, depth: 1, clients: 50, keys: 20_000, rate: everydayRate, everySetup: true},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 1, clients: 50, keys: 20_000, rate: steadyRate, everySetup: true},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 1, clients: 1, keys: 20_000, rate: everydayRate},
	{command: "SET", kind: "session", value: values.Session, depth: 1, clients: 50, keys: 50_000, rate: steadyRate},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 1, clients: 50, keys: 20_000, everySetup: true},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 16, clients: 50, keys: 20_000, everySetup: true},
	{command: "SET", kind: "session", value: values.Session, depth: 16, clients: 50, keys: 50_000},
	{command: "SET", kind: "JSON", value: values.JSON, depth: 10_000, clients: 1, keys: 20_000, bulk: true},
	{command: "SET", kind: "8 MiB of JSON", value: values.Repeated(values.JSON, 8<<20), depth: 1, clients: 1, keys: 4, bulk: true},
	{command: "SET", kind: "64 KiB, random", value: values.Bytes(64<<10, 64<<10), depth: 1, clients: 10, keys: 200},
	{command: "GET", kind: "session", value: values.Session, depth: 1, clients: 50, keys: 50_000},
}

func (w workload) writes() bool { return w.command == "SET" }

func (w workload) paced() bool { return w.rate > 0 }

// shared reports whether all requests go over one connection, as with many client libraries.
func (w workload) shared() bool { return w.paced() && w.clients == 1 }

func (w workload) atPeak() bool { return w.rate == 0 }

func (w workload) String() string {
	name := w.command + " " + w.kind
	if w.depth > 1 {
		name += fmt.Sprint(", pipeline ", w.depth)
	}
	if w.shared() {
		name += ", shared connection"
	}
	if w.rate > 0 {
		return fmt.Sprintf("%s, %d a second", name, w.rate)
	}
	return name + ", peak"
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
	primary  [][]float64 // the primary's part of that
	median   [][]float64 // µs until the reply, at a fixed rate
	bytes    [][]float64 // to one replica for a command
	rate     [][]float64 // commands a second

	fullResyncs []float64 // by contestant, in the bursts that were discarded for them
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
	var row loadRow
	err := r.Plan.inBatches(func() (ratios []ratio, _ error) {
		if err := r.Plan.sendBatch(ctx, drivers); err != nil {
			return nil, err
		}
		row = loadRow{setup: setup, workload: w}
		for _, d := range drivers {
			row.cpu, row.bytes, row.rate = append(row.cpu, d.micros), append(row.bytes, d.bytes), append(row.rate, d.rate)
			row.primary, row.median = append(row.primary, d.primary), append(row.median, d.median)
			row.fullResyncs = append(row.fullResyncs, d.fullResyncs)
		}
		for _, m := range metrics {
			if m.applies(w) {
				ratios = append(ratios, m.of(row))
			}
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
			burst := func(length time.Duration) (bool, error) { return drivers[i].burst(ctx, length) }
			if err := untilKeptUp(p.Burst, burst); err != nil {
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

// untilKeptUp repeats a burst, each time half as long, until the replicas have kept up with it. A primary that drops
// a replica and resyncs it sends only the last of the overwritten values, so it has done less than the others.
func untilKeptUp(length time.Duration, burst func(time.Duration) (keptUp bool, err error)) error {
	const attempts = 6 // the last one is a few requests of 8 MiB
	for attempt := range attempts {
		if keptUp, err := burst(length >> attempt); keptUp || err != nil {
			return err
		}
	}
	return fmt.Errorf("a replica needs a full resync even after a burst of %v", length>>(attempts-1))
}

// A driver sends one workload to one contestant.
type driver struct {
	to       *Contestant
	workload workload
	clients  []*client
	requests []request
	sent     atomic.Int64 // requests so far. They go in order, so that none comes again soon

	charged  cpuTime // the contestant's when the last burst began
	commands float64 // of the last burst, until it is charged

	micros, primary, median, bytes, rate []float64 // as in loadRow
	fullResyncs                          float64
}

func newDriver(ctx context.Context, c *Contestant, w workload) (*driver, error) {
	if err := c.fill(ctx, w.keys, w.value); err != nil {
		return nil, err
	}
	clients, err := c.dialMany(ctx, w.clients)
	return &driver{to: c, workload: w, clients: clients, requests: w.requests(c)}, err
}

// chargeCPU charges the last burst with all CPU time since it began, so that deferred work is not free.
func (d *driver) chargeCPU() error {
	now, err := d.to.cpu()
	if d.commands > 0 {
		d.micros = append(d.micros, float64((now.all-d.charged.all).Microseconds())/d.commands)
		d.primary = append(d.primary, float64((now.primary-d.charged.primary).Microseconds())/d.commands)
	}
	d.charged, d.commands = now, 0
	return err
}

// burst adds the samples of one round, unless a replica has needed a full resync.
func (d *driver) burst(ctx context.Context, length time.Duration) (keptUp bool, err error) {
	before, err := d.to.replicated(ctx)
	if err := errors.Join(err, d.chargeCPU()); err != nil {
		return false, err
	}
	var median float64
	began, sentBefore := time.Now(), d.sent.Load()
	if d.workload.paced() {
		median, err = d.sendAtRate(length)
	} else {
		err = d.sendAtPeak(length)
	}
	if err == nil && d.workload.writes() {
		err = d.to.catchUp(ctx) // writes that still wait for a replica are work that is not done
	}
	if err != nil {
		return false, err
	}
	took := time.Since(began)
	if err := d.to.settle(ctx); err != nil {
		return false, err
	}
	after, err := d.to.replicated(ctx)
	if err != nil {
		return false, err
	}
	if after.fullResyncs > before.fullResyncs {
		d.fullResyncs += after.fullResyncs - before.fullResyncs
		return false, nil
	}
	d.commands = float64(d.sent.Load()-sentBefore) * float64(d.workload.depth)
	d.bytes = append(d.bytes, (after.bytes-before.bytes)/(members-1)/d.commands)
	d.rate = append(d.rate, d.commands/took.Seconds())
	if d.workload.paced() {
		d.median = append(d.median, median)
	}
	return true, nil
}

func (d *driver) next(int) request { return d.requests[d.sent.Add(1)%int64(len(d.requests))] }

// sendAtRate returns the median time until a reply, in µs.
func (d *driver) sendAtRate(length time.Duration) (median float64, err error) {
	rate := d.workload.rate
	took, err := sendAtRate(d.clients, int(float64(rate)*length.Seconds()), rate, d.next)
	if err != nil {
		return 0, err
	}
	return 1000 * percentile(slices.Concat(took...), 50), nil
}

// sendAtPeak has each client send at least one request.
func (d *driver) sendAtPeak(length time.Duration) error {
	var wg sync.WaitGroup
	until, errs := time.Now().Add(length), make([]error, len(d.clients))
	for i, cl := range d.clients {
		wg.Go(func() {
			errs[i] = cl.Conn.SetDeadline(until.Add(patience))
			for more := true; more && errs[i] == nil; more = time.Now().Before(until) {
				errs[i] = cl.do(d.next(i))
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}
