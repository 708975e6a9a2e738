package sets

import (
	"context"
	"maps"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	// requestsAtOnce lets a few instances hang without delaying the others.
	requestsAtOnce = 16
	// longestMapRest bounds how long instances keep an old map. It only costs their clients a second redirect.
	longestMapRest = 2 * time.Second
)

// buildMap lacks Self. Every operator arrives at the same version, so a new leader sends nothing.
func (p *pass) buildMap() instance.SlotMapRequest {
	r := instance.SlotMapRequest{CountCrossSlot: p.set.Spec.CrossSlot == v1alpha1.CrossSlotCount}
	for _, entry := range p.state.Map() {
		one := instance.Shard{Name: entry.Name, Slots: entry.Slots.String(), Epoch: uint64(entry.Position.Move()), Address: desired.ShardAddress(p.set, entry.Name)}
		if s := p.shards[entry.Name]; s != nil {
			one.Epoch += uint64(s.Status.Epoch)
			one.Primary, one.Replicas = s.endpoint(), desired.ReplicaAddresses(p.set, s.Name, s.readyReplicas())
			maps.DeleteFunc(one.Replicas, func(_, address string) bool { return !s.address.Covers(address) })
		}
		r.Shards = append(r.Shards, one)
	}
	r.Version = desired.Digest(r)
	return r
}

// spreadMap sends the map to the instances that have another. A round costs the square of the number of shards, and
// a lost node changes the map many times. So after each it rests for thrice as long, but not for an instance without any.
func (p *pass) spreadMap(ctx context.Context) {
	p.slotMap = p.buildMap()
	began := p.Now()
	rest := p.memory.mapDue.Sub(began)
	var requests errgroup.Group
	requests.SetLimit(requestsAtOnce)
	told := false
	for _, s := range p.members {
		for name := range s.views {
			switch st := s.heard(name, began); {
			case st == nil || st.Shard == nil || st.Shard.MapVersion == p.slotMap.Version:
			case rest > 0 && st.Shard.MapVersion != "":
				p.lookIn(rest)
			default:
				told = true
				requests.Go(func() error { return p.tellMap(ctx, s, name) })
			}
		}
	}
	if err := requests.Wait(); err != nil {
		log.FromContext(ctx).V(1).Info("tell the slot map", "error", err.Error())
		p.lookIn(followOffsets)
	}
	if !told {
		return
	}
	if rest <= 0 {
		p.memory.mapDue = p.Now().Add(min(3*p.Now().Sub(began), longestMapRest))
	}
	for _, s := range p.shards {
		s.views = p.Fleet.Views(p.key(s.Name))
	}
}

func (p *pass) tellMap(ctx context.Context, s *shard, name string) error {
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	r := p.slotMap
	r.Self = s.Name
	return p.Fleet.SlotMap(ctx, p.key(s.Name), name, r)
}

// lacksMap says why a shard could misdirect clients; empty when it cannot.
func (p *pass) lacksMap(s *shard) string {
	for name := range s.views {
		if st := s.heard(name, p.Now()); st != nil && (st.Shard == nil || st.Shard.MapVersion != p.slotMap.Version) {
			return "has not received the slot map yet"
		}
	}
	return ""
}
