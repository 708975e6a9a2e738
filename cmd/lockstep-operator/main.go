// Command lockstep-operator is the control plane: it runs LockstepClusters. Several
// replicas of it may run; one of them leads, and all listen to the instances, so
// that the next leader knows everything at once.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// lockName is the Lease of the leader election. Package failover has its times.
const lockName = "lockstep-operator"

// flags are the values of the command line.
type flags struct {
	leaderElect    bool
	lockNamespace  string
	identity       string
	podIP          string
	node           string
	instanceImage  string
	metricsAddress string
	healthAddress  string
	pprofAddress   string
	logFormat      string
	logLevel       string
	namespaces     []string
	workers        int
	secretsEvery   time.Duration
	routingDelay   time.Duration
	version        bool
}

func main() { os.Exit(run(os.Args[1:], os.Getenv, os.Stdout, os.Stderr)) }

// run is main with all inputs and outputs as arguments; it returns the exit status.
func run(args []string, getenv func(string) string, stdout, stderr io.Writer) int {
	f, err := parseFlags(args, getenv, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, "lockstep-operator:", err)
		return 2
	}
	if f.version {
		fmt.Fprintln(stdout, "lockstep-operator", instance.Version)
		return 0
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := operate(ctx, f, stderr); err != nil {
		fmt.Fprintln(stderr, "lockstep-operator:", err)
		return 1
	}
	return 0
}

func parseFlags(args []string, getenv func(string) string, stderr io.Writer) (flags, error) {
	var f flags
	var namespaces string
	set := flag.NewFlagSet("lockstep-operator", flag.ContinueOnError)
	set.SetOutput(stderr)
	set.BoolVar(&f.leaderElect, "leader-elect", false, "share the work with other replicas: only the one that holds the lock acts")
	set.StringVar(&f.lockNamespace, "leader-elect-namespace", getenv("POD_NAMESPACE"), "namespace of the lock; by default that of the pod, from POD_NAMESPACE")
	set.StringVar(&f.instanceImage, "instance-image", getenv("LOCKSTEP_IMAGE"), "image of instances whose spec names none; by default LOCKSTEP_IMAGE from the environment")
	set.StringVar(&f.metricsAddress, "metrics-address", ":8080", "host:port of the metrics, 0 for none")
	set.StringVar(&f.healthAddress, "health-address", ":8081", "host:port of /healthz and /readyz, 0 for none")
	set.StringVar(&f.pprofAddress, "pprof-address", "0", "host:port of Go's profiles, which anybody who reaches it may read; 0 for none")
	set.StringVar(&f.logFormat, "log-format", "json", "json or text")
	set.StringVar(&f.logLevel, "log-level", "info", "debug, info, warn or error")
	set.StringVar(&namespaces, "namespaces", "", "namespaces to manage, separated by commas; by default all")
	set.IntVar(&f.workers, "workers", 64, "how many clusters to work on at the same time")
	set.DurationVar(&f.secretsEvery, "secret-poll-interval", 30*time.Second, "how often to read each cluster's Secrets for new passwords and client certificates")
	set.DurationVar(&f.routingDelay, "routing-delay", 15*time.Second,
		"how long instances serve clients that a Service still sends to them after a switchover or the deletion of a pod, "+
			"and slots wait before they move to a shard with a new primary")
	set.BoolVar(&f.version, "version", false, "print the version and end")
	if err := set.Parse(args); err != nil {
		return flags{}, err
	}
	f.identity, f.podIP, f.node = getenv("POD_NAME"), getenv("POD_IP"), getenv("NODE_NAME")
	for _, namespace := range strings.Split(namespaces, ",") {
		if namespace = strings.TrimSpace(namespace); namespace != "" {
			f.namespaces = append(f.namespaces, namespace)
		}
	}
	return f, f.check(set)
}

// healthEndpoint is where other replicas of the operator reach this one's health checks, by
// which they learn of its end; empty when that is not known.
func (f flags) healthEndpoint() string {
	_, port, err := net.SplitHostPort(f.healthAddress)
	if err != nil || f.podIP == "" {
		return ""
	}
	return net.JoinHostPort(f.podIP, port)
}

func (f flags) check(set *flag.FlagSet) error {
	switch {
	case f.version:
		return nil
	case set.NArg() > 0:
		return fmt.Errorf("argument %q is not understood; see --help", set.Arg(0))
	case f.instanceImage == "":
		return errors.New("no image for the instances: give --instance-image, or LOCKSTEP_IMAGE in the environment")
	case f.leaderElect && f.lockNamespace == "":
		return errors.New("no namespace for the leader's lock: give --leader-elect-namespace, or POD_NAMESPACE in the environment")
	case f.logFormat != "json" && f.logFormat != "text":
		return fmt.Errorf("--log-format %q: want json or text", f.logFormat)
	case f.secretsEvery < time.Second:
		return fmt.Errorf("--secret-poll-interval %v: want 1s or more", f.secretsEvery)
	case f.routingDelay < instance.LeastRoutingDelay || f.routingDelay > instance.LongestRoutingDelay:
		return fmt.Errorf("--routing-delay %v: want %v to %v", f.routingDelay, instance.LeastRoutingDelay, instance.LongestRoutingDelay)
	case f.workers < 1:
		return fmt.Errorf("--workers %d: want 1 or more", f.workers)
	}
	return nil
}
