package main

import (
	"path/filepath"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// nodeCount keeps a thousand clusters below Kubernetes' usual 110 pods on a node.
const nodeCount = 30

// nodes run a stand-in for each pod, and real servers for those of realCluster.
type nodes struct {
	*kubelet.Kubelet
	allReal bool // every cluster has real servers

	mu     sync.Mutex // guards what follows
	groups map[client.ObjectKey]*group
	byIP   map[string]*group
}

// mounts is the directory with a pod's volumes.
type mounts string

func (m mounts) file(name string) string { return filepath.Join(string(m), name) }
func (m mounts) config() string          { return m.file("config/lockstep.conf") }

func (m mounts) certificates() instance.Files {
	return instance.Files{Cert: m.file("tls/tls.crt"), Key: m.file("tls/tls.key"), CA: m.file("tls/ca.crt")}
}

func (n *nodes) simulate(pod *corev1.Pod, ip, dir string) (taken bool, err error) {
	key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelCluster]}
	if n.allReal || key.Name == realCluster {
		return false, nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.groups[key] == nil {
		n.groups[key] = &group{name: key.String(), neighbor: n.groupAt}
	}
	n.byIP[ip] = n.groups[key]
	return true, n.groups[key].add(pod.Name, ip, mounts(dir))
}

func (n *nodes) groupAt(ip string) *group {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.byIP[ip]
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

// servers returns the real ones.
func (n *nodes) servers() (servers []*process) {
	for _, pod := range n.Pods() {
		if pod.Process != nil {
			servers = append(servers, &process{pid: pod.Process.Pid})
		}
	}
	return servers
}
