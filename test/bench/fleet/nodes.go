package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// nodeCount keeps a thousand clusters below Kubernetes' usual 110 pods on a node.
const nodeCount = 30

// nodes does what kwok leaves out: it binds each pod to a node, and starts a server at the address that kwok gives it.
type nodes struct {
	client client.Client
	dir    string
	server string // the program for the pods of realCluster

	mu      sync.Mutex // guards what follows
	started map[types.UID]bool
	groups  map[client.ObjectKey]*group
	servers []*process
}

func nodeName(i int) string { return fmt.Sprint("node-", i%nodeCount) }

func addNodes(ctx context.Context, mgr ctrl.Manager, dir, server string) (*nodes, error) {
	n := &nodes{client: mgr.GetClient(), dir: dir, server: server, started: map[types.UID]bool{}, groups: map[client.ObjectKey]*group{}}
	for i := range nodeCount {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName(i)}}
		if err := n.client.Create(ctx, node); err != nil {
			return nil, fmt.Errorf("create node: %w", err)
		}
		node.Spec.Taints = nil // admission has marked it as not ready
		if err := n.client.Update(ctx, node); err != nil {
			return nil, fmt.Errorf("untaint node: %w", err)
		}
	}
	return n, ctrl.NewControllerManagedBy(mgr).For(&corev1.Pod{}).WithOptions(controller.Options{MaxConcurrentReconciles: 8}).Complete(n)
}

// Reconcile binds a new pod, and runs one that has an address.
func (n *nodes) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	pod := &corev1.Pod{}
	if err := n.client.Get(ctx, req.NamespacedName, pod); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if pod.Spec.NodeName == "" {
		sum := 0 // differs between the instances of a cluster
		for _, r := range pod.Name {
			sum += int(r)
		}
		binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Name: pod.Name}, Target: corev1.ObjectReference{Name: nodeName(sum)}}
		return ctrl.Result{}, n.client.SubResource("binding").Create(ctx, pod, binding)
	}
	if pod.Status.PodIP == "" {
		return ctrl.Result{}, nil
	}
	err := n.start(ctx, pod)
	if client.IgnoreNotFound(err) != nil { // the cache may be behind with what the pod mounts
		progress("start %s: %v", pod.Name, err)
	}
	return ctrl.Result{}, err
}

// startKwok starts the kubelets of all nodes.
func startKwok(program, dir string) (*process, error) {
	return startProcess(filepath.Join(dir, "kwok.log"), []string{"KWOK_WORKDIR=" + dir}, program, "--kubeconfig", filepath.Join(dir, "kubeconfig"),
		"--config=test/bench/fleet/stages.yaml", "--manage-all-nodes", "--node-lease-duration-seconds=40", "--cidr="+podNetwork+".1.1/16")
}

// mounts is a directory with the files of a pod's ConfigMap and Secret.
type mounts string

func (m mounts) file(name string) string { return filepath.Join(string(m), name) }
func (m mounts) config() string          { return m.file("lockstep.conf") }

func (m mounts) certificates() instance.Files {
	return instance.Files{Cert: m.file("tls.crt"), Key: m.file("tls.key"), CA: m.file("ca.crt")}
}

func (n *nodes) mount(ctx context.Context, pod *corev1.Pod) (mounts, error) {
	m := mounts(filepath.Join(n.dir, string(pod.UID)))
	failures := []error{os.MkdirAll(string(m), 0o700)}
	for _, v := range pod.Spec.Volumes {
		var config corev1.ConfigMap
		var secret corev1.Secret
		switch {
		case v.ConfigMap != nil:
			failures = append(failures, n.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.ConfigMap.Name}, &config))
		case v.Secret != nil:
			failures = append(failures, n.client.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.Secret.SecretName}, &secret))
		}
		for name, text := range config.Data {
			failures = append(failures, os.WriteFile(m.file(name), []byte(text), 0o600))
		}
		for name, content := range secret.Data {
			failures = append(failures, os.WriteFile(m.file(name), content, 0o600))
		}
	}
	return m, errors.Join(failures...)
}

// start starts the server of a pod unless it runs.
func (n *nodes) start(ctx context.Context, pod *corev1.Pod) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.started[pod.UID] {
		return nil
	}
	files, err := n.mount(ctx, pod)
	if err != nil {
		return err
	}
	key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelCluster]}
	if key.Name == realCluster {
		server, err := startServer(n.server, pod.Name, pod.Status.PodIP, files)
		if err != nil {
			return err
		}
		n.servers = append(n.servers, server)
	} else {
		if n.groups[key] == nil {
			n.groups[key] = &group{name: key.String()}
		}
		if err := n.groups[key].add(pod.Name, pod.Status.PodIP, files); err != nil {
			return err
		}
	}
	n.started[pod.UID] = true
	return nil
}

// simulated returns the clusters of stand-ins, in random order.
func (n *nodes) simulated() (groups []*group) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, g := range n.groups {
		groups = append(groups, g)
	}
	return groups
}

// takeServers hands the real servers over to the caller, who has to kill them.
func (n *nodes) takeServers() (servers []*process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	servers, n.servers = n.servers, nil
	return servers
}
