// Command embedded is the Kubernetes of `make demo CLUSTER=embedded`: a real kube-apiserver and etcd with three
// simulated nodes, all on loopback. hack/lib/embedded.sh starts it.
//
// It writes three files into its directory: kubeconfig; host, with an address that follows the demo's primary; and hosts,
// with the names of all Services and instances. It stops when host is removed, so also with `make clean` or with the clone.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	runtimelog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/test/rig/apiserver"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

type options struct{ dir, programs, namespace, service string }

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "absolute path of an empty directory")
	flag.StringVar(&o.programs, "programs", "", "absolute path of the directory with the programs that pods may run")
	flag.StringVar(&o.namespace, "namespace", "", "namespace of the Service")
	flag.StringVar(&o.service, "service", "", "the Service whose address goes into the file host")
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

	dns := &names{kube: api.Client, network: network, file: filepath.Join(o.dir, "hosts"), addresses: map[client.ObjectKey]string{}}
	defer dns.close()
	host, err := dns.address(ctx, client.ObjectKey{Namespace: o.namespace, Name: o.service})
	if err != nil {
		return err
	}
	hostFile := filepath.Join(o.dir, "host")
	if err := errors.Join(os.WriteFile(filepath.Join(o.dir, "kubeconfig"), api.Kubeconfig, 0o600), os.WriteFile(hostFile, []byte(host), 0o600)); err != nil {
		return err
	}

	nodes := &kubelet.Kubelet{
		API: api, Network: network, Dir: o.dir, Nodes: 3, ForwardsPorts: true, Logf: log.Printf,
		Program: func(_, command string) (string, error) { return filepath.Join(o.programs, filepath.Base(command)), nil },
		Adjust: func(_ *corev1.Pod, cmd *exec.Cmd) {
			cmd.Env = append(cmd.Env, "DEMO_HOSTS="+dns.file)
			if filepath.Base(cmd.Path) == "lockstep-archiver" {
				resolveNames(dns.file, cmd.Args)
			}
		},
	}
	var running sync.WaitGroup
	running.Go(func() { nodes.RunDeployments(ctx) })
	running.Go(func() { dns.run(ctx) })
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
