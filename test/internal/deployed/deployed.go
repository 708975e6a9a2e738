// Package deployed compares whole clusters of three: Lockstep under its operator, and other servers under Sentinel.
//
// It starts the other servers, sends the load, causes the faults and writes the report. It knows nothing of
// Kubernetes: test/control hands it a running Lockstep cluster. docs/benchmarks.md explains the figures.
package deployed

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Setup is one way to deploy all contestants. The zero value is the default cluster on nodes in three zones.
type Setup struct {
	OneZone, Quorum, TLS bool
	Async                bool // Lockstep waits for no replica, like the peers
	AlwaysCompress       bool // of Lockstep alone
	BesideNever          bool // the only other contestant is Lockstep with compression Never
	MaxLoss              bool // Lockstep has durability.maxLoss, and the only other contestant is Lockstep in mode Async
	NoRewrites           bool // no contestant rewrites its AOF
	Delay                bool // a round trip between the primary and its replicas takes 1 ms
	Peers                PeerOption
}

// A PeerOption is what the peers are given beyond their defaults, to do some of what Lockstep does by default.
type PeerOption string

// The options.
const (
	PeersEncrypt  PeerOption = "peers encrypt their links"
	PeersCompress PeerOption = "Valkey compresses with LZ4" // Redis can do that only in a special build
	PeersWait     PeerOption = "peers with WAIT 1"
)

// Default is the setup of the headline, and the only one that gets every measurement.
var Default = Setup{}

// Setups are those that are measured, in the order of the report.
var Setups = append(slices.Clone(InManual),
	Setup{Delay: true, Peers: PeersWait}, Setup{BesideNever: true}, Setup{OneZone: true},
	Setup{AlwaysCompress: true}, Setup{MaxLoss: true}, Setup{Quorum: true, TLS: true})

// InManual are the setups whose ratios the manual has.
var InManual = []Setup{Default, {Peers: PeersEncrypt}, {Peers: PeersCompress}, {Peers: PeersWait},
	{Delay: true, Peers: PeersEncrypt}, {NoRewrites: true}, {Async: true}}

func (s Setup) String() string {
	name := "three zones"
	if s.OneZone {
		name = "one zone"
	}
	if s.Delay {
		name += " 1 ms apart"
	}
	if s.AlwaysCompress {
		name += ", compression Always"
	}
	if s.BesideNever {
		name += ", beside compression Never"
	}
	if s.Async {
		name += ", Async"
	}
	if s.MaxLoss {
		name += ", maxLoss"
	}
	if s.Quorum {
		name += ", Quorum"
	}
	if s.TLS {
		name += ", TLS"
	}
	if s.NoRewrites {
		name += ", no AOF rewrites"
	}
	if s.Peers != "" {
		name += ", " + string(s.Peers)
	}
	return name
}

// besideItself reports whether Lockstep is compared with another Lockstep cluster instead of peers.
func (s Setup) besideItself() bool { return s.BesideNever || s.MaxLoss }

// includes reports whether a workload is measured in this setup.
func (s Setup) includes(w workload) bool {
	showsCompression := s.BesideNever || s.Peers == PeersCompress
	// WAIT would hold up all later commands on a shared connection.
	showsDelay := s.Delay && s.Peers != PeersWait
	return s == Default || w.everySetup || (showsCompression && w.bulk) || (showsDelay && w.shared())
}

// hasFailovers is false where a failover takes the same steps as in the default setup.
func (s Setup) hasFailovers() bool { return s == Default || s.Quorum }

// A Plan says how much is measured in each setup.
type Plan struct {
	Rounds    int            // in a batch of each workload; at least 2
	Repeats   int            // how many more batches a workload may get while its figures are too noisy
	Burst     time.Duration  // how long a contestant is under load in a round
	Keys      int            // JSON values, for the memory measurement
	Rest      time.Duration  // in which allocators return what a load has left
	Failovers int            // for each kind of fault
	Rows      *regexp.Regexp // selects among the workloads, the faults, "memory" and "p99", by name
}

// inBatches calls batch, which adds samples and returns the ratios over all of them, until none of those is noise.
// Only the width of the intervals decides, not who is ahead.
func (p Plan) inBatches(batch func() ([]ratio, error)) error {
	for left := p.Repeats; ; left-- {
		if ratios, err := batch(); err != nil || left == 0 || !slices.ContainsFunc(ratios, ratio.noise) {
			return err
		}
	}
}

// A Report collects measurements. Wherever it has one for each contestant, Lockstep's is the first.
type Report struct {
	Plan Plan
	Logf func(format string, args ...any) // is told of the progress

	names     []string // of Lockstep and the peers
	loads     []loadRow
	latencies []latencyRow
	memory    []memoryRow
	failovers []failoverRow
	repeated  []string  // why workloads were begun again
	busy      []float64 // the load average after each workload
}

// Measure adds the rows of one setup. The contestants are new and empty, and Lockstep is the first.
func (r *Report) Measure(ctx context.Context, setup Setup, all []*Contestant) error {
	if err := all[0].checkLinks(ctx, !setup.OneZone); err != nil {
		return err
	}
	if setup.besideItself() {
		if err := all[1].checkLinks(ctx, !setup.BesideNever); err != nil {
			return err
		}
	} else if len(all) > len(r.names) { // some setups lack the last peers
		r.names = namesOf(all)
	}
	if setup == Default && r.Plan.Rows.MatchString("memory") { // first, while the processes have held nothing else
		if err := r.measureMemory(ctx, all); err != nil {
			return fmt.Errorf("memory: %w", err)
		}
	}
	if setup == Default && r.Plan.Rows.MatchString("p99") {
		if err := r.attempt(setup, "p99", func() error { return r.measureLatency(ctx, all) }); err != nil {
			return err
		}
	}
	for _, w := range workloads {
		if !r.Plan.Rows.MatchString(w.String()) || !setup.includes(w) {
			continue
		}
		if err := r.attempt(setup, w.String(), func() error { return r.measureLoad(ctx, setup, w, all) }); err != nil {
			return err
		}
	}
	for _, f := range faults {
		if !r.Plan.Rows.MatchString(f.name) || !setup.hasFailovers() {
			continue
		}
		r.Logf("%s: primary %s", time.Now().Format(time.TimeOnly), f.name)
		if err := r.measureFailovers(ctx, setup, f, all); err != nil {
			return fmt.Errorf("primary %s: %w", f.name, err)
		}
	}
	return nil
}

func namesOf(all []*Contestant) (names []string) {
	for _, c := range all {
		names = append(names, c.Name)
	}
	return names
}

// attempt begins again after an error: on a starved machine any contestant may fail over unasked.
func (r *Report) attempt(setup Setup, name string, measure func() error) (err error) {
	const attempts = 3
	for range attempts {
		r.Logf("%s: %s", time.Now().Format(time.TimeOnly), name)
		if err = measure(); err == nil {
			r.noteLoadAverage()
			return nil
		}
		r.repeated = append(r.repeated, fmt.Sprintf("%v, %s: %v", setup, name, err))
	}
	return fmt.Errorf("%s: %w", name, err)
}

func (r *Report) noteLoadAverage() {
	text, _ := os.ReadFile("/proc/loadavg") // the report says so if there is none
	first, _, _ := strings.Cut(string(text), " ")
	if load, err := strconv.ParseFloat(first, 64); err == nil {
		r.busy = append(r.busy, load)
	}
}

const (
	patience     = 90 * time.Second // ample even on an overloaded machine
	pollInterval = 20 * time.Millisecond
)

// await polls until check succeeds, and returns its last error if it never does.
func await(ctx context.Context, check func() error) error {
	for deadline := time.Now().Add(patience); ; time.Sleep(pollInterval) {
		if err := check(); err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}
