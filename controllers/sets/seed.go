package sets

import (
	"context"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/fleet/schedule"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// keepSeed keeps the Service from which clients learn the map. It leads to the primaries that have slots.
func (p *pass) keepSeed(ctx context.Context) error {
	var backends []desired.Backend
	for entry, s := range p.members {
		if f := s.Status.Failover; f != nil && f.From != "" && p.Now().Sub(f.StartedAt.Time) < schedule.FailoverHold {
			p.lookIn(schedule.FailoverHold)
			return nil // nodes take in one change a second, and the shard's own Service comes first
		}
		if pod := s.pod(s.Status.Primary); pod != nil && entry.Position != 0 && len(entry.Slots) > 0 {
			backends = append(backends, backend(pod))
		}
	}
	service, present := desired.SeedService(p.set), &corev1.Service{}
	if err := p.writer().Apply(ctx, service); err != nil {
		return lasting(err)
	}
	if err := p.Client.Get(ctx, p.key(service.Name), present); client.IgnoreNotFound(err) != nil {
		return failed("get Service", service.Name, err) // one that is not in the cache yet has the default address family
	}
	for _, slice := range desired.EndpointSlices(desired.AsCluster(p.set), service.Name, present.Spec.IPFamilies, backends) {
		desired.GiveToSet(p.set, &slice.ObjectMeta)
		if err := p.writer().Apply(ctx, slice); err != nil {
			return lasting(err)
		}
	}
	return nil
}

func backend(pod *corev1.Pod) desired.Backend {
	b := desired.Backend{Instance: pod.Name, PodUID: pod.UID, Node: pod.Spec.NodeName}
	for _, ip := range pod.Status.PodIPs {
		if address, err := netip.ParseAddr(ip.IP); err == nil { // what is no address gets no clients
			b.Addresses = append(b.Addresses, address)
		}
	}
	return b
}
