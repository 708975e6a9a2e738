package restore

import (
	"context"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// listedFlushes is how many of each command a listing has.
const listedFlushes = 20

// List describes the location's archives. It lists all their keys, so its ranges have no hidden hole.
func (l Location) List(ctx context.Context) ([]control.Listing, error) {
	l.thorough, l.everyNamespace = true, true
	if l.Set != "" {
		return l.listSet(ctx)
	}
	readers, err := l.readers(ctx)
	if err != nil {
		return nil, err
	}
	listings := make([]control.Listing, len(readers))
	for i, r := range readers {
		if listings[i], err = r.list(ctx); err != nil {
			return nil, err
		}
	}
	return listings, nil
}

func (l Location) listSet(ctx context.Context) (listings []control.Listing, _ error) {
	sets, err := l.sets(ctx)
	for _, set := range sets {
		for _, h := range set.shards {
			for _, r := range h.archives {
				listing, err := r.list(ctx)
				if err != nil {
					return nil, err
				}
				listing.Set, listing.Shard = set.Set, h.name
				listings = append(listings, listing)
			}
		}
	}
	return listings, err
}

func (r *reader) list(ctx context.Context) (control.Listing, error) {
	l := control.Listing{Archive: r.Name, Namespace: r.provenance.Namespace, Set: r.provenance.Set}
	if n := len(r.ancestors); n > 0 {
		l.Parent = r.ancestors[n-1].Name
	}
	for _, h := range r.histories {
		l.Histories = append(l.Histories, control.History{ID: h.ID, State: r.state(h), Range: h.Period()})
	}
	manifests, failures, err := r.ReadManifests(ctx, r.catalog.Bases)
	if err != nil {
		return l, err
	}
	for _, b := range r.catalog.Bases {
		if m, readable := manifests[b]; readable {
			l.Bases = append(l.Bases, b.Describe(m))
		}
	}
	var flushes []archive.Event
	for _, span := range r.catalog.Ranges() {
		found, more, err := r.flushes(ctx, span)
		l.Ranges, l.MoreFlushes = append(l.Ranges, span.Period()), l.MoreFlushes || more
		flushes, failures = append(found, flushes...), append(failures, err, r.Missing(span))
	}
	for _, f := range slices.Backward(newestOfEach(flushes, listedFlushes)) {
		l.Flushes = append(l.Flushes, control.Flush{Command: f.Command, Time: archive.Time(f.Time)})
	}
	l.MoreFlushes = l.MoreFlushes || len(l.Flushes) < len(flushes)
	for _, err := range failures {
		if archive.IsDamage(err) {
			l.Damage = append(l.Damage, err.Error())
		} else if err != nil {
			return l, err
		}
	}
	return l, nil
}
