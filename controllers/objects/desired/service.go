package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Ports of an instance. The names appear in services, network policies and pod
// monitors.
const (
	ClientPort   = 6379
	InstancePort = instance.DefaultPort
	HTTPPort     = 8080

	PortNameRedis    = "redis"
	PortNameInstance = "instance"
	PortNameHTTP     = "http"
)

// Services are all of the cluster's services. The three that clients use have no
// selector: the operator writes their endpoints, because an instance's role
// decides, not its labels.
func Services(c *v1alpha1.LockstepCluster) []*corev1.Service {
	all := []*corev1.Service{ReadWriteService(c), ReadOnlyService(c), ReadService(c), HeadlessService(c)}
	if c.Spec.Services.Sentinel != nil {
		all = append(all, sentinelService(c))
	}
	return all
}

// ReadWriteService leads to the primary.
func ReadWriteService(c *v1alpha1.LockstepCluster) *corev1.Service {
	return clientService(c, ReadWriteName(c.Name), c.Spec.Services.ReadWrite)
}

// ReadOnlyService leads to the ready replicas.
func ReadOnlyService(c *v1alpha1.LockstepCluster) *corev1.Service {
	return readingService(c, ReadOnlyName(c.Name), c.Spec.Services.ReadOnly)
}

// ReadService leads to any ready instance.
func ReadService(c *v1alpha1.LockstepCluster) *corev1.Service {
	return readingService(c, ReadName(c.Name), v1alpha1.ServiceSpec{})
}

func readingService(c *v1alpha1.LockstepCluster, name string, spec v1alpha1.ServiceSpec) *corev1.Service {
	service := clientService(c, name, spec)
	service.Spec.TrafficDistribution = c.Spec.Services.TrafficDistribution
	return service
}

func clientService(c *v1alpha1.LockstepCluster, name string, spec v1alpha1.ServiceSpec) *corev1.Service {
	meta := object(c, name, ComponentServer)
	meta.Annotations = with(meta.Annotations, spec.Annotations)
	meta.Labels = with(with(meta.Labels, spec.Labels), Labels(c, ComponentServer))
	kind := spec.Type
	if kind == "" {
		kind = corev1.ServiceTypeClusterIP
	}
	return &corev1.Service{
		ObjectMeta: meta,
		Spec: corev1.ServiceSpec{
			Type:                     kind,
			LoadBalancerSourceRanges: spec.LoadBalancerSourceRanges,
			LoadBalancerClass:        spec.LoadBalancerClass,
			ExternalTrafficPolicy:    spec.ExternalTrafficPolicy,
			Ports: []corev1.ServicePort{{
				Name:       PortNameRedis,
				Protocol:   corev1.ProtocolTCP,
				Port:       ClientPort,
				TargetPort: intstr.FromInt32(ClientPort),
				NodePort:   spec.NodePort,
			}},
		},
	}
}

// HeadlessService gives every pod its name in DNS, also before it is ready.
func HeadlessService(c *v1alpha1.LockstepCluster) *corev1.Service {
	port := func(name string, number int32) corev1.ServicePort {
		return corev1.ServicePort{
			Name:       name,
			Protocol:   corev1.ProtocolTCP,
			Port:       number,
			TargetPort: intstr.FromInt32(number),
		}
	}
	return &corev1.Service{
		ObjectMeta: object(c, HeadlessName(c.Name), ComponentServer),
		Spec: corev1.ServiceSpec{
			Type:                     corev1.ServiceTypeClusterIP,
			ClusterIP:                corev1.ClusterIPNone,
			PublishNotReadyAddresses: true,
			Selector:                 PodLabels(c),
			Ports: []corev1.ServicePort{
				port(PortNameRedis, ClientPort),
				port(PortNameInstance, InstancePort),
				port(PortNameHTTP, HTTPPort),
			},
		},
	}
}
