// Command fleet measures what many clusters cost the operator, and what an idle cluster costs its nodes.
//
// The operator, kube-apiserver and etcd are the real programs. Nodes are simulated by test/rig/kubelet, and servers by stand-ins
// (standin.go), except those of the one cluster whose own cost is measured (server.go), and all with -real. Everything
// runs in a network namespace of its own.
// test/results/fleet.md explains the figures.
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

	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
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
	real, restart  bool
	quotas         []int // millicores
	throttleFor    time.Duration
	throttledKills int
	waitFor        string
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
	flag.DurationVar(&o.idle, "idle", time.Minute,
		"how long to measure each idle fleet; periodic work repeats every minute; 0 for not at all")
	flag.DurationVar(&o.soak, "soak", 10*time.Minute, "the same for the largest fleet, if it is longer")
	flag.IntVar(&o.failovers, "failovers", 100, "how many primaries to kill one by one, and then at once; at most one for each cluster")
	flag.IntVar(&o.shards, "shards", 100, "so many clusters are the shards of one set, in fleets that have room for them; 0 for none")
	flag.BoolVar(&o.real, "real", false, "give all clusters real servers instead of stand-ins")
	flag.BoolVar(&o.restart, "restart", true, "replace all operators at the end")
	quotas := flag.String("throttle", "", "CPU quotas in millicores to give each operator in turn, separated by commas; needs root")
	flag.DurationVar(&o.throttleFor, "throttle-for", time.Minute, "how long each quota lasts")
	flag.IntVar(&o.throttledKills, "throttled-kills", 3, "how many primaries to kill at once during each quota")
	flag.StringVar(&o.waitFor, "wait-for", "", "build each fleet, and measure it when this file appears; the file is then removed")
	flag.Parse()
	o.operators = strings.Split(*operators, ",")
	if len(o.operators) > 1 {
		o.installations = len(o.operators)
	}
	var errSizes, errQuotas error
	o.sizes, errSizes = parseNumbers("-clusters", *sizes, max(1, o.installations), mostClusters)
	o.quotas, errQuotas = parseNumbers("-throttle", *quotas, leastQuota, mostQuota)
	if err := errors.Join(errSizes, errQuotas); err != nil {
		return o, err
	}
	slices.Sort(o.sizes)
	switch {
	case o.installations < 1 || o.throttleFor <= 0:
		return o, errors.New("-installations and -throttle-for must be positive")
	case o.failovers < 0 || o.throttledKills < 0 || o.idle < 0:
		return o, errors.New("-failovers, -throttled-kills and -idle must not be negative")
	case o.real && (o.server == "" || o.shards > 0 || o.restart):
		return o, errors.New("-real needs a -server, -shards 0 and -restart=false")
	case o.shards < 0 || o.shards == 1:
		return o, errors.New("-shards: want 2 or more, or 0")
	case !apiserver.Available():
		return o, errors.New("no kube-apiserver and etcd: run `make bench-fleet`, or set KUBEBUILDER_ASSETS")
	}
	return o, nil
}

func parseNumbers(name, list string, least, most int) (numbers []int, err error) {
	for _, word := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' }) {
		n, err := strconv.Atoi(word)
		if err != nil || n < least || n > most {
			return nil, fmt.Errorf("%s %q: want numbers from %d to %d", name, word, least, most)
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}

const (
	// mostClusters fit into the pods' network.
	mostClusters = 20000
	// leastQuota is the smallest that the kernel takes, in millicores.
	leastQuota, mostQuota = 10, 64000
)
