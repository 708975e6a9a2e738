// Command bench compares lockstep-server with other servers in one run, on one
// machine, with the same load from redis-benchmark.
//
// What is compared is the servers' own CPU time per command (from /proc), resident
// memory, and the time that clients wait, as ratios to whichever of the others does
// best: on a machine that is shared with the load generator, wall-clock throughput says
// more about the neighbours than about the server. Each measurement is taken in
// alternating rounds, and the median ratio of the rounds is reported.
//
// The exit code is 1 when a ratio is above its target.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest/peers"
	"github.com/lockstep-db/lockstep/test/internal/provenance"
)

// parts are what can be measured, in this order.
var parts = []struct {
	name    string
	measure func(config, *report) error
}{{"cpu", measureCPU}, {"peak", measurePeak}, {"memory", measureMemory}, {"caches", measureCaches}, {"latency", measureLatency}, {"stalls", measureStalls}, {"saturated", measureSaturated},
	{"handover", measureHandover}, {"quorum", measureQuorum}, {"frozen", measureFrozen},
	{"copies", measureCopies}, {"persistence", measurePersistence}, {"behind", measureBehind},
	{"links", measureLinks}, {"commands", measureCommands}, {"sweep", sweep(way{})},
	{"shard-sweep", sweep(way{name: " on a shard", sharded: true})},
	{"shared-sweep", sweep(way{name: " on a shared connection", shared: true})}}

func main() {
	log.SetFlags(0)
	if len(os.Args) >= 3 && os.Args[1] == probeCommand {
		if err := runProbe(os.Args[2:]); err != nil {
			log.Fatalf("bench: %v", err)
		}
		return
	}
	var names []string
	for _, p := range parts {
		names = append(names, p.name)
	}
	var (
		ours     = flag.String("server", "bin/lockstep-server", "path of the lockstep-server to measure")
		others   = flag.String("peers", "redis70,valkey91,redis86", "what to compare with: programs, or names that hack/get-peer knows")
		commands = flag.Int("n", 30_000, "plain commands for each measurement without pipelining; more with it")
		rounds   = flag.Int("rounds", 5, "alternating rounds for each measurement")
		keys     = flag.Int("keys", 2_000_000, "keys for the memory measurement")
		copied   = flag.Int("copied", 3_000_000, "keys for the measurements of full copies and restarts")
		only     = flag.String("only", "", "measure only these, separated by commas: "+strings.Join(names, ", "))
		except   = flag.String("except", "", "measure all parts but these")
		named    = flag.String("rows", "", "of CPU time, commands, memory, caches, stalls, saturation, links and full copies, measure only the rows whose name matches this expression, such as \"^(SET|GET), 1 MiB\"")
		markdown = flag.String("markdown", "", "write the table to this file as well")
		title    = flag.String("title", "Benchmarks of one server", "of that file")
		profiled = flag.String("profile", "", "compare nothing, but leave a profile for the compiler in this file")
		baseline = flag.String("baseline", "", "compare GET and SET only, with this other build of lockstep-server")
		limit    = flag.Duration("for", 3*time.Minute, "how long to compare with -baseline; four times as long halves the noise")
	)
	flag.Parse()
	if *baseline != "" {
		switch ok, err := compareBuilds(*baseline, *ours, *limit); {
		case err != nil:
			log.Fatalf("bench: %v", err)
		case !ok:
			os.Exit(1)
		}
		return
	}

	expression, err := regexp.Compile("(?i)" + *named)
	if err != nil {
		log.Fatalf("bench: -rows: %v", err)
	}
	cfg := config{commands: *commands, rounds: *rounds, keys: *keys, copied: *copied, rows: expression}
	left := strings.Split(*except, ",")
	cfg.only = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(left, name) })
	if *only != "" {
		cfg.only = strings.Split(*only, ",")
	}
	for _, name := range slices.Concat(left, cfg.only) {
		if name != "" && !slices.Contains(names, name) {
			log.Fatalf("bench: there is no part %q to measure, only %s", name, strings.Join(names, ", "))
		}
	}
	if *profiled != "" {
		if err := profile(cfg, *profiled); err != nil {
			log.Fatalf("bench: %v", err)
		}
		return
	}
	// After each part, so that an interruption leaves what was measured.
	save := func(r *report) error {
		if *markdown == "" {
			return nil
		}
		return os.WriteFile(*markdown, []byte(r.markdown(*title)), 0o644)
	}
	report, err := run(cfg, *ours, strings.Split(*others, ","), save)
	if err != nil {
		log.Fatalf("bench: %v", err)
	}
	fmt.Print(report.text())
	if report.failed() {
		os.Exit(1)
	}
}

type config struct {
	programs     []program // ours first
	commands     int
	keys, copied int
	rounds       int
	only         []string       // parts
	rows         *regexp.Regexp // the names of the rows about CPU time, memory and stalls that are measured
}

// quickest is ours, and the one of the others with the quickest replication.
func (c config) quickest() []program {
	for _, p := range c.programs[1:] {
		if strings.HasPrefix(p.name, "Valkey") {
			return []program{c.programs[0], p}
		}
	}
	return c.programs[:2]
}

// quickestWith is quickest, with further arguments for both.
func (c config) quickestWith(args ...string) []program {
	programs := slices.Clone(c.quickest())
	for i := range programs {
		programs[i].args = args
	}
	return programs
}

// run measures the parts, and calls save after each. One that fails does not cost the figures of the others.
func run(cfg config, ours string, others []string, save func(*report) error) (*report, error) {
	path, err := filepath.Abs(ours)
	if err != nil {
		return nil, err
	}
	cfg.programs = []program{{name: "Lockstep", path: path, ours: true}}
	var names []string
	for _, other := range others {
		// A name of hack/get-peer, or else a program.
		path, err := peers.Server(other)
		if err != nil {
			path = other
		}
		p, notRun := identify(path)
		if notRun != nil {
			return nil, errors.Join(notRun, err)
		}
		cfg.programs = append(cfg.programs, p)
		names = append(names, p.name)
	}
	r := &report{machine: machine(names), notes: []string{fmt.Sprintf("A ratio of times is the median of %d rounds. Repeated, it differs by a tenth and more.", cfg.rounds)}}
	for _, part := range parts {
		if !slices.Contains(cfg.only, part.name) {
			continue
		}
		log.Printf("bench: measuring %s", part.name)
		if err := part.measure(cfg, r); err != nil {
			log.Printf("bench: %v", err)
			r.notes, r.incomplete = append(r.notes, fmt.Sprintf("Rows of the part %q are missing: %v.", part.name, err)), true
		}
		if err := save(r); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func machine(others []string) string {
	return fmt.Sprintf("%s, compared with %s.", provenance.Describe(), strings.Join(others, ", "))
}
