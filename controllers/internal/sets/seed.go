package sets

import (
	"context"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/controllers/desired"
	"github.com/lockstep-db/lockstep/controllers/internal/schedule"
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
	if err := p.apply(ctx, "Service", service, present); err != nil {
		return err
	}
	for _, slice := range desired.EndpointSlices(desired.AsCluster(p.set), service.Name, present.Spec.IPFamilies, backends) {
		desired.GiveToSet(p.set, &slice.ObjectMeta)
		if err := p.apply(ctx, "EndpointSlice", slice, &discoveryv1.EndpointSlice{}); err != nil {
			return err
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

// applied is the digest of what was asked for, and the resource version that came of it.
type applied struct{ asked, version string }

// apply reads an object into present, and writes it if either that or want has changed.
func (p *pass) apply(ctx context.Context, kind string, want, present client.Object) error {
	name, asked := want.GetName(), desired.Digest(want)
	err := p.Client.Get(ctx, p.key(name), present)
	if apierrors.IsNotFound(err) {
		err = p.Live.Get(ctx, p.key(name), present) // the caches do not hold the objects of others
	}
	switch {
	case apierrors.IsNotFound(err):
	case err != nil:
		return failed("get "+kind, name, err)
	case p.memory.applied[name] == applied{asked, present.GetResourceVersion()}:
		return nil
	default:
		if err := p.mayWrite(ctx, kind, present); err != nil {
			return err
		}
	}
	version, err := p.Apply(ctx, want)
	p.memory.applied[name] = applied{asked, version}
	return failed("apply "+kind, name, err)
}
