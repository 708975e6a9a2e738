// Command fleet measures what many clusters cost the operator, and what an idle cluster costs its nodes.
//
// The operator, kube-apiserver and etcd are the real programs. Nodes are simulated by kwok, and servers by stand-ins
// (standin.go), except those of the one cluster whose own cost is measured (server.go). Everything runs in a network
// namespace of its own. docs/fleet.md explains the figures.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest/child"
)

type options struct {
	sizes            []int // ascending: the fleet grows from one to the next
	operator, server string
	operatorArgs     string
	kwok             string
	installations    int
	standby, pprof   bool
	idle, soak       time.Duration
	failovers        int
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
	if os.Getenv(insideMarker) == "" {
		return inNetworkNamespace(ctx)
	}
	return measure(ctx, o)
}

func parseFlags() (options, error) {
	var o options
	sizes := flag.String("clusters", "10,100,1000", "sizes of the fleet, separated by commas; empty for none")
	flag.StringVar(&o.operator, "operator", "bin/lockstep-operator", "the operator's program")
	flag.StringVar(&o.operatorArgs, "operator-args", "", "more flags for it, separated by spaces")
	flag.StringVar(&o.server, "server", "bin/lockstep-server", "the program of the one real cluster; empty for none")
	flag.StringVar(&o.kwok, "kwok", "kwok", "the program that simulates nodes")
	flag.IntVar(&o.installations, "installations", 1, "how many installations of the operator divide the fleet, by namespace")
	flag.BoolVar(&o.standby, "standby", true, "run a standby beside each leader")
	flag.BoolVar(&o.pprof, "pprof", false, "let the operators serve profiles; the first leader on port 20002 of the benchmark's network namespace")
	flag.DurationVar(&o.idle, "idle", time.Minute, "how long to measure each idle fleet; periodic work repeats every minute")
	flag.DurationVar(&o.soak, "soak", 10*time.Minute, "the same for the largest fleet, if it is longer")
	flag.IntVar(&o.failovers, "failovers", 100, "how many primaries to kill one by one, and then at once; at most one for each cluster")
	flag.Parse()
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
	case os.Getenv("KUBEBUILDER_ASSETS") == "":
		return o, errors.New("no kube-apiserver and etcd: run `make bench-fleet`, or set KUBEBUILDER_ASSETS")
	}
	return o, nil
}

const (
	insideMarker = "LOCKSTEP_FLEET_INSIDE"
	// podNetwork begins the pods' addresses, because EndpointSlices refuse those of 127.0.0.0/8.
	podNetwork = "10.77"
	// mostClusters fit into that network.
	mostClusters = 20000
)

// inNetworkNamespace runs this program again where every pod's address belongs to the loopback interface.
func inNetworkNamespace(ctx context.Context) error {
	script := "ip link set lo up && ip address add " + podNetwork + `.0.1/16 dev lo && exec "$@"`
	cmd := exec.CommandContext(ctx, "unshare", append([]string{"--map-root-user", "--net", "sh", "-c", script, "sh"}, os.Args...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.Env = append(os.Environ(), insideMarker+"=yes")
	if err := child.Start(cmd); err != nil {
		return fmt.Errorf("enter a network namespace: %w", err)
	}
	return cmd.Wait()
}
