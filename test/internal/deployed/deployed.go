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
	"strconv"
	"strings"
	"time"
)

// A Setup is one way to deploy all contestants.
type Setup struct{ Quorum, TLS bool }

// Setups are all of them, in the order of the report.
var Setups = []Setup{{}, {TLS: true}, {Quorum: true}, {Quorum: true, TLS: true}}

func (s Setup) mode() string {
	if s.Quorum {
		return "Quorum"
	}
	return "Async"
}

func (s Setup) String() string {
	if s.TLS {
		return s.mode() + ", TLS"
	}
	return s.mode()
}

// A Plan says how much is measured in each setup.
type Plan struct {
	Rounds    int            // of each workload; at least 2
	Burst     time.Duration  // how long a contestant is under load in a round
	Keys      int            // for the memory measurement
	Failovers int            // for each kind of fault
	Rows      *regexp.Regexp // selects among the workloads, the faults and "memory", by name
}

// A Report collects measurements. Wherever it has one for each contestant, Lockstep's is the first.
type Report struct {
	Plan Plan

	names     []string
	loads     []loadRow
	memory    []memoryRow
	failovers []failoverRow
	repeated  []string  // why workloads were begun again
	busy      []float64 // the load average after each workload
}

// Measure adds the rows of one setup. The contestants are new and empty, and Lockstep is the first.
func (r *Report) Measure(ctx context.Context, setup Setup, all []*Contestant) error {
	r.names = nil
	for _, c := range all {
		r.names = append(r.names, c.Name)
	}
	if r.Plan.Rows.MatchString("memory") {
		if err := r.measureMemory(ctx, setup, all); err != nil {
			return fmt.Errorf("memory: %w", err)
		}
	}
	for _, w := range workloads {
		// Reads take the same path in both modes.
		if !r.Plan.Rows.MatchString(w.String()) || setup.Quorum && !w.writes() {
			continue
		}
		if err := r.measureLoad(ctx, setup, w, all); err != nil {
			return fmt.Errorf("%v: %w", w, err)
		}
		r.noteLoadAverage()
	}
	for _, f := range faults {
		if !r.Plan.Rows.MatchString(f.name) {
			continue
		}
		if err := r.measureFailovers(ctx, setup, f, all); err != nil {
			return fmt.Errorf("primary %s: %w", f.name, err)
		}
	}
	return nil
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
