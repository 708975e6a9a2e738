// Command fleet measures what many clusters cost the operator, and what an idle cluster costs its nodes.
//
// The operator, kube-apiserver and etcd are the real programs. Nodes are simulated by internal/rig/kubelet, and servers by stand-ins
// (standin.go), except those of the one cluster whose own cost is measured (server.go). Everything runs in a network
// namespace of its own. docs/reference/benchmarks-fleet.md explains the figures.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/internal/rig/apiserver"
	"github.com/lockstep-db/lockstep/internal/rig/kubelet"
)

type options struct {
	sizes          []int    // ascending: the fleet grows from one to the next
	operators      []string // one for all installations, or one for each
	server         string
	operatorArgs   string
	installations  int
	standby, pprof bool
	idle, soak     time.Duration
	failovers      int
	shards         int
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "fleet:", err)
		os.Exit(1)
	}
}

func run() error {
	o, err := parseFlags()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if !kubelet.Isolated() {
		return kubelet.Isolate(ctx)
	}
	return measure(ctx, o)
}

func parseFlags() (options, error) {
	var o options
	sizes := flag.String("clusters", "10,100,1000", "sizes of the fleet, separated by commas; empty for none")
	operators := flag.String("operator", "bin/lockstep-operator",
		"the operator's program. Several, separated by commas, divide the fleet, and each has its own idle figures")
	flag.StringVar(&o.operatorArgs, "operator-args", "", "more flags for it, separated by spaces")
	flag.StringVar(&o.server, "server", "bin/lockstep-server", "the program of the one real cluster; empty for none")
	flag.IntVar(&o.installations, "installations", 1, "how many installations of the operator divide the fleet, by namespace")
	flag.BoolVar(&o.standby, "standby", true, "run a standby beside each leader")
	flag.BoolVar(&o.pprof, "pprof", false, "let the operators serve profiles; the first leader on port 20002 of the benchmark's network namespace")
	flag.DurationVar(&o.idle, "idle", time.Minute, "how long to measure each idle fleet; periodic work repeats every minute")
	flag.DurationVar(&o.soak, "soak", 10*time.Minute, "the same for the largest fleet, if it is longer")
	flag.IntVar(&o.failovers, "failovers", 100, "how many primaries to kill one by one, and then at once; at most one for each cluster")
	flag.IntVar(&o.shards, "shards", 100, "so many clusters are the shards of one set, in fleets that have room for them; 0 for none")
	flag.Parse()
	o.operators = strings.Split(*operators, ",")
	if len(o.operators) > 1 {
		o.installations = len(o.operators)
	}
	for _, word := range strings.FieldsFunc(*sizes, func(r rune) bool { return r == ',' }) {
		n, err := strconv.Atoi(word)
		if err != nil || n < max(1, o.installations) || n > mostClusters {
			return o, fmt.Errorf("-clusters %q: want numbers from %d to %d", word, max(1, o.installations), mostClusters)
		}
		o.sizes = append(o.sizes, n)
	}
	slices.Sort(o.sizes)
	switch {
	case o.installations < 1 || o.failovers < 1 || o.idle <= 0:
		return o, errors.New("-installations, -failovers and -idle must be positive")
	case o.shards < 0 || o.shards == 1:
		return o, errors.New("-shards: want 2 or more, or 0")
	case !apiserver.Available():
		return o, errors.New("no kube-apiserver and etcd: run `make bench-fleet`, or set KUBEBUILDER_ASSETS")
	}
	return o, nil
}

// mostClusters fit into the pods' network.
const mostClusters = 20000
