// Package control runs the operator against a real API server and real server processes. Only the nodes
// are simulated, by test/rig/kubelet, so that faults are signals. It needs neither root nor containers.
package control

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// node runs the pods of one namespace.
type node struct {
	*kubelet.Kubelet
	t *testing.T
	// bindsSource has servers connect from their own addresses, so that their links can be told from other connections.
	bindsSource bool
}

func newNode(t *testing.T, namespace string) *node {
	k := &node{t: t}
	k.Kubelet = &kubelet.Kubelet{
		API: stage.api, Network: stage.network, Namespace: namespace, Dir: t.TempDir(), SharedMemory: stage.memory, Logf: t.Logf,
		Program: programIn, Adjust: k.adjust,
	}
	return k
}

func programIn(_, command string) (string, error) {
	return rig.Build(command)
}

// adjust puts a directory in the place of every bucket and an address in that of the Service for restore-keys.
// It lets tests use DEBUG.
func (k *node) adjust(pod *corev1.Pod, cmd *exec.Cmd) {
	for i, arg := range cmd.Args {
		if into, found := strings.CutPrefix(arg, "--into="); found {
			target, _ := url.Parse(into) // desired.RestoreKeysPod has made it of a url.URL
			service, _, _ := strings.Cut(target.Host, ".")
			target.Host, _ = stage.network.Route(k.t.Context(), pod.Namespace, service) // without an address, the program fails
			cmd.Args[i] = "--into=" + target.String()
		}
		if flag, location, found := strings.Cut(arg, "=s3://"); found {
			path, _, _ := strings.Cut(location, "?")
			cmd.Args[i] = flag + "=file://" + filepath.Join(k.Dir, "buckets", path)
		}
	}
	if slices.Contains(cmd.Args, "--lockstep-instance-name") {
		cmd.Args = append(cmd.Args, "--enable-debug-command", "yes")
	}
	if i := slices.Index(cmd.Args, "--bind"); i > 0 && k.bindsSource {
		cmd.Args = append(cmd.Args, "--bind-source-addr", cmd.Args[i+1])
	}
}

// signal sends a signal to the process of a pod. After SIGSTOP, it waits until the process is frozen.
func (k *node) signal(name string, sig syscall.Signal) error {
	for _, p := range k.Pods() {
		if p.Name == name && p.Process != nil {
			return rig.Signal(p.Process, sig)
		}
	}
	return fmt.Errorf("%s has no process", name)
}

// clientAddress is where an instance serves clients; empty when it has no pod.
func (k *node) clientAddress(name string) string {
	for _, p := range k.Pods() {
		if p.Name == name {
			return net.JoinHostPort(p.IP, fmt.Sprint(desired.ClientPort))
		}
	}
	return ""
}

func (k *node) printLogs() {
	files, _ := filepath.Glob(filepath.Join(k.Dir, "*.log"))
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil {
			k.t.Logf("%s:\n%s", filepath.Base(file), text)
		}
	}
}
