package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// errNotAhead says that a volume has at least as much as any archive that continues its data.
var errNotAhead = errors.New("no archive has more than the volumes")

// planAheadOf plans the latest state of the archive that has gone on from a volume's data. Archives of other data, as
// from another cluster that once had this name, say nothing about that volume.
func (l Location) planAheadOf(ctx context.Context, volume control.Position) (plan, error) {
	readers, err := l.readers(ctx)
	if outcome := OutcomeOf(err); outcome == control.NoBackup || outcome == control.WrongLocation {
		return plan{}, fmt.Errorf("%w: %s", errNotAhead, err.Error())
	}
	if err != nil {
		return plan{}, err
	}
	continues := func(r *reader) bool { return r.continues(volume.ID) }
	// An archive of another namespace with the same past is that of a copy, which has gone its own way.
	readers = filter(readers, func(r *reader) bool {
		return !l.foreign(r) && (continues(r) || slices.ContainsFunc(r.ancestors, continues))
	})
	if len(readers) == 0 {
		return plan{}, fmt.Errorf("%w: none has their history %.12s", errNotAhead, volume.ID)
	}
	r, err := l.choose(readers)
	if err != nil {
		return plan{}, err
	}
	// A later history wins also against a longer tail of the earlier one, as in a failover.
	if r.newest().ID == volume.ID {
		writesEnd, err := r.writesEnd(ctx)
		if err != nil {
			return plan{}, err
		}
		if writesEnd <= volume.Offset {
			return plan{}, fmt.Errorf("%w: the last write of archive %s ends at offset %d, and the volumes reach %d",
				errNotAhead, r.Name, writesEnd, volume.Offset)
		}
	}
	p, err := r.plan(ctx, Target{History: control.NewestHistory})
	p.keepsID = true
	return p, err
}

// writesEnd returns an offset behind which the archive's latest state has no write.
func (r *reader) writesEnd(ctx context.Context) (int64, error) {
	newest := r.newest()
	end := newest.Last().End()
	if newest.ID != r.catalog.Head().ID || end != r.catalog.End().Offset {
		return end, nil // the last segment is no part of that state
	}
	tip, err := r.ReadTip(ctx, r.catalog)
	return end - tip.IdleBytes, err
}

// continues reports whether the archive's latest state has come from the history with this ID.
func (r *reader) continues(id string) bool {
	newest := r.newest()
	return newest.Includes(id) ||
		slices.Contains(r.firstManifest(newest).Ancestors, id) ||
		slices.Contains(r.manifests[newest.Last().LastBase()].Ancestors, id)
}
