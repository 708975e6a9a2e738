package e2e

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// sandboxProgram holds the namespaces of every pod.
const sandboxProgram = "pause"

// probeTimeout is how long a connection may take before it counts as dropped.
const probeTimeout = 2 * time.Second

// networkStack lets the test connect as a pod does. The images at hand have no client.
type networkStack struct {
	name string
	pid  int
}

func networkOf(t *testing.T, pod *corev1.Pod) networkStack {
	t.Helper()
	return networkStack{name: pod.Name, pid: processOf(t, pod, sandboxProgram)}
}

// startIdlePod starts a pod that only has an address, and returns its network. The pod ends with its namespace.
func startIdlePod(t *testing.T, namespace, name string) networkStack {
	t.Helper()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: name, Image: "localhost/pause:1"}}},
	}
	// The namespace's service account, without which no pod is admitted, takes a moment.
	eventually(t, settle, "the pod "+name+" to be admitted", func() (bool, string) {
		err := kube.Create(t.Context(), pod)
		return err == nil, fmt.Sprint(err)
	})
	eventually(t, settle, "the pod "+name+" to run", func() (bool, string) {
		succeed(t, kube.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
		return pod.Status.Phase == corev1.PodRunning, fmt.Sprint(pod.Status)
	})
	return networkOf(t, pod)
}

// dial opens a connection from the pod. The test resolves the name, since Go would do so on other threads.
func (p networkStack) dial(ctx context.Context, network, address string) (net.Conn, error) {
	resolved, err := net.ResolveTCPAddr(network, address)
	if err != nil {
		return nil, err
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	own, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return nil, err
	}
	defer own.Close()
	pods, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", p.pid))
	if err != nil {
		return nil, err
	}
	defer pods.Close()
	if err := unix.Setns(int(pods.Fd()), unix.CLONE_NEWNET); err != nil {
		return nil, fmt.Errorf("enter the network of %s: %w", p.name, err)
	}
	defer func() {
		if err := unix.Setns(int(own.Fd()), unix.CLONE_NEWNET); err != nil {
			panic(fmt.Sprintf("leave the network of %s: %v", p.name, err)) // any goroutine could get this thread
		}
	}()
	return (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, network, resolved.String())
}

// listeningPorts asks the kernel, so that a port counts even if no manifest declares it.
func (p networkStack) listeningPorts(t *testing.T) (ports []int) {
	t.Helper()
	const localAddress, state, listening = 1, 3, "0A"
	for _, table := range []string{"tcp", "tcp6"} {
		sockets, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", p.pid, table))
		succeed(t, err)
		for line := range strings.Lines(string(sockets)) {
			fields := strings.Fields(line)
			if fields[state] != listening {
				continue
			}
			_, hex, _ := strings.Cut(fields[localAddress], ":")
			port, err := strconv.ParseUint(hex, 16, 16)
			succeed(t, err)
			ports = append(ports, int(port))
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// openPort is a port at which a pod listens.
type openPort struct {
	pod, component, ip string
	number             int
}

func (p openPort) address() string { return net.JoinHostPort(p.ip, strconv.Itoa(p.number)) }
func (p openPort) String() string  { return fmt.Sprintf("%s:%d", p.pod, p.number) }

// openPorts returns those of all of Lockstep's pods in the namespaces.
func openPorts(t *testing.T, namespaces ...string) (ports []openPort) {
	t.Helper()
	ofLockstep := client.MatchingLabels{"app.kubernetes.io/name": "lockstep"}
	for _, namespace := range namespaces {
		var pods corev1.PodList
		succeed(t, kube.List(t.Context(), &pods, client.InNamespace(namespace), ofLockstep))
		for _, pod := range pods.Items {
			pid, running := findProcess(t, string(pod.UID), sandboxProgram)
			if !running {
				continue // a drill that has ended
			}
			for _, number := range (networkStack{pod.Name, pid}).listeningPorts(t) {
				ports = append(ports, openPort{pod.Name, pod.Labels["app.kubernetes.io/component"], pod.Status.PodIP, number})
			}
		}
	}
	return ports
}

// reaches tries all addresses at once, and reports for each whether it has accepted the connection.
// A policy drops packets, so any failure but a timeout fails the test.
func (p networkStack) reaches(t *testing.T, addresses ...string) []bool {
	t.Helper()
	reached := make([]bool, len(addresses))
	var probes sync.WaitGroup
	for i, address := range addresses {
		probes.Go(func() {
			conn, err := p.dial(t.Context(), "tcp", address)
			if err == nil {
				reached[i] = true
				_ = conn.Close()
				return
			}
			if failure, ok := errors.AsType[net.Error](err); !ok || !failure.Timeout() {
				t.Errorf("connect from %s to %s: %v", p.name, address, err)
			}
		})
	}
	probes.Wait()
	return reached
}

// mustReachExactly checks that the pod reaches the ports that are admitted, and none of the others.
func (p networkStack) mustReachExactly(t *testing.T, ports []openPort, admitted func(openPort) bool) {
	t.Helper()
	var addresses []string
	for _, port := range ports {
		addresses = append(addresses, port.address())
	}
	var reached []openPort
	for i, got := range p.reaches(t, addresses...) {
		if want := admitted(ports[i]); got != want {
			t.Errorf("%s reaches %s: %v, want %v", p.name, ports[i], got, want)
		}
		if got {
			reached = append(reached, ports[i])
		}
	}
	t.Logf("%s reaches %d of %d ports: %v", p.name, len(reached), len(ports), reached)
}
