// Command embedded is the Kubernetes of `make demo CLUSTER=embedded`: a real kube-apiserver and etcd with three
// simulated nodes, all on loopback. hack/lib/embedded.sh starts it.
//
// It writes two files into its directory: kubeconfig, and last of all host, with an address that follows the
// primary. It stops when host is removed, so also with `make clean` or with the clone.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	runtimelog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/internal/rig/apiserver"
	"github.com/lockstep-db/lockstep/internal/rig/kubelet"
	"github.com/lockstep-db/lockstep/internal/rig/proxy"
)

type options struct{ dir, programs, namespace, service string }

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "absolute path of an empty directory")
	flag.StringVar(&o.programs, "programs", "", "absolute path of the directory with the programs that pods may run")
	flag.StringVar(&o.namespace, "namespace", "", "namespace of the Service")
	flag.StringVar(&o.service, "service", "", "the Service that gets an address")
	flag.Parse()
	runtimelog.SetLogger(logr.Discard())
	if err := run(o); err != nil {
		log.Fatal(err)
	}
}

func run(o options) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	api, err := apiserver.Start(apiserver.Options{Flags: kubelet.APIServerFlags()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, api.Stop()) }()
	network, err := kubelet.NewNetwork(ctx, api.Client)
	if err != nil {
		return err
	}
	defer network.Close()

	host, hostFile := network.NewAddress(), filepath.Join(o.dir, "host")
	service, err := proxy.Listen(net.JoinHostPort(host, fmt.Sprint(desired.ClientPort)), func() string {
		address, err := network.Route(ctx, o.namespace, o.service)
		if err != nil {
			log.Print(err)
		}
		return address
	})
	if err != nil {
		return err
	}
	defer service.Close()
	if err := errors.Join(os.WriteFile(filepath.Join(o.dir, "kubeconfig"), api.Kubeconfig, 0o600), os.WriteFile(hostFile, []byte(host), 0o600)); err != nil {
		return err
	}

	nodes := &kubelet.Kubelet{
		API: api, Network: network, Dir: o.dir, Nodes: 3, Logf: log.Printf,
		Program: func(_, command string) (string, error) { return filepath.Join(o.programs, filepath.Base(command)), nil },
	}
	var running sync.WaitGroup
	running.Go(func() { nodes.RunDeployments(ctx) })
	running.Go(func() { awaitRemoval(ctx, hostFile); stop() })
	err = nodes.Run(ctx)
	stop()
	running.Wait()
	return err
}

func awaitRemoval(ctx context.Context, file string) {
	for range time.Tick(250 * time.Millisecond) {
		if _, err := os.Stat(file); err != nil || ctx.Err() != nil {
			return
		}
	}
}
