package archive

import (
	"errors"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/upstream"
	"github.com/lockstep-db/lockstep/internal/lineage"
)

// History is a line of writes that ends under one replication ID, with all that led to it.
type History struct {
	ID     string
	Ranges []Range // oldest first; at least one
	// Abandoned says that a newer history went on from offset Fork, without the rest of this one.
	Abandoned bool
	Fork      int64

	shared overlap
}

// Last is the history's newest range.
func (h History) Last() Range { return h.Ranges[len(h.Ranges)-1] }

// Period is from the history's first restorable time to its last.
func (h History) Period() control.Range {
	return control.Range{From: Time(h.Ranges[0].From()), To: Time(h.Last().Until())}
}

// Includes reports whether forks in the archive link the history with a replication ID.
func (h History) Includes(id string) bool {
	_, related := h.shared[id]
	return related
}

// Histories returns those that can restore something of their own, in the order in which they were left.
func (c *Catalog) Histories() (histories []History) {
	ends := map[string]int64{}
	for _, s := range c.segments {
		ends[s.Timeline.ID] = max(ends[s.Timeline.ID], s.To)
	}
	for _, b := range c.Bases {
		ends[b.Timeline.ID] = max(ends[b.Timeline.ID], b.Offset)
	}
	covered := overlap{} // by newer histories
	for _, t := range slices.Backward(c.Timelines) {
		h := History{ID: t.ID}
		if h.Fork, h.Abandoned = covered[t.ID]; h.Abandoned && ends[t.ID] <= h.Fork {
			continue
		}
		h.shared = c.lineageOf(t.ID)
		if h.Ranges = c.rangesOf(h.shared); len(h.Ranges) == 0 || h.Abandoned && h.Last().End() <= h.Fork {
			continue
		}
		for id, through := range h.shared {
			covered[id] = max(covered[id], through)
		}
		histories = append(histories, h)
	}
	slices.Reverse(histories)
	return histories
}

// Judge says how a source's history relates to an archive that has timeline t up to offset.
func Judge(source *upstream.Info, t *Timeline, offset int64) lineage.Verdict {
	own := lineage.History{ID: t.ID, Offset: offset, Ancestors: []lineage.Ancestor{{ID: t.Parent, Through: t.Start}}}
	return lineage.Judge(lineage.Copy{History: own}, lineage.History{ID: source.ID, Offset: source.Offset, Ancestors: source.Ancestors})
}

// ResumePoint decides what to ask a source for; source is nil for Redis and Valkey. An archive
// that is ahead of a fork goes back to it, and keeps the rest as an abandoned branch.
func ResumePoint(source *upstream.Info, t *Timeline, offset int64) (control.Position, error) {
	end := control.Position{ID: t.ID, Offset: offset}
	if source == nil {
		return end, nil
	}
	verdict := Judge(source, t, offset)
	_, descends := source.Shared(t.ID, offset)
	switch {
	case verdict.Relation == lineage.Unrelated: // its answer tells whether it has another history, or is not ready
		return end, nil
	case !descends && source.Epoch != 0 && source.Epoch < t.Epoch:
		return control.Position{}, fmt.Errorf("it is in epoch %d, and the archive in epoch %d", source.Epoch, t.Epoch)
	case source.ID == t.Parent:
		return end, nil
	case source.ID == t.ID && !verdict.MayGiveWay():
		return control.Position{}, errors.New("it has not caught up with the archive")
	}
	return control.Position{ID: source.ID, Offset: verdict.Shared}, nil
}
