package restore

import (
	"context"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// ledger returns the one that the plan's data has: the zero Ledger unless that is a shard's.
func (p plan) ledger(ctx context.Context) (slots.Ledger, error) {
	text, found, err := p.LastLedger(ctx, p.slices)
	if err == nil && !found {
		var m archive.Manifest
		m, err = p.ReadManifest(ctx, p.base)
		text = m.Ledger
	}
	if i := slices.Index(p.span.Bases, p.base); i > 0 && p.base.Caused(err) { // as restore goes around it
		if older, unfit := p.planFrom(ctx, p.span, p.span.Bases[i-1], p.end); unfit == nil {
			return older.ledger(ctx)
		}
	}
	if err != nil {
		return slots.Ledger{}, err
	}
	return slots.ParseLedger(text)
}

// served returns the slots whose keys are whole and current in data with this ledger. Others arrive, or have left.
func served(l slots.Ledger) slots.Set {
	switch {
	case l.Position() == 0:
		return slots.All()
	case l.Last.Step == slots.Gave:
		return l.Held().Minus(l.Last.Slots)
	}
	return l.Held()
}

// checkUnsharded keeps a shard's data from a server that is not that shard, or its part of a restored set. As a
// cluster it would hide keys, and in another set it would claim slots that have an owner.
func (p plan) checkUnsharded(ctx context.Context) error {
	ledger, err := p.ledger(ctx)
	if err != nil || ledger.Position() == 0 {
		return err
	}
	return refuse(control.OneShard, "archive %s is that of one shard of the set %s, with %d of %d slots: restore the whole set as a new LockstepShardSet, "+
		"or bring its keys into a running cluster with restore-keys", p.Name, p.provenance.Set.Name, served(ledger).Len(), slots.Count)
}

// joined returns, for each set that the archive has belonged to, the time of its first base there.
func (r *reader) joined(ctx context.Context) (map[control.Set]int64, error) {
	manifests, _, err := r.ReadManifests(ctx, r.catalog.Bases)
	sets := map[control.Set]int64{}
	for b, m := range manifests {
		if first, seen := sets[m.Set]; m.Set.ID != "" && (!seen || b.Time < first) {
			sets[m.Set] = b.Time
		}
	}
	return sets, err
}

// ofSet keeps the archives that have belonged to the set l.ShardOf.
func (l Location) ofSet(ctx context.Context, all []*reader) (kept []*reader, _ error) {
	for _, r := range all {
		sets, err := r.joined(ctx)
		if err != nil {
			return nil, err
		}
		for set := range sets {
			if set.ID == l.ShardOf {
				kept = append(kept, r)
			}
		}
	}
	if len(kept) == 0 {
		return nil, refuse(control.TargetUnreachable, "no archive of the location belongs to the set %.128q; it has %s", l.ShardOf, enumerate(all))
	}
	return kept, nil
}
