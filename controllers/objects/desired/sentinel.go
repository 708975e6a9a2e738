package desired

import (
	"strconv"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// The port on which instances answer as Sentinel.
const (
	SentinelPort     = 26379
	PortNameSentinel = "sentinel"
)

// SentinelName is the service that leads to it.
func SentinelName(cluster string) string { return cluster + "-sentinel" }

// AnnouncedHost is the name by which Sentinel's clients reach an instance; empty if the cluster has none. They
// remember it, and a pod's address may be another pod's later.
func AnnouncedHost(c *v1alpha1.LockstepCluster, instance string) string {
	if c.Spec.Services.Sentinel == nil {
		return ""
	}
	return instance + "." + HeadlessName(c.Name) + "." + c.Namespace + ".svc"
}

// sentinelService finds the port by its name, so that it leaves out the pods that are yet to get it.
func sentinelService(c *v1alpha1.LockstepCluster) *corev1.Service {
	s := clientService(c, SentinelName(c.Name), c.Spec.Services.Sentinel.ServiceSpec)
	port := &s.Spec.Ports[0]
	port.Name, port.Port, port.TargetPort = PortNameSentinel, SentinelPort, intstr.FromString(PortNameSentinel)
	s.Spec.Selector = PodLabels(c)
	return s
}

// addSentinel has a server answer as Sentinel, if the spec asks for that. The settings are arguments, since they
// take a new pod.
func addSentinel(c *v1alpha1.LockstepCluster, instance string, server *corev1.Container) {
	spec := c.Spec.Services.Sentinel
	if spec == nil {
		return
	}
	server.Ports = append(server.Ports, corev1.ContainerPort{Name: PortNameSentinel, ContainerPort: SentinelPort, Protocol: corev1.ProtocolTCP})
	server.Args = append(server.Args, "--lockstep-sentinel-port", strconv.Itoa(SentinelPort), "--replica-announce-ip", AnnouncedHost(c, instance))
	if spec.MasterName != "" {
		server.Args = append(server.Args, "--lockstep-sentinel-name", spec.MasterName)
	}
	if spec.Anonymous {
		server.Args = append(server.Args, "--lockstep-sentinel-anonymous", "yes")
	}
	if spec.PrimaryHost != "" {
		server.Args = append(server.Args, "--lockstep-sentinel-primary-host", spec.PrimaryHost, "--lockstep-sentinel-primary-port", strconv.Itoa(int(spec.PrimaryPort)))
	}
}
