package kubelet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"

	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// ErrNoNamespace is usual in a container, and for users of Ubuntu.
var ErrNoNamespace = errors.New("cannot make a network namespace")

const (
	isolatedPrefix   = "10.77"
	isolatedVariable = "LOCKSTEP_RIG_ISOLATED"
)

// IsolatedClients is the source address of connections in Isolate's namespace, unless a program binds another.
const IsolatedClients = isolatedPrefix + ".0.1"

// Isolated reports whether this process was started by Isolate.
func Isolated() bool { return os.Getenv(isolatedVariable) != "" }

// Isolate runs this program again in a network namespace of its own, and returns how that has ended.
// There no port is taken, and routes may be changed.
func Isolate(ctx context.Context) error {
	script := "ip link set lo up && ip address add " + isolatedPrefix + `.0.1/16 dev lo && exec "$@"`
	enter := []string{"--net", "sh", "-c", script, "sh"}
	if os.Geteuid() != 0 {
		enter = append([]string{"--map-root-user"}, enter...)
	}
	if out, err := exec.CommandContext(ctx, "unshare", append(enter, "true")...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %w: %s", ErrNoNamespace, err, out)
	}
	cmd := exec.CommandContext(ctx, "unshare", append(enter, os.Args...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.Stdout, cmd.Stderr, cmd.Env = os.Stdout, os.Stderr, append(os.Environ(), isolatedVariable+"=yes")
	if err := child.Start(cmd); err != nil {
		return err
	}
	return cmd.Wait()
}

// Network is a /16 whose addresses all belong to this machine. Several kubelets may share it.
type Network struct {
	kube   client.Client
	prefix string // the first two bytes, as in "10.77"
	given  atomic.Int64
	close  func()
}

// NewNetwork is that of Isolate's namespace, and outside of one a part of 127.0.0.0/8.
func NewNetwork(ctx context.Context, kube client.Client) (*Network, error) {
	if Isolated() {
		return &Network{kube: kube, prefix: isolatedPrefix, close: func() {}}, nil
	}
	return newLoopback(ctx, kube)
}

// Close lets other processes have the addresses.
func (n *Network) Close() { n.close() }

// NewAddress returns one that has not been given out, until some 65,000 have.
func (n *Network) NewAddress() string {
	i := n.given.Add(1) - 1
	return fmt.Sprintf("%s.%d.%d", n.prefix, 1+i/254%255, 1+i%254) // connections come from x.x.0.1
}

// Route returns the host:port of an instance to which a Service leads; empty when there is none.
func (n *Network) Route(ctx context.Context, namespace, service string) (string, error) {
	var slices discoveryv1.EndpointSliceList
	if err := n.kube.List(ctx, &slices, client.InNamespace(namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service}); err != nil {
		return "", fmt.Errorf("list the endpoints of %s: %w", service, err)
	}
	for _, slice := range slices.Items {
		for _, e := range slice.Endpoints {
			if host, ours := strings.CutPrefix(e.Addresses[0], published(n.prefix)+"."); ours && (e.Conditions.Ready == nil || *e.Conditions.Ready) {
				return net.JoinHostPort(n.prefix+"."+host, fmt.Sprint(desired.ClientPort)), nil
			}
		}
	}
	return "", nil
}

// tryPort returns the port at which a process could listen.
func tryPort(address string) (int32, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return 0, err
	}
	return int32(l.Addr().(*net.TCPAddr).Port), l.Close()
}
