package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// names stands in for kube-proxy and DNS. Each Service of a cluster gets an address that forwards to its endpoint, and
// a file in the format of /etc/hosts lists those Services and the instances. Changing the machine's own resolver would
// take root. One goroutine at a time may use it.
type names struct {
	kube    client.Client
	network *kubelet.Network
	file    string

	addresses map[client.ObjectKey]string // of Services; a deleted one keeps its address, which then leads nowhere
	proxies   []*proxy.Proxy
	written   string
}

// address returns that of a Service, which need not exist yet. The context bounds the look-ups of its endpoint.
func (n *names) address(ctx context.Context, service client.ObjectKey) (string, error) {
	if host, known := n.addresses[service]; known {
		return host, nil
	}
	host := n.network.NewAddress()
	forwarder, err := proxy.Listen(net.JoinHostPort(host, fmt.Sprint(desired.ClientPort)), func() string {
		endpoint, err := n.network.Route(ctx, service.Namespace, service.Name)
		if err != nil {
			log.Print(err)
		}
		return endpoint
	})
	if err != nil {
		return "", fmt.Errorf("listen for Service %s: %w", service, err)
	}
	n.addresses[service] = host
	n.proxies = append(n.proxies, forwarder)
	return host, nil
}

// run keeps the file current until the context ends.
func (n *names) run(ctx context.Context) {
	for range time.Tick(500 * time.Millisecond) {
		err := n.sync(ctx)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			log.Printf("names: %v", err)
		}
	}
}

func (n *names) sync(ctx context.Context) error {
	var services corev1.ServiceList
	var pods corev1.PodList
	if err := errors.Join(n.kube.List(ctx, &services), n.kube.List(ctx, &pods)); err != nil {
		return err
	}
	var hosts strings.Builder
	for _, service := range services.Items {
		forClients := slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == desired.ClientPort })
		if !forClients || service.Spec.ClusterIP == corev1.ClusterIPNone {
			continue
		}
		host, err := n.address(ctx, client.ObjectKeyFromObject(&service))
		if err != nil {
			return err
		}
		fmt.Fprintf(&hosts, "%s %s.%s.svc\n", host, service.Name, service.Namespace)
	}
	for _, pod := range pods.Items {
		if pod.Spec.Subdomain != "" && pod.Status.PodIP != "" {
			fmt.Fprintf(&hosts, "%s %s.%s.%s.svc\n", pod.Status.PodIP, pod.Spec.Hostname, pod.Spec.Subdomain, pod.Namespace)
		}
	}
	return n.write(hosts.String())
}

// write replaces the file at once, so that no client reads half of it.
func (n *names) write(hosts string) error {
	if hosts == n.written {
		return nil
	}
	if err := os.WriteFile(n.file+".new", []byte(hosts), 0o600); err != nil {
		return err
	}
	if err := os.Rename(n.file+".new", n.file); err != nil {
		return err
	}
	n.written = hosts
	return nil
}

func (n *names) close() {
	for _, forwarder := range n.proxies {
		forwarder.Close()
	}
}

// resolveNames puts addresses into the URLs among the arguments of a program that would otherwise ask the DNS.
func resolveNames(file string, args []string) {
	hosts, _ := os.ReadFile(file) // without the file, the program says which name it misses
	for line := range strings.Lines(string(hosts)) {
		address, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		for i := range args {
			args[i] = strings.NewReplacer("@"+name+":", "@"+address+":", "//"+name+":", "//"+address+":").Replace(args[i])
		}
	}
}
