package restore

import (
	"context"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// listedFlushes bounds the downloads for an application that flushes all the time.
const listedFlushes = 20

// Listing is what one archive can restore.
type Listing struct {
	Archive string          `json:"archive"`
	Ranges  []control.Range `json:"ranges"`
	Bases   []control.Base  `json:"bases"`
	Flushes []Flush         `json:"flushes,omitempty"` // the newest, oldest first
	Damage  []string        `json:"damage,omitempty"`  // that the listing came across
}

// Flush is a FLUSHALL or FLUSHDB. A restore until its time has exactly the writes before it.
type Flush struct {
	Command string    `json:"command"`
	Time    time.Time `json:"time"`
}

// List describes the location's archives.
func (l Location) List(ctx context.Context) ([]Listing, error) {
	readers, err := l.readers(ctx)
	if err != nil {
		return nil, err
	}
	listings := make([]Listing, len(readers))
	for i, r := range readers {
		var failures []error
		listings[i], failures = r.list(ctx)
		for _, err := range failures {
			if OutcomeOf(err) != control.Damaged {
				return nil, err
			}
			listings[i].Damage = append(listings[i].Damage, err.Error())
		}
	}
	return listings, nil
}

func (r reader) list(ctx context.Context) (l Listing, failures []error) {
	l.Archive = r.Name
	for _, b := range r.catalog.Bases {
		if m, err := r.ReadManifest(ctx, b); err != nil {
			failures = append(failures, err)
		} else {
			l.Bases = append(l.Bases, b.Describe(m))
		}
	}
	for _, span := range slices.Backward(r.ranges) {
		l.Ranges = append(l.Ranges, span.Period())
		flushes, err := r.flushes(ctx, span, listedFlushes-len(l.Flushes))
		failures = append(failures, err, r.Missing(span))
		for _, f := range flushes {
			l.Flushes = append(l.Flushes, Flush{Command: f.Command, Time: archive.Time(f.Time)})
		}
	}
	slices.Reverse(l.Ranges)
	slices.Reverse(l.Flushes)
	return l, slices.DeleteFunc(failures, func(err error) bool { return err == nil })
}

// flushes returns up to limit flushes of a range, newest first.
func (r reader) flushes(ctx context.Context, span archive.Range, limit int) (found []archive.Flush, err error) {
	before := span.End() // segments may overlap
	for _, s := range slices.Backward(span.Log) {
		if !s.Segment.Flush || len(found) == limit {
			continue
		}
		index, _, err := r.ReadSlice(ctx, s)
		if err != nil {
			return found, err
		}
		for _, f := range slices.Backward(index.Flushes) {
			if f.Offset < before && f.Offset >= span.Bases[0].Offset && len(found) < limit {
				found, before = append(found, f), f.Offset
			}
		}
	}
	return found, nil
}
