package restore

import (
	"context"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/streamclock"
)

// planUntil takes the oldest history that covers a time, so that no later event changes what that time restores.
func (r *reader) planUntil(ctx context.Context, until int64) (plan, error) {
	covering := r.covering(until)
	if len(covering) == 0 {
		return plan{}, r.unreachable(r.catalog.Ranges(), until)
	}
	h := covering[0]
	for _, other := range covering[1:] {
		if !r.related(h, other) {
			return plan{}, r.ambiguous(h, other)
		}
	}
	p, err := r.planUntilIn(ctx, h, until)
	if err != nil {
		return plan{}, err
	}
	// Until the new history's first timestamp, the last state that is known is the end of the branch, not the fork.
	for _, branch := range slices.Backward(r.histories) {
		if branch.Abandoned && h.Includes(branch.ID) && branch.Fork == p.end.Offset && branch.Last().Until() < until && p.base.Time <= branch.Last().Until() {
			h = branch
			p, err = r.planEnd(ctx, branch)
			break
		}
	}
	if h.Abandoned && p.end.Offset > h.Fork {
		r.warn("this state is on the abandoned branch %.12s: it has writes that the source lost in a failover or restart, which --history %s leaves out", h.ID, control.NewestHistory)
	}
	return p, err
}

func (r *reader) planUntilIn(ctx context.Context, h archive.History, until int64) (plan, error) {
	i := rangeAt(h, until)
	if i < 0 {
		return plan{}, r.unreachable(h.Ranges, until)
	}
	span := h.Ranges[i]
	// A wrong clock before the last suitable base must not end the search.
	exact, hole := r.Expand(ctx, span, baseAt(span, until), archive.Mark{Offset: span.End(), Time: until})
	if hole != nil && (!archive.IsDamage(hole) || exact.Until() < until) {
		return plan{}, hole
	}
	offset, err := r.offsetAt(ctx, exact, until)
	return r.planWithin(span, exact, archive.Mark{Offset: offset, Time: until}), err
}

// baseAt returns the last base of a range that is not later than a time, or else the first.
func baseAt(span archive.Range, at int64) archive.Base {
	for _, b := range slices.Backward(span.Bases) {
		if b.Time <= at {
			return b
		}
	}
	return span.Bases[0]
}

func (r *reader) unreachable(ranges []archive.Range, until int64) error {
	var nearest []string
	cause := ""
	for _, span := range ranges {
		if span.From() > until {
			nearest = append(nearest, archive.FormatTime(span.From()))
			break
		}
		nearest, cause = []string{archive.FormatTime(span.Until())}, ""
		if err := r.Missing(span); err != nil {
			cause = "; " + err.Error()
		}
	}
	return refuse(control.TargetUnreachable, "archive %s does not cover %s; the nearest that can be restored: %s%s",
		r.Name, archive.FormatTime(until), strings.Join(nearest, " and "), cause)
}

// offsetAt finds the cut for a time within an expanded range.
func (r *reader) offsetAt(ctx context.Context, span archive.Range, until int64) (int64, error) {
	cut, offset := streamclock.Cut{Until: until}, span.End()
	for _, s := range span.Log {
		if s.Segment.Time < streamclock.TickStart(until) {
			continue
		}
		index, _, err := r.ReadSlice(ctx, s)
		if err != nil {
			return 0, err
		}
		for _, m := range index.Marks {
			here, final := cut.See(m.Time)
			if here {
				offset = m.Offset
			}
			if final {
				return offset, nil
			}
		}
	}
	return offset, nil
}
