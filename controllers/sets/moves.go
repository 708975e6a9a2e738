package sets

import (
	"context"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/shardset"
)

// advance stores the pins and sends the orders of a decision.
func (p *pass) advance(ctx context.Context, d shardset.Decision) error {
	var requests errgroup.Group
	requests.SetLimit(requestsAtOnce)
	for _, pin := range d.Pins {
		requests.Go(func() error { return p.pin(ctx, pin) })
	}
	for _, order := range d.Orders {
		requests.Go(func() error { return p.order(ctx, order) })
	}
	return requests.Wait()
}

// pin stores a floor in that version of the cluster on which it was decided. An election writes the same object, so
// either it knows the floor, or the pin fails.
func (p *pass) pin(ctx context.Context, pin shardset.Pin) error {
	floor := int64(pin.Floor)
	if floor == instance.FloorUnassigned {
		floor = v1alpha1.SlotFloorUnassigned
	}
	next := p.shards[pin.Shard].DeepCopy()
	next.Status.SlotFloor = floor
	if err := p.Client.Status().Update(ctx, next); err != nil {
		return failed("store the slot floor of", next.Name, err)
	}
	if next.Status.SlotFloor != floor {
		return problemf(v1alpha1.ReasonStatusRefused, "the API server does not keep status.slotFloor: update the CRD lockstepclusters.lockstep.dev to this operator's version")
	}
	return nil
}

// order ignores failures, since the next status shows where things are. Only a refused adoption needs a person.
func (p *pass) order(ctx context.Context, o shardset.Order) error {
	s := p.shards[o.Shard]
	if s.ShardSet() != p.set.Name {
		return nil // no cluster gets a ledger before keepClusters has claimed it
	}
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	err := p.Fleet.SlotOrder(ctx, p.key(s.Name), s.Status.Primary, o.SlotOrder)
	log.FromContext(ctx).V(1).Info("slot order", "shard", s.Name, "action", o.Action, "move", o.Move, "error", err)
	if instance.CodeOf(err) == instance.CodeConflict && p.toAdopt(s.Name) {
		return problemf(v1alpha1.ReasonCannotAdopt, "%s cannot become a shard: %v", s.Name, err)
	}
	return nil
}
