package desired

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Backend is an instance that services may lead to.
type Backend struct {
	Instance string    // "demo-2"
	PodUID   types.UID // of its pod
	Node     string    // that the pod runs on
	Zone     string    // of that node; empty when it has none
	// Addresses of the pod: one, or one of each family.
	Addresses []netip.Addr
	// Primary: it is the committed primary of the present epoch and has taken the
	// role. At most one backend is.
	Primary bool
	// ReadyReplica: it follows that primary, and is loaded and close enough
	// behind it to be read from.
	ReadyReplica bool
	// Terminating: it was the primary, and still proxies its clients to the new one. It gets no
	// new connections, but Cilium resets the open ones of a backend that its service does not list.
	Terminating bool
}

// Routes are the backends of each service, ordered by instance name.
type Routes struct {
	ReadWrite []Backend // the primary, or none; then the terminating one
	ReadOnly  []Backend // the ready replicas; the primary while there are none
	Read      []Backend // the primary and the ready replicas
}

// Route decides where each service leads. A backend without an address gets no
// clients.
func Route(backends []Backend) Routes {
	sorted := slices.DeleteFunc(slices.Clone(backends), func(b Backend) bool { return len(b.Addresses) == 0 })
	slices.SortFunc(sorted, func(a, b Backend) int { return strings.Compare(a.Instance, b.Instance) })
	var routes Routes
	for _, backend := range sorted {
		backend.Terminating = false // for readers it is a replica like any other
		switch {
		case backend.Primary:
			routes.ReadWrite = append(routes.ReadWrite, backend)
		case backend.ReadyReplica:
			routes.ReadOnly = append(routes.ReadOnly, backend)
		default:
			continue
		}
		routes.Read = append(routes.Read, backend)
	}
	if len(routes.ReadOnly) == 0 {
		routes.ReadOnly = routes.ReadWrite
	}
	for _, backend := range sorted {
		if backend.Terminating && len(routes.ReadWrite) > 0 {
			routes.ReadWrite = append(slices.Clip(routes.ReadWrite), backend)
		}
	}
	return routes
}

// EndpointSlices say where a service leads: one slice for each address family of
// the service (nil means IPv4), even if it is empty, so that an update and not a
// deletion removes a lost backend.
func EndpointSlices(c *v1alpha1.LockstepCluster, service string, families []corev1.IPFamily, backends []Backend) []*discoveryv1.EndpointSlice {
	if len(families) == 0 {
		families = []corev1.IPFamily{corev1.IPv4Protocol}
	}
	slicesOf := make([]*discoveryv1.EndpointSlice, 0, len(families))
	for _, family := range families {
		slicesOf = append(slicesOf, endpointSlice(c, service, family, backends))
	}
	return slicesOf
}

func endpointSlice(c *v1alpha1.LockstepCluster, service string, family corev1.IPFamily, backends []Backend) *discoveryv1.EndpointSlice {
	meta := object(c, service+"-"+strings.ToLower(string(family)), ComponentServer)
	meta.Labels[discoveryv1.LabelServiceName] = service
	meta.Labels[discoveryv1.LabelManagedBy] = ManagedBy
	// A restored slice would lead the clients of a copy to the original.
	meta.Labels["velero.io/exclude-from-backup"] = "true"
	name, protocol, port := PortNameRedis, corev1.ProtocolTCP, int32(ClientPort)
	slice := &discoveryv1.EndpointSlice{
		ObjectMeta:  meta,
		AddressType: discoveryv1.AddressType(family),
		Endpoints:   []discoveryv1.Endpoint{},
		Ports:       []discoveryv1.EndpointPort{{Name: &name, Protocol: &protocol, Port: &port}},
	}
	for _, backend := range backends {
		for _, address := range backend.Addresses {
			if familyOf(address) == family {
				slice.Endpoints = append(slice.Endpoints, endpoint(c, backend, address))
			}
		}
	}
	return slice
}

// HintZones keeps a service's clients in their zone, if its trafficDistribution asks for that. kube-proxy
// goes by the hints alone, and uses all endpoints in a zone for which there is none.
func HintZones(slice *discoveryv1.EndpointSlice, service corev1.ServiceSpec) {
	for i, e := range slice.Endpoints {
		if service.TrafficDistribution != nil && e.Zone != nil {
			slice.Endpoints[i].Hints = &discoveryv1.EndpointHints{ForZones: []discoveryv1.ForZone{{Name: *e.Zone}}}
		}
	}
}

func familyOf(address netip.Addr) corev1.IPFamily {
	if address.Unmap().Is4() {
		return corev1.IPv4Protocol
	}
	return corev1.IPv6Protocol
}

func endpoint(c *v1alpha1.LockstepCluster, backend Backend, address netip.Addr) discoveryv1.Endpoint {
	out := discoveryv1.Endpoint{
		Addresses:  []string{address.Unmap().String()},
		Conditions: discoveryv1.EndpointConditions{Ready: new(!backend.Terminating), Serving: new(true), Terminating: &backend.Terminating},
		TargetRef: &corev1.ObjectReference{
			Kind:      "Pod",
			Namespace: c.Namespace,
			Name:      backend.Instance,
			UID:       backend.PodUID,
		},
	}
	if backend.Node != "" {
		out.NodeName = &backend.Node
	}
	if backend.Zone != "" {
		out.Zone = &backend.Zone
	}
	return out
}
